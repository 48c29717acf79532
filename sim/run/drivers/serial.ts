/** The drivers of runs in which clients act one at a time: serial runs, and the trial of a workload before a sweep. */

import type { Call, SerialAnswer, SerialVariant } from '../../check/index.ts';
import { isThrottled, sequenceShift } from '../../check/index.ts';
import type { ScriptedInvocation } from '../../scenario/content.ts';
import type { Scenario } from '../../scenario/index.ts';
import type { Driver } from '../driver.ts';
import { Clients, slowSetUp } from './clients.ts';
import { effectsOf } from './final-state.ts';
import { InTurn } from './in-turn.ts';

/** An operation of a serial run, as plain data. */
export interface SerialStep {
  readonly invocation: ScriptedInvocation;
  /** It begins at this time, or later if the pause after the one before is not over. */
  readonly atUs: number;
  readonly pauseUs: number;
}

/** Times are rounded to this, so that similar runs share their serial runs. */
const roundedUs = 100_000;
/** The pause after an operation, unless the system is only eventually consistent. */
const pausesUs: Readonly<Record<SerialVariant, number>> = {
  usual: 50_000,
  hurried: 0,
  shifted: 50_000,
  slow: 1_500_000,
  renumbered: 50_000,
  probing: 50_000,
};
/** Changes the seconds and milliseconds of all timestamps. */
const shiftUs = 1_234_567;

/** Operations keep their times as far as possible, because a system may depend on time: caches and reservations expire. */
export function stepsOf(
  calls: readonly Call[],
  finalReads: readonly Call[],
  { durationUs, recoveryUs, workload }: Scenario,
  variant: SerialVariant,
): SerialStep[] {
  const settleUs = Math.max(recoveryUs, pausesUs.usual) * (variant === 'slow' ? 2 : 1);
  const pauseUs = workload.consistency === 'eventual' ? settleUs : pausesUs[variant];
  const offsetUs = variant === 'shifted' ? shiftUs : 0;
  const invocationOf = (
    { operation: { client = '', f, key, value, type } }: Call,
    mayBeUnanswered: boolean,
  ) => ({
    client,
    f,
    ...(key !== undefined && { key }),
    ...(value !== undefined && { value }),
    ...(mayBeUnanswered && type !== 'ok' && { isUnanswered: true }),
  });
  if (variant === 'probing')
    return calls.map((call) => ({
      invocation: invocationOf(call, true),
      atUs: 0,
      pauseUs: call.isRead ? 0 : pauseUs,
    }));
  return [
    ...calls.map((call, index) => ({
      invocation: invocationOf(call, true),
      atUs: offsetUs + Math.floor((call.operation.callUs ?? 0) / roundedUs) * roundedUs,
      pauseUs: index === calls.length - 1 ? settleUs : pauseUs,
    })),
    ...finalReads.map((call) => ({
      invocation: invocationOf(call, false),
      atUs: offsetUs + durationUs + recoveryUs,
      pauseUs: 0,
    })),
  ];
}

/** For this long, an operation is repeated that was refused because the system is still starting, or limits the rate. */
const refusedUsMax = 10_000_000;

/** A driver that has the clients set up, runs a task, and then ends the run. */
const driverWith = (task: (clients: Clients) => Promise<void>): Driver => ({
  controlsRun: true,
  isScripted: true,
  start(run) {
    const clients = new Clients(run);
    return {
      boot: clients.afterSetUp(() => task(clients).then(() => run.world.loop.stop())),
      report: () => ({ setUpFailure: clients.setUpFailure }),
    };
  },
});

/**
 * @param answers receives the answers in order; fewer if the run ends early
 * @param isRenumbered whether the sequences of all databases are advanced first
 */
export const serialDriver = (
  steps: readonly SerialStep[],
  answers: SerialAnswer[],
  isRenumbered: boolean,
): Driver =>
  driverWith(async (clients) => {
    const { world } = clients.run;
    const inTurn = new InTurn(clients);
    for (const { service } of isRenumbered ? world.machines : [])
      await service?.advanceSequences(sequenceShift);
    let freeUs = 0;
    for (const { invocation, atUs, pauseUs } of steps) {
      const startUs = Math.max(atUs, freeUs, world.nowUs);
      const isClient = world.clientMachines.includes(world.machine(invocation.client));
      const operation = isClient
        ? await inTurn.perform(
            invocation,
            startUs,
            (attempt) =>
              (attempt.type === 'fail' || isThrottled(attempt)) && world.nowUs < startUs + refusedUsMax,
          )
        : await clients.on('c1', () => effectsOf(world, invocation.client), startUs);
      const { type = 'fail', answer, output, request } = operation ?? {};
      answers.push({
        type,
        ...(answer && { answer }),
        ...(request && { request }),
        ...(output !== undefined && { output }),
      });
      freeUs = world.nowUs + pauseUs;
    }
  });

/** Lets the workload look for mistakes in a scenario. They become the run's `setUpFailure`. */
export const trialDriver = ({ durationUs }: Scenario): Driver =>
  driverWith(async (clients) => {
    const { workload, world } = clients.run;
    clients.setUpFailure =
      world.nowUs >= durationUs
        ? slowSetUp
        : await clients.on('c1', (host) => workload.tryOut?.(clients.context, host));
  });
