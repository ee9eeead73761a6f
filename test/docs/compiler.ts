// The TypeScript compiler, asked about a project without building it.

import { API, type Project } from 'typescript/sync'
import { root } from './pages.ts'

/** Returns the answer of `ask` for the project of a configuration file. */
export function withProject<T>(config: string, ask: (project: Project) => T): T {
  const api = new API({ cwd: root })
  try {
    const [project] = api.createSnapshot({ openProjects: [config] }).getProjects()
    if (project === undefined) throw new Error(`${config}: the compiler does not open it`)
    return ask(project)
  } finally {
    api.close()
  }
}

/** Returns the errors in these files of a project, but not in files that they import. */
export function problemsOf({ program }: Project, paths: readonly string[]): readonly string[] {
  return paths.flatMap((path) => {
    const found = [
      ...program.getSyntacticDiagnostics(path),
      ...program.getSemanticDiagnostics(path),
    ]
    return found.map(({ text, pos }) => `${path}, character ${pos}: ${text}`)
  })
}
