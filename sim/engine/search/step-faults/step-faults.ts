/**
 * Aims faults at the steps of a test that makes its own calls. Such a test is over in milliseconds, long before a nemesis would inject anything.
 *
 * A fault is tied to its step rather than to a time. So it still hits when shrinking has removed another fault, and after most edits of the code.
 */

import type { RunContext } from '../../run/strategy.ts';
import type { StartedFault } from '../../world/faults/faults.ts';
import type { Nemesis } from '../../world/faults/nemesis.ts';
import type { Machine } from '../../world/machines/machine.ts';
import { Envelope } from '../../world/network/envelope.ts';
import { MessageKind, type Packet } from '../../world/network/packet.ts';
import type { FaultKind } from '../../world/spec.ts';
import { longFaultUsMin } from '../nemesis/lengths.ts';
import { after, play, type Script, sleep } from '../nemesis/script.ts';
import { type ComingEffect, exchangeOf, type PeerMessage, watchSteps } from '../nemesis/steps.ts';
import type { StepType } from '../nemesis/table.ts';
import { type ChosenFault, type FaultChooser, StepFaultChooser, type TestStep } from './chooser.ts';

export interface PlannedStepFault extends ChosenFault {
  /** Its step, as in `n1 sends vote to n2`. */
  readonly at: string;
  /** Which occurrence of that step, from 1. */
  readonly nth: number;
}

/** All that has disturbed a run. */
export interface StepPlan {
  /** The longest pause before a call of the test. */
  readonly paceUs: number;
  /** See `StepFaults.linger`. Default: 0. */
  readonly lingerUs?: number;
  readonly faults: readonly PlannedStepFault[];
}

interface StepOptions {
  /** The kinds to choose from, as far as the nemesis has them. */
  readonly kinds: readonly FaultKind[];
  /** Whether a fault may come between two effects of one turn. */
  readonly isMidTurn: boolean;
  /** The faults to repeat. Without it, the seed chooses them. */
  readonly plan?: StepPlan | undefined;
  /** Chooses the long faults, if the seed has any. */
  readonly long?: FaultChooser | undefined;
}

const pacesUs = [0, 0, 5_000, 50_000, 300_000];
/** A seed with long faults always lingers for this long, and so must the run that measures its steps. */
export const lingerUsMax = 1_500_000;
const lingersUs = [0, 0, 300_000, lingerUsMax];
/** A long fault ends after so many events. A paused machine handles all that it has missed at one instant, which must not look like a livelock. */
const longFaultEventsMax = 20_000;
const [inForceMax, faultsMax] = [3, 16];
/** A partition drops a message when it arrives, so it must last for a few latencies, however fast the test is. */
const partitionUsMin = 20_000;

export class StepFaults {
  /** The faults that have started so far. */
  readonly injected: {
    readonly planned: PlannedStepFault;
    readonly started: StartedFault;
    readonly call: number;
  }[] = [];
  /** The steps so far, if the run follows a plan. */
  readonly seen = { exchanges: new Map<string, number>(), lastUs: 0 };
  readonly #run: RunContext;
  readonly #nemesis: Nemesis;
  readonly #given: StepPlan | undefined;
  readonly #short: FaultChooser;
  readonly #long: FaultChooser | undefined;
  readonly #paceUs: number;
  /** How often each step has occurred. */
  readonly #steps = new Map<string, number>();
  /** Undefined until the test lingers. */
  #lingerUs: number | undefined;
  #calls = 0;
  #holds = 0;

