// Protects a node that has neither `keyring` nor `plaintext`. It stays on loopback, which keeps other machines out.
// It uses the user's automatic key, which keeps other users out. It joins only with a label, which keeps
// the user's other projects out.

import type { Address } from '../core/index.ts'
import { ofProcess } from '../host/base/copies.ts'
import { configError } from '../host/base/texts.ts'
import type { Logger } from '../host/index.ts'
import { parseIp } from './address-text.ts'
import { automaticKey } from './automatic-key.ts'
import { nodeCrypto } from './builtins.ts'
import { isLoopback } from './own-names.ts'
import type { Plan } from './plan.ts'
import { seedHost } from './resolve.ts'
import { unusableHome } from './state-folder.ts'

const TWO_STEPS =
  'give all members a key from `hearsay keygen` (keyring, HEARSAY_KEY), or set plaintext: true (--plaintext) if anyone who reaches the port may join'
const ALLOW_FOLDER =
  'create the first of these folders, and name it in --allow-fs-read and --allow-fs-write'
const OTHER_KEY =
  'the usual automatic.key cannot be used, so this node takes another key, and cannot join processes that have that one; repair the file, set XDG_STATE_HOME, or pass a keyring'
const STAYS = `a node without a key stays on this machine; ${TWO_STEPS}`
const NEEDS_LABEL =
  'needed to join without a key, or all your projects on this machine form one cluster; give each project its own'

function isLocal(host: string): boolean {
  const ip = parseIp(host)
  return ip === undefined ? host.toLowerCase() === 'localhost' : isLoopback(ip)
}

/** Returns the options that would open a protected node, each with the next steps. */
export function protectionProblems({ bind, advertise, seeds, core }: Plan): readonly string[] {
  const isRemote = (host: string | undefined) => host !== undefined && !isLocal(host)
  // A name or a function may lead to loopback. `seedRefusal` judges its addresses if `bind` shows that intent.
  const isRemoteSeed = (host: string) =>
    !isLocal(host) && (bind.host === undefined || parseIp(host) !== undefined)
  const [remote] = [
    ...(isRemote(bind.host) ? ['bind'] : []),
    ...(isRemote(advertise.host) ? ['advertise'] : []),
    ...(seeds.map(seedHost).some(isRemoteSeed) ? ['join'] : []),
  ]
  if (remote !== undefined) return [`${remote}: it is not localhost, but ${STAYS}`]
  return seeds.length > 0 && core.label === undefined ? [`label: ${NEEDS_LABEL}`] : []
}

/** Says why a protected node does not dial this address of a seed. */
export function seedRefusal({ core }: Plan, { ip, host }: Address): string | undefined {
  if (!isLoopback(ip)) return `${host} is not localhost, but ${STAYS}`
  return core.label === undefined ? `a label is ${NEEDS_LABEL}` : undefined
}

/** Gives a protected node its address and its key. Rejects with `HEARSAY_CONFIG`. */
export async function withProtection(plan: Plan, logger: Logger): Promise<Plan> {
  if (!plan.hasAutomaticKey) return plan
  const { bind, advertise, seeds, core } = plan
  const isIpv6 = seeds.length > 0 && seeds.every((seed) => seedHost(seed).includes(':'))
  const host = bind.host ?? advertise.host ?? (isIpv6 ? '::1' : '127.0.0.1')
  return {
    ...plan,
    bind: { ...bind, host },
    core: { ...core, keyring: [await keyFor(plan, logger)] },
  }
}

async function keyFor({ seeds }: Plan, logger: Logger): Promise<Uint8Array> {
  const { key, problems } = await automaticKey()
  const home = unusableHome()
  const problem = [...(home ? [`${home}: it cannot be written`] : []), ...problems].join('; ')
  // A node that joins nobody needs no file, as in a test on a read-only file system.
  if (key === undefined && seeds.length > 0) {
    const next = problem.includes('ERR_ACCESS_DENIED') ? ALLOW_FOLDER : TWO_STEPS
    throw configError(
      `keyring: not set, and the automatic key cannot be stored (${problem}); ${next}`,
    )
  }
  if (problem !== '') logger.warn({ problem }, OTHER_KEY)
  return key ?? Uint8Array.from(ofProcess('key without a file', () => nodeCrypto().randomBytes(32)))
}
