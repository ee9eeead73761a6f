// One of two processes of a shop. The first takes orders over HTTP, and the second knows the prices.

/** Takes the modules, so that each way of loading them runs the same code. */
module.exports = async function shop({ createNode, createServer, openTelemetry, trace }) {
  const { NAME, SEED } = process.env
  const options = {
    name: NAME,
    label: 'test',
    bind: '127.0.0.1:0',
    join: SEED ?? [],
    tracing: openTelemetry(),
  }
  const node = await createNode(options)
  const inSpan = (name, work) =>
    trace.getTracer('shop').startActiveSpan(name, (span) => work().finally(() => span.end()))

  if (SEED === undefined) {
    await inSpan('start', async () => {
      node.onRequest('price', () => inSpan('select', async () => 3))
      await node.topic('orders').subscribe(() => inSpan('index', async () => {}))
    })
    return console.log(node.address)
  }

  async function checkout() {
    await node.lock('order 17', () => node.request('worker', 'price', 'secret'))
    await node.topic('orders').publish('secret')
  }

  await node.ready({ atLeast: 2 })
  const server = createServer((_, response) =>
    inSpan('checkout', checkout).then(() => response.end()),
  )
  server.listen(0, '127.0.0.1', () => console.log(`127.0.0.1:${server.address().port}`))
}
