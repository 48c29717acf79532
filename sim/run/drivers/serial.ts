/** The drivers of runs in which clients act one at a time: serial runs, and the trial of a workload before a sweep. */

import type { HostId } from '../../../protocols/host.ts';
import type { Call, ConcurrentRun, SerialAnswer, SerialVariant } from '../../check/index.ts';
import { finishesLater, isThrottled, sequenceShift } from '../../check/index.ts';
import type { ScriptedInvocation } from '../../scenario/catalogue/content.ts';
import type { Scenario } from '../../scenario/index.ts';
import type { Driver } from '../driver.ts';
import { Clients, slowSetUp } from './clients.ts';
import { lookInto } from './final-state.ts';
import { InTurn } from './in-turn.ts';
import { serialSupportOf } from './serial-support.ts';

/** An operation of a serial run. */
interface SerialStep {
  readonly invocation: ScriptedInvocation;
  /** It begins at this time, or later if the pause after the one before is not over. */
  readonly atUs: number;
  readonly pauseUs: number;
  /** Whether it is tried again if a rate limit strikes. */
  readonly insists: boolean;
}

/** What a serial run does, as plain data. */
export interface SerialPlan {
  readonly steps: readonly SerialStep[];
  readonly finalReads: readonly SerialStep[];
  /** The time between the two. */
  readonly settleUs: number;
  /** Whether the sequences of all databases are advanced first. */
  readonly isRenumbered: boolean;
  /** The machines that are kept down during the steps, so that work in the background is done one at a time, too. */
  readonly spareWorkers: readonly HostId[];
}

/** The pause after an operation, unless it is finished in the background. */
const pausesUs: Readonly<Record<SerialVariant, number>> = {
  usual: 50_000,
  hurried: 0,
  late: 0,
  shifted: 50_000,
  slow: 50_000,
  renumbered: 50_000,
  probing: 50_000,
};
/** Changes the seconds and milliseconds of all timestamps. */
const shiftUs = 1_234_567;
/** What the variant `slow` adds after each operation. */
const slowUs = 1_500_000;
/** The time of the final reads is rounded to this, so that similar runs share their serial runs. */
const roundedUs = 100_000;

/** Operations keep their times as far as possible, because a system may depend on time: caches and reservations expire. */
export function planSerially(
  calls: readonly Call[],
  run: Pick<ConcurrentRun, 'finalReads' | 'consistency' | 'settleUs'>,
  variant: SerialVariant,
  spareWorkers: readonly HostId[],
): SerialPlan {
  const settleUs = Math.max(run.settleUs ?? 0, pausesUs.usual) * (variant === 'slow' ? 2 : 1);
  const isProbing = variant === 'probing';
  const offsetUsOf = (index: number) =>
    variant === 'shifted' ? shiftUs : variant === 'slow' ? index * slowUs : 0;
  const invocationOf = ({ operation: { client = '', f, key, value } }: Call) => ({
    client,
    f,
    ...(key !== undefined && { key }),
    ...(value !== undefined && { value }),
  });
  const steps = calls.map((call, index): SerialStep => {
    const { type, callUs = 0, returnUs } = call.operation;
    return {
      invocation: { ...invocationOf(call), ...(type !== 'ok' && { isUnanswered: true }) },
      atUs: isProbing ? 0 : offsetUsOf(index) + (variant === 'late' ? (returnUs ?? callUs) : callUs),
      pauseUs: call.isRead
        ? 0
        : variant !== 'late' && finishesLater(call, run)
          ? settleUs
          : pausesUs[variant],
      insists: isProbing,
    };
  });
  const [first] = run.finalReads;
  const finalUs =
    Math.floor(((first?.operation.callUs ?? 0) - (first?.staleUs ?? 0)) / roundedUs) * roundedUs;
  const finalReads = (isProbing ? [] : run.finalReads).map((call) => ({
    invocation: invocationOf(call),
    atUs: offsetUsOf(calls.length) + finalUs,
    pauseUs: 0,
    insists: true,
  }));
  return { steps, finalReads, settleUs, isRenumbered: variant === 'renumbered', spareWorkers };
}

/** For this long, an operation is repeated that was refused because the system is still starting, or limits the rate. */
const refusedUsMax = 10_000_000;

/** A driver that has the clients set up, runs a task, and then ends the run. */
const driverWith = (task: (clients: Clients) => Promise<void>): Driver => ({
  controlsRun: true,
  isScripted: true,
  start(run) {
    run.world.programs.accesses.isFollowing = false;
    run.world.programs.absences.trustsTasks = false;
    const clients = new Clients(run);
    return {
      boot: clients.afterSetUp(() => task(clients).then(() => run.world.loop.stop())),
      report: () => ({ setUpFailure: clients.setUpFailure }),
    };
  },
});

/** @param answers receives the answers in order; fewer if the run ends early */
export const serialDriver = (plan: SerialPlan, answers: SerialAnswer[]): Driver =>
  driverWith(async (clients) => {
    const { world, faults, workload } = clients.run;
    // Tasks are not followed, so a call in the background would be blamed on whatever request is open.
    world.programs.absences.explainsRequests = () => false;
    const { steps, finalReads, settleUs, spareWorkers: targets } = plan;
    const { traitsOf, staleUs } = serialSupportOf(workload);
    const inTurn = new InTurn(clients);
    let freeUs = 0;
    const perform = async ({ invocation, atUs, pauseUs, insists }: SerialStep) => {
      const startUs = Math.max(atUs, freeUs, world.nowUs);
      const isClient = world.clientMachines.includes(world.machine(invocation.client));
      const operation = isClient
        ? await inTurn.perform(
            invocation,
            startUs,
            (attempt) =>
              (attempt.type === 'fail' || (insists && isThrottled(attempt))) &&
              world.nowUs < startUs + refusedUsMax,
          )
        : await clients.on('c1', () => lookInto(world, invocation), startUs);
      const { type = 'fail', answer, output, request } = operation ?? {};
      const { copies = [] } = isClient && operation ? traitsOf(clients.context, operation) : {};
      answers.push({
        type,
        ...(answer && { answer }),
        ...(request && { request }),
        ...(output !== undefined && { output }),
        ...(copies.length > 0 && { copies }),
      });
      freeUs = world.nowUs + pauseUs;
    };

    for (const { service } of plan.isRenumbered ? world.machines : [])
      await service?.advanceSequences(sequenceShift);
    const outage =
      targets.length > 0
        ? faults.start({ kind: 'kill', targets, storage: 'keep' }, { label: 'spare workers' })
        : undefined;
    for (const step of steps) await perform(step);
    if (outage !== undefined && finalReads.length > 0) {
      // Each worker may have a share of the work that no other takes.
      await clients.sleep(settleUs);
      faults.end(outage);
    }
    const settledUs = world.nowUs + settleUs;
    for (const step of finalReads)
      await perform({
        ...step,
        atUs: Math.max(settledUs, step.atUs) + (staleUs?.get(step.invocation.f) ?? 0),
      });
  });

/** Lets the workload look for mistakes in a scenario. They become the run's `setUpFailure`. */
export const trialDriver = ({ durationUs, regression }: Scenario): Driver =>
  driverWith(async (clients) => {
    const { workload, world } = clients.run;
    clients.setUpFailure =
      world.nowUs >= durationUs && regression === undefined
        ? slowSetUp
        : await clients.on('c1', (host) => workload.tryOut?.(clients.context, host));
  });
