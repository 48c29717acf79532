/** Reads a JSON report back: the inverse of `json.ts`. */

import type { Outcome, RunRecord, Shrunk } from '../../sim/engine/index.ts';
import type { ReportedFinding } from '../result.ts';
import type { JsonFinding, JsonReport, JsonSweep } from './json.ts';

/** One scenario of a stored report. */
export interface StoredSweep {
  readonly sweep: JsonSweep;
  /** The outcomes. Their violations have no evidence; those of the findings do. */
  readonly outcomes: readonly Outcome[];
  readonly findings: readonly ReportedFinding[];
}

/** @param keep returns an equal outcome, perhaps one that takes less memory */
export function storedSweeps(
  { results, sweeps, findings }: JsonReport,
  keep: (outcome: Outcome) => Outcome,
): StoredSweep[] {
  const stored = new Map(
    sweeps.map((sweep) => [
      sweep.scenario,
      { sweep, outcomes: [] as Outcome[], findings: [] as ReportedFinding[] },
    ]),
  );
  for (const { scenario, expected: _, violations, ...outcome } of results) {
    const facts: Outcome = {
      ...outcome,
      violations: violations.map((violation) => ({ ...violation, about: {} })),
    };
    stored.get(scenario)?.outcomes.push(keep(facts));
  }
  for (const finding of findings) {
    const sweep = stored.get(finding.scenario);
    const outcome = sweep?.outcomes.find(({ seed }) => seed === finding.seed);
    if (outcome !== undefined) sweep?.findings.push(findingFrom(finding, outcome));
  }
  return [...stored.values()];
}

function findingFrom(stored: JsonFinding, outcome: Outcome): ReportedFinding {
  const { scenario: _, seed: __, violations, run, shrunk, ...facts } = stored;
  const recorded = run && recordedRun(run);
  return {
    ...facts,
    outcome: { ...outcome, violations },
    ...(recorded && { run: recorded }),
    ...(recorded && shrunk && { shrunk: shrunkFrom(shrunk, recorded) }),
  };
}

function recordedRun(run: NonNullable<JsonFinding['run']>): NonNullable<ReportedFinding['run']> {
  const { scenario, seed, outcome, fingerprint: _, choices, ...record } = run;
  return { scenario, seed, outcome: { ...outcome, record: { ...record, tape: parseTape(choices) } } };
}

export const parseTape = (
  draws: Readonly<Record<string, Readonly<Record<string, number>>>>,
): RunRecord['tape'] =>
  new Map(
    Object.entries(draws).map(([label, values]) => [
      label,
      new Map(Object.entries(values).map(([ordinal, value]) => [Number(ordinal), value])),
    ]),
  );

/** The report omits `draws`, because `decisions` describes them. */
const shrunkFrom = (
  shrunk: NonNullable<JsonFinding['shrunk']>,
  run: NonNullable<ReportedFinding['run']>,
): Shrunk => ({ ...shrunk, ...run, check: run.outcome.violations[0]!.check });
