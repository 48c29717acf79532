/** Which failures of a sweep are examined. */
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import type { Report } from '../../../reports/index.ts';
import { plainStyle } from '../../../reports/style.ts';
import { findingLines } from '../../../reports/terminal/findings.ts';
import type { FaultClass, Finding, Outcome, Shrunk } from '../../../sim/engine/index.ts';
import { incidentPath } from '../../../sim/engine/run/settings/incidents.ts';
import { AcceptedFindings } from '../../../sim/sweep/findings/accepted-findings.ts';
import { type Failure, readFailure } from '../../../sim/sweep/findings/failure-file.ts';
import { firstCauseOf, untoleratedIn } from '../../../sim/sweep/findings/identity.ts';
import { type Examiner, triage } from '../../../sim/sweep/findings/triage.ts';
import { Deadline } from '../../../sim/sweep/runner/deadline.ts';
import { type ExamineOptions, examinerOf } from '../../../sim/sweep/runner/examine.ts';
import { runFully } from '../../../sim/sweep/runner/one-run.ts';
import { callingThread } from '../../../sim/sweep/runner/perform.ts';
import { runScenarios } from '../../../sim/sweep/runner/scenarios.ts';
import { shrinkFailure } from '../../../sim/sweep/runner/shrink.ts';
import { sweep } from '../../../sim/sweep/runner/sweep.ts';
import type { JobRunner } from '../../../sim/sweep/runner/worker-pool.ts';
import { loadInput } from '../../load.ts';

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

function promiseWithResolve<Value>() {
  let resolve: (value: Value) => void = () => {};
  const promise = new Promise<Value>((given) => {
    resolve = given;
  });
  return { promise, resolve };
}

let outcomes: readonly Outcome[] = [];
beforeAll(async () => {
  const seeds = Array.from({ length: 12 }, (_, index) => String(index + 1));
  ({ outcomes } = await sweep(loaded, { seeds, pool: callingThread }));
  expect(outcomes.filter(({ verdict }) => verdict !== 'failed')).toEqual([]);
});

const accepting = (faults: FaultClass[] | undefined, program = 'zoo/no-sync') =>
  new AcceptedFindings('/skerry-accepted.yaml', [
    { finding: 'linearizable', ...(faults && { faults }), reason: 'old', program, scenario: '' },
  ]);

/** The findings, and the seeds that were shrunk to get them. */
async function examine(
  acceptedFindings?: AcceptedFindings,
  failures = outcomes,
  what: 'unexpected' | 'nothing' = 'unexpected',
  runs = 20,
) {
  const shrunk: string[] = [];
  const shrinking = (_: unknown, seed: string) => ({ show() {}, stop: () => void shrunk.push(seed) });
  const options = {
    pool: callingThread,
    shrink: { what, budget: { runs } },
    acceptedFindings,
    listener: { shrinking },
  };
  const findings = await triage(loaded, failures, examinerOf(loaded, options), options);
  return {
    findings,
    shrunk,
    reported: findings.map(({ outcome, accepted }) => (accepted ? 'accepted' : outcome.seed)),
  };
}

test('a new failure stands for all others of its check', async () => {
  expect(await examine()).toMatchObject({ shrunk: ['1'], reported: ['1'], findings: [{ seeds: 12 }] });
});

test('without shrinking, each incident has a failure of its own, unless most seeds fail', async () => {
  const failures = ['an outage', 'an outage', 'a crash loop'].map((incident, index) => ({
    ...outcomes[index]!,
    // So that it is not repeated without its incident.
    isAborted: true as const,
    drawn: { [incidentPath]: incident },
  }));
  const passes = outcomes
    .slice(3)
    .map((outcome): Outcome => ({ ...outcome, verdict: 'passed', violations: [] }));
  expect((await examine(undefined, [...failures, ...passes], 'nothing')).reported).toEqual(['1', '3']);
  expect((await examine(undefined, failures, 'nothing')).reported).toEqual(['1']);
});

