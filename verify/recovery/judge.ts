// Judges whether a service has recovered from an overload, by the promise of docs/performance/cpu.md.

import type { Tally } from './application.ts'

const LATE_SHARE_MAX = 0.02
/** More than this multiple of the calm CPU time shows that repairs keep each other going. */
const CPU_FACTOR_MAX = 1.5
const DEPLOYMENT_FAILED_SHARE_MAX = 0.01

export interface Verdict {
  readonly holds: boolean
  readonly text: string
}

/** The sum over all members. */
export interface Measured extends Tally {
  readonly size: number
  readonly seconds: number
  readonly busiestMillicores: number
}

export interface Run {
  readonly calm: Measured
  readonly quota: number
  /** From the start of the trigger until `waitSeconds` after its end. */
  readonly meanwhile: Tally
  readonly waitSeconds: number
  readonly after: Measured
  readonly isDeployment: boolean
}

export function judge({ calm, quota, meanwhile, waitSeconds, after, isDeployment }: Run): Verdict {
  const failed = after.calls - after.succeeded
  const lateCalls = 1 - after.prompt / after.calls
  const lateMessages = 1 - after.delivered / after.published / after.size
  const factor = (name: keyof Tally) => each(after, name) / each(calm, name)
  const isPrompt = Math.max(lateCalls, lateMessages) <= LATE_SHARE_MAX
  const hasRecovered = failed === 0 && isPrompt && factor('cpuMs') < CPU_FACTOR_MAX
  const percent = (share: number) => `${(100 * share).toFixed(1)}%`
  return {
    holds: hasRecovered && (!isDeployment || isSmooth(meanwhile)),
    text: [
      `calm need ${each(calm, 'cpuMs').toFixed()}m, of the busiest ${calm.busiestMillicores.toFixed()}m, quota ${quota}m`,
      `meanwhile ${meanwhile.calls - meanwhile.succeeded} of ${meanwhile.calls} calls failed, with ${meanwhile.suspicions} suspicions and ${meanwhile.failures} failures`,
      `after ${waitSeconds} s ${failed} failed, ${percent(lateCalls)} of calls and ${percent(lateMessages)} of messages late`,
      `bytes ×${factor('bytes').toFixed(2)}, CPU ×${factor('cpuMs').toFixed(2)}, TCP writes ×${factor('writes').toFixed(2)}`,
    ].join('; '),
  }
}

/** Nothing crashes in a deployment, so each member that is declared failed is a false alarm. */
function isSmooth({ calls, succeeded, failures }: Tally): boolean {
  return failures === 0 && calls - succeeded < DEPLOYMENT_FAILED_SHARE_MAX * calls
}

/** A figure for one member and one second. */
function each(measured: Measured, name: keyof Tally): number {
  return measured[name] / measured.size / measured.seconds
}
