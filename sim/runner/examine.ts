/** Repeats failed runs with everything recorded, and shrinks them. Every `Finding` is made here. */
import {
  buildFinding,
  type Catalogue,
  type Finding,
  type Outcome,
  type Scenario,
  type ShrinkObstacle,
  type Shrunk,
  withoutRecord,
} from '../index.ts';
import { runFully, shrinkSeed } from './engine.ts';
import type { Loaded } from './load.ts';

/**
 * @param outcome a failed run, recorded or not
 * @param repeat runs the same seed again and records everything
 * @param shrink makes the failure smaller; undefined if that is not possible
 */
export async function examine(
  scenario: Scenario,
  outcome: Outcome,
  { checks }: Pick<Catalogue, 'checks'>,
  repeat: () => Promise<Outcome>,
  shrink?: () => Promise<Shrunk | undefined>,
): Promise<Finding> {
  if (outcome.isAborted) return { outcome };
  const recorded = outcome.record === undefined ? await repeat() : outcome;
  // The record did not fit into the memory.
  if (recorded.isAborted) return { outcome };
  if (recorded.fingerprint !== outcome.fingerprint) {
    return { outcome: withoutRecord(outcome), repeatedAs: recorded.fingerprint };
  }
  return buildFinding(scenario, recorded, checks, await shrink?.());
}

export type ShrinkResult =
  | { readonly outcome: Outcome; readonly shrunk: Shrunk }
  | { readonly outcome: Outcome; readonly shrunk?: undefined; readonly obstacle: ShrinkObstacle };

/**
 * Shrinks the failure of a seed as far as the budget allows, and repeats the result: it has failed twice with the same
 * fingerprint. If that is not possible, `obstacle` says why. `budget.wallMs` is in real milliseconds; a budget of events gives the same
 * result on every machine.
 */
export async function shrinkFailure(
  loaded: Loaded,
  seed: string,
  options: Parameters<typeof shrinkSeed>[2] = {},
): Promise<ShrinkResult> {
  const { outcome, shrunk } = await shrinkSeed(loaded, seed, options);
  if (shrunk === undefined) {
    if (outcome.isAborted) return { outcome, obstacle: 'lost' };
    if (loaded.isRealTime) return { outcome, obstacle: 'real-time' };
    return { outcome, obstacle: outcome.verdict === 'failed' ? 'script-differs' : 'passes' };
  }
  const again = await runFully({ ...loaded, scenario: shrunk.scenario }, shrunk.seed, {
    ...(options.pool && { pool: options.pool }),
  });
  if (again.fingerprint !== shrunk.outcome.fingerprint) return { outcome, obstacle: 'not-deterministic' };
  return { outcome, shrunk };
}
