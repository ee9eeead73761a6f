// Descriptions of the metrics of membership, events, messages and traffic.

import type { MetricGroup } from './group.ts'

export const clusterGroups: readonly MetricGroup[] = [
  {
    title: 'Members',
    words: {
      members: 'Members by status, this member included. The label `state` is the status.',
      members_alive: 'Members that are alive or suspect, this member included.',
      leaving: '1 from the call of `leave()` on, also after the node has closed.',
      health_score: 'Health of this member: 0 is good, 7 is worst. It rises when answers are late.',
      failures_total: 'Times that a member failed.',
      crashes_total:
        'Those failures that were declared at once, because a port refused connections.',
      crash_checks_total:
        'Checks for a crash: after the connection to a ring neighbour closed, or after the report or table of another member.',
      suspicions_total: 'Times that a member became suspect.',
      refutations_total: 'Suspicions of this member that it answered.',
      incarnation_ceiling_total:
        'Suspicions of this member that it could not answer, since its incarnation is at the limit.',
      name_conflicts_total: 'Times that another address claimed the name of a member.',
      joins_reached_total: 'Addresses that answered a join.',
      joins_failed_total: 'Addresses that did not answer a join.',
      heal_tries_total: 'Searches for failed members and for seeds that are not members.',
    },
  },
  {
    title: 'Probes',
    words: {
      probes_total: 'Probes of other members.',
      probes_indirect_total: 'Probes that other members had to help with: no answer came in time.',
      probes_saved_by_stream_total:
        'Probes that were answered over TCP alone: check the UDP port and the firewall.',
      probes_failed_total: 'Probes without any answer.',
      relays_total: 'Pings and Serf responses relayed for other members.',
      late_ticks_total: 'Pauses of this process of more than two probe intervals.',
    },
  },
  {
    title: 'Gossip and member tables',
    words: {
      membership_copies_sent_total: 'Copies of news about members sent by gossip.',
      user_copies_sent_total: 'Copies of events and other user messages sent by gossip.',
      queue_membership: 'News about members that gossip still sends.',
      queue_user: 'Events and other user messages that gossip still sends.',
      push_pulls_dialled_total: 'Exchanges of member tables that this member started.',
      push_pulls_failed_total: 'Exchanges of member tables that failed.',
      early_push_pulls_total: 'Comparisons of member tables shortly after a change.',
      join_batches_total: 'Batches of joins that this member sent along the tree, as its root.',
      joins_referred_total: 'New nodes that this member referred to another, because it was busy.',
      serf_ignored_total: 'Messages of Serf that are invalid or not supported.',
    },
  },
  {
    title: 'Events and messages',
    words: {
      events_delivered_total: 'Events delivered to this process.',
      events_relayed_total: 'Events of other members that this one passed down their tree.',
      events_repaired_total: 'Events sent to members that had missed them.',
      events_missed_total: 'Events that this member missed, and that no member holds any more.',
      events_dropped_total: 'Events dropped because a loop over `node.events()` was too slow.',
      invalid_messages_total:
        'Messages that did not fit their codec or schema, before sending or on arrival.',
      listener_errors_total: 'Errors thrown by listeners and handlers of the application.',
      links_open:
        'Connections for messages between members, including those to the two ring neighbours.',
      link_messages_sent_total: 'Messages sent to members over these connections.',
      link_messages_received_total: 'Messages received over these connections.',
      link_messages_waiting: 'Messages that wait for a member.',
      link_bytes_waiting: 'Bytes that wait for a member.',
      link_wait_seconds:
        'The longest time that a message has now waited for its receipt, or for a connection.',
      slow_members:
        'Members that keep this one waiting, and whose event loop blocks again and again.',
      link_failures_total:
        'Times that a member could not be reached over TCP, and its waiting messages failed.',
    },
  },
  {
    title: 'Packets and streams',
    words: {
      packets_sent_total: 'Packets sent.',
      packets_received_total: 'Packets received.',
      packet_bytes_sent_total: 'Bytes of the packets that the protocol made.',
      packet_bytes_received_total: 'Bytes of the packets that the protocol read.',
      bytes_sent_total: 'Bytes of the packets that the UDP socket sent.',
      packets_failed_total: 'Packets whose failure the transport reported to the protocol.',
      packets_send_failed_total:
        'Errors of the UDP socket, and packets for silent hosts that were dropped to keep it from blocking.',
      packets_overflowed_total: 'Received packets dropped because 4096 others waited.',
      stream_bytes_sent_total: 'Bytes written to TCP connections for single exchanges.',
      tunnels_open: 'TCP connections that carry packets in place of UDP.',
      tunnel_packets_sent_total: 'Packets sent over TCP.',
      tunnel_packets_dropped_total: 'Packets for TCP that found no connection, or a full queue.',
      outbound_only:
        '1 if this member accepts no connections, and keeps one to each member that does.',
      streams_open: 'Open TCP connections.',
      streams_dialled_total: 'TCP connections that this member opened.',
      streams_accepted_total: 'TCP connections that this member accepted.',
      streams_refused_total: 'TCP connections refused because too many were open.',
    },
  },
  {
    title: 'Process',
    words: {
      encrypted: '1 if all gossip is encrypted.',
      exposed:
        '1 if outsiders can reach this member in the way that the label `how` names; see hearsay doctor.',
      sealed_messages:
        'Messages that this member has encrypted with the present key since it started.',
      sealed_messages_cluster:
        'Estimate of the messages that all members have encrypted with it; the limit is 2³².',
      loop_lag_ms: 'Delay of the last timer of the protocol.',
      loop_lag_ms_max: 'Longest delay of a timer of the protocol since the start.',
      ticks_total: 'Timers of the protocol that fired.',
      loop_lag_seconds: 'Delay of the event loop, 99th percentile. It is reset every minute.',
      loop_lag_max_seconds: 'Longest delay of the event loop. It is reset every minute.',
      process_resident_bytes: 'Resident memory.',
      process_heap_bytes: 'JavaScript heap in use.',
      start_time_seconds: 'Unix time of the start. Only in the HTTP API.',
      http_dropped_total:
        'HTTP connections closed because they used too many resources. Only in the HTTP API.',
      log_lines_lost_total:
        'Log lines dropped because the log could not be written. Only in the HTTP API.',
    },
  },
]
