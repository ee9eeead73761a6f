// Counts what fails during a deployment. Each release gets the same CPU quota, since a quota that followed
// the calm need would punish a release for needing less.

import type { Library } from '../releases/library.ts'
import { ratesOf } from './application.ts'
import { nextSecond, OUTCOME_MS, type Scenario, TRIGGERS } from './scenario.ts'
import { VirtualService } from './virtual-service.ts'

/** Quiet members with about three times their calm need: some calls fail, and most runs recover. */
export const USUAL_DEPLOYMENT = { members: 30, load: 0.2, millicores: 54 }
export const SEEDS_MIN = 5

export interface Deployment extends Pick<Scenario, 'members' | 'load' | 'surge'> {
  readonly millicores: number
}

export interface Damage {
  readonly failedCalls: number
  /** The members that some node has declared failed. None crashes here. */
  readonly falseFailures: number
  readonly suspicions: number
}

/** Replaces all members, and counts what fails until the last one has left. */
export async function playDeployment(
  library: Library,
  deployment: Deployment,
  seed: number,
): Promise<Damage> {
  const service = await VirtualService.start(library, deployment.members, seed)
  await service.load(ratesOf(deployment))
  await service.run(service.warmUpSeconds * 1000)
  await service.limit(deployment.millicores)
  const startMs = await nextSecond(service)
  await TRIGGERS.deployment(service, deployment)
  const seconds = ((await nextSecond(service)) - startMs) / 1000
  await service.run(OUTCOME_MS)
  const { calls, succeeded, suspicions } = await service.tally(startMs, Math.round(seconds))
  const falseFailures = service.declaredFailed.size
  await service.close()
  return { failedCalls: calls - succeeded, falseFailures, suspicions }
}
