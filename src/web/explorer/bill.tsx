// Scene 5: what gossip costs, and how to see it with real processes.

import { CommandLine } from './command-line.tsx'
import { gossipRun, RACE_FANOUT } from './runs.ts'

export function Bill() {
  const run = gossipRun(RACE_FANOUT)
  return (
    <section class="scene" id="bill">
      <h2 class="title">What gossip costs</h2>
      <ul class="bill">
        <li>
          Most messages tell nobody anything new: the race above took {run.messagesAfter(run.steps)}{' '}
          messages to inform {run.nodes - 1} nodes.
        </li>
        <li>Each node keeps a list of all others, so memory grows with the cluster.</li>
        <li>When something fails, news is late rather than lost.</li>
      </ul>
      <h3>See it with real processes</h3>
      <p>
        hearsay does this for Node.js services: they know which of them are alive, and tell each
        other news, without a server in the middle. In a clone of hearsay, this command starts five
        members on your machine. They pass a rumor on, lose one member, and say why.
      </p>
      <CommandLine text="npm ci && npm start" />
    </section>
  )
}
