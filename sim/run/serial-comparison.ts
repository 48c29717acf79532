/** Judges a run with `model: self` by serial runs of the same system. */
import {
  type ConcurrentRun,
  type RunSerially,
  type SerialAnswer,
  serialEquivalence,
  serialEquivalenceCheck,
} from '../check/index.ts';
import { faultFreeScenario } from '../scenario/fault-free.ts';
import type { Scenario } from '../scenario/index.ts';
import type { Driver } from './driver.ts';
import { serialDriver, stepsOf } from './drivers/serial.ts';
import type { Outcome } from './outcome.ts';

/** The answers of earlier serial runs of the same programs, by everything else that decides them. It never changes a verdict. */
export type SerialCache = Map<string, readonly SerialAnswer[]>;

const cachedMax = 2_000;
/** The verdict is inconclusive if more orders would have to be tried. */
const ordersMax = 120;

/** A finished run, and what the comparison with serial runs needs from it. */
export interface ComparedRun {
  readonly outcome: Outcome;
  /** With the settings that the seed has drawn. */
  readonly scenario: Scenario;
  readonly concurrent: ConcurrentRun;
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
 * @param runWith performs another run
 */
export async function comparedSerially(
  { outcome, scenario, concurrent }: ComparedRun,
  seed: string,
  runWith: (scenario: Scenario, seed: string, driver: Driver) => Promise<Outcome>,
  cache: SerialCache = new Map(),
): Promise<Outcome> {
  const faultFree = faultFreeScenario(scenario);
  const asked = new Set<string>();
  const runSerially: RunSerially = async (calls, variant) => {
    const steps = stepsOf(calls, concurrent.finalReads, scenario, variant);
    const isRenumbered = variant === 'renumbered';
    const serialSeed = variant === 'hurried' ? seed : isRenumbered ? 'usual' : variant;
    const key = JSON.stringify([serialSeed, isRenumbered, steps, faultFree]);
    asked.add(key);
    const known = cache.get(key);
    if (known !== undefined) return known;
    const answers: SerialAnswer[] = [];
    const serial = await runWith(faultFree, serialSeed, serialDriver(steps, answers, isRenumbered));
    if (serial.reasons.length > 0) throw new Unusable(serial);
    const all = steps.map((_, index): SerialAnswer => answers[index] ?? { type: 'info' });
    if (cache.size >= cachedMax) cache.delete(cache.keys().next().value!);
    cache.set(key, all);
    return all;
  };
  try {
    const { omissions, ...verdict } = await serialEquivalence(concurrent, runSerially, ordersMax);
    const measured = { ...outcome, serialRuns: asked.size };
    if (verdict.verdict === 'passed') return { ...measured, notCompared: omissions };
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
