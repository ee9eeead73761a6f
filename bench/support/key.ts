// The encryption key of all benchmarks. With it, nodes have the options of production.

export const KEYRING = [new Uint8Array(32).fill(7)]
