// Warns of a payload that an editor or PowerShell has saved with a byte order mark. Commands send
// payloads unchanged, because binary data may begin with the same bytes.

import type { Printer } from './printer.ts'

export function noteEncoding(print: Printer, payload: Uint8Array): void {
  const start = Buffer.from(payload.subarray(0, 3)).toString('hex')
  if (!/^(efbbbf|fffe|feff)/.test(start)) return
  const [encoding, effect] = start === 'efbbbf' ? ['UTF-8', 'may fail to'] : ['UTF-16', 'cannot']
  print.talk(
    `note: the data begins with the byte order mark (BOM) of ${encoding}, so receivers ${effect} read it as JSON or plain text; save it as UTF-8 without a BOM`,
  )
}
