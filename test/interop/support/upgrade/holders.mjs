// A workload of application.mjs: one lock, whose section ignores its signal and ends when the test says so.

export async function start({ members, createNode }) {
  const node = await createNode(members[0])
  let end
  const calls = {
    hold: () =>
      new Promise((begun, failed) => {
        const section = () => {
          begun()
          return new Promise((resolve) => (end = resolve))
        }
        node.lock('stock', section).catch(failed)
      }),
    end: () => end(),
    tryLock: (timeoutMs) => node.lock('stock', () => 'granted', { timeoutMs }).catch(String),
    hasFailed: (name) => node.members({ status: 'failed' }).some((one) => one.name === name),
  }
  return { nodes: [node], journal: {}, calls }
}
