/** Chooses when an untimed fault hits, among the kinds of moments at which the strategies `random`, `events` and `steps` aim a nemesis. */
import type { RandomStream } from '../../../kernel/choices.ts';
import type { RunContext } from '../../../run/strategy.ts';
import type { TurnPoint } from '../../../world/faults/context.ts';
import type { UntimedFault } from '../../../world/faults/script.ts';
import type { Machine } from '../../../world/machines/machine.ts';
import type { Fault } from '../../../world/spec.ts';
import type { World } from '../../../world/world.ts';
import { onAcknowledgedWrite } from '../aim.ts';
import { EventKinds } from '../events/event-kinds.ts';
import { Moments } from '../steps/moments.ts';
import { onUnreplicatedAnswer } from './unreplicated-answers.ts';

/**
 * What a fault waits for:
 *
 * - `nothing`: it hits at a random time.
 * - `event`: a random kind of event, so that a rare one is as likely as a heartbeat.
 * - `effect`: a random kind of message or file operation. A kill interrupts the turn just before it.
 * - `step`: a turn in which any machine sends something or changes a file.
 * - `answer`: a server answers a client before any other server has heard of the request.
 * - `write`: a client learns that a write has succeeded.
 */
const aims = ['nothing', 'event', 'effect', 'step', 'answer', 'answer', 'answer', 'write'] as const;

type Aim = (typeof aims)[number];

/** The odds that a fault does not wait until the system works, and that it then follows an event which is the first of its kind. */
const [oddsOfEarlyStart, oddsOfFirsts] = [
  [1, 8],
  [1, 8],
] as const;
/** A fault begins to wait within one of these fractions of the time that it has. Some things only happen while a system is young. */
const divisors = [1, 1, 4, 32];

/** Starts one untimed fault. */
export class Aimer {
  readonly #run: RunContext;
  readonly #untimed: UntimedFault;
  readonly #onStart: () => void;
  readonly #random: RandomStream;
  readonly #events: EventKinds;
  readonly #moments: Moments;
  #afterWrite: (() => void) | undefined;
  #aim: Aim | undefined;
  #isAiming = false;
  #hasStarted = false;

  constructor(run: RunContext, untimed: UntimedFault, onStart: () => void) {
    this.#run = run;
    this.#onStart = onStart;
    this.#untimed = untimed;
    this.#random = run.world.choices.stream(`${untimed.label} moment`);
    this.#events = new EventKinds(run.world);
    this.#moments = new Moments(run.world);
  }

