// The commands that change what a node announces in its meta.

export type MetaCommand =
  /** Replaces our tags (or raw meta bytes); outcome `ok`, `too-large`. */
  | { readonly kind: 'set-tags'; readonly tags: ReadonlyMap<string, string> }
  | { readonly kind: 'set-meta'; readonly meta: Uint8Array }
  /** Announces further letters of `MemberView.marks`, for the rest of this run. */
  | { readonly kind: 'add-marks'; readonly marks: string }
  /** Announces the filter of this node's handlers. Outcome `ok` or `leaving`, at once. */
  | { readonly kind: 'set-offers'; readonly offers: string }
  /** Sends our row to a member that may lack it, since joins are on their way. Outcome `ok`, at once. */
  | { readonly kind: 'introduce'; readonly name: string }
  /** Sends our row to these members at once, ahead of the gossip. Outcome `ok`, at once. */
  | { readonly kind: 'send-meta'; readonly names: readonly string[]; readonly copies: number }
