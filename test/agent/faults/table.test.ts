// Compares the table of faults with the metrics, the shipped alerts and the manual.

import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { metricWords } from '../../../src/agent/metrics/table.ts'
import { faultTable } from '../../../src/host/reports/faults/fault-table.ts'

const drops = (reasons: string) => reasons.split(' ').map((reason) => `rx_drop_${reason}_total`)

/** The counters of errors, refusals and losses that have no row, by their reason. */
const WITHOUT_ROW: Readonly<Record<string, readonly string[]>> = {
  'The protocol repeats it. If that keeps failing, the rows `members`, `links` and `paths` show the result.':
    [
      'joins_failed_total',
      'probes_failed_total',
      'push_pulls_failed_total',
      'packets_failed_total',
      'packets_send_failed_total',
      'tunnel_packets_dropped_total',
      'incarnation_ceiling_total',
      ...drops('incarnation stream_limit stream_memory merge_limit relay amplification'),
    ],
  'Anti-entropy or the repair of events makes up for it. What stays lost counts in the row `gap`.':
    [
      'state_pulls_failed_total',
      'state_rumors_crowded_out_total',
      ...drops('queue_full answers event_repair state_pulls state_pulls_busy state_answers'),
    ],
  'Late packets of members that start, restart or leave cause it in each deployment.': drops(
    'other_name unknown_ack left stranger unasked state_unshared state_owner state_outdated state_astray',
  ),
  'Only Serf and other programs cause it, and the application of this member loses nothing of its own.':
    [
      'serf_ignored_total',
      ...drops(
        'http compound_truncated extra_ping empty serf_state event_size event_old event_full',
      ),
      ...drops('query_asker query_answers query_old query_full response_size'),
    ],
  'Another counter of the same cause has a row: `clock`, `garbage` or `name`.': [
    'state_ignored_members_total',
    ...drops('state_skew state_reclaim'),
  ],
  'Only a member of a later release causes it.': drops('state_channel'),
  'It concerns the log or the HTTP API of one agent, not the cluster. Its doctor has the finding `log`.':
    ['log_lines_lost_total', 'http_dropped_total'],
  'It has a series for each of several rows.': ['faults_total'],
  'It counts work, and only its description names a fault.': [
    'events_repaired_total',
    'heal_tries_total',
    'state_pulls_total',
  ],
}

const TROUBLE =
  /error|fail|refus|reject|drop|lost|loss|miss|invalid|timeout|expire|overflow|conflict|stall|ignore|unread|crowd|ceiling|fault|could not/i

const rows = Object.values(faultTable)
const inRows = new Set(rows.flatMap(({ metrics }) => metrics))
const rules = readFileSync(
  new URL('../../../deploy/prometheus/alerts.yaml', import.meta.url),
  'utf8',
)

test('each counter of errors, refusals or losses has either a row or a reason', () => {
  const others = [...metricWords]
    .filter(([name, words]) => name.endsWith('_total') && TROUBLE.test(`${name} ${words}`))
    .flatMap(([name]) => (inRows.has(name) ? [] : name))
  expect(others.sort()).toEqual(Object.values(WITHOUT_ROW).flat().sort())
})

test('the rows and the alerts name only metrics that exist', () => {
  const used = [...inRows, ...(rules.match(/(?<=hearsay_)\w+/g) ?? [])]
  expect(used.filter((name) => !metricWords.has(name))).toEqual([])
})

test('the shipped alerts are those of the rows, and one for a configuration that is open to outsiders', () => {
  const alerts = rows.flatMap(({ alerts }) => ('noneBecause' in alerts ? [] : alerts))
  expect(new Set(rules.match(/(?<=alert: )\w+/g))).toEqual(new Set([...alerts, 'HearsayExposed']))
})

test('the name of each fault fits the column of doctor', () => {
  expect(Object.keys(faultTable).filter((name) => name.length > 12)).toEqual([])
})
