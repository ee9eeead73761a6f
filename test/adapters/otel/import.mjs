// The shop as an ES module.

import { createServer } from 'node:http'
import { trace } from '@opentelemetry/api'
import { createNode } from 'hearsay'
import { openTelemetry } from 'hearsay/otel'
import shop from './shop.cjs'

await shop({ createNode, createServer, openTelemetry, trace })
