// Descriptions of the reasons for which a node drops a received message. Each reason is a counter.

import type { MetricGroup } from './group.ts'

const counted = (words: MetricGroup['words']): MetricGroup['words'] =>
  Object.fromEntries(
    Object.entries(words).map(([reason, text]) => [`rx_drop_${reason}_total`, text]),
  )

export const dropGroups: readonly MetricGroup[] = [
  {
    title: 'Dropped: packets and streams that cannot be read',
    words: counted({
      size: 'A size, a count or a length is outside its limits.',
      label: 'The label is missing, invalid, or that of another cluster.',
      crypto: 'No key of this member decrypts it, or it is not encrypted and must be.',
      crc: 'The checksum is wrong.',
      compress: 'The compressed data are invalid.',
      bomb: 'It decompresses to more than the limit.',
      nesting: 'An envelope contains another one that it may not contain.',
      compound_truncated: 'Parts of a compound are cut off.',
      extra_ping: 'A packet has more than one ping or indirect ping.',
      type: 'The type of the message is unknown, or not allowed there.',
      empty: 'An envelope is empty.',
      msgpack: 'The fields are not those of the type.',
      truncated: 'A stream ended inside a message.',
    }),
  },
  {
    title: 'Dropped: impossible values',
    words: counted({
      name: 'A name is empty, too long, or has control characters.',
      addr: 'An address is invalid, belongs to no host, or is outside the `allow` networks.',
      meta: 'Tags or raw meta are too long.',
      vsn: 'The protocol versions are missing, or none is common.',
      state: 'A member state is above 3.',
      incarnation: 'An incarnation is too high to be refuted.',
    }),
  },
  {
    title: 'Dropped: membership',
    words: counted({
      other_name: 'A ping for another name.',
      unknown_ack: 'An ack that nobody waits for, or from a host that was not asked.',
      amplification: 'A ping of a non-member whose ack would be more than three times as long.',
      relay: 'A request to ping a non-member, or too many such requests.',
      left: 'A ping long after this member left.',
      table_full: 'A new member beyond `membersMax`, or too many new ones at once.',
      overload: 'With a keyring: a packet beyond the rate limit.',
      stream_limit: 'A TCP connection beyond the limit.',
      stream_memory: 'A TCP connection while unfinished ones use too much memory.',
      http: 'An HTTP or TLS request to the gossip port, such as a scrape or a health check.',
      merge_limit: 'A member table while too many others wait.',
    }),
  },
  {
    title: 'Dropped: events, questions and Serf',
    words: counted({
      event_size: 'An event that is too large.',
      event_old: 'An event without an origin that is too old to tell whether it is new.',
      event_full: 'An event without an origin, after too many others of the same Lamport time.',
      event_repair: 'An invalid event in a batch, or in an answer to a request for missing events.',
      queue_full: 'A message that gossip cannot send on, since its queue is full.',
      stranger: 'A message of hearsay from a non-member.',
      unasked: 'An answer without a question.',
      answers: 'A question beyond the rate limit for answers.',
      serf_state: 'An invalid state of a Serf agent.',
      query_asker: 'A Serf query whose answers should go to a non-member.',
      query_answers: 'A Serf query beyond the rate limit for answers. It is passed on.',
      query_old: 'A Serf query that is too old.',
      query_full: 'A Serf query after too many others of the same Lamport time.',
      response_size: 'An answer of this member to a Serf query that has more than 1024 bytes.',
    }),
  },
  {
    title: 'Dropped: replicated state',
    words: counted({
      state_ignored:
        'Anything from a member that sent 20 invalid messages in a minute, for a minute.',
      state_unshared: 'Anything while this member does not share state, or leaves.',
      state_owner: 'A delta with own keys of an unknown member.',
      state_channel: 'A delta of a kind that this release does not support.',
      state_slot: 'A delta of a shared map with an invalid entry.',
      state_skew: 'A write more than a minute in the future. It is requested again later.',
      state_generation: 'A delta of a generation that starts more than a day in the future.',
      state_beat: 'A heartbeat with a time more than a day in the future.',
      state_outdated: 'A delta of a generation that has ended.',
      state_full: 'A delta beyond a size limit.',
      state_pulls: 'A pull beyond the rate limit.',
      state_pulls_busy: 'A pull while four others are in progress.',
      state_answers: 'A request for anti-entropy beyond the rate limit.',
      state_astray: 'A message for another member, or for an earlier generation of this one.',
      state_reclaim: 'A change of the own feed that comes too often: two nodes have one name.',
    }),
  },
]
