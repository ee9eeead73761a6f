// Writes one metric with its samples in the text format of Prometheus.

import { metricWords } from './table.ts'

/** `bare` is the name without `hearsay_`. A sample is what follows the name, such as `{state="alive"} 3`. */
export function family(bare: string, type: string, samples: readonly string[]): string {
  const name = `hearsay_${bare}`
  const help = metricWords.get(bare) ?? bare.replaceAll('_', ' ')
  const lines = samples.map((sample) => `${name}${sample}\n`).join('')
  return `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n${lines}\n`
}