describe('a bug that needs few faults, and so may explain every run', () => {
  const needing = (outcome: Outcome, faults: FaultClass[]): Outcome => ({
    ...outcome,
    violations: outcome.violations.map((violation) => ({
      ...violation,
      cause: { ...violation.cause!, faults },
    })),
  });

  /** Only the third seed needs its power loss. */
  async function sorted(isCutShort: boolean) {
    const examined: string[] = [];
    const examiner: Examiner = {
      ...examinerOf(loaded, { pool: callingThread, shrink: { what: 'unexpected', budget: {} } }),
      async examine(outcome) {
        examined.push(outcome.seed);
        const smallest = outcome.seed === '3' ? outcome : needing(outcome, ['crash']);
        const necessity = loaded.scenario.faults.map((line) => ({ line, isNeeded: !isCutShort }));
        const shrunk = { outcome: smallest, isCutShort, necessity, scenario: loaded.scenario };
        return { outcome, shrunk: shrunk as unknown as Shrunk };
      },
      save: async () => ({ replay: '' }),
    };
    return { examined, findings: await triage(loaded, outcomes, examiner) };
  }

  test('does not hide one that needs more, although only three seeds are examined', async () => {
    const { examined, findings } = await sorted(false);
    expect(examined).toEqual(['1', '2', '3']);
    expect(findings.map(({ cause }) => cause!.faults)).toEqual([['crash'], ['crash', 'power loss']]);
    const results = [{ sweep: { scenario: 'store', outcomes }, scenario: loaded.scenario, findings }];
    expect(findingLines({ results } as unknown as Report, plainStyle).join('\n')).toMatch(
      /after a crash.*after a power loss.*possibly a different bug/s,
    );
  });

  test('stands for the runs that were not shrunk far enough to differ from it', async () => {
    expect(await sorted(true)).toMatchObject({ examined: ['1', '2', '3'], findings: [{ seeds: 12 }] });
  });

  test('ends the shrinking of a further run once that has the same cause', async () => {
    const options = { pool: callingThread, knownCauses: [firstCauseOf(outcomes[0]!)] };
    const { shrunk } = await shrinkFailure(loaded, '1', options);
    expect(shrunk!.passes.reduce((sum, { gains }) => sum + gains, 0)).toBe(1);
  });
});

