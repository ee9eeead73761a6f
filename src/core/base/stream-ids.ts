// Divides the ids of a node's streams among the parts that open or accept them. Dialled streams have
// odd ids and accepted ones even ids. Each part counts in a range of its own.

const FIRST_ID = {
  core: 1,
  accepted: 2,
  link: 2 ** 40 + 1,
  acceptedInTunnel: 2 ** 41 + 2,
  tunnel: 2 ** 42 + 1,
}

/** Returns a function that gives the next id of a range. */
export function streamIds(range: keyof typeof FIRST_ID): () => number {
  let taken = 0
  return () => FIRST_ID[range] + 2 * taken++
}

export const isDialled = (stream: number): boolean => stream % 2 === 1

export const isOfLink = (stream: number): boolean =>
  stream >= FIRST_ID.link && stream < FIRST_ID.acceptedInTunnel
