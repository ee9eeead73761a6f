// Runs the members of scene 4. Their time passes with the frames of the page until the consequences
// of the last action are over. One sentence says what was done.

import { type ReadonlySignal, signal } from '@preact/signals'
import type { LivingCluster, Standing } from '../../sim/lab/living/living-cluster.ts'
import type { CaseFile } from '../case/evidence.ts'
import type { CoreScript } from '../core/main.ts'
import { inSlices } from '../slices.ts'
import { loadCore } from './load-core.ts'

export const NAMES = 'ann bob cat dan eve fay gus hal ivy joe kim leo'.split(' ')

const SEED = 7
const SPEED = 2
/** Virtual time moves at most so far in a frame, even if the frame is late, as in a hidden tab. */
const FRAME_MS_MAX = 50
/** How long to run after an action: by then all verdicts exist, and false ones are refuted. */
const FOLLOWED_MS = 30_000
/** So many healthy members are left alone, so that they can detect the failures. */
const WITNESSES = 3

const isWell = ({ state, seenAs }: Standing): boolean =>
  state === 'runs' && seenAs.dead + seenAs.suspect === 0
const lives = ({ state }: Standing): boolean => state === 'runs' || state === 'frozen'
const isRecovering = (one: Standing): boolean => lives(one) && !isWell(one)

export class LivingMembers {
  readonly #script: CoreScript
  readonly #cluster: LivingCluster
  readonly #standings = signal<readonly Standing[]>([])
  readonly #sentence = signal(`All ${NAMES.length} are alive.`)
  readonly #file = signal<CaseFile | undefined>(undefined)
  readonly #isCut = signal(false)
  readonly #obstacle = signal<string | undefined>(undefined)
  #victim: string | undefined
  /** Accusations from the time of the cut still spread. They would become the case of the next victim. */
  #isMending = false
  #untilMs = 0
  #frameMs: number | undefined

  private constructor(script: CoreScript, cluster: LivingCluster) {
    this.#script = script
    this.#cluster = cluster
    this.#look()
  }

  /** Loads the core and starts the members. Rejects if the script cannot be loaded. */
  static async start(): Promise<LivingMembers> {
    const script = await loadCore()
    const cluster = await new Promise<LivingCluster>((resolve) => {
      inSlices(script.LivingCluster.start(NAMES, SEED), resolve)
    })
    return new LivingMembers(script, cluster)
  }

  get standings(): ReadonlySignal<readonly Standing[]> {
    return this.#standings
  }

  get sentence(): ReadonlySignal<string> {
    return this.#sentence
  }

  /** The case against the member that was killed or frozen last. */
  get file(): ReadonlySignal<CaseFile | undefined> {
    return this.#file
  }

  get isCut(): ReadonlySignal<boolean> {
    return this.#isCut
  }

  /** Says why no member can be killed or frozen now; undefined if one can. */
  get obstacle(): ReadonlySignal<string | undefined> {
    return this.#obstacle
  }

  kill(): void {
    const name = this.#pick()
    if (name === undefined) return
    this.#cluster.crash(name)
    this.#follow(`${name} is killed. Its host is up, and closes its connections.`, name)
  }

  switchOff(): void {
    const name = this.#pick()
    if (name === undefined) return
    this.#cluster.switchOff(name)
    this.#follow(`The host of ${name} is switched off. The others notice only silence.`, name)
  }

  freeze(ms: number): void {
    const name = this.#pick()
    if (name === undefined) return
    this.#cluster.freeze(name, ms)
    this.#follow(`${name} does nothing for ${ms / 1000} seconds, and then goes on.`, name)
  }

  cutOrMend(): void {
    this.#isCut.value = !this.#isCut.value
    const half = NAMES.length / 2
    if (this.#isCut.value) {
      this.#cluster.cutOff(NAMES.slice(0, half))
      this.#follow(`The first ${half} and the last ${half} cannot reach each other.`)
    } else {
      this.#cluster.heal()
      this.#isMending = true
      this.#follow('The network is whole again, and the two halves find each other.')
    }
  }

  closeCase(): void {
    this.#victim = undefined
    this.#look()
  }

  /** Chooses a healthy member, another one each time; none while there is an obstacle. */
  #pick(): string | undefined {
    if (this.#obstacle.peek() !== undefined) return undefined
    const well = this.#standings.peek().filter((one) => isWell(one) && one.name !== this.#victim)
    return well[Math.floor(well.length / 2)]?.name
  }

  #findObstacle(standings: readonly Standing[]): string | undefined {
    if (standings.filter(lives).length <= WITNESSES) {
      return `The last ${WITNESSES} members stay, to detect the failures. Reload the page to start again.`
    }
    if (this.#isCut.peek()) return 'Mend the network before you break a member.'
    if (!this.#isMending && standings.filter(isWell).length > WITNESSES) return undefined
    return 'Wait until more members have recovered.'
  }

  #follow(sentence: string, victim?: string): void {
    this.#sentence.value = sentence
    this.#victim = victim
    this.#untilMs = this.#cluster.nowMs + FOLLOWED_MS
    this.#look()
    if (this.#frameMs === undefined) requestAnimationFrame(this.#tick)
  }

  readonly #tick = (frameMs: number): void => {
    const passedMs = Math.min(FRAME_MS_MAX, frameMs - (this.#frameMs ?? frameMs))
    this.#frameMs = frameMs
    this.#cluster.run(passedMs * SPEED)
    this.#look()
    const isChanging = !this.#isCut.peek() && this.#standings.peek().some(isRecovering)
    if (isChanging || this.#cluster.nowMs < this.#untilMs) requestAnimationFrame(this.#tick)
    else this.#frameMs = undefined
  }

  #look(): void {
    const standings = this.#cluster.standings()
    this.#standings.value = standings
    this.#isMending &&= standings.some(isRecovering)
    this.#obstacle.value = this.#findObstacle(standings)
    this.#file.value =
      this.#victim === undefined ? undefined : this.#script.caseFile(this.#cluster, this.#victim)
  }
}
