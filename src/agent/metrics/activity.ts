// Descriptions of the metrics of requests, topics and jobs.

import type { MetricGroup } from './group.ts'

export const activityGroups: readonly MetricGroup[] = [
  {
    title: 'Requests, topics and jobs',
    words: {
      requests_total:
        'Requests of the application that have ended. A query counts once for each member.',
      request_errors_total:
        'Of these, those that failed, timed out or were aborted. In a query, a member without the handler is no error.',
      request_seconds_total: 'The time that all these requests took.',
      handler_calls_total: 'Requests that this member has handled.',
      handler_errors_total: 'Of these, those that were invalid, or whose handler threw.',
      handler_refusals_total:
        'Requests whose handler did not run, because they could no longer end in time.',
      topic_published_total: 'Messages that this member has published.',
      topic_errors_total: 'Of these, those that failed for at least one member.',
      topic_received_total: 'Messages that arrived for subscribers on this member.',
      jobs_total: 'Runs of `once` and `singleton` that have ended on this member.',
      job_errors_total: 'Of these, those that threw.',
      jobs_running: 'Jobs and singletons that run on this member now.',
      jobs_lost_total: 'Scheduled runs that were cut off on another member, and not repeated.',
      jobs_skipped_total:
        'Ticks that this member skipped, because an earlier run of a job with noOverlap was at work.',
      jobs_recently_lost:
        'Runs that any member found lost in the last four minutes. Three members show each, and hand it on when they leave.',
      jobs_without_quorum: 'Jobs, singletons and locks for which this member gets too few votes.',
      locks_held: 'Locks that this member holds now.',
      lock_held_seconds: 'For how long it has held the oldest of them.',
      lock_calls_waiting: 'Calls of `lock` and `acquire` that wait on this member now.',
      lock_wait_seconds: 'For how long the oldest of them has waited.',
      lock_timeouts_total:
        'Calls that did not get their lock in time, except those with `timeoutMs: 0`.',
      locks_expired_total: 'Locks whose `ttlMs` was over before their release.',
      leases_lost_total:
        'Jobs, singletons and locks that lost their key while they ran on this member.',
    },
  },
  {
    title: 'Faults',
    words: {
      council_blocked:
        '1 while the council cannot decide at this member, else absent. The label `cause` is `absent`, `unheard`, `seeds`, `no-listing`, `only-leaves` or `outdated`.',
      faults_total:
        'Faults on this member that alert when they go on. The label `fault` is the name of the finding in `doctor`.',
    },
  },
  {
    title: 'Requests, topics and jobs by name',
    words: {
      request_duration_seconds: 'Histogram of the time until a request ended.',
      request_errors_by_name_total: 'Requests that failed, timed out or were aborted.',
      handler_duration_seconds: 'Histogram of the time that a handler took.',
      handler_errors_by_name_total: 'Requests that were invalid, or whose handler threw.',
      job_duration_seconds: 'Histogram of the time that a job ran.',
      job_errors_by_name_total: 'Runs that threw.',
      job_last_success_timestamp_seconds:
        'When the last successful run ended on this member, as Unix time.',
      schedule_last_success_timestamp_seconds:
        'When the last successful run of a scheduled job ended on any member, as Unix time. The three members that keep its history show it.',
      schedule_since_timestamp_seconds:
        'When a member first scheduled the job, as Unix time. The same members show it.',
      lock_held_by_name_seconds:
        'For how long this member has held the lock. Absent if it does not.',
      lock_calls_waiting_by_name:
        'Calls that wait for the lock on this member. Absent if none does.',
      lock_calls_timed_out_by_name:
        'Calls that timed out on this member while the lock was busy. Absent after a minute without one.',
      lock_wait_duration_seconds:
        'Histogram of the time until a call of `lock` or `acquire` got its lock or gave up. It covers all locks, and has no label `name`.',
      slow_member_block_seconds:
        'The usual length of the blocks of a slow member. Absent for other members.',
      topic_published_by_name_total: 'Messages that this member has published.',
      topic_errors_by_name_total: 'Published messages that failed for at least one member.',
      topic_received_by_name_total: 'Messages that arrived for subscribers on this member.',
    },
  },
]