describe('a failure whose runs are slow', () => {
  const shrink = { what: 'unexpected', budget: { runs: 20 } } as const;
  const slowly = async () => ({ ...(await runFully(loaded, '1', { pool: callingThread })), wallMs: 1000 });

  // A file from another test would keep its shrunk run.
  beforeEach(() => {
    const [home, folder] = [process.cwd(), mkdtempSync(join(tmpdir(), 'skerry-preview-'))];
    process.chdir(folder);
    return () => {
      process.chdir(home);
      rmSync(folder, { recursive: true });
    };
  });

  test('is shown and saved before it is shrunk, and its file then gets the smaller one', async () => {
    const { promise: command, resolve } = promiseWithResolve<string>();
    let before: Failure | undefined;
    const run: JobRunner['run'] = async (...batch) => {
      before ??= await readFailure((await command).split(' ')[2]!);
      return callingThread.run(...batch);
    };
    const previewed = vi.fn((_: unknown, __: Finding, replay: string) => resolve(replay));
    const examiner = examinerOf(loaded, { pool: { run }, shrink, listener: { previewed } });
    const { file } = await examiner.save(await examiner.examine(await slowly(), true));
    expect(previewed.mock.calls).toMatchObject([
      [{}, { counterexample: {} }, `skerry replay ${file} --no-shrink`],
    ]);
    expect(before!.shrunk).toBeUndefined();
    expect((await readFailure(file!)).shrunk).toBeDefined();
  });

  test('keeps its final file while further failures are examined', async () => {
    const describeTest = () => ({ command: 'npm test', report: 'x was lost' });
    const examiner = examinerOf(loaded, {
      pool: callingThread,
      shrink,
      describeTest,
      listener: { previewed() {} },
    });
    const { file } = await examiner.save(await examiner.examine(await slowly(), true));
    await examiner.examine(outcomes[1]!, false);
    expect((await readFailure(file!)).test).toEqual(describeTest());
  });

  test('keeps the best so far in its file if shrinking is interrupted in the middle of a run', async () => {
    const interruption = new AbortController();
    // The search has its gains, but its result never comes.
    const run: JobRunner['run'] = async (_, batch) => {
      await callingThread.run(loaded, { ...batch, onResult() {} });
      interruption.abort();
      if (!batch.signal!.aborted) await once(batch.signal!, 'abort');
      return 'aborted';
    };
    const examiner = examinerOf(loaded, { pool: { run }, shrink, signal: interruption.signal });
    const finding = await examiner.examine(await slowly(), true);
    expect(finding.counterexample).toBeDefined();
    const { shrunk } = await readFailure((await examiner.save(finding)).file!);
    const again = await runFully({ ...loaded, scenario: shrunk!.scenario }, shrunk!.seed, {
      pool: callingThread,
    });
    expect(again).toMatchObject({ verdict: 'failed', fingerprint: shrunk!.fingerprint });
    expect(again.virtualUs).toBeLessThan(finding.outcome.virtualUs);
  });

  test('is not run once more after it has been shrunk', async () => {
    const run = vi.fn(callingThread.run);
    await examinerOf(loaded, { pool: { run }, shrink }).examine(await slowly(), true);
    // The runs with which it is compared have other seeds.
    expect(run.mock.calls.filter(([, { jobs }]) => jobs[0]!.type !== 'orders')).toHaveLength(1);
  });

  test('is shown while its sweep goes on', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    onTestFinished(() => void vi.useRealTimers());
    const { promise: shown, resolve } = promiseWithResolve<void>();
    const order: string[] = [];
    const run: JobRunner['run'] = async (_, batch) => {
      await callingThread.run(loaded, batch);
      vi.runOnlyPendingTimers();
      vi.useRealTimers();
      await shown;
      order.push('end of sweep');
      return 'finished';
    };
    const previewed = () => resolve(void order.push('preview'));
    await runScenarios([{ loaded, seeds: ['1'] }], {
      pool: callingThread,
      around: () => ({ run }),
      shrink: { what: 'nothing', budget: {} },
      listener: { previewed },
    }).next();
    expect(order).toEqual(['preview', 'end of sweep']);
  }, 60_000);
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

  test.each([
    [60_000, { seed: '2', wallMs: 60_000 }],
    [1000, undefined],
  ])('a seed that is cut off after %i ms is reported as %j', async (ms, abandoned) => {
    vi.useFakeTimers({ toFake: ['performance'] });
    onTestFinished(() => void vi.useRealTimers());
    const run: JobRunner['run'] = async (_, batch) => {
      await callingThread.run(loaded, { ...batch, jobs: batch.jobs.slice(0, 1) });
      vi.advanceTimersByTime(ms);
      return 'aborted';
    };
    const options = { seeds: ['1', '2', '3'], jobs: 1, pool: callingThread, around: () => ({ run }) };
    expect((await sweep(loaded, options)).abandoned).toEqual(abandoned);
  });

  test('a failure that comes too late is reported as it was found', async () => {
    expect(await resultWithin(50_000)).toEqual({ seeds: 1, stopped: 'budget', isShrunk: false });
  });
});

describe('with an accepted finding', () => {
  const acceptedFindings = accepting(['crash', 'power loss']);

  test('eight more runs are shrunk, and the rest is counted as unexamined', async () => {
    const shrunk: string[] = [];
    const examiner: Examiner = {
      ...examinerOf(loaded, { pool: callingThread, shrink: { what: 'unexpected', budget: {} } }),
      // Pretends that every run is already as small as it can be.
      async examine(outcome) {
        shrunk.push(outcome.seed);
        return { outcome, shrunk: { outcome, isCutShort: false } as Shrunk };
      },
    };
    const findings = await triage(loaded, outcomes, examiner, { acceptedFindings });
    expect(shrunk).toHaveLength(9);
    expect(findings).toMatchObject([{ accepted: { reason: 'old' }, seeds: 12, unexamined: 3 }]);
  });

  test('a run whose shrinking was cut short counts as unexamined', async () => {
    const { findings } = await examine(accepting(['crash']), outcomes.slice(0, 1));
    expect(findings).toMatchObject([{ accepted: { reason: 'old' }, seeds: 1, unexamined: 1 }]);
  });

  test('a run that lacks one of its faults comes first', async () => {
    const last = outcomes.at(-1)!;
    const violations = last.violations.map((violation) => ({
      ...violation,
      cause: { ...violation.cause!, faults: [] },
    }));
    expect(
      (await examine(acceptedFindings, outcomes.with(-1, { ...last, violations }))).shrunk.slice(0, 2),
    ).toEqual(['1', '12']);
  });

  test('a failure that needs other faults, or is of another program, is new', async () => {
    expect((await examine(accepting(['crash']), outcomes, 'unexpected', 500)).reported).toEqual(['1']);
    expect((await examine(accepting(['crash', 'power loss'], 'raft'))).reported).toEqual(['1']);
  });
});

