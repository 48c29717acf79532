import { describe, expect, test } from 'vitest';
import type { JsonReport, Result } from '../../../reports/index.ts';
import { buildFinding, judgeSweep, type Outcome, type SeedRequest } from '../../../sim/engine/index.ts';
import { incidentPath } from '../../../sim/engine/run/settings/incidents.ts';
import { seedsOf } from '../../../sim/engine/search/seeds.ts';
import type { ScenarioValue } from '../../../sim/main.ts';
import { Merger } from '../../../sim/sweep/runner/merge.ts';
import { essence, loadedNamed, outcomeOf } from '../../determinism/runs.ts';
import { outcome } from '../../engine/search/outcomes.ts';
import { store } from '../../engine/search/single-faults/phase.ts';
import { loadInput } from '../../load.ts';
import { jsonReport } from '../../reports/script.ts';

const { name, file, catalogue, ...loaded } = await loadedNamed('faults/kill-lose-unsynced');
const scenario = { ...loaded.scenario, expect: { verdict: 'passed' } as const, seeds: ['17'] };
const range = { kind: 'range', from: 1, to: 12 } as const;

const outcomes = new Map<string, Outcome>();
for (const seed of seedsOf(range, scenario)) {
  outcomes.set(seed, { ...(await outcomeOf(scenario, seed)), wallMs: 1 });
}
const failing = [...outcomes.values()].filter(({ verdict }) => verdict === 'failed');

/** The report of a command that ran these seeds. */
async function reportOf(asked: SeedRequest, change: Partial<Result['origin']> = {}): Promise<JsonReport> {
  const ofScenario = seedsOf(asked.seeds, scenario, asked.shard).map((seed) => outcomes.get(seed)!);
  const first = ofScenario.find(({ verdict }) => verdict === 'failed');
  const recorded = first && (await outcomeOf(scenario, first.seed, { record: 'full' }));
  const result: Result = {
    sweep: {
      scenario: name,
      file,
      outcomes: ofScenario,
      ...judgeSweep({ scenario, catalogue }, ofScenario, { isPart: asked.shard !== undefined }),
    },
    scenario,
    wallMs: 1,
    seedsAsked: ofScenario.length,
    findings: recorded
      ? [
          {
            ...buildFinding(scenario, { ...recorded, wallMs: 1 }, catalogue),
            replay: 'skerry replay x',
          },
        ]
      : [],
    nondeterministic: [],
    origin: { hash: 'a', program: { hash: 'b', modules: [] }, asked: [asked], ...change },
  };
  return jsonReport({ version: '1.0.0', results: [result], wallMs: 1 });
}

function merged(...reports: readonly JsonReport[]): Result {
  const merger = new Merger();
  for (const [index, report] of reports.entries()) merger.add(`${index}.json`, report);
  const results = merger.results();
  expect(results).toHaveLength(1);
  return results[0]!;
}

const shard = (index: number): SeedRequest => ({ seeds: range, shard: { index, count: 3 } });

