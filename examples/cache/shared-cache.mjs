// A cache in this process, which drops a key as soon as any process has changed it.

/**
 * @param {import('hearsay').HearsayNode} node
 * @param {string} event Name of the event that drops a key; each cache has its own.
 * @param {(key: string) => Promise<unknown>} load Reads a value from the database.
 */
export function sharedCache(node, event, load, { ttlMs = 60_000 } = {}) {
  const entries = new Map()
  node.on('user', ({ name, text }) => {
    if (name === event) entries.delete(text)
  })
  node.on('gap', ({ topics }) => topics || entries.clear()) // this process was away, and has missed changes

  const has = (key) => entries.has(key) && Date.now() < entries.get(key).endsAt

  function add(key) {
    // The entry is there before the value is. If the key changes meanwhile, the old value is not kept.
    const entry = { value: load(key), endsAt: Date.now() + ttlMs }
    entries.set(key, entry)
    entry.value.catch(() => entries.get(key) === entry && entries.delete(key))
  }

  return {
    has,
    get(key) {
      if (!has(key)) add(key)
      return entries.get(key).value
    },
    /** Drops a key in all processes. Call it after the write to the database. */
    async drop(key) {
      entries.delete(key)
      await node.broadcast(event, key)
    },
  }
}
