// One of two processes of a Nest application, with a rate limit, a scheduled job and Socket.IO.

import 'reflect-metadata'
import { Controller, Get, Module } from '@nestjs/common'
import { APP_GUARD, NestFactory } from '@nestjs/core'
import { Cron, ScheduleModule, SchedulerRegistry } from '@nestjs/schedule'
import { ThrottlerGuard, ThrottlerModule } from '@nestjs/throttler'
import { trace } from '@opentelemetry/api'
import { createNode } from 'hearsay'
import { nestStorage } from 'hearsay/limits'
import { runCronJobsOnce } from 'hearsay/once'
import { openTelemetry } from 'hearsay/otel'
import { socketIoAdapter } from 'hearsay/socketio'
import { Server } from 'socket.io'

const { NAME, SEED } = process.env
const options = {
  name: NAME,
  label: 'test',
  bind: '127.0.0.1:0',
  join: SEED ?? [],
  tracing: openTelemetry(),
}
const node = await createNode(options)
const mark = (name) => trace.getTracer('shop').startSpan(name).end()

class Shop {
  async checkout() {
    return await io.serverSideEmitWithAck('ordered', 'secret')
  }

  report() {
    mark('write report')
  }
}
const decorate = (decorator, name) =>
  decorator(Shop.prototype, name, Object.getOwnPropertyDescriptor(Shop.prototype, name))
decorate(Get('checkout'), 'checkout')
decorate(Cron('* * * * * *', { name: 'report', waitForCompletion: true }), 'report')
Controller()(Shop)

class App {}
const throttlers = [{ ttl: 60_000, limit: 100 }]
const runOnce = (registry) => runCronJobsOnce(node, registry)
Module({
  imports: [
    ScheduleModule.forRoot(),
    ThrottlerModule.forRoot({ throttlers, storage: nestStorage(node) }),
  ],
  controllers: [Shop],
  providers: [
    { provide: APP_GUARD, useClass: ThrottlerGuard },
    { provide: 'cronOnce', inject: [SchedulerRegistry], useFactory: runOnce },
  ],
})(App)

const app = await NestFactory.create(App, { logger: ['error'] })
const io = new Server(app.getHttpServer(), { adapter: socketIoAdapter(node) })
io.on('ordered', (_, acknowledge) => acknowledge(mark('notify') ?? 'done'))
await trace.getTracer('shop').startActiveSpan('start', () => app.listen(0, '127.0.0.1'))
if (SEED !== undefined) await node.ready({ atLeast: 2 })
console.log(SEED === undefined ? node.address : `127.0.0.1:${app.getHttpServer().address().port}`)