  /** Takes aim once an operation has succeeded. If none does, it still takes aim while there is time. */
  start(): void {
    const { world, scenario, phases } = this.#run;
    const begin = () => {
      if (!this.#isAiming) this.#takeAim();
    };
    const awaitHalfTime = () => {
      // The end moves while clients set the system up.
      const halfTimeUs = Math.floor(phases.safetyEndUs / 2);
      if (world.nowUs < halfTimeUs) world.at(halfTimeUs, awaitHalfTime);
      else begin();
    };
    onAcknowledgedWrite(world, () => this.#afterWrite?.());
    if (this.#random.chance(oddsOfEarlyStart)) {
      this.#events.atEachFirst(({ machine }) => {
        // A kill would not stop a server that has yet to boot.
        const haveBooted = world.serverMachines.every(({ boots }) => boots > 0);
        if (haveBooted && this.#random.chance(oddsOfFirsts)) this.#injectNext(machine);
      });
    } else if (scenario.workload.clients === 0) begin();
    world.observers.subscribe({ operation: (_, stage) => stage === 'ok' && begin() });
    awaitHalfTime();
  }

  /** Draws a period and what to wait for in it. If that does not happen, the fault hits at the end of the period. */
  #takeAim(): void {
    this.#isAiming = true;
    const { world, scenario, phases } = this.#run;
    const random = this.#random;
    const leftUs = phases.safetyEndUs - world.nowUs;
    // The fault should be over by the end of the safety phase, unless that would leave it little choice.
    const latestUs =
      world.nowUs + Math.max(Math.floor(leftUs / 2), leftUs - (this.#untimed.forUs ?? leftUs) - 1);
    if (latestUs <= world.nowUs) return;
    const lastOperationUs = Math.max(...(scenario.workload.script?.map(({ atUs }) => atUs) ?? [latestUs]));
    const spanUs = Math.max(0, Math.min(latestUs, lastOperationUs) - world.nowUs);
    const fromUs = world.nowUs + 1 + random.below(1 + Math.floor(spanUs / random.pick(divisors)));
    const untilUs = fromUs + random.below(Math.max(1, latestUs - fromUs));
    world.at(fromUs, () => this.#await(random.pick(aims)));
    world.at(untilUs, () => {
      // Its target may not have existed, as when no server is the primary.
      if (!this.#inject()) this.#takeAim();
    });
  }

  #await(aim: Aim): void {
    this.#aim = aim;
    const random = this.#random;
    const injectNext = (actor?: Machine) => this.#injectNext(actor);
    if (aim === 'nothing') injectNext();
    else if (aim === 'write') this.#afterWrite = injectNext;
    else if (aim === 'event') this.#events.afterEvent(random, ({ machine }) => injectNext(machine));
    else if (aim === 'step')
      this.#moments.choose(
        random.pick([2, 4, 8]),
        random,
        () => true,
        ({ actor }) => injectNext(actor),
      );
    else if (aim === 'answer') onUnreplicatedAnswer(this.#run.world, injectNext);
    else
      this.#events.beforeEffect(random, (point) => {
        // A plan could not repeat a kill during a boot: at the same instant, its fault would come first.
        if (!point.isBooting && this.#kills(point.machine)) this.#inject(point.machine, point);
        else injectNext(point.machine);
      });
  }

  /** Whether the fault is a kill that is sure to hit this machine. A plan can only repeat it in the middle of its victim's turn. */
  #kills(machine: Machine): boolean {
    const fault = aimedAt(this.#untimed.fault, machine, this.#run.world);
    return fault.kind === 'kill' && typeof fault.targets !== 'string' && fault.targets.includes(machine.id);
  }

  /** Injects the fault after the current turn. */
  #injectNext(actor?: Machine): void {
    const { world } = this.#run;
    this.#moments.stop();
    this.#afterWrite = undefined;
    if (!this.#hasStarted) world.at(world.nowUs + 1, () => this.#inject(actor));
  }

  /** Returns whether the fault has started, now or earlier. */
  #inject(actor?: Machine, interrupts?: TurnPoint): boolean {
    const { world, scenario, phases } = this.#run;
    if (this.#hasStarted || world.nowUs >= phases.safetyEndUs) return this.#hasStarted;
    const aimed = actor ? aimedAt(this.#untimed.fault, actor, world) : this.#untimed.fault;
    this.#hasStarted = this.#untimed.start(
      this.#aim === 'answer' && actor && !scenario.assumes?.synchrony ? losingUnsent(aimed, world) : aimed,
      interrupts,
    );
    if (this.#hasStarted) this.#onStart();
    return this.#hasStarted;
  }
}

/**
 * Lets a power failure take the last messages to other servers with it. A machine has a send buffer for each peer, so its answer to a client
 * may get out while an earlier message to a replica does not.
 */
function losingUnsent(fault: Fault, { servers }: World): Fault {
  const isPowerFailure = fault.kind === 'kill' && fault.storage !== 'keep';
  return isPowerFailure && !fault.afterEffects ? { unsentTo: servers, ...fault } : fault;
}

/** Gives a fault for any one of several machines to the one that has just acted, if it is among them. */
function aimedAt(fault: Fault, actor: Machine, { clientMachines, serverMachines }: World): Fault {
  // Machines such as balancers and mocks are neither.
  const choices: unknown[] = [
    ...(clientMachines.includes(actor) ? ['one-client'] : []),
    ...(serverMachines.includes(actor) ? ['one', actor.roleName] : []),
  ];
  const isFree = 'targets' in fault && choices.includes(fault.targets) && fault.kind !== 'members';
  return isFree ? { ...fault, targets: [actor.id] } : fault;
}
