// The receiver's verdict on a message, and the form in which a refusal travels.

/**
 * True if a listener has the message, false if there is none, `invalid` if it does not fit its type,
 * `expired` for a request whose deadline has passed.
 */
export type Verdict = boolean | 'invalid' | 'expired'

/** A refusal is the number of the message. The highest two of its 48 bits give the reason. */
const BIT = { invalid: 2 ** 47, expired: 2 ** 46 }
/** With both bits it is no refusal, but the receipt of a message that has overtaken others. */
const TAKEN = BIT.invalid + BIT.expired

export const earlyReceiptOf = (number: number, verdict: Verdict): number =>
  verdict === true ? number + TAKEN : refusalOf(number, verdict)

export const refusalOf = (number: number, verdict: Verdict): number =>
  typeof verdict === 'string' ? number + BIT[verdict] : number

export const refusedNumber = (refusal: number): number => refusal % BIT.expired

export function refusedReason(refusal: number): 'invalid' | 'expired' | 'no-listener' | undefined {
  if (refusal >= TAKEN) return undefined
  if (refusal >= BIT.invalid) return 'invalid'
  return refusal >= BIT.expired ? 'expired' : 'no-listener'
}
