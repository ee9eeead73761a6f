// Explains the squares of a picture. It names crashed nodes only if the run has some.

import type { TracedRun } from '../../sim/lab/traced/traced-run.ts'

export function Legend({ run }: { readonly run: TracedRun }) {
  const { alive, knowing } = run.livingAfter(run.steps)
  return (
    <ul class="faint legend">
      <Entry look="source" text="source and messages" />
      <Entry look="knows" text="knows the news" />
      <Entry look="uninformed" text="does not know" />
      {alive < run.nodes && <Entry look="crashed" text="crashed" />}
      {knowing < run.knowingAfter(run.steps) && (
        <Entry look="crashed knew" text="knew, then crashed" />
      )}
    </ul>
  )
}

function Entry({ look, text }: { readonly look: string; readonly text: string }) {
  return (
    <li>
      <span class={`swatch ${look}`} /> {text}
    </li>
  )
}
