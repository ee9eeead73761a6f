// The texts about a slow member that the log, `why`, `doctor` and the dashboard share.

export const SLOWED_CALLS =
  'requests and messages to it, the rate limits that it counts, the locks that it holds, and among two members all locks and jobs'
export const SLOW_FIX = 'profile that process, and check its CPU limit'
