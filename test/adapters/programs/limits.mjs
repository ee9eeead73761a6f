// One limit of 30 for each package that checks limits, each under a path of its own.

import 'reflect-metadata'
import { createServer } from 'node:http'
import fastifyLimit from '@fastify/rate-limit'
import { getRequestListener } from '@hono/node-server'
import { Controller, Get, Module } from '@nestjs/common'
import { APP_GUARD, NestFactory } from '@nestjs/core'
import { ThrottlerGuard, ThrottlerModule } from '@nestjs/throttler'
import express from 'express'
import * as expressLimit from 'express-rate-limit'
import Fastify from 'fastify'
import { expressStore, fastifyStore, honoStore, nestStorage } from 'hearsay/limits'
import { flexibleLimiter } from 'hearsay/limits/flexible'
import { Hono } from 'hono'
import { rateLimiter } from 'hono-rate-limiter'
import { joinedNode, listen } from './server.mjs'

const LIMIT = 30
const node = await joinedNode()

// The oldest version has only the default export, and only the option `max`.
const rateLimit = expressLimit.rateLimit ?? expressLimit.default
const onExpress = express()
onExpress.use(rateLimit({ max: LIMIT, store: expressStore(node, 'api') }))
onExpress.get('/express', (_, response) => response.send('ok'))

const onHono = new Hono()
const keyGenerator = () => 'client'
onHono.use(rateLimiter({ limit: LIMIT, keyGenerator, store: honoStore(node, 'hono') }))
onHono.get('/hono', (context) => context.text('ok'))

const onFastify = Fastify()
await onFastify.register(fastifyLimit, { max: LIMIT, store: fastifyStore(node) })
onFastify.get('/fastify', async () => 'ok')
await onFastify.ready()

/** Without the syntax of decorators, which Node does not have. */
class Api {
  answer() {
    return 'ok'
  }
}
Controller()(Api)
Get('nest')(Api.prototype, 'answer', Object.getOwnPropertyDescriptor(Api.prototype, 'answer'))
class Nest {}
Module({
  imports: [
    ThrottlerModule.forRoot({
      throttlers: [{ ttl: 60_000, limit: LIMIT }],
      storage: nestStorage(node),
    }),
  ],
  controllers: [Api],
  providers: [{ provide: APP_GUARD, useClass: ThrottlerGuard }],
})(Nest)
const onNest = await NestFactory.create(Nest, { logger: false })
await onNest.init()

const limiter = flexibleLimiter(node, { points: LIMIT, duration: 60 })
const onFlexible = (_, response) =>
  limiter.consume('client').then(
    () => response.end('ok'),
    (refusal) => response.writeHead(refusal instanceof Error ? 500 : 429).end(),
  )

const handlers = {
  '/express': onExpress,
  '/hono': getRequestListener(onHono.fetch),
  '/fastify': (request, response) => onFastify.routing(request, response),
  '/nest': onNest.getHttpAdapter().getInstance(),
  '/flexible': onFlexible,
}
listen(createServer((request, response) => handlers[request.url](request, response)))
