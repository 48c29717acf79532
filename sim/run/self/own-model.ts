/** Judges a run of a system that is its own model, by further runs of the same system. */
import {
  type ConcurrentRun,
  type RunSerially,
  type SerialAnswer,
  serialEquivalence,
  serialEquivalenceCheck,
} from '../../check/index.ts';
import { conditions } from '../../scenario/conditions.ts';
import type { Scenario } from '../../scenario/index.ts';
import { finishedRun, type Run } from '../build.ts';
import type { Conductor } from '../client-program.ts';
import type { Outcome } from '../outcome.ts';
import { callOf, readFinalState } from './final-state.ts';
import { calmScenario, conductSerially, stepsOf } from './serial-run.ts';

/** The answers of earlier serial runs of the same programs, by everything else that decides them. It never changes a verdict. */
export type SerialCache = Map<string, readonly SerialAnswer[]>;

const cachedMax = 2_000;
/** The verdict is inconclusive if more orders would have to be tried. */
const ordersMax = 120;

/** A finished run, and what the comparison with serial runs needs from it. */
export interface Observed {
  /** With the settings that the seed has chosen. */
  readonly scenario: Scenario;
  readonly concurrent: ConcurrentRun;
}

export const isComparedSerially = ({ scenario, clients }: Run): boolean =>
  clients?.context.isOwnModel === true &&
  clients.setUpFailure === undefined &&
  scenario.checks.some(({ name }) => name === serialEquivalenceCheck);

/** Reads the final state after the recovery phase. */
export async function observe(run: Run): Promise<Observed> {
  const { scenario, world, recovery } = run;
  const clients = run.clients!;
  const { faults = [] } = finishedRun(run).faultTimeline;
  // What the network still retransmits has the same time to take effect as everything else.
  const atUs = Math.max(world.nowUs, recovery.settledUs + scenario.recoveryUs);
  const finalReads = await readFinalState(clients, run.recorder.history(), atUs, faults.length > 0);
  clients.finalReads = finalReads;
  const { consistency = clients.workload.takesRequests ? 'relaxed' : 'strict', ignore = [] } =
    scenario.workload;
  const calls = run.recorder.history().map((operation) => callOf(clients, operation));
  const isAdverse = conditions.some(({ remove }) => remove(scenario) !== undefined);
  return {
    scenario,
    concurrent: { calls, finalReads, faults, consistency, ignore, isAdverse, endUs: world.nowUs },
  };
}

/** A serial run says nothing about the system, because of a limit of skerry or a mistake in the scenario. */
class Unusable extends Error {
  readonly outcome: Outcome;
  constructor(outcome: Outcome) {
    super('a serial run is unusable');
    this.outcome = outcome;
  }
}

/**
 * The outcome with the verdict of `serial-equivalence`.
 * @param seed decides the random choices of the run
 * @param conduct performs another run
 */
export async function comparedSerially(
  outcome: Outcome,
  { scenario, concurrent }: Observed,
  seed: string,
  conduct: (scenario: Scenario, seed: string, conductor: Conductor) => Promise<Outcome>,
  cache: SerialCache = new Map(),
): Promise<Outcome> {
  const calm = calmScenario(scenario);
  const asked = new Set<string>();
  const runSerially: RunSerially = async (calls, variant) => {
    const steps = stepsOf(calls, concurrent.finalReads, scenario, variant);
    const ownSeed = variant === 'hurried' ? seed : variant;
    const key = JSON.stringify([ownSeed, steps, calm]);
    asked.add(key);
    const known = cache.get(key);
    if (known !== undefined) return known;
    const answers: SerialAnswer[] = [];
    const serial = await conduct(calm, ownSeed, conductSerially(steps, answers));
    if (serial.reasons.some(({ type }) => type !== 'no-operations')) throw new Unusable(serial);
    const all = steps.map((_, index): SerialAnswer => answers[index] ?? { type: 'info' });
    if (cache.size >= cachedMax) cache.delete(cache.keys().next().value!);
    cache.set(key, all);
    return all;
  };
  try {
    const verdict = await serialEquivalence(concurrent, runSerially, ordersMax);
    const measured = { ...outcome, serialRuns: asked.size };
    if (verdict.verdict === 'passed') return measured;
    if (verdict.verdict === 'failed') return { ...measured, ...verdict, reasons: [] };
    const { reason: text, budget } = verdict;
    const reason = { type: 'check', check: serialEquivalenceCheck, text, ...(budget && { budget }) } as const;
    return { ...measured, verdict: 'inconclusive', reasons: [reason, ...outcome.reasons] };
  } catch (error) {
    if (!(error instanceof Unusable)) throw error;
    const { reasons, unsupported, nondeterminismSource } = error.outcome;
    return {
      ...outcome,
      verdict: 'inconclusive',
      reasons,
      ...(unsupported && { unsupported }),
      ...(nondeterminismSource && { nondeterminismSource }),
    };
  }
}
