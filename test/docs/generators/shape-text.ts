// Writes the schemas of the HTTP API as TypeScript types, for docs/http-api.md.

import * as v from 'valibot'

/** Names for schemas that have an entry of their own. */
export type ShapeNames = ReadonlyMap<unknown, string>

const LINE_MAX = 96
const anySchema = v.looseObject({ type: v.string() })

/** Formats a schema as a TypeScript type; parts that have a name are written as that. */
export function shapeText(schema: unknown, names: ShapeNames, depth = 0): string {
  const part = partOf(schema)
  const inside = (one: unknown) => names.get(one) ?? shapeText(one, names, depth)
  switch (part?.type) {
    case 'object':
    case 'strict_object':
    case 'loose_object':
      return objectText(schema, names, depth)
    case 'array': {
      const isUnion = ['union', 'picklist', 'nullable'].includes(partOf(part.item)?.type ?? '')
      return isUnion ? `(${inside(part.item)})[]` : `${inside(part.item)}[]`
    }
    case 'record':
      return `{ [key: string]: ${inside(part.value)} }`
    case 'nullable':
      return `${inside(part.wrapped)} | null`
    case 'optional':
      return inside(part.wrapped)
    case 'picklist':
    case 'union':
      return listOf(part.options)
        .map((one) => (typeof one === 'string' ? `'${one}'` : inside(one)))
        .join(' | ')
    case 'literal':
      return typeof part.literal === 'string' ? `'${part.literal}'` : String(part.literal)
    default:
      return descriptionOf(schema) === 'time' ? 'Time' : String(part?.type ?? 'unknown')
  }
}

function objectText(schema: unknown, names: ShapeNames, depth: number): string {
  const fields = entriesOf(schema)
    // Every answer has it, so the page says it once.
    .filter(([key]) => key !== 'apiVersion')
    .map(([key, entry]) => {
      const optional = partOf(entry)?.type === 'optional' ? '?' : ''
      return `${key}${optional}: ${names.get(entry) ?? shapeText(entry, names, depth + 1)}`
    })
  if (partOf(schema)?.type === 'loose_object') fields.push('/* more fields, by kind */')
  if (fields.length === 0) return '{}'
  const line = `{ ${fields.join('; ')} }`
  if (line.length + 2 * depth <= LINE_MAX && !line.includes('\n')) return line
  const indent = '  '.repeat(depth)
  return `{\n${fields.map((field) => `${indent}  ${field}\n`).join('')}${indent}}`
}

/** The literal `kind` of an answer; undefined if it has none. */
export function kindOf(schema: unknown): string | undefined {
  const kind = entriesOf(schema).find(([key]) => key === 'kind')?.[1]
  const literal = partOf(kind)?.literal
  return typeof literal === 'string' ? literal : undefined
}

/** The fields of an object schema. */
export function entriesOf(schema: unknown): readonly (readonly [string, unknown])[] {
  const entries = partOf(schema)?.entries
  return typeof entries === 'object' && entries !== null ? Object.entries(entries) : []
}

/** The description that a schema was given; empty if there is none. */
export function descriptionOf(schema: unknown): string {
  const wrapped = partOf(schema)?.type === 'optional' ? partOf(schema)?.wrapped : schema
  if (!v.is(anySchema, wrapped)) return ''
  return listOf(wrapped.pipe)
    .map((step) => String(partOf(step)?.description ?? descriptionOf(step)))
    .filter((text) => text !== '')
    .join(' ')
}

interface Part {
  readonly type: string
  readonly item?: unknown
  readonly value?: unknown
  readonly wrapped?: unknown
  readonly options?: unknown
  readonly literal?: unknown
  readonly entries?: unknown
  readonly description?: unknown
}

/** Returns the fields of a schema that matter here; undefined if the value is no schema. */
function partOf(schema: unknown): Part | undefined {
  return v.is(anySchema, schema) ? schema : undefined
}

function listOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : []
}
