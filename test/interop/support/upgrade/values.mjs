// A workload of application.mjs: shared values of several types, which the test writes and reads.

export async function start({ members, createNode }) {
  const node = await createNode(members[0])
  await node.state.ready({ required: true })
  const { state } = node
  const calls = {
    write: async (key, obsolete) => {
      const all = { acks: 'all' }
      await state.map('config').set(key, true, all)
      await state.map('config').set(obsolete, true, all)
      await state.map('config').delete(obsolete, all)
      await state.set('seen').add(key, all)
      await state.counter('writes').add(1, all)
    },
    delete: (key) => state.map('config').delete(key, { acks: 'all' }),
    read: () => ({
      config: state.map('config').keys(),
      seen: [...state.set('seen').values()].sort(),
      writes: state.counter('writes').value,
    }),
  }
  return { nodes: [node], journal: {}, calls }
}
