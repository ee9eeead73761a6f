// Creates the table of the store when a statement misses it, and turns a missing right into the statements that grant it.
// The table has a schema of its own, since the tools for migrations claim all that lies in the application's.

import { HearsayError } from '../../core/index.ts'
import { codeOf, messageOf } from '../../host/base/thrown.ts'
import type { Query } from './connection.ts'

/** Not `hearsay`: the tables of a role with that name would then go there. */
const SCHEMA = 'hearsay_store'
export const TABLE = `${SCHEMA}.state`
/** Release 0.11.0 kept its logs here, in the schema that the `search_path` gave it. */
export const FORMER_TABLE = 'hearsay_state'

const CREATE_SCHEMA = `CREATE SCHEMA IF NOT EXISTS ${SCHEMA}`
const CREATE_TABLE = `CREATE TABLE IF NOT EXISTS ${TABLE} (label text, log text, part integer, parts integer, bytes bytea NOT NULL, keys text, PRIMARY KEY (label, log, part))`
const WHO = `SELECT quote_ident(current_user) AS role, quote_ident(current_database()) AS database, (
  SELECT format('%s.%I', relnamespace::regnamespace, relname) FROM pg_class
  WHERE oid = to_regclass('${FORMER_TABLE}') AND NOT has_table_privilege(oid, 'SELECT')) AS former`

export const UNDEFINED_TABLE = '42P01'
const UNDEFINED_SCHEMA = '3F000'
const DENIED = '42501'
/** The server knows no such role or database, or the password is wrong. No further try cures that. */
const LOGIN_REFUSED = ['28000', '28P01', '3D000']
/** Another process has created it at the same moment. */
const CREATED_MEANWHILE = ['23505', '42P06', '42P07', '42710']

/** Runs `work`, and once more if the table had to be created. */
export async function withTable<T>(query: Query, work: () => Promise<T>): Promise<T> {
  try {
    return await work().catch(async (error) => {
      if (codeOf(error) !== UNDEFINED_TABLE) throw error
      await create(query)
      return await work()
    })
  } catch (error) {
    throw codeOf(error) === DENIED ? await refusal(query, error) : error
  }
}

/** Gives a refused login the reason of a missing right, so that it fails a start and stops a deployment. */
export function explainLogin(error: unknown): never {
  if (!LOGIN_REFUSED.includes(codeOf(error))) throw error
  const text = `the database refuses the login of state.store (${messageOf(error)}); check the user, password and database of the pool`
  throw new HearsayError('HEARSAY_DATA_DIR', text, { reason: 'denied' })
}

/** To create a schema takes a right on the database, even if it exists. So a role that owns only the schema must not try. */
async function create(query: Query): Promise<void> {
  const run = (text: string) =>
    query(text).catch((error) => {
      if (!CREATED_MEANWHILE.includes(codeOf(error))) throw error
    })
  await run(CREATE_TABLE).catch(async (error) => {
    if (codeOf(error) !== UNDEFINED_SCHEMA) throw error
    await run(CREATE_SCHEMA)
    await run(CREATE_TABLE)
  })
}

async function refusal(query: Query, error: unknown): Promise<HearsayError> {
  const { role, database, former } = (await query(WHO)).rows[0] ?? {}
  const statements = [
    CREATE_SCHEMA,
    CREATE_TABLE,
    `GRANT USAGE ON SCHEMA ${SCHEMA} TO ${role}`,
    `GRANT SELECT, INSERT, UPDATE, DELETE ON ${former ? `${TABLE}, ${former}` : TABLE} TO ${role}`,
  ]
  const text = `the role ${role} lacks a right for state.store (${messageOf(error)}); let an administrator run this in the database ${database}: ${statements.join('; ')};`
  return new HearsayError('HEARSAY_DATA_DIR', text, { reason: 'denied' })
}
