// Functions that all benchmarks share: JSON lines on standard output, progress on standard error,
// and figures of the operating system about this process.

import { readFileSync } from 'node:fs'

export type Fields = Readonly<Record<string, string | number>>

/** Prints one measurement. */
export function emit(fields: Fields): void {
  console.log(JSON.stringify(fields))
}

/** Prints a progress message. */
export function progress(text: string): void {
  console.error(text)
}

export function round(value: number, digits = 3): number {
  return Number(value.toFixed(digits))
}

/** The median; NaN for an empty list. */
export function median(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b)
  return sorted[sorted.length >> 1] ?? Number.NaN
}

/** User and system time of the whole process so far, in ms. */
export function cpuMs(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1000
}

/**
 * Resident memory in KiB, from `/proc` if it exists, because other programs are measured that way.
 */
export function rssKib(pid = process.pid): number {
  try {
    return Number(readFileSync(`/proc/${pid}/statm`, 'utf8').split(' ')[1]) * 4
  } catch (error) {
    if (pid !== process.pid) throw error
    return Math.round(process.memoryUsage.rss() / 1024)
  }
}

/** Collects garbage if Node was started with `--expose-gc`. */
export function collectGarbage(): void {
  const { gc } = globalThis
  if (gc === undefined) return
  gc()
  gc()
}

/** The memory in use, as the median of 11 readings: while V8 compiles, one may be 200 kB too high. */
export async function usedBytes(): Promise<number> {
  const readings: number[] = []
  while (readings.length < 11) {
    await new Promise(setImmediate)
    collectGarbage()
    const { heapUsed, arrayBuffers } = process.memoryUsage()
    readings.push(heapUsed + arrayBuffers)
  }
  return median(readings)
}

/** Datagrams sent and receive buffers overrun on this whole machine; 0 except on Linux. */
export function machineUdp(): { readonly sent: number; readonly overrun: number } {
  try {
    const rows = readFileSync('/proc/net/snmp', 'utf8').split('\n')
    const [names, values] = rows
      .filter((row) => row.startsWith('Udp:'))
      .map((row) => row.split(' '))
    const read = (name: string): number => Number(values?.[names?.indexOf(name) ?? -1] ?? 0)
    return { sent: read('OutDatagrams'), overrun: read('RcvbufErrors') }
  } catch {
    return { sent: 0, overrun: 0 }
  }
}

/** Resolves after `ms` milliseconds. */
export function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms))
}
