// SHA-256 (FIPS 180-4). The host cannot import `node:crypto`, and the digest of Web Crypto is asynchronous.

const BLOCK_BYTES = 64
const ROUNDS = 64
const PRIMES: number[] = []
for (let n = 2; PRIMES.length < ROUNDS; n++) if (PRIMES.every((prime) => n % prime)) PRIMES.push(n)

const fractionBits = (root: number) => (root % 1) * 2 ** 32
const INITIAL = Uint32Array.from(PRIMES.slice(0, 8), (prime) => fractionBits(Math.sqrt(prime)))
const CONSTANTS = Uint32Array.from(PRIMES, (prime) => fractionBits(Math.cbrt(prime)))

const rotate = (word: number, by: number) => (word >>> by) | (word << (32 - by))

/** The digest as 64 hexadecimal digits. */
export function sha256(bytes: Uint8Array): string {
  const padded = new Uint8Array(Math.ceil((bytes.length + 9) / BLOCK_BYTES) * BLOCK_BYTES)
  const view = new DataView(padded.buffer)
  padded.set(bytes)
  padded[bytes.length] = 0x80
  view.setBigUint64(padded.length - 8, BigInt(bytes.length * 8))
  let state: Uint32Array = INITIAL
  for (let at = 0; at < padded.length; at += BLOCK_BYTES)
    state = compress(state, schedule(view, at))
  return Array.from(state, (word) => word.toString(16).padStart(8, '0')).join('')
}

function schedule(view: DataView, at: number): readonly number[] {
  const words = Array.from({ length: 16 }, (_, i) => view.getInt32(at + 4 * i))
  const back = (steps: number) => words[words.length - steps] ?? 0
  while (words.length < ROUNDS) {
    const early = rotate(back(15), 7) ^ rotate(back(15), 18) ^ (back(15) >>> 3)
    const late = rotate(back(2), 17) ^ rotate(back(2), 19) ^ (back(2) >>> 10)
    words.push((back(16) + early + back(7) + late) | 0)
  }
  return words
}

function compress(state: Uint32Array, words: readonly number[]): Uint32Array {
  let next = [...state]
  for (const [i, word] of words.entries()) {
    const [a = 0, b = 0, c = 0, d = 0, e = 0, f = 0, g = 0, h = 0] = next
    const choice = (rotate(e, 6) ^ rotate(e, 11) ^ rotate(e, 25)) + ((e & f) ^ (~e & g))
    const majority = (rotate(a, 2) ^ rotate(a, 13) ^ rotate(a, 22)) + ((a & b) ^ (a & c) ^ (b & c))
    const sum = h + choice + (CONSTANTS[i] ?? 0) + word
    next = [(sum + majority) | 0, a, b, c, (d + sum) | 0, e, f, g]
  }
  return state.map((word, i) => word + (next[i] ?? 0))
}
