/** Sends one or two requests, injects faults into the work that they cause, and follows that work for as long as the caller wants. */

import { answerOf } from '../../../sim/check/answers.ts';
import type { EndVerdict, StepFault } from '../../end-states.ts';
import type { ClientMove, Experiment } from '../experiment.ts';
import type { Bench, BenchedSystem, InTurn } from '../lab/bench.ts';
import type { Call, Observed } from '../observation.ts';
import type { FaultInjection } from './saboteur.ts';
import { Saboteur } from './saboteur.ts';
import type { WorkStep } from './steps.ts';

export const secondMoments = ['at-once', 'during-the-fault', 'afterwards'] as const;

/** An experiment that injects faults into the work caused by the requests in `round`. Each request starts one piece of work. */
export interface RecoveryExperiment extends Experiment {
  readonly kind: 'recovery';
  /** The faults to inject, in order. Each can only hit after the previous one has. */
  readonly faults: readonly StepFault[];
  /** When the second move is sent. Default: at once, which is as soon as the first has been answered. */
  readonly second?: (typeof secondMoments)[number] | undefined;
  /** The name of its variant of the route, as in `variants.ts`. */
  readonly variant?: string | undefined;
  /** The reads that show what programs keep in their memory. Those that read a quorum store back are the `probes`. */
  readonly reads?: readonly ClientMove[] | undefined;
  /** For how long after its faults a report shows the work. */
  readonly shownUs?: number | undefined;
  /** What was wrong when the experiment was saved. */
  readonly found?: { readonly verdict: EndVerdict; readonly details: readonly string[] } | undefined;
}

/** What some work has done so far. */
export interface WorkSoFar extends Pick<Observed, 'changes' | 'probes'> {
  readonly calls: readonly Call[];
  /** The reads of a quorum store. Unlike `probes`, they are no part of the end state; see `read-back.ts`. */
  readonly readBack?: readonly Call[];
  readonly steps: readonly WorkStep[];
  readonly injections: readonly FaultInjection[];
  /** The steps that keep coming back, if the work does not come to rest. */
  readonly recurring: readonly WorkStep[];
}

export interface FollowedWork extends WorkSoFar, Omit<Observed, 'calls'> {
  /** When its faults were over, and all requests had been sent. */
  readonly calmUs: number;
  /** The connections that were open before it began. */
  readonly connections: readonly WorkStep[];
}

/** Work whose requests have been answered. */
export interface RunningWork {
  readonly bench: Bench;
  readonly saboteur: Saboteur;
  /** Reads the stores, and sends the reads. */
  look(): Promise<WorkSoFar>;
}

export interface Following {
  /** Resolves with the last look at the work. */
  wait(work: RunningWork): Promise<WorkSoFar>;
  onStep?(step: WorkStep, bench: Bench): void;
  /** Whether to record, for the early steps, which code has made them. That is slow. */
  readonly notesCallers?: boolean | undefined;
}

/** Longer than a quarter of an hour, after which several queues take a job again. */
const restUsDefault = 1_200_000_000;

/** For how long nothing must happen before the work of a request is at rest. */
export const restUsOf = ({ support }: BenchedSystem, move: ClientMove | undefined): number =>
  support.requests.find(({ name }) => name === move?.f)?.backgroundUs ?? restUsDefault;

/** Longer than the usual timeouts, backoffs and checks for stalled jobs, which take up to 30 seconds. */
export const lullUs = 35_000_000;

/**
 * The factor by which the client's timeout is extended. Even a very late response matters, since it may report a success for work that is
 * never done.
 */
const timeoutFactor = 60;

export async function followWork(
  experiment: RecoveryExperiment,
  bench: Bench,
  { wait, onStep, notesCallers = false }: Following,
  inTurn?: InTurn,
): Promise<FollowedWork> {
  await bench.sleep(experiment.round[0]?.delayUs ?? 0);
  const { world } = bench.run;
  const { programs } = world;
  programs.accesses.notesParameters = true;
  programs.accesses.notesCallers = notesCallers;
  if (notesCallers)
    world.at(world.nowUs + 2 * lullUs, () => {
      programs.accesses.notesCallers = false;
    });
  const saboteur = new Saboteur(bench, experiment.faults);
  const { connections, steps, injections } = saboteur;
  saboteur.onStep = (step) => onStep?.(step, bench);
  let [progress, sentUs] = [undefined as WorkSoFar | undefined, 0];
  const seen = await bench.record({ probes: [] }, inTurn, async () => {
    bench.slowness = inTurn?.repetition ?? 0;
    const calls = await sendPieces(experiment, bench, saboteur);
    sentUs = world.nowUs;
    saboteur.isBystander = ({ task: { operation: id } }) =>
      id !== undefined && calls.every(({ operation }) => operation.id !== id);
    const look = async (): Promise<WorkSoFar> => {
      const changes = await bench.changes();
      const probes = await sendReads(experiment.reads ?? [], bench);
      const readBack = await sendReads(experiment.probes, bench);
      return { calls, changes, steps, injections, probes, readBack, recurring: [] };
    };
    programs.isWaitingLong = true;
    progress = await wait({ bench, saboteur, look });
    programs.isWaitingLong = false;
    return calls;
  });
  saboteur.stop();
  programs.accesses.notesParameters = false;
  const named = connections.map(({ socket: _, ...step }) => step);
  return { ...seen, ...progress!, connections: named, calmUs: Math.max(sentUs, saboteur.endUs) };
}

async function sendPieces(
  { round, second }: RecoveryExperiment,
  bench: Bench,
  saboteur: Saboteur,
): Promise<Call[]> {
  const injected = new Promise<void>((resolve) => {
    saboteur.onInjection = resolve;
  });
  const calls: Call[] = [];
  saboteur.injectWhenIdle();
  for (const move of round) {
    if (calls.length > 0 && (second ?? 'at-once') !== 'at-once')
      await Promise.race([injected, bench.sleep(2 * lullUs)]);
    const isLate = calls.length > 0 && second === 'afterwards';
    if (isLate && saboteur.injections.length > 0)
      await sleepUntil(() => saboteur.endUs + restUsOf(bench.system, move), bench);
    await bench.sleep(1);
    await sleepUntil(() => saboteur.restartedUs, bench);
    bench.restoreCredentials();
    const call = isLate ? await sendLate(move, bench) : await bench.send(move, timeoutFactor);
    if (call.servedBy !== undefined) saboteur.responded(call.servedBy);
    calls.push(call);
  }
  return calls;
}

/** @param dueUs returns the time to wake up, which may move later during the sleep */
export async function sleepUntil(dueUs: () => number, bench: Bench): Promise<void> {
  const { world } = bench.run;
  while (world.nowUs < dueUs()) await bench.sleep(dueUs() - world.nowUs);
}

/** Sends a request after a long wait. If its client's session has expired in the meantime, the client logs in again. */
const sendLate = async (move: ClientMove, bench: Bench): Promise<Call> =>
  (await bench.retry(move, [1], 0)).call;

async function sendReads(reads: readonly ClientMove[], bench: Bench): Promise<Call[]> {
  const calls = await bench.probe(reads);
  for (const [at, { operation }] of calls.entries())
    if (answerOf(operation) === 'rejected') calls[at] = await sendLate(reads[at]!, bench);
  return calls;
}
