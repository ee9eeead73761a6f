// Connects the parts that take a node from its seeds to being ready.

import type { Logger } from './api/node-api.ts'
import type { Commands } from './base/async/commands.ts'
import { FirstContact } from './members/first-contact.ts'
import { Founding } from './members/founding.ts'
import { MissingKey } from './members/missing-key.ts'
import { Readiness } from './members/readiness.ts'
import { Joining } from './members/seed-joiner.ts'
import { SeedSearch } from './members/seed-search.ts'
import type { Requests } from './messaging/requests/requests.ts'
import type { NodeParts } from './node-parts.ts'

interface JoinHost extends NodeParts {
  readonly commands: Commands
  readonly logger: Logger
  readonly requests: Requests
  readonly alive: () => number
  readonly onPingMissed: (name: string) => void
  readonly onAllTried: () => void
}

export function makeJoinParts(host: JoinHost) {
  const { alive, clock, config, seeds } = host
  const contact: FirstContact = new FirstContact({
    ...host,
    onContact: () => readiness.memberChanged(),
  })
  const founding: Founding = new Founding({ ...host, onEnd: () => readiness.memberChanged() })
  const hasSeeds = seeds.length > 0
  const living = () => host.machine.size
  const readiness = new Readiness({
    alive,
    living,
    clock,
    contact,
    founding,
    hasSeeds,
    selfName: config.name,
  })
  const search = new SeedSearch(host)
  const missingKey = new MissingKey(host)
  const joining = new Joining({
    ...host,
    hasOthers: () => alive() > 1,
    dialled: () => host.machine.dialled?.() ?? [],
    isSeed: () => search.isSelfSeed,
    hasKey: config.keyring.length > 0,
    onIgnored: (failures) => missingKey.rejectedBy(failures),
    onTargets: (targets) => founding.seedsResolved(targets, { isWhole: false }),
    onResolved: (targets) => {
      search.seedsResolved(targets)
      founding.seedsResolved(targets, { isWhole: true })
    },
    onRound: (result) => readiness.roundEnded(result),
  })
  return { contact, founding, readiness, joining, search }
}
