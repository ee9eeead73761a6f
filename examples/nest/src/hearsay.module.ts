// Provides one node to the application, and leaves the cluster when the application shuts down.

import { Inject, Logger, Module, type OnApplicationShutdown } from '@nestjs/common'
import { createNode, type HearsayNode } from 'hearsay'

export const HEARSAY = Symbol('hearsay')

async function startNode(): Promise<HearsayNode> {
  const logger = new Logger('Hearsay')
  return await createNode({ label: 'nest', bind: 'localhost', join: 'localhost', logger })
}

@Module({ providers: [{ provide: HEARSAY, useFactory: startNode }], exports: [HEARSAY] })
export class HearsayModule implements OnApplicationShutdown {
  constructor(@Inject(HEARSAY) private readonly node: HearsayNode) {}

  // Nest calls this hook after it has closed the HTTP server, so the last requests still have the node.
  onApplicationShutdown(): Promise<void> {
    return this.node.leave()
  }
}
