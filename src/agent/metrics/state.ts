// Descriptions of the metrics of replicated state and of its file.

import { type FigureRow, figureRows } from '../../core/contract/state-figures.ts'
import type { MetricGroup } from './group.ts'

const SPANS = ['10ms', '30ms', '100ms', '300ms', '1s', '3s', '10s', '30s']

export const stateGroups: readonly MetricGroup[] = [
  {
    title: 'Replicated state: size',
    words: {
      ...figuresOf('size'),
      state_leases_hidden_total:
        'Ephemeral keys hidden because their member was absent or restarted.',
      state_leases_shown_total:
        'Ephemeral keys shown again because their member returned without a restart.',
      state_lease_questions_total:
        'Questions to members whether the process of an ephemeral key still runs.',
    },
  },
  {
    title: 'Replicated state: writes',
    words: {
      ...figuresOf('writes'),
      state_writes_total: 'Writes of this member.',
      state_writes_refused_total:
        'Writes of this member that were rejected: over a limit, or unable to write.',
      state_stalls_total:
        'Times that a feed was delayed because its timestamps were in the future.',
      state_seen_total: 'New writes of shared maps received, without those from before the start.',
      ...Object.fromEntries(
        SPANS.map((span) => [
          `state_seen_within_${span}_total`,
          'Of these, those received within this time, by the clocks of both members.',
        ]),
      ),
      state_watch_dropped_total: 'Changes that slow watchers missed; they received a gap event.',
      state_watch_gaps_total: 'Times that a slow watcher started to miss changes.',
      state_unreadable_total: 'Values that the codec of the application could not decode.',
    },
  },
  {
    title: 'Replicated state: gossip and anti-entropy',
    words: {
      ...figuresOf('gossip'),
      state_rumors_sent_total: 'Deltas sent by gossip, counted once per receiver.',
      state_rumors_relayed_total: 'Deltas of other members that this one passed down their tree.',
      state_rumors_new_total: 'Deltas received by gossip that were new.',
      state_rumors_repeated_total: 'Deltas received by gossip that were known already.',
      state_rumors_shared_sent_total: 'Of the deltas sent, those of shared maps.',
      state_rumors_shared_new_total: 'Of the new deltas, those of shared maps.',
      state_rumors_shared_repeated_total: 'Of the known deltas, those of shared maps.',
      state_rumors_crowded_out_total: 'Deltas not passed on because too many were spreading.',
      state_rumors_rationed_total:
        'Sends of deltas that had to wait for the rate limit, or for receipts.',
      state_segments_taken_total: 'Deltas applied, by gossip or anti-entropy.',
      state_whole_streams_taken_total:
        'Feeds received as a whole; about one for each member that joins.',
      state_syncs_total: 'Anti-entropy exchanges started.',
      state_streams_differing_total: 'Feeds that differed in anti-entropy exchanges.',
      state_strained_total: 'Times that anti-entropy paused because the event loop was late.',
      state_pulls_total: 'Pulls of missing versions over TCP that this member started.',
      state_pulls_failed_total: 'Pulls that were interrupted.',
      state_chunks_sent_total: 'Chunks sent in answer to pulls of other members.',
      state_chunk_bytes_sent_total: 'Bytes of these chunks.',
      state_messages_sent_total:
        'Packets of replicated state sent: deltas, digests, acknowledgements.',
      state_bytes_sent_total: 'Bytes of these packets.',
      state_sync_bytes_sent_total: 'Of these bytes, those of anti-entropy.',
      state_messages_received_total: 'Valid packets of replicated state received.',
      state_ignored_members_total:
        'Times that a member was ignored for a minute after 20 invalid messages.',
    },
  },
  {
    title: 'Replicated state: deletion and absent members',
    words: {
      ...figuresOf('deletion'),
      state_withdrawals_total:
        'Slots of shared keys that this member has forgotten: deleted, overwritten or compacted.',
      state_generations_total:
        'Generations of feeds that this member has started, the first included.',
    },
  },
  {
    title: 'State file',
    words: {
      disk_writes_total: 'Writes to the state file: batches of records, and complete rewrites.',
      disk_bytes_written_total: 'Bytes written to the state file.',
      disk_rewrites_total: 'Complete rewrites of the state file.',
      disk_failures_total: 'Failed writes to the state file.',
      disk_failing: '1 while the state file cannot be written. Missing without a data folder.',
    },
  },
]

/** The statistics that are metrics, by topic. */
function figuresOf(topic: FigureRow['topic']): MetricGroup['words'] {
  const rows = figureRows.filter(([, row]) => row.topic === topic)
  return Object.fromEntries(
    rows.flatMap(([, { metric, help }]) => (metric === undefined ? [] : [[metric, help]])),
  )
}
