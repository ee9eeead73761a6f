// Adds to traffic.mjs one round of each other kind of message and value, which the test starts after each replacement.

/** Longer than an encrypted frame, and any displaced part shows. */
const LARGE = Array.from({ length: 25_000 }, (_, at) => at).join(' ')
const OPTIONS = { headers: { tenant: 'acme' }, timeoutMs: 15_000 }
const shorten = (text) => text.replace(LARGE, '(large)')

/** Returns the list to which the node adds each message that it receives. */
async function listen(node) {
  const received = []
  const note = (kind, from, text) => received.push(`${kind} of ${from}: ${shorten(text)}`)
  const decode = (payload) => new TextDecoder().decode(payload)
  node.on('user', ({ author, text }) => note('event', author, text))
  node.onMessage((payload) => received.push(decode(payload)))
  node.channel('news').on(({ from, text }) => note('channel', from, text))
  node.onRequest('echo', ({ from, text, headers }) => `${headers.tenant} ${from} ${text}`)
  node.onRequest('fail', () => {
    throw Object.assign(new Error('none left'), { code: 'SOLD_OUT' })
  })
  await node.topic('news').subscribe(({ from, text }) => note('topic', from, text))
  return received
}

async function tell(node, round) {
  await node.broadcast('news', round)
  await node.broadcast('news', `${round} ${LARGE}`)
  await node.channel('news').sendAll(round, OPTIONS)
  await node.topic('news').publish(round, OPTIONS)
  const bytes = new TextEncoder().encode(`bytes of ${node.name}: ${round}`)
  for (const { name } of node.members({ status: 'alive' }))
    if (name !== node.name) await node.send(name, bytes, { reliable: true })
  await node.state.own.set('round', round)
  await node.state.map('config').set(`${round} of ${node.name}`, true)
  await node.state.counter('rounds').add(1)
}

async function ask(node, to) {
  const refusal = ({ reason, cause }) => [reason, cause?.code].join(' ').trim()
  return {
    answer: shorten((await node.request(to, 'echo', LARGE, OPTIONS)).text),
    failure: await node.request(to, 'fail', '', OPTIONS).catch(refusal),
    unheard: await node.channel('unused').send(to, '', OPTIONS).catch(refusal),
  }
}

/** Returns the calls of the exchange. */
export async function addExchange(nodes) {
  const [node] = nodes
  const receivedByEach = await Promise.all(nodes.map(listen))
  const configKeys = (one) => [...one.state.map('config').entries()].map(({ key }) => key)
  return {
    tell: (round) => tell(node, round),
    ask: (index, to) => ask(nodes[index], to),
    query: async () => (await node.query('echo', '', OPTIONS)).answers.length,
    clearConfig: async () => {
      for (const key of configKeys(node)) await node.state.map('config').delete(key)
    },
    views: (round, authors) =>
      nodes.map((one, index) => ({
        name: one.name,
        received: receivedByEach[index].filter((text) => text.includes(round)).sort(),
        config: configKeys(one).sort(),
        rounds: one.state.counter('rounds').value,
        own: authors.map((author) => one.state.of(author).get('round')?.text),
        tagBytes: authors.map(
          (author) => one.members().find(({ name }) => name === author)?.tags.note?.length ?? 0,
        ),
      })),
  }
}
