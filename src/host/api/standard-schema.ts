// The part of the Standard Schema interface, version 1, that hearsay uses.

/** A validator that implements Standard Schema, as those of zod and valibot do. */
export interface StandardSchema<In = unknown, T = In> {
  readonly '~standard': {
    readonly validate: (value: unknown) => SchemaResult<T> | Promise<SchemaResult<T>>
    readonly types?: { readonly input: In; readonly output: T } | undefined
  }
}

export type SchemaResult<T = unknown> =
  { readonly value: T; readonly issues?: undefined } | { readonly issues: readonly SchemaIssue[] }

export interface SchemaIssue {
  readonly message: string
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined
}