test('a sweep that is interrupted before any seed has failed is inconclusive', async () => {
  const interrupt = new AbortController();
  const correct = { ...loaded, scenario: { ...loaded.scenario, faults: [] } };
  const results = runScenarios([{ loaded: correct, seeds: ['1', '2'] }], {
    pool: callingThread,
    shrink: { what: 'nothing', budget: {} },
    signal: interrupt.signal,
    listener: { sweeping: () => ({ note: () => interrupt.abort(), expect() {}, stop() {} }) },
  });
  expect((await results.next()).value.result.sweep).toMatchObject({
    verdict: 'inconclusive',
    reasons: [{ type: 'interrupted' }],
  });
});

test.each([
  ['stops at the first one', false, ['1']],
  ['runs all seeds if it checks their determinism', true, ['1', '2', '3']],
])('a sweep that expects a failure %s', async (_, checkDeterminism, seeds) => {
  const expecting = { ...loaded, scenario: { ...loaded.scenario, expect: { verdict: 'failed' } as const } };
  const results = runScenarios([{ loaded: expecting, seeds: ['1', '2', '3'] }], {
    pool: callingThread,
    checkDeterminism,
    shrink: { what: 'nothing', budget: {} },
  });
  expect((await results.next()).value.result.sweep).toMatchObject({
    expected: true,
    outcomes: seeds.map((seed) => ({ seed })),
  });
});

test('the failure that a sweep announces is the first one that is not accepted', () => {
  const [accepted] = outcomes[0]!.violations;
  const other = { ...accepted!, cause: { name: 'another bug', severity: 'data' } } as const;
  const outcome = { ...outcomes[0]!, violations: [accepted!, other] };
  expect(untoleratedIn(loaded, outcome)[0]).toBe(accepted);
  expect(untoleratedIn(loaded, outcome, accepting(['crash']))[0]).toBe(other);
});

test('a listener is told while a failed run is recorded', async () => {
  const stop = vi.fn();
  const listener = { recording: vi.fn(() => ({ stop })) };
  const shrink = { what: 'nothing', budget: {} } as const;
  await examinerOf(loaded, { pool: callingThread, shrink, listener }).examine(outcomes[0]!, false);
  expect(listener.recording).toHaveBeenCalledWith(loaded, '1');
  expect(stop).toHaveBeenCalledOnce();
});

test('an interruption while a run is recorded leaves the failure as it was found', async () => {
  const interruption = new AbortController();
  const recording = () => {
    interruption.abort();
    return { stop() {} };
  };
  const shrink = { what: 'all', budget: {} } as const;
  const options = { pool: callingThread, shrink, listener: { recording }, signal: interruption.signal };
  expect(await examinerOf(loaded, options).examine(outcomes[0]!, true)).toEqual({ outcome: outcomes[0] });
});

const unexpected = { what: 'unexpected', budget: { runs: 5 } } as const;

test.each<[string, Partial<ExamineOptions>, boolean]>([
  ['is reported as it was found', {}, false],
  ['is shrunk if the user insists', { shrink: { ...unexpected, what: 'all' } }, true],
  [
    'is shrunk if the budget is large',
    { shrink: { ...unexpected, budget: { runs: 5, wallMs: 600_000 } } },
    true,
  ],
  ['is shrunk if that decides whether it is accepted', { acceptedFindings: accepting(['crash']) }, true],
  [
    'is not shrunk if it is accepted whatever its faults are',
    { acceptedFindings: accepting(undefined) },
    false,
  ],
  ['is shrunk if it is about to be accepted', { isThorough: true }, true],
])('a run that takes a minute to record %s', async (_, options, isShrunk) => {
  const recorded = { ...(await runFully(loaded, '1', { pool: callingThread })), wallMs: 60_000 };
  const notShrunk = vi.fn();
  const examiner = examinerOf(loaded, {
    pool: callingThread,
    shrink: unexpected,
    listener: { notShrunk },
    ...options,
  });
  const finding = await examiner.examine(recorded, true);
  expect(finding.counterexample).toBeDefined();
  expect(finding.shrunk !== undefined).toBe(isShrunk);
  expect(notShrunk.mock.calls).toEqual(isShrunk ? [] : [[loaded, '1', 'too-slow']]);
  expect((await examiner.save(finding)).replay?.endsWith('--no-shrink')).toBe(!isShrunk);
});
