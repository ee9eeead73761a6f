// Compiles only if the emitter and the engine fit the types of the packages that use them.

import { Aedes } from 'aedes'
import Fastify from 'fastify'
import { PubSub, type PubSubEngine } from 'graphql-subscriptions'
import type { HearsayNode } from 'hearsay'
import { graphqlPubSub } from 'hearsay/graphql'
import { mqEmitter } from 'hearsay/mqemitter'
import mercurius from 'mercurius'

export const engine = (node?: HearsayNode): PubSubEngine =>
  node === undefined ? new PubSub() : graphqlPubSub(node)

export const orders = (node: HearsayNode) =>
  graphqlPubSub(node).asyncIterableIterator<{ readonly id: number }>(['ORDER'])

export const users = (node: HearsayNode) =>
  graphqlPubSub(node, {
    reviver: (key, value: string) => (key === 'at' ? new Date(value) : value),
    triggerTransform: (trigger, { path }: { path: string[] }) => [trigger, ...path].join('.'),
  }).asyncIterableIterator<string>('users:*', { pattern: true })

export const graphql = (node: HearsayNode) =>
  Fastify().register(mercurius, { schema: '', subscription: { emitter: mqEmitter(node) } })

export const broker = (node: HearsayNode) => Aedes.createBroker({ mq: mqEmitter(node) })
