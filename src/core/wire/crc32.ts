// CRC-32 (IEEE 802.3, reflected polynomial EDB88320, as in zlib) for packets, and CRC-32C
// (Castagnoli, 82F63B78) for records on disk. Processes eight bytes a step.

/** For fewer bytes, a `DataView` costs more than it saves. V8 also keeps such short arrays in its heap, until their buffer is read. */
const VIEWED_BYTES_MIN = 128
const TABLE = makeTable(0xedb88320)
const TABLE_C = makeTable(0x82f63b78)

/** Eight tables of 256 in one: the k-th is the CRC of a byte followed by k zero bytes. */
function makeTable(polynomial: number): Int32Array {
  const table = new Int32Array(2048)
  let crc = 1
  // The CRC of a byte is the sum of the CRCs of its bits, so that 255 steps fill the first table.
  for (let bit = 128; bit > 0; bit >>= 1) {
    crc = (crc >>> 1) ^ (crc & 1 ? polynomial : 0)
    for (let byte = 0; byte < 256; byte += 2 * bit) table[byte + bit] = crc ^ (table[byte] ?? 0)
  }
  for (let i = 256; i < table.length; i++) {
    const shorter = table[i - 256] ?? 0
    table[i] = (shorter >>> 8) ^ (table[shorter & 0xff] ?? 0)
  }
  return table
}

/** The checksum of bytes `from` … `to`−1, as a whole number in 0 … 2³²−1. */
export function crc32(bytes: Uint8Array, from = 0, to: number = bytes.length): number {
  return checksum(TABLE, bytes, { from, to })
}

/** The same with Castagnoli's polynomial, which finds more errors in longer records. */
export function crc32c(bytes: Uint8Array, from = 0, to: number = bytes.length): number {
  return checksum(TABLE_C, bytes, { from, to })
}

interface Span {
  readonly from: number
  readonly to: number
}

function checksum(table: Int32Array, bytes: Uint8Array, { from, to }: Span): number {
  let crc = -1
  let at = from
  if (to - from >= VIEWED_BYTES_MIN) {
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
    for (const last = Math.min(to, bytes.length) - 8; at <= last; at += 8) {
      const low = crc ^ view.getInt32(at, true)
      const high = view.getInt32(at + 4, true)
      crc =
        (table[1792 + (low & 0xff)] as number) ^
        (table[1536 + ((low >>> 8) & 0xff)] as number) ^
        (table[1280 + ((low >>> 16) & 0xff)] as number) ^
        (table[1024 + (low >>> 24)] as number) ^
        (table[768 + (high & 0xff)] as number) ^
        (table[512 + ((high >>> 8) & 0xff)] as number) ^
        (table[256 + ((high >>> 16) & 0xff)] as number) ^
        (table[high >>> 24] as number)
    }
  }
  for (; at < to; at++) crc = (crc >>> 8) ^ (table[(crc ^ (bytes[at] ?? 0)) & 0xff] ?? 0)
  return ~crc >>> 0
}
