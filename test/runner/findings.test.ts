/** Which failures of a sweep are examined. */
import { beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import type { ReportedFinding } from '../../reports/index.ts';
import { overviewLines } from '../../reports/overview.ts';
import { plainStyle } from '../../reports/style.ts';
import { judgeSweep, type Outcome } from '../../sim/index.ts';
import { incidentPath } from '../../sim/run/settings/incidents.ts';
import { Deadline } from '../../sim/runner/deadline.ts';
import { sweep } from '../../sim/runner/engine.ts';
import { examineFailures } from '../../sim/runner/findings.ts';
import { callingThread } from '../../sim/runner/perform.ts';
import { runScenarios } from '../../sim/runner/scenarios.ts';
import { loadInput } from '../../sim/testing/input.ts';

/** Every seed loses the write. */
const { loaded } = await loadInput(
  {
    name: 'a lost write',
    protocol: 'zoo/no-sync',
    nodes: 1,
    duration: '2s',
    recovery: '0s',
    workload: {
      type: 'kv',
      clients: 1,
      script: [
        { client: 'c1', at: '200ms', f: 'put', key: 'x', value: 7 },
        { client: 'c1', at: '1500ms', f: 'get', key: 'x' },
      ],
    },
    faults: [{ at: '1s', kill: { targets: 'all', storage: 'lose-all' }, restartAfter: '50ms' }],
    checks: ['linearizable'],
  },
  {},
);

let outcomes: readonly Outcome[] = [];
beforeAll(async () => {
  const seeds = Array.from({ length: 12 }, (_, index) => String(index + 1));
  ({ outcomes } = await sweep(loaded, { seeds, pool: callingThread }));
  expect(outcomes.filter(({ verdict }) => verdict !== 'failed')).toEqual([]);
});

/** The findings, and the seeds that were shrunk to get them. */
async function examine(isKnown: (seed: string) => boolean, failures = outcomes) {
  const shrunk: string[] = [];
  const findings = await examineFailures(loaded, failures, {
    pool: callingThread,
    shrink: { what: 'unexpected', budget: { runs: 20 } },
    findKnown: async (_, finding) => {
      if (finding.shrunk !== undefined) shrunk.push(finding.outcome.seed);
      return isKnown(finding.outcome.seed) ? { known: 'regressions/lost.yaml' } : {};
    },
  });
  return { findings, shrunk, reported: findings.map(({ outcome }) => outcome.seed) };
}

test('a new failure stands for all others of its check', async () => {
  expect(await examine(() => false)).toMatchObject({ shrunk: ['1'], reported: ['1'] });
});

test('each incident has a failure of its own, unless most seeds fail', async () => {
  const failures = ['an outage', 'an outage', 'a crash loop'].map((incident, index) => ({
    ...outcomes[index]!,
    drawn: { [incidentPath]: incident },
  }));
  const passes = outcomes
    .slice(3)
    .map((outcome): Outcome => ({ ...outcome, verdict: 'passed', violations: [] }));
  expect((await examine(() => false, [...failures, ...passes])).reported).toEqual(['1', '3']);
  expect((await examine(() => false, failures)).reported).toEqual(['1']);
});

describe('with a deadline', () => {
  /** Each seed takes 50 s. The end of the budget is a real timer, which must not get to fire. */
  async function resultWithin(budgetMs: number) {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
    onTestFinished(() => void vi.useRealTimers());
    const results = runScenarios([{ loaded, seeds: outcomes.map(({ seed }) => seed) }], {
      pool: callingThread,
      shrink: { what: 'unexpected', budget: { runs: 20 } },
      deadline: new Deadline(budgetMs),
      listener: { failed: () => void vi.advanceTimersByTime(50_000) },
    });
    const { sweep, findings, stopped } = (await results.next()).value.result;
    return { seeds: sweep.outcomes.length, stopped, isShrunk: findings[0].shrunk !== undefined };
  }

  test('a sweep that has failed leaves time for shrinking', async () => {
    expect(await resultWithin(400_000)).toEqual({ seeds: 6, stopped: 'budget', isShrunk: true });
  });

  test('a failure that comes too late is reported as it was found', async () => {
    expect(await resultWithin(50_000)).toEqual({ seeds: 1, stopped: 'budget', isShrunk: false });
  });
});

describe('after a known failure', () => {
  test('other seeds are shrunk until one is new, and both are reported', async () => {
    expect(await examine((seed) => seed !== '3')).toMatchObject({
      shrunk: ['1', '2', '3'],
      reported: ['1', '3'],
    });
  });

  test('at most eight more are shrunk', async () => {
    const { shrunk, reported } = await examine(() => true);
    expect({ shrunk: shrunk.length, reported }).toEqual({ shrunk: 9, reported: ['1'] });
  });

  test('runs that lack one of its faults come first', async () => {
    const failures = outcomes.map((outcome) =>
      outcome.seed === '12' ? { ...outcome, faults: {} } : outcome,
    );
    expect(await examine((seed) => seed !== '12', failures)).toMatchObject({ shrunk: ['1', '12'] });
  });
});

test('groups of one check do not each claim all of its seeds', async () => {
  const { name, file, scenario } = loaded;
  const first = (await examine(() => false)).findings[0]!;
  const other = { ...first, shrunk: { ...first.shrunk!, scenario: { ...scenario, faults: [] } } };
  const counts = (findings: readonly ReportedFinding[]) =>
    overviewLines(
      [
        {
          sweep: { scenario: name, file, outcomes, ...judgeSweep(scenario, outcomes) },
          scenario,
          findings,
          wallMs: 0,
          seedsAsked: 12,
          nondeterministic: [],
        },
      ],
      plainStyle,
    )
      .join('\n')
      .match(/(up to )?12 seeds/g);
  expect(counts([first])).toEqual(['12 seeds']);
  expect(counts([first, other])).toEqual(['up to 12 seeds', 'up to 12 seeds']);
});
