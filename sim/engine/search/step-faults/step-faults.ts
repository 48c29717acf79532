/**
 * Aims faults at the steps of a test that makes its own calls. Such a test is over in milliseconds, long before a nemesis would strike.
 *
 * A fault is tied to its step rather than to a time. So it still hits when shrinking has removed another fault, and after most edits of the code.
 */
import type { RandomStream } from '../../kernel/choices.ts';
import type { RunContext } from '../../run/strategy.ts';
import type { StartedFault } from '../../world/faults/faults.ts';
import type { Nemesis } from '../../world/faults/nemesis.ts';
import type { Machine } from '../../world/machines/machine.ts';
import { Timeouts } from '../../world/machines/timeouts.ts';
import { Envelope } from '../../world/network/envelope.ts';
import { MessageKind, type Packet } from '../../world/network/packet.ts';
import type { Fault, FaultKind } from '../../world/spec.ts';
import { type StepFaultKind, stepFaultKinds, type TestStep, type TestStepType } from './table.ts';

export interface StepFault {
  /** Its step, as in `n1 sends vote to n2`. */
  readonly at: string;
  /** Which occurrence of that step, from 1. */
  readonly nth: number;
  readonly fault: Fault;
  readonly forUs: number;
  /** If given, the fault ends earlier: just before the test makes this many more calls. */
  readonly forCalls?: number;
}

/** All that has disturbed a run. */
export interface StepPlan {
  /** The longest pause before a call of the test. */
  readonly paceUs: number;
  readonly faults: readonly StepFault[];
}

const pacesUs = [0, 0, 5_000, 50_000, 300_000];
/** The first step of a kind gets a fault with odds of one in so many. The odds then fall, so that heartbeats do not take all faults. */
const firstOdds = [2, 3, 4, 6, 10];
const [inForceMax, faultsMax] = [3, 16];
const lengthsUs = [10_000, 100_000, 300_000, 1_000_000, 3_000_000, 5_000_000];
/** A longer timer is more likely to be a chore than a timeout. */
const outlastedUsMax = 60_000_000;
const callsChoices = [1, 2, 3, 4, 5, 6, 8, 12];
/** An instant fault waits this long for its message. */
const instantUs = 1_000_000;

export class StepFaults {
  /** The faults that have started so far. */
  readonly struck: { readonly planned: StepFault; readonly started: StartedFault; readonly call: number }[] =
    [];
  readonly #paceUs: number;
  #holds = 0;
  readonly #run: RunContext;
  readonly #nemesis: Nemesis;
  readonly #given: StepPlan | undefined;
  readonly #random: RandomStream;
  readonly #kinds: readonly StepFaultKind[];
  readonly #odds: number;
  readonly #timeouts = new Timeouts();
  /** How often each step has occurred, and each kind of step, whatever its machines are. */
  readonly #steps = new Map<string, number>();
  readonly #stepKinds = new Map<unknown, number>();
  #calls = 0;

  /**
   * @param allowed the kinds to choose from, as far as the nemesis has them
   * @param plan the faults to repeat. Without it, the seed chooses them
   */
  constructor(run: RunContext, nemesis: Nemesis, allowed: readonly FaultKind[], plan?: StepPlan) {
    const { world } = run;
    const random = world.choices.stream('step faults');
    [this.#run, this.#nemesis, this.#given, this.#random] = [run, nemesis, plan, random];
    this.#paceUs = plan?.paceUs ?? random.pick(pacesUs);
    this.#odds = random.pick(firstOdds);
    const kinds = stepFaultKinds.filter(
      ({ needs: [kind, variant] }) => allowed.includes(kind) && nemesis.permissions.allows(kind, variant),
    );
    // Half of the seeds do without some kinds, which lets the others strike more often (Groce et al., Swarm Testing, 2012).
    const some = random.below(2) === 0 ? kinds.filter(() => random.below(2) === 0) : [];
    this.#kinds = (some.length > 0 ? some : kinds).flatMap((kind) =>
      Array<StepFaultKind>(kind.weight).fill(kind),
    );
    world.observers.hearsAllData = true;
    world.observers.subscribe({
      wait: (us) => us <= outlastedUsMax && this.#timeouts.note(us),
      departure: (packet) => this.#sent(packet),
      ...(allowed.some((kind) => kind !== 'packet' && kind !== 'partition') && {
        effect: (machine, kind) => this.#beforeEffect(machine, kind),
      }),
    });
  }

