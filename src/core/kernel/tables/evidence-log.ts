// Stores the evidence about members for `why`: each observation with its author and time. Bounded
// for each member and in total; the oldest entries are dropped first.

import { BoundedMap } from '../../base/bounded-map.ts'
import type { Evidence } from '../../contract/io.ts'

const ENTRIES_MAX = 64
const CASES_MAX = 10_000

export class EvidenceLog {
  readonly #caseByName = new BoundedMap<string, Evidence[]>(CASES_MAX)

  /** The evidence about `name`, oldest first. */
  about(name: string): readonly Evidence[] {
    return this.#caseByName.get(name) ?? []
  }

  add(name: string, evidence: Evidence): void {
    const known = this.#caseByName.get(name)
    if (known === undefined) {
      this.#caseByName.set(name, [evidence])
      return
    }
    known.push(evidence)
    if (known.length > ENTRIES_MAX) known.shift()
  }

  close(name: string): void {
    this.#caseByName.delete(name)
  }
}
