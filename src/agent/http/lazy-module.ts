// Loads a module at its first use in a running process. Node keeps the error of a failed import until
// the process ends, so no import begins near the limit of open files.

import { closeSync, openSync } from 'node:fs'
import { devNull } from 'node:os'

/** Node reads the imports of a module side by side. */
const FILES_NEEDED = 16

/** Returns a function that gives the module. If it rejects for lack of files, the next call tries again. */
export function lazyModule<T>(load: () => Promise<T>): () => Promise<T> {
  let loading: Promise<T> | undefined
  return async () => {
    if (loading === undefined) checkFreeFiles()
    loading ??= load()
    return await loading
  }
}

function checkFreeFiles(): void {
  const files: number[] = []
  try {
    while (files.length < FILES_NEEDED) files.push(openSync(devNull, 'r'))
  } catch (cause) {
    const { code } = cause as NodeJS.ErrnoException
    // A sandbox may forbid this file and still allow the import.
    if (code !== 'EMFILE' && code !== 'ENFILE') return
    const text = `too many files are open to load more code (${code}); try again, or raise the limit (ulimit -n)`
    throw new Error(text, { cause })
  } finally {
    for (const file of files) closeSync(file)
  }
}
