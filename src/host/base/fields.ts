// Checks the parts of JSON that another member has sent. Each function throws if its value is wrong.

const TEXT_LENGTH_MAX = 255

export function fieldsOf(value: unknown): Readonly<Record<string, unknown>> {
  if (typeof value === 'object' && value !== null) return value as Record<string, unknown>
  throw invalid('an object')
}

export function listOf(value: unknown, lengthMax: number): readonly unknown[] {
  if (Array.isArray(value) && value.length <= lengthMax) return value
  throw invalid(`a list of up to ${lengthMax} entries`)
}

export function textOf(value: unknown, lengthMax = TEXT_LENGTH_MAX): string {
  if (typeof value === 'string' && value.length <= lengthMax) return value
  throw invalid(`a text of up to ${lengthMax} characters`)
}

export function numberOf(value: unknown, min = -Number.MAX_VALUE, max = Number.MAX_VALUE): number {
  if (typeof value === 'number' && value >= min && value <= max) return value
  throw invalid(`a number from ${min} to ${max}`)
}

const invalid = (expected: string) => new Error(`message of another member: ${expected} expected`)