describe('merging', async () => {
  const [whole, ...shards] = await Promise.all(
    [{ seeds: range }, shard(1), shard(2), shard(3)].map((asked) => reportOf(asked)),
  );
  const [first, second, third] = shards as [JsonReport, JsonReport, JsonReport];

  test('all shards give the result of a single command', () => {
    expect(failing.length).toBeGreaterThan(1);
    const { sweep, seedsAsked } = merged(third, first, second);
    const { sweep: alone } = merged(whole!);
    expect(sweep).toEqual(alone);
    expect(sweep.metrics).toEqual(judgeSweep({ scenario, catalogue }, [...outcomes.values()]).metrics);
    expect(sweep.outcomes.map(essence).map(({ violations: _, ...rest }) => rest)).toEqual(
      [...outcomes.values()].map(essence).map(({ violations: _, ...rest }) => rest),
    );
    expect(seedsAsked).toBe(13);
    expect(sweep).toMatchObject({ verdict: 'failed', expected: false });
  });

  test('keeps the branches of a sweep with a budget', () => {
    const results = [...whole!.results, { ...whole!.results[0]!, seed: '17~500.1' }];
    const sweeps = [{ ...whole!.sweeps[0]!, seeds: results.length }];
    const { sweep, seedsAsked } = merged({ ...whole!, sweeps, results });
    expect([sweep.outcomes.at(-1)!.seed, seedsAsked]).toEqual(['17~500.1', 14]);
  });

  test('neither the order nor duplicates matter, and a merged report can be merged again', () => {
    const result = merged(first, second, third);
    expect(merged(third, first, third, second, first)).toEqual(result);
    const again = jsonReport({ version: '1.0.0', results: [result], wallMs: 1 });
    expect(merged(second, again).sweep).toEqual(result.sweep);
  });

  test('of two runs of a seed, a whole one counts before a failure, and that before a suspect, in any order', () => {
    const failed = whole!.results.find(({ verdict }) => verdict === 'failed')!;
    const passed = { ...failed, verdict: 'passed' as const, violations: [] };
    const progress = { unsent: [], blocked: [], tried: [], untried: [], unconfirmed: ['a race'] };
    const cut = [passed, { ...passed, methodResults: { progress } }, failed];
    const reports = [...cut.map((result) => ({ ...result, isCutShort: true as const })), passed].map(
      (result, rank) => ({
        ...whole!,
        findings: [],
        sweeps: [{ ...whole!.sweeps[0]!, seeds: 1 }],
        results: [{ ...result, events: rank }],
      }),
    );
    for (const [rank, report] of reports.entries())
      for (const [otherRank, other] of reports.entries())
        expect(merged(report, other).sweep.outcomes[0]!.events).toBe(Math.max(rank, otherRank));
  });

  test('one failure of each anomaly is reported, with its record', () => {
    const { findings } = merged(first, second, third);
    expect(findings.map(({ cause }) => cause!.anomaly).sort()).toEqual(['empty read', 'wrong result']);
    const { outcome, run, counterexample } = findings[0]!;
    expect(run!.outcome.record!.trace.length).toBeGreaterThan(10);
    expect(run!.outcome.record!.tape.size).toBeGreaterThan(0);
    expect(counterexample!.steps.at(-1)).toMatchObject({
      type: 'violation',
      violation: outcome.violations[0],
    });
  });

  test('the failures of different incidents are all reported', () => {
    const reports = shards.map((report, index) => ({
      ...report,
      results: report.results.map((result) => ({
        ...result,
        drawn: { [incidentPath]: `incident ${index}` },
      })),
    }));
    expect(merged(...reports).findings.length).toBeGreaterThan(1);
  });

  test('a missing shard is a reason, and nothing has held without it', () => {
    const reason = { type: 'missing-shards', shards: [2], of: 3 };
    expect(merged(first, third).sweep.reasons).toContainEqual(reason);
    const faultFree = {
      ...first,
      results: first.results.filter(({ verdict }) => verdict === 'passed'),
      findings: [],
    };
    expect(merged(faultFree).sweep).toMatchObject({ verdict: 'inconclusive', expected: false });
  });

  test('a seed with two fingerprints is not deterministic', () => {
    const results = first.results.map((result, index) =>
      index === 0 ? { ...result, fingerprint: 'f'.repeat(16) } : result,
    );
    const { seed, fingerprint } = first.results[0]!;
    expect(merged(first, second, third, { ...first, results }).nondeterministic).toEqual([
      { seed, fingerprints: [fingerprint, 'f'.repeat(16)].sort() },
    ]);
  });

  test.each([
    ['scenario', { hash: 'other' }, 'values'],
    ['program', { program: { hash: 'other', modules: [] } }, 'versions of its program'],
  ])('reports of another %s are refused', async (_, change, what) => {
    const other = await reportOf(shard(2), change);
    expect(() => merged(first, other)).toThrow(`0.json and 1.json ran ${name} with different ${what}`);
  });

  test('reports of another version are refused', () => {
    expect(() => merged(first, { ...second, version: '2.0.0' })).toThrow('different versions of skerry');
  });
});

test('a costly cluster that could only afford a few seeds lacks none, unless its sweep was stopped', async () => {
  const cluster = (await loadInput(store() as ScenarioValue, {})).loaded;
  const few = ['1', '2', '3', '4'].map((seed) => outcome(0, { seed }));
  const seedsAskedOf = (change: Partial<Result>) => {
    const result: Result = {
      sweep: { scenario: cluster.name, file: cluster.file, outcomes: few, ...judgeSweep(cluster, few) },
      scenario: cluster.scenario,
      wallMs: 1,
      seedsAsked: few.length,
      findings: [],
      nondeterministic: [],
      origin: { hash: 'a', program: { hash: 'b', modules: [] }, asked: [{ seeds: range }] },
      ...change,
    };
    return merged(jsonReport({ version: '1.0.0', results: [result], wallMs: 1 })).seedsAsked;
  };
  expect(seedsAskedOf({})).toBe(few.length);
  expect(seedsAskedOf({ stopped: 'budget' })).toBeGreaterThanOrEqual(range.to);
});
