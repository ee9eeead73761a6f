// `hearsay doctor`: runs the checks of this host, and those of the agent if one runs. Prints the
// worst finding first, each with a fix; exits 1 if any is worse than a note.

import { stateFolder } from '../../node/state-folder.ts'
import type { CommandContext, RunCommand } from '../command.ts'
import { CommandError, exits } from '../contract.ts'
import { isHealthy, note, worstFirst } from '../doctor/findings.ts'
import { checkHost } from '../doctor/host-checks.ts'
import type { Finding } from '../http/shapes.ts'
import type { Printer } from '../terminal/printer.ts'
import type { Shade } from '../terminal/style.ts'
import { listed, plural, visible } from '../terminal/text.ts'

/** Checks this host and, through its agent, the cluster. */
export const doctor: RunCommand = async (context) => {
  const { print, io } = context
  print.progress('checking the cluster…')
  const agent = await askAgent(context)
  const host = await checkHost({
    platform: io.platform,
    stateFolder: stateFolder(io.env, io.platform),
    hasAgent: agent.name !== undefined,
  })
  print.endProgress()
  const findings = worstFirst([...agent.findings, ...host])
  print.answer({
    kind: 'Diagnosis',
    body: { agent: agent.name ?? null, findings },
    items: { kind: 'Finding', rows: findings },
    names: findings.filter((one) => one.severity !== 'ok').map((one) => one.check),
    text: () => printFindings(findings, agent.name, print),
  })
  return isHealthy(findings) ? exits.done : exits.failed
}

async function askAgent(
  context: CommandContext,
): Promise<{ readonly name: string | undefined; readonly findings: readonly Finding[] }> {
  try {
    return await context.agent().ask('checks')
  } catch (error) {
    if (!(error instanceof CommandError) || error.exit !== exits.noAgent) throw error
    const wasAsked = context.flags.addr !== undefined
    if (wasAsked) throw error
    const fix =
      'hearsay agent --dev (add the label and bind of your program, as in --label shop --bind localhost), or call serveAgent(node) in your program; then hearsay doctor again'
    return {
      name: undefined,
      findings: [note('agent', 'no agent runs on this machine, so only the host was checked', fix)],
    }
  }
}

const LABELS: Readonly<Record<Finding['severity'], readonly [string, Shade]>> = {
  error: ['✕ error', 'red'],
  warning: ['▲ warning', 'yellow'],
  note: ['· note', 'cyan'],
  ok: ['✓ ok', 'green'],
}

function printFindings(
  findings: readonly Finding[],
  name: string | undefined,
  print: Printer,
): void {
  for (const { severity, check, message, fix, page } of findings) {
    const [label, shade] = LABELS[severity]
    const head = `${print.paint(shade, label.padEnd(10))} ${visible(check).padEnd(12)}`
    print.line(`${head} ${visible(message, 1000)}`)
    const step = `→ ${visible(fix, 4000)}${page === undefined ? '' : ` (${visible(page)})`}`
    if (fix !== '') print.line(`${' '.repeat(24)}${print.paint('dim', step)}`)
  }
  const bad = findings.filter((one) => one.severity === 'error' || one.severity === 'warning')
  const who = name === undefined ? 'this host' : `this host and ${visible(name)}`
  const verdict = bad.length === 0 ? 'no problems found' : `${plural(bad.length, 'problem')} to fix`
  const noted = findings.flatMap((one) =>
    one.severity === 'note' && one.page ? visible(one.check) : [],
  )
  if (noted.length > 0) print.talk(print.paintTalk('dim', `read the notes: ${listed(noted)}`))
  print.talk(print.paintTalk('dim', `${who}: ${verdict}`))
}
