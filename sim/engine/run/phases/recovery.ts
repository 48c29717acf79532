/** The recovery phase: all faults end for a core of the machines, which must then make progress without the others. */

import type { RecoveryUs } from '../../../check/index.ts';
import type { Scenario } from '../../scenario/index.ts';
import type { DrawnScenario } from '../../scenario/scenario.ts';
import { flawlessSettings, recoverySettings } from '../../scenario/temporary.ts';
import { chooseCore, hasMajorityOfMembers } from '../../world/faults/core.ts';
import type { Faults } from '../../world/faults/faults.ts';
import type { Machine } from '../../world/machines/machine.ts';
import type { Core } from '../../world/spec.ts';
import type { World } from '../../world/world.ts';
import { lastPartFactor } from '../settings/time-to-recover.ts';

/** After `successesMin` successes in a row, clients slow down. Their mean pause then grows, up to `slowThinkUsMax`. */
const [successesMin, slowThinkUsMax] = [12, 1_000_000];

/**
 * If programs still fail `busyUsMax` into the phase, all clients together send only one operation per `waitingGapUs`. That saves expensive
 * requests, and is still enough evidence for the checks.
 */
const [busyUsMax, waitingGapUs] = [5_000_000, 50_000];
/**
 * Among short runs of programs without probes, one in this many keeps its whole recovery phase, since a system may only break down after a
 * while.
 */
const wholePhaseOdds = 5;

export class Recovery {
  /** Undefined until it is chosen, at the end of the safety phase. */
  core: readonly Machine[] | undefined;
  /** How the core is chosen: as the scenario says, unless a strategy has lost servers for good, or removals have left too few. */
  plannedCore: Core;
  /** The planned time of the phase. Undefined until it begins, and if the scenario has none. */
  phaseUs: RecoveryUs | undefined;
  /** When the effects of the faults are over: every connection in the core has retransmitted what they made it lose. */
  settledUs = 0;
  /** Set if wall clocks have stayed wrong in the phase. It says whether they still are. */
  wallClocks: 'wrong' | 'corrected' | undefined;
  readonly usualUs: number;
  /** What was chosen, for reports. */
  readonly drawn: Record<string, string> = {};
  /** What links, disks and clients do now. Temporary settings end when the phase begins. */
  settings: Pick<Scenario, 'network' | 'disk' | 'workload'>;
  #isSlowedDown = false;
  readonly #world: World;
  readonly #faults: Faults;
  readonly #scenario: DrawnScenario;

  /** @param usualUs the length of the phase before `withTimeToRecover` */
  constructor(world: World, faults: Faults, scenario: DrawnScenario, usualUs: number) {
    this.usualUs = usualUs;
    this.#world = world;
    this.#faults = faults;
    this.#scenario = scenario;
    this.settings = scenario;
    this.plannedCore = scenario.core;
  }

  /** Leaves these servers out of the core, so that their faults never end. */
  doWithout(lost: readonly Machine[]): void {
    this.plannedCore = this.#world.serverMachines.filter((each) => !lost.includes(each)).map(({ id }) => id);
  }

  get hasLostServers(): boolean {
    return this.plannedCore !== this.#scenario.core && this.plannedCore !== 'all';
  }

  /** Whether the phase is longer than usual, because the system may have long timeouts. */
  get isPatient(): boolean {
    return this.#scenario.recoveryUs > this.usualUs;
  }

  /**
   * The least mean time between two operations of a client. While a patient phase waits for a system that is stuck, clients only ask now
   * and then, or the wait would cost more than the rest of the run. In its last part they are as busy as ever, so that checks have evidence.
   */
  get thinkUsMin(): number {
    const { phaseUs, usualUs } = this;
    const { nowUs } = this.#world;
    if (phaseUs && this.#isSlowedDown) return Math.min(slowThinkUsMax, nowUs - phaseUs.from);
    if (phaseUs && this.#savesRequests && nowUs > phaseUs.from + busyUsMax)
      return waitingGapUs * this.settings.workload.clients;
    if (phaseUs === undefined || !this.isPatient || nowUs < phaseUs.from + usualUs) return 0;
    const untilLastPartUs = phaseUs.to - lastPartFactor * usualUs - nowUs;
    return Math.floor(Math.min((nowUs - phaseUs.from) / 8, untilLastPartUs / 2));
  }

  /** Whether the phase may end as soon as clients are served and the checks are satisfied. To be called once. */
  drawsEarlyEnd(hasProbes: boolean): boolean {
    return (
      hasProbes ||
      !this.#savesRequests ||
      this.#world.choices.stream('whole recovery').below(wholePhaseOdds) > 0
    );
  }

  get #savesRequests(): boolean {
    return this.#world.hasReplicas && this.#scenario.shortRunEvents !== undefined;
  }

  /** Ends the temporary settings, and all faults of the core. */
  begin(lastsUs: number): void {
    const world = this.#world;
    if (this.#scenario.temporary !== undefined) {
      this.settings = recoverySettings(this.#scenario);
      world.reconfigure(this.settings);
    }
    if (lastsUs > 0) this.phaseUs = { from: world.nowUs, to: world.nowUs + lastsUs };
    if (this.#savesRequests) this.#slowDownOnceServed();
    const core = this.chooseCore();
    world.operator?.stop(this.plannedCore === 'all');
    world.membership?.end(this.plannedCore === 'all');
    if (this.plannedCore === 'all') this.#faults.endAll();
    else {
      const servers = core.filter((machine) => world.serverMachines.includes(machine));
      this.drawn['recovery core'] = servers.map(({ id }) => id).join(', ');
      this.#faults.heal(core);
    }
    if (this.#faults.lasting.length > 0) this.wallClocks = 'wrong';
    this.settledUs = world.network.retransmitsAtUs(core.map(({ index }) => index)) ?? 0;
    world.observers.traceWorld('recovery', () => ({ core: core.map(({ id }) => id) }));
  }

  /** Also ends the faults outside the core, and whatever links and disks still do to make an operation fail. */
  calmDown(): void {
    this.#world.network.path.healTheRest();
    this.#faults.endAll();
    this.#world.reconfigure(flawlessSettings(this.settings));
  }

  /**
   * Slows the clients down once their operations keep succeeding, because requests to programs are expensive and then show little. If one
   * fails after that, clients return to their earlier pace for good, so that the checks get as much evidence as possible.
   */
  #slowDownOnceServed(): void {
    let successes = 0;
    const unsubscribe = this.#world.observers.subscribe({
      operation: (_, stage) => {
        if (stage === 'invoke') return;
        if (stage !== 'ok' && this.#isSlowedDown) unsubscribe();
        successes = stage === 'ok' ? successes + 1 : 0;
        this.#isSlowedDown = successes >= successesMin;
      },
    });
  }

  chooseCore(): readonly Machine[] {
    this.core ??= chooseCore(this.#world, this.plannedCore);
    if (hasMajorityOfMembers(this.#world, this.core)) return this.core;
    this.plannedCore = 'all';
    this.core = chooseCore(this.#world, 'all');
    return this.core;
  }
}
