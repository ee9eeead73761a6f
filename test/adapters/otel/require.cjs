// The shop in CommonJS.

const { createServer } = require('node:http')
const { trace } = require('@opentelemetry/api')
const { createNode } = require('hearsay')
const { openTelemetry } = require('hearsay/otel')

void require('./shop.cjs')({ createNode, createServer, openTelemetry, trace })
