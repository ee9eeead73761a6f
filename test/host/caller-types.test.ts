// The ways in which programs name and infer the types of a node. Each compiled against an earlier
// release, so it must go on compiling. `npm run types` checks this file; at run time it does nothing.

import { expectTypeOf, test } from 'vitest'
import { runOnce, type ScheduleOptions } from '../../src/adapters/once.ts'
import type {
  Channel,
  Delivery,
  HearsayNode,
  MapOptions,
  MessageType,
  SharedMap,
  Topic,
  TopicOptions,
} from '../../src/index.ts'

interface Order {
  readonly id: number
}

declare const node: HearsayNode
// biome-ignore lint/suspicious/noExplicitAny: options from JSON or from JavaScript have this type
declare const untyped: any

/** Keeps the type parameters of a function only if that has a single signature. */
const cached = <A extends unknown[], R>(make: (...given: A) => R) => make

/** Has the compiler check the calls, without making them. */
const compiles = (_calls: () => unknown) => {}

test('a topic with untyped options serves with and without receipts', () => {
  compiles(async () => {
    const { failed } = await node.topic('orders', untyped).publish(1)
    expectTypeOf(failed).toEqualTypeOf<Delivery['failed']>()
    const withReceipts: Topic<Order> = node.topic<Order>('orders', untyped)
    const without: Topic<Order, Order, void> = node.topic<Order>('orders', untyped)
    return [withReceipts, without]
  })
})

test('the result of publish follows the type of receipts', () => {
  compiles(() => {
    const type: MessageType<Order> = {}
    const options: TopicOptions<Order> = {}
    expectTypeOf(node.topic<Order>('a')).toEqualTypeOf<Topic<Order>>()
    expectTypeOf(node.topic<Order>('a', undefined)).toEqualTypeOf<Topic<Order>>()
    expectTypeOf(node.topic('a', type)).toEqualTypeOf<Topic<Order>>()
    expectTypeOf(node.topic('a', { ...type, receipts: true })).toEqualTypeOf<Topic<Order>>()
    expectTypeOf(node.topic('a', { ...type, receipts: false })).toEqualTypeOf<
      Topic<Order, Order, void>
    >()
    expectTypeOf(node.topic('a', options)).toEqualTypeOf<
      Topic<Order, Order, Delivery | undefined>
    >()
  })
})

test('ReturnType and Parameters name the plain form of a topic, a channel and a map', () => {
  expectTypeOf<ReturnType<typeof node.topic>>().toEqualTypeOf<Topic>()
  expectTypeOf<ReturnType<typeof node.topic<Order>>>().toEqualTypeOf<Topic<Order>>()
  expectTypeOf<ReturnType<typeof node.topic<string, Order>>>().toEqualTypeOf<Topic<string, Order>>()
  expectTypeOf<Parameters<typeof node.topic<Order>>[1]>().toEqualTypeOf<
    TopicOptions<Order> | undefined
  >()
  expectTypeOf<ReturnType<typeof node.channel<Order>>>().toEqualTypeOf<Channel<Order>>()
  expectTypeOf<ReturnType<typeof node.state.map>>().toEqualTypeOf<SharedMap<unknown>>()
  expectTypeOf<ReturnType<typeof node.state.map<Order>>>().toEqualTypeOf<SharedMap<Order>>()
  expectTypeOf<Parameters<typeof node.state.map<Order>>[1]>().toEqualTypeOf<
    MapOptions<Order> | undefined
  >()
})

test('generic wrappers pass their options on', () => {
  compiles(() => [
    <T, O extends MessageType<T>>(type: O): Topic<T> => node.topic<T>('a', type),
    <T>(type?: MessageType<T>): Topic<T> => node.topic('a', type),
    <T>(options?: MapOptions<T>): SharedMap<T> => node.state.map('a', options),
    (): SharedMap<Order> => node.state.map('a', untyped),
    (): ((name: string, type?: MessageType<Order>) => Topic<Order>) => node.topic,
    (): ((name: string) => Topic<Order>) => node.topic<Order>,
    (): ((name: string) => SharedMap<Order>) => node.state.map,
  ])
})

test('a function that takes topic or map as a callback keeps the type of their values', () => {
  compiles(() => {
    expectTypeOf(cached(node.topic<Order>)('a')).toEqualTypeOf<Topic<Order>>()
    expectTypeOf(cached(node.state.map)<Order>('a')).toEqualTypeOf<SharedMap<Order>>()
    expectTypeOf(node.state.map.bind(node.state)<Order>('a')).toEqualTypeOf<SharedMap<Order>>()
    expectTypeOf(node.state.map<Order>('a', untyped)).toEqualTypeOf<SharedMap<Order>>()
  })
})

test('a scheduled job gets the arguments of its scheduler, also with untyped options or in a wrapper', () => {
  compiles(() => {
    const schedule = (_job: (context: { readonly task: string }) => unknown) => {}
    schedule(runOnce(node, 'a', (context) => context.task, untyped))
    expectTypeOf(cached(runOnce)(node, 'a', (id: number) => id)).parameters.toEqualTypeOf<
      [number]
    >()
  })
})

test('runOnce takes type arguments beside shared options', () => {
  compiles(
    () => (options: ScheduleOptions) => runOnce<void, [number]>(node, 'a', (id) => id, options)(1),
  )
})