  constructor(run: RunContext, nemesis: Nemesis, { kinds, isMidTurn, plan, long }: StepOptions) {
    const { world } = run;
    const random = world.choices.stream('step faults');
    [this.#run, this.#nemesis, this.#given] = [run, nemesis, plan];
    this.#paceUs = plan?.paceUs ?? random.pick(pacesUs);
    [this.#short, this.#long] = [new StepFaultChooser({ ...run, nemesis }, random, kinds), long];
    world.observers.hearsAllData = true;
    watchSteps(world, {
      sent: (message) => this.#sent(message),
      ...(isMidTurn &&
        kinds.some((kind) => kind !== 'packet' && kind !== 'partition') && {
          effect: (effect) => this.#beforeEffect(effect),
        }),
    });
  }

  /** The faults that have had an effect. */
  get plan(): StepPlan {
    const effective = this.injected.filter(({ started }) => started.tookEffect());
    const faults = effective.map(({ planned }) => planned);
    return { paceUs: this.#paceUs, ...(this.#lingerUs ? { lingerUs: this.#lingerUs } : {}), faults };
  }

  /** How long a system may need to recover: a client that doubles its pauses may sleep for as long again as an outage has lasted. */
  get recoveryUs(): number {
    const { nowUs } = this.#run.world;
    return (
      2 * Math.max(0, ...this.injected.map(({ started }) => (started.endedUs ?? nowUs) - started.line.atUs))
    );
  }

  /**
   * To be called when the test begins to wait for its system. Much of the work is only done from then on, so some seeds let faults start for
   * a little longer, and then let them run their course. None does while a fault of the test's own is in force.
   * @param runOn lets the system go on
   */
  async linger(runOn: (us: number) => Promise<void>): Promise<void> {
    const { world, faults } = this.#run;
    const isRandom = (fault: StartedFault) => this.injected.some(({ started }) => started === fault);
    if (faults.started.some((fault) => fault.endedUs === undefined && !isRandom(fault))) return;
    this.#lingerUs ??= this.#drawLingerUs();
    if (this.#lingerUs === 0) return;
    await runOn(this.#lingerUs);
    const endsUs = this.injected.flatMap(({ planned, started }) =>
      isInForce(started) ? started.line.atUs + planned.forUs : [],
    );
    await this.held(() => runOn(Math.max(0, ...endsUs) - world.nowUs));
  }

  #drawLingerUs(): number {
    if (this.#given !== undefined) return this.#given.lingerUs ?? 0;
    return this.#long ? lingerUsMax : this.#run.world.choices.stream('lingering').pick(lingersUs);
  }

  /** Until the task has ended, no fault starts, steps are not counted, and calls do not pause. */
  async held<T>(task: () => Promise<T>): Promise<T> {
    this.#holds += 1;
    try {
      return await task();
    } finally {
      this.#holds -= 1;
    }
  }

  /** Ends the faults that are in force, but none that the test has started itself. */
  endAll(): void {
    for (const { started } of this.injected) this.#run.faults.endNow(started);
  }

  /** How long the test pauses before its next call. */
  drawPauseUs(): number {
    if (this.#paceUs === 0 || this.#holds > 0) return 0;
    const random = this.#run.world.choices.stream('pauses of the test');
    return random.below(2) * random.below(this.#paceUs);
  }

  /** To be called right before a call of the test reaches its machine. */
  beforeCall(actor: Machine, method: string): void {
    this.countCall();
    this.#step(`the test calls ${method} on ${actor.id}`, method, { type: 'operation', actor });
  }

  /** Ends the faults that were to last until this call. */
  countCall(): void {
    const { faults, world } = this.#run;
    this.#calls += 1;
    for (const { planned, started, call } of this.injected) {
      if (call + (planned.forCalls ?? -Infinity) !== this.#calls) continue;
      const earliestUs = started.line.atUs + (planned.fault.kind === 'partition' ? partitionUsMin : 0);
      if (earliestUs <= world.nowUs) faults.endNow(started);
      else after(world, earliestUs - world.nowUs, () => faults.endNow(started));
    }
  }

  #sent(message: PeerMessage): void {
    const { from: actor, to, packet } = message;
    const step = { type: transportOf(packet), actor, message };
    this.#step(`${actor.id} sends ${packet.kind.name} to ${to.id}`, packet.kind, step);
  }

  #beforeEffect({ machine: actor, kind }: ComingEffect): void {
    if (kind instanceof MessageKind)
      this.#step(`${actor.id} is about to send ${kind.name}`, kind.name, { type: 'sending', actor });
    else this.#step(`${actor.id} is about to ${kind}`, kind, { type: 'write', actor });
  }

  #step(at: string, kind: unknown, step: TestStep): void {
    if (this.#holds > 0) return;
    const nth = (this.#steps.get(at) ?? 0) + 1;
    this.#steps.set(at, nth);
    if (this.#given !== undefined) {
      this.#note(step);
      for (const planned of this.#given.faults)
        if (planned.nth === nth && planned.at === at) this.#start(planned, step);
      return;
    }
    const long = this.#long?.choose(step, kind) ?? [];
    for (const each of long.length > 0 ? long : this.#chooseShort(step, kind))
      this.#start({ at, nth, ...each }, step);
  }

  #chooseShort(step: TestStep, kind: unknown): ChosenFault[] {
    const chosen = this.injected.length < faultsMax ? this.#short.choose(step, kind) : [];
    if (chosen.length === 0) return [];
    const inForce = this.injected.filter(({ started }) => isInForce(started));
    // A crash would wipe out the stale work that a long fault holds up.
    const isStalled = inForce.some(
      ({ planned }) => planned.forUs > longFaultUsMin && planned.fault.kind !== 'clock',
    );
    return inForce.length >= inForceMax || (isStalled && chosen[0]!.fault.kind === 'kill') ? [] : chosen;
  }

  #note({ message }: TestStep): void {
    const [{ seen }, exchange] = [this, message && exchangeOf(message)];
    seen.lastUs = this.#run.world.nowUs;
    if (exchange !== undefined) seen.exchanges.set(exchange, (seen.exchanges.get(exchange) ?? 0) + 1);
  }

  #start(planned: PlannedStepFault, { type }: TestStep): void {
    const { world } = this.#run;
    const { at, nth, fault, afterUs = 0 } = planned;
    const inject = () => {
      const forUs = Math.min(planned.forUs, this.#nemesis.untilUs - world.nowUs);
      const options = { label: `${at} ${nth}`, forUs, damage: 'none' } as const;
      const started = this.#holds > 0 || forUs <= 0 ? undefined : this.#nemesis.inject(fault, options);
      if (started === undefined) return;
      this.injected.push({ planned, started, call: this.#calls });
      if (forUs > longFaultUsMin) play(world, this.#endIfCostly(started));
    };
    // A fault of the network must catch the message. Only a kill can come between two effects of one turn.
    const isAtOnce = ['packet', 'partition', 'disk'].includes(fault.kind) || type === 'operation';
    const interrupts = fault.kind === 'kill' && (type === 'write' || type === 'sending');
    if (!afterUs && (isAtOnce || interrupts)) inject();
    else after(world, afterUs, inject);
  }

  *#endIfCostly(started: StartedFault): Script {
    const { world, faults } = this.#run;
    const lastEvent = world.loop.event + longFaultEventsMax;
    yield sleep(longFaultUsMin);
    yield { until: () => started.endedUs !== undefined || world.loop.event > lastEvent };
    faults.endNow(started);
  }
}

function transportOf({ role, body, kind }: Packet): StepType {
  if (body instanceof Envelope) return body.transport;
  if (kind.name.startsWith('tcp/')) return 'link';
  // The request of a protocol can be duplicated like any datagram, but a second answer would be ignored.
  return role === 'send' || role === 'call' ? 'datagram' : 'call';
}

const isInForce = ({ endedUs, line: { fault }, tookEffect }: StartedFault): boolean =>
  endedUs === undefined && !(fault.kind === 'packet' && !fault.held && tookEffect());
