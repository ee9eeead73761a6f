// A field that narrows a list of names.

import type { Signal } from '@preact/signals'

export interface PrefixProps {
  readonly label: string
  readonly prefix: Signal<string>
  /** The part of the list that is shown: another prefix begins with the first one. */
  readonly offset: Signal<number>
}

export function Prefix({ label, prefix, offset }: PrefixProps) {
  return (
    <p class="filters">
      <label>
        {label}{' '}
        <input
          type="search"
          value={prefix.value}
          onInput={({ currentTarget }) => {
            prefix.value = currentTarget.value
            offset.value = 0
          }}
        />
      </label>
    </p>
  )
}
