// The reads of a core that has nothing waiting and is never busy. The fake cores build on it.

import { ipv4, isLiving, type MemberView, makeConfig } from '../../src/core/index.ts'
import { wireSettings } from '../../src/core/kernel/assemble.ts'
import { noState } from './no-state.ts'

const CONFIG = makeConfig({ name: 'fake', advertise: ipv4(127, 0, 0, 1, 7946) })

export abstract class IdleReads {
  abstract readonly size: number
  readonly state = noState
  readonly health = 0
  readonly unsent = 0
  readonly unconfirmedWrites = 0
  readonly wire = wireSettings(CONFIG, undefined, undefined)
  readonly watched = () => []
  readonly dialled = () => []
  readonly patienceMs = () => 0
  readonly graceMs = () => 0

  abstract memberViews(): readonly MemberView[]

  get aliveCount(): number {
    return this.memberViews().filter(({ status }) => status === 'alive').length
  }

  peerNames(): readonly string[] {
    const [, ...others] = this.memberViews()
    return others.filter((view) => view.hearsay && isLiving(view)).map(({ name }) => name)
  }

  get clusterSize(): number {
    return this.size
  }
}