  get plan(): StepPlan {
    const effective = this.struck.filter(({ started }) => started.tookEffect());
    return { paceUs: this.#paceUs, faults: effective.map(({ planned }) => planned) };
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

  /** How long the test pauses before its next call. */
  drawPauseUs(): number {
    if (this.#paceUs === 0 || this.#holds > 0) return 0;
    const random = this.#run.world.choices.stream('pauses of the test');
    return random.below(2) * random.below(this.#paceUs);
  }

  /** To be called right before a call of the test reaches its machine. */
  beforeCall(actor: Machine, method: string): void {
    this.#calls += 1;
    for (const { planned, started, call } of this.struck)
      if (call + (planned.forCalls ?? -Infinity) === this.#calls) this.#run.faults.endNow(started);
    this.#step(`the test calls ${method} on ${actor.id}`, method, { type: 'operation', actor });
  }

  #sent(packet: Packet): void {
    const { machines } = this.#run.world;
    const [actor, to] = [machines[packet.from]!, machines[packet.to]!];
    const step = { type: transportOf(packet), actor, message: { to, packet } };
    this.#step(`${actor.id} sends ${packet.kind.name} to ${to.id}`, packet.kind, step);
  }

  /** @param kind the `MessageKind` of a message, or the name of an operation on files */
  #beforeEffect(actor: Machine, kind: unknown): void {
    if (kind instanceof MessageKind)
      this.#step(`${actor.id} is about to send ${kind.name}`, kind.name, { type: 'sending', actor });
    else this.#step(`${actor.id} is about to ${kind}`, kind, { type: 'write', actor });
  }

  #step(at: string, kind: unknown, step: TestStep): void {
    if (this.#holds > 0) return;
    const nth = (this.#steps.get(at) ?? 0) + 1;
    this.#steps.set(at, nth);
    const due = this.#given?.faults.filter((fault) => fault.nth === nth && fault.at === at);
    for (const planned of due ?? this.#draw(at, nth, kind, step)) this.#start(planned, step);
  }

  #draw(at: string, nth: number, stepKind: unknown, step: TestStep): StepFault[] {
    const kinds = this.#kinds.filter((kind) => kind.at.includes(step.type));
    const victims = [step.actor, step.message?.to ?? []]
      .flat()
      .filter((machine) => this.#nemesis.permissions.mayStrike(machine));
    if (kinds.length === 0 || victims.length === 0 || this.struck.length >= faultsMax) return [];
    const random = this.#random;
    const seen = this.#stepKinds.get(stepKind) ?? 0;
    this.#stepKinds.set(stepKind, seen + 1);
    // Messages and writes reveal more than the calls of the test. Many kinds of steps share the faults that a few would get.
    const rarity =
      (step.type === 'operation' || step.type === 'sending' ? 2 : 1) * Math.max(3, this.#stepKinds.size);
    if (random.below((this.#odds + seen) * rarity) >= 3) return [];
    if (this.struck.filter(({ started }) => isInForce(started)).length >= inForceMax) return [];
    const kind = random.pick(kinds);
    const fault = kind.draw(step, random.pick(victims).id, this.#nemesis);
    if (kind.isInstant) return [{ at, nth, fault, forUs: step.type === 'link' ? 1 : instantUs }];
    const outlasting = this.#timeouts.all.map((us) => Math.ceil(1.25 * us));
    if (random.below(2) === 0) return [{ at, nth, fault, forUs: random.pick([...lengthsUs, ...outlasting]) }];
    const forUs = Math.max(lengthsUs.at(-1)!, random.pick([0, ...outlasting]));
    return [{ at, nth, fault, forUs, forCalls: random.pick(callsChoices) }];
  }

  #start(planned: StepFault, { type }: TestStep): void {
    const { world } = this.#run;
    const { fault, forUs } = planned;
    const inject = () => {
      const options = { label: `step ${this.struck.length + 1}`, forUs, damage: 'none' } as const;
      const started = this.#holds > 0 ? undefined : this.#nemesis.inject(fault, options);
      if (started !== undefined) this.struck.push({ planned, started, call: this.#calls });
    };
    // A fault of the network must catch the message. Only a kill can come between two effects of one turn.
    const isAtOnce = ['packet', 'partition', 'disk'].includes(fault.kind) || type === 'operation';
    if (isAtOnce || (fault.kind === 'kill' && (type === 'write' || type === 'sending'))) inject();
    else world.at(world.nowUs, inject);
  }
}

function transportOf({ role, body, kind }: Packet): TestStepType {
  if (body instanceof Envelope) return body.transport;
  if (kind.name.startsWith('tcp/')) return 'link';
  // The request of a protocol can be duplicated like any datagram, but a second answer would be ignored.
  return role === 'send' || role === 'call' ? 'datagram' : 'call';
}

const isInForce = ({ endedUs, line: { fault }, tookEffect }: StartedFault): boolean =>
  endedUs === undefined && !(fault.kind === 'packet' && !fault.held && tookEffect());
