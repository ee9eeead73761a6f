// An option or a call that cannot have its usual effect causes a warning. Each program has its own
// process, since a warning appears only once a minute.

import { spawnSync } from 'node:child_process'
import { expect, test } from 'vitest'
import { PROJECT } from './support/project.ts'

function warningsOf(code: string): readonly string[] {
  const program = `import { createRequire } from 'node:module'
    import { simCluster } from 'hearsay/testing'
    const require = createRequire(process.cwd() + '/')
    const cluster = await simCluster({ nodes: 1 })
    const [node] = cluster.nodes
    ${code}
    setImmediate(() => process.exit())`
  const words = ['--input-type=module', '--eval', program]
  const { status, stderr } = spawnSync(process.execPath, words, { cwd: PROJECT, encoding: 'utf8' })
  expect(status, stderr).toBe(0)
  return stderr.match(/(?<=hearsay: ).*/g) ?? []
}

test.each([
  ['await import', 'noOverlap: true'],
  ['require', 'maxExecutions: 1'],
])('a coordinator refuses a task from %s with %s, and no other', (load, option) => {
  const warnings = warningsOf(`import { runCoordinator } from 'hearsay/once'
    const coordinator = runCoordinator(node)
    const { createTask } = ${load}('node-cron')
    createTask('0 3 * * *', () => {}, { name: 'a' })
    createTask('0 3 * * *', () => {}, { name: 'a:b', ${option} })
    for (const name of ['a', 'a:b']) {
      const asking = coordinator.shouldRun(name + ':2026-12-22T03:00:00.000Z', 1000)
      console.error('hearsay:', await cluster.complete(asking.catch(({ message }) => message)))
    }
    console.error('hearsay:', node.metrics().job_errors_total)`)
  expect(warnings).toEqual(['true', expect.stringMatching(/^a:b: .*each process/), '1'])
})

test('a second Fastify plugin is refused unless its store has a nameSpace', () => {
  const register = (options: string) =>
    warningsOf(`import { fastifyStore } from 'hearsay/limits'
    for (const nameSpace of ['a', 'b']) {
      const store = fastifyStore(node, ${options})
      await require('fastify')().register(require('@fastify/rate-limit'), { nameSpace, store })
    }`)
  expect(register('{ nameSpace }')).toEqual([])
  expect(() => register('')).toThrow('write fastifyStore(node, { nameSpace })')
})

test('an unsubscribe without an awaited id warns', () => {
  const warnings = warningsOf(`import { graphqlPubSub } from 'hearsay/graphql'
    const pubsub = graphqlPubSub(node)
    pubsub.unsubscribe(pubsub.subscribe('a', () => {}))`)
  expect(warnings).toEqual([expect.stringContaining('await')])
})

test('a name with terminal codes or a line break stays text', () => {
  const warnings = warningsOf(String.raw`import { mqEmitter } from 'hearsay/mqemitter'
    try {
      mqEmitter(node, { ['a\x1b[7m\nb']: 1 })
    } catch ({ message }) {
      console.error('hearsay:', message)
    }`)
  expect(warnings).toEqual([expect.stringContaining(String.raw`a\u{1b}[7m\u{a}b: unknown option`)])
})
