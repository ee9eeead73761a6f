// Reads a stream that may be endless: standard input, or the body of a request or an answer.

/** All bytes of a stream; undefined if there are more than `bytesMax`, which are not read. */
export async function boundedBytes(
  stream: AsyncIterable<Uint8Array | string> | null,
  bytesMax: number,
): Promise<Buffer | undefined> {
  const parts: Uint8Array[] = []
  let sizeBytes = 0
  for await (const part of stream ?? []) {
    if (typeof part === 'string') continue
    sizeBytes += part.length
    // Leaving the loop closes the stream.
    if (sizeBytes > bytesMax) return undefined
    parts.push(part)
  }
  return Buffer.concat(parts)
}
