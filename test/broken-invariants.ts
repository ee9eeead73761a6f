// Collects the invariants that break during a test, so that `check-invariants.ts` can fail it whatever has caught the error.

import { watchInvariants } from '../src/host/base/invariant.ts'

const broken: Error[] = []
/** Exported to keep it alive, since the watch holds it weakly. */
export const collector = { fail: (error: Error) => void broken.push(error) }
watchInvariants(collector)

/** A test that breaks an invariant on purpose takes the errors. */
export const takeBrokenInvariants = () => broken.splice(0)
