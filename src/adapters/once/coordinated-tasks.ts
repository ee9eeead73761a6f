// Refuses options that node-cron applies to each process although a task has a coordinator. The
// coordinator receives only a key, so the task is looked up in node-cron's own list.

import { configError } from '../../host/base/texts.ts'
import type { NodeCronRules } from './schedules.ts'
import { countedRuns } from './ticks.ts'

interface Task {
  readonly name?: string
  readonly runner?: NodeCronRules
  /** A task in a child process has these instead of a runner. */
  readonly options?: NodeCronRules
}

interface NodeCron {
  readonly getTasks: () => ReadonlyMap<string, Task>
}

let copies: readonly NodeCron[] | undefined

/** `key` is that of a run: the name of its task, and the time. */
export function refusalOf(key: string): Error | undefined {
  const name = key.replace(/:[\d-]+T[\d:.]+Z$/, '')
  // The package has one list for `require`, and one for `import`.
  copies ??= ['.cjs', '.js'].flatMap((ending) => loadNodeCron(ending) ?? [])
  const tasks = copies.flatMap((copy) => [...copy.getTasks().values()])
  const task = tasks.find((one) => one.name === name)
  const { noOverlap, maxExecutions } = task?.runner ?? task?.options ?? {}
  if (maxExecutions) return countedRuns(name)
  if (!noOverlap) return undefined
  return configError(
    `${name}: with runCoordinator, noOverlap holds only within each process; wrap its function in runOnce, and remove distributed`,
  )
}

/** Undefined in a bundle. An import would make bundlers fail where the package is not installed. */
function loadNodeCron(ending: string): NodeCron | undefined {
  try {
    const load = process.getBuiltinModule('node:module').createRequire(import.meta.url)
    return load(load.resolve('node-cron').replace(/\.cjs$/, ending))
  } catch {
    return undefined
  }
}
