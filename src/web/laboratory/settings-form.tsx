// The settings of the laboratory: the protocol, and the four numbers that matter most.

import { DEFAULTS, FANOUT_MAX, PERCENT_MAX, type Settings } from './settings.ts'

export interface SettingsFormProps {
  readonly settings: Settings
  readonly onChange: (changed: Partial<Settings>) => void
}

/** Steps of the slider for the number of nodes, closer together for small clusters. */
const SIZES = [2, 3, 5, 10, 20, 50, 100, 200, 500, 1000, 2000, 5000, 10_000] as const

const WAYS = {
  push: 'everyone who knows tells others',
  direct: 'the source tells everyone itself',
  tree: 'a tree: each tells its children',
  hearsay: "hearsay's rule: most copies at once",
  memberlist: "memberlist's rule: limited copies",
  'transmit-limited': 'each tells a limited number of times',
  'infect-and-die': 'each tells once, then stops',
} as const

/** Choices about single nodes end with a change that gives those nodes another part. */
const NO_NODES = { crashes: [], spared: [] } as const

export function SettingsForm({ settings, onChange }: SettingsFormProps) {
  const { protocol, nodes, fanout, loss, crash } = settings
  const size = SIZES.findIndex((one) => one >= nodes)
  return (
    <form class="settings" onSubmit={(event) => event.preventDefault()}>
      <label>
        <span>Way of spreading</span>
        <select
          value={protocol}
          onChange={({ currentTarget }) =>
            onChange({ protocol: currentTarget.value as Settings['protocol'], ...NO_NODES })
          }
        >
          {Object.entries(WAYS).map(([name, help]) => (
            <option key={name} value={name}>
              {help}
            </option>
          ))}
        </select>
      </label>
      <Range
        label="Nodes"
        value={size}
        shown={String(nodes)}
        range={[0, SIZES.length - 1]}
        onChange={(at) => onChange({ nodes: SIZES[at] ?? DEFAULTS.nodes, ...NO_NODES })}
      />
      {protocol !== 'direct' && (
        <Range
          label="Each tells"
          value={fanout}
          shown={String(fanout)}
          range={[1, FANOUT_MAX]}
          onChange={(value) => onChange({ fanout: value })}
        />
      )}
      <Range
        label="Messages lost"
        value={loss}
        shown={`${loss} %`}
        range={[0, PERCENT_MAX]}
        onChange={(value) => onChange({ loss: value })}
      />
      <Range
        label="Nodes crashed"
        value={crash}
        shown={`${crash} %`}
        range={[0, PERCENT_MAX]}
        onChange={(value) => onChange({ crash: value, spared: [] })}
      />
    </form>
  )
}

interface RangeProps {
  readonly label: string
  readonly value: number
  readonly shown: string
  readonly range: readonly [number, number]
  readonly onChange: (value: number) => void
}

function Range({ label, value, shown, range: [min, max], onChange }: RangeProps) {
  return (
    <label class="slider">
      <span>
        {label}: <strong>{shown}</strong>
      </span>
      <input
        type="range"
        min={min}
        max={max}
        value={value}
        aria-valuetext={shown}
        onInput={({ currentTarget }) => onChange(Number(currentTarget.value))}
      />
    </label>
  )
}
