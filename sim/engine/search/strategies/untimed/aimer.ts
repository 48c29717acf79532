/** Chooses when an untimed fault hits, among the kinds of moments at which the strategies `random`, `events` and `steps` aim a nemesis. */

import type { RunContext } from '../../../run/strategy.ts';
import type { TurnPoint } from '../../../world/faults/context.ts';
import type { UntimedFault } from '../../../world/faults/script.ts';
import type { Machine } from '../../../world/machines/machine.ts';
import type { Fault } from '../../../world/spec.ts';
import type { World } from '../../../world/world.ts';
import { EventKinds } from '../../nemesis/event-kinds.ts';
import { build } from '../../nemesis/faults.ts';
import { Moments } from '../../nemesis/moments.ts';
import { after, play, type Script, sleep, soon } from '../../nemesis/script.ts';
import { watchSteps } from '../../nemesis/steps.ts';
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

/** Starts one untimed fault, and then calls `onStart`. */
export function aim(run: RunContext, untimed: UntimedFault, onStart: () => void): void {
  const { world, scenario, phases } = run;
  const random = world.choices.stream(`${untimed.label} moment`);
  const [events, moments] = [new EventKinds(world), new Moments(world)];
  let awaited: Aim | undefined;
  let [isAiming, hasStarted, awaitsWrite] = [false, false, false];
  let stopChoosing: (() => void) | undefined;

  /** Draws a period and what to wait for in it. If that does not happen, the fault hits at the end of the period. */
  function* takeAim(): Script {
    isAiming = true;
    // Its target may not have existed, as when no server is the primary.
    do {
      const leftUs = phases.safetyEndUs - world.nowUs;
      // The fault should be over by the end of the safety phase, unless that would leave it little choice.
      const latestUs = Math.max(Math.floor(leftUs / 2), leftUs - (untimed.forUs ?? leftUs) - 1);
      if (latestUs <= 0) return;
      const lastOperationUs = Math.max(
        ...(scenario.workload.script?.map(({ atUs }) => atUs - world.nowUs) ?? [latestUs]),
      );
      const spanUs = Math.max(0, Math.min(latestUs, lastOperationUs));
      const fromUs = 1 + random.below(1 + Math.floor(spanUs / random.pick(divisors)));
      after(world, fromUs, beginWaiting);
      yield sleep(fromUs + random.below(Math.max(1, latestUs - fromUs)));
    } while (!inject());
  }

  function beginWaiting(): void {
    awaited = random.pick(aims);
    if (awaited === 'nothing') injectSoon();
    else if (awaited === 'write') awaitsWrite = true;
    else if (awaited === 'event') events.afterEvent(random, ({ machine }) => injectSoon(machine));
    else if (awaited === 'step')
      stopChoosing = moments.choose(
        random.pick([2, 4, 8]),
        random,
        () => true,
        ({ actor }) => injectSoon(actor),
      );
    else if (awaited === 'answer') onUnreplicatedAnswer(world, injectSoon);
    else
      events.beforeEffect(random, (point) => {
        // A plan can only repeat a kill in the middle of its victim's turn, and not during a boot: at the same instant, its fault would come first.
        const fault = aimedAt(untimed.fault, point.machine, world);
        const isVictim =
          fault.kind === 'kill' &&
          typeof fault.targets !== 'string' &&
          fault.targets.includes(point.machine.id);
        if (isVictim && !point.isBooting) inject(point.machine, point);
        else injectSoon(point.machine);
      });
  }

  function injectSoon(actor?: Machine): void {
    stopChoosing?.();
    awaitsWrite = false;
    if (!hasStarted) soon(world, () => inject(actor));
  }

  /** Returns whether the fault has started, now or earlier. */
  function inject(actor?: Machine, interrupts?: TurnPoint): boolean {
    if (hasStarted || world.nowUs >= phases.safetyEndUs) return hasStarted;
    const aimed = actor ? aimedAt(untimed.fault, actor, world) : untimed.fault;
    const losesUnsent = awaited === 'answer' && actor && !scenario.assumes?.synchrony;
    hasStarted = untimed.start(losesUnsent ? losingUnsent(aimed, world) : aimed, interrupts);
    if (hasStarted) onStart();
    return hasStarted;
  }

  // It takes aim once an operation has succeeded. If none does, it still takes aim while there is time.
  const begin = () => isAiming || play(world, takeAim());
  function* beginAtHalfTime(): Script {
    // The end moves while clients set the system up.
    const leftUs = () => Math.floor(phases.safetyEndUs / 2) - world.nowUs;
    while (leftUs() > 0) yield sleep(leftUs());
    begin();
  }
  if (random.chance(oddsOfEarlyStart))
    events.atEachFirst(({ machine }) => {
      // A kill would not stop a server that has yet to boot.
      if (world.serverMachines.every(({ boots }) => boots > 0) && random.chance(oddsOfFirsts))
        injectSoon(machine);
    });
  else if (scenario.workload.clients === 0) begin();
  watchSteps(world, {
    operation: (_, stage) => stage === 'ok' && begin(),
    acknowledged: () => awaitsWrite && injectSoon(),
  });
  play(world, beginAtHalfTime());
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
  return isFree ? build.aimedAt(fault, actor) : fault;
}
