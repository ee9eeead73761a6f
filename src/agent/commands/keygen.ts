// `hearsay keygen`: prints a new encryption key from the system's random generator. Only the key
// goes to standard output, so that it can be redirected to a file, which it makes private first.

import { randomBytes } from 'node:crypto'
import { type RunCommand, textFlag } from '../command.ts'
import { exits, reasonOf } from '../contract.ts'

/** Prints a base64 key of 16, 24 or 32 bytes. */
export const keygen: RunCommand = async ({ print, flags, io }) => {
  try {
    io.out.makePrivate?.()
  } catch (error) {
    print.talk(`note: other users may be able to read this file: ${reasonOf(error)}`)
  }
  const bytes = Number(textFlag(flags, 'bytes') ?? '32')
  const key = randomBytes(bytes).toString('base64')
  print.answer({ kind: 'Key', body: { key, bytes }, names: [key], text: () => print.line(key) })
  return exits.done
}
