// A count of members for a majority that earlier releases used. It stays for programs that import it;
// `Reads.clusterSize` is the number that hearsay goes by.

/** The members that count, by what a node sees now. */
export interface Headcount {
  readonly living: number
  /** Failed members that are still remembered, which is for a day. */
  readonly failed: number
}

/**
 * The size of a cluster: the most members that lived at the same moment, less those
 * that left. It follows changes one by one, since the moment of the most members may be over.
 *
 * @deprecated Read `clusterSize` of a `Core`.
 */
export class ClusterSize {
  #peak = 0
  #hasGrown = true

  joined(): void {
    this.#hasGrown = true
  }

  left(): void {
    this.#peak--
  }

  /** Call this before a member counts as failed. The count is read only if members joined since the last one. */
  failing(count: () => Headcount): void {
    if (!this.#hasGrown) return
    this.#peak = this.of(count())
    this.#hasGrown = false
  }

  of({ living, failed }: Headcount): number {
    return Math.min(Math.max(this.#peak, living), living + failed)
  }
}
