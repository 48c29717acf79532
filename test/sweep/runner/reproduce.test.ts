/** What becomes of a saved failure, with runs whose outcomes the tests make up. */
import { describe, expect, test, vi } from 'vitest';
import { fateText } from '../../../reports/words/fate.ts';
import type { Outcome } from '../../../sim/engine/index.ts';
import type { Failure } from '../../../sim/sweep/findings/failure-file.ts';
import { isGone } from '../../../sim/sweep/findings/fate.ts';
import type { RunJob } from '../../../sim/sweep/runner/job-data.ts';
import { runFully } from '../../../sim/sweep/runner/one-run.ts';
import type { SearchExtent } from '../../../sim/sweep/runner/ordinary-search.ts';
import { callingThread } from '../../../sim/sweep/runner/perform.ts';
import { type ReplayProgress, reproduce, sourceOf } from '../../../sim/sweep/runner/reproduce.ts';
import type { JobRunner } from '../../../sim/sweep/runner/worker-pool.ts';
import { loadInput } from '../../load.ts';

const script = [
  { client: 'c1', at: '200ms', f: 'put', key: 'x', value: 7 },
  { client: 'c1', at: '500ms', f: 'get', key: 'x' },
];
const { loaded: plain } = await loadInput(
  {
    name: 'a store',
    protocol: 'zoo/no-sync',
    nodes: 1,
    duration: '1s',
    workload: { type: 'kv', clients: 1, script },
    checks: ['linearizable'],
  },
  {},
);
const loaded = { ...plain, scenario: { ...plain.scenario, regression: 'linearizable' } };
const { record, ...real } = await runFully(loaded, '1', { pool: callingThread });

/** A run with this many events gets 20 other timings. */
const passing: Outcome = { ...real, events: 1_000_000 };
const failing = (check: string, more: Partial<Outcome> = {}): Outcome => ({
  ...passing,
  verdict: 'failed',
  fingerprint: check,
  violations: [{ check, message: check, about: {} }],
  ...more,
});
const [saved, other] = [failing('linearizable'), failing('other')];
const earlier = failing('other', { hasEndedEarly: true });
const unjudged: Outcome = { ...passing, verdict: 'inconclusive', reasons: [{ type: 'stopped', atUs: 1 }] };

const [originalSeed, shrunkSeed] = ['100', '200'];
const failure = {
  ...saved,
  scenario: { name: loaded.name, file: loaded.file, hash: loaded.hash, value: loaded.scenario, set: [] },
  program: { hash: 'before the change', modules: [] },
  shrunk: {
    ...saved,
    scenario: { ...loaded.scenario, seeds: [shrunkSeed] },
    seed: shrunkSeed,
    necessity: [],
  },
} as unknown as Failure;
const subject = { loaded, seed: originalSeed, words: '', failure };

/** The fingerprint of a run that differs when it is made twice. */
const varying = 'varying';

/** @param outcomeOf gives undefined for a run that passes, and may interrupt the replay */
async function replayed(
  outcomeOf: (seed: string, run: { isRecorded: boolean; interrupt(): void }) => Outcome | undefined,
  named = subject,
  search?: SearchExtent,
) {
  const interruption = new AbortController();
  const run: JobRunner['run'] = async (_, { jobs, onResult, signal }) => {
    for (const [index, job] of jobs.entries()) {
      const { seed, settings, twice } = job as RunJob;
      const isRecorded = settings?.record === 'full';
      const outcome = outcomeOf(seed, { isRecorded, interrupt: () => interruption.abort() }) ?? passing;
      if (signal?.aborted) return 'aborted';
      onResult(index, {
        outcome: { ...outcome, seed, ...(isRecorded && { record: record! }) },
        ...(twice &&
          outcome.fingerprint === varying && { difference: { fingerprints: [varying, 'another'] } }),
      });
    }
    return 'finished';
  };
  const shrink = vi.fn(async () => undefined);
  const progress: ReplayProgress[] = [];
  const result = await reproduce(named, {
    onProgress: (next) => progress.push(next),
    shrunk: 'any',
    shrink,
    search,
    pool: { run },
    signal: interruption.signal,
  });
  return { ...result, shrink, progress, text: fateText(result.fate!) };
}

const withRuns = (outcomes: Record<string, Outcome>) => replayed((seed) => outcomes[seed]);

test('a failure is fixed if all runs pass', async () => {
  expect((await withRuns({})).fate).toMatchObject({ sighting: 'none', timings: 20 });
});

test('a failure is not gone while a single timing still shows it, be it the last one', async () => {
  const { fate } = await withRuns({ '20+timing': saved });
  expect([fate!.sighting, isGone(fate!)]).toEqual(['same', false]);
});

describe('before a failure is called fixed, its scenario is searched', () => {
  const found = {
    ...subject,
    failure: { ...failure, scenario: { ...failure.scenario, value: plain.scenario } },
  };
  const searched = (outcomeOf: Parameters<typeof replayed>[0]) =>
    replayed(outcomeOf, found, { seeds: 20, effort: 0 });
  const inSeed7 = (outcome: Outcome) => (seed: string) =>
    /^7\b/.test(seed) && seed !== '7+timing' ? outcome : undefined;

  test('a true fix passes that too', async () => {
    expect((await searched(() => undefined)).text).toMatch(/^fixed: .* has passed 20 seeds/);
  });

  test('the replay tells how far it has got', async () => {
    const { progress } = await searched(() => undefined);
    expect([progress[0], progress.at(-1)]).toEqual([{ run: 'timing' }, { run: 'search', seeds: 20 }]);
  });

  test('an interrupt keeps what the timings have shown', async () => {
    const { text } = await searched((seed, { interrupt }) => void (inSeed7(saved)(seed) && interrupt()));
    expect(text).toMatch(/^cannot tell .* 20 other timings/);
  });

  test('half a fix does not', async () => {
    const { text, outcome, shrink } = await searched(inSeed7(saved));
    expect([text, outcome.verdict]).toEqual([
      expect.stringMatching(/^not fixed: .* seed of its scenario/),
      'failed',
    ]);
    expect(shrink).toHaveBeenCalledOnce();
  });

  test.each([other, earlier])(
    'another cause is reported, and the saved failure is gone (%#)',
    async (failed) => {
      const { fate, outcome, isOther } = await searched(inSeed7(failed));
      expect([isGone(fate!), isOther, outcome.violations[0]!.check]).toEqual([true, true, 'other']);
    },
  );

  const unsupported: Outcome = {
    ...unjudged,
    reasons: [{ type: 'unsupported', host: 'n1', capability: 'an addon' }],
  };
  const inAllSeeds = (outcome: Outcome) => (seed: string) =>
    [originalSeed, shrunkSeed].includes(seed) || seed.endsWith('+timing') ? undefined : outcome;

  test.each([
    ['a seed needs what is not simulated', inSeed7(unsupported), 'inconclusive-seeds'],
    [
      'no seed has anything to judge',
      inAllSeeds({ ...unjudged, reasons: [{ type: 'no-operations' }] }),
      'inconclusive-seeds',
    ],
    ['a seed is aborted', inSeed7({ ...unjudged, isAborted: true }), 'aborted-seeds'],
  ])('the fate is open if %s', async (_, outcomeOf, type) => {
    const { text, inconclusiveReasons } = await searched(outcomeOf);
    expect([text, inconclusiveReasons]).toMatchObject([
      expect.stringMatching(/^cannot tell .* search of its/),
      [{ type }],
    ]);
  });

  test('the fate is open if a seed differs from its repetition', async () => {
    const { fate, inconclusiveReasons, nondeterministic } = await searched(
      inAllSeeds({ ...passing, fingerprint: varying }),
    );
    expect([fate!.sighting, inconclusiveReasons[0]!.type, nondeterministic.length]).toEqual([
      'undecided',
      'unrepeatable-seed',
      1,
    ]);
  });

  test('a sometimes assertion that the search has not reached leaves a true fix fixed', async () => {
    const { text } = await searched(inAllSeeds({ ...passing, sometimes: { rare: false } }));
    expect(text).toMatch(/^fixed: /);
  });

  test('an interrupt of the search leaves the fate open', async () => {
    const { text, inconclusiveReasons } = await searched(
      (seed, { interrupt }) => void (inSeed7(saved)(seed) && interrupt()),
    );
    expect([text, inconclusiveReasons]).toEqual([
      expect.stringMatching(/^cannot tell/),
      [{ type: 'interrupted' }],
    ]);
  });
});

test('a failure that ends the shrunk run early may hide the saved one', async () => {
  expect(await withRuns({ [shrunkSeed]: earlier })).toMatchObject({
    fate: { sighting: 'hidden' },
    isOther: true,
  });
});

test('so may one that ends most other timings early', async () => {
  const { fate } = await replayed((seed) =>
    [originalSeed, shrunkSeed].includes(seed) ? undefined : earlier,
  );
  expect(fate).toMatchObject({ sighting: 'hidden', run: 'timing', timings: 0 });
});

test.each([shrunkSeed, '1+timing'])(
  'the search goes on after a different failure in run %s',
  async (seed) => {
    expect(await withRuns({ [seed]: other, '9+timing': saved })).toMatchObject({
      fate: { sighting: 'same', run: 'timing' },
      outcome: { seed: '9+timing' },
    });
  },
);

test('a timing that fails, but not when it is repeated, shows that the code is not deterministic', async () => {
  const result = await replayed((seed, { isRecorded }) =>
    seed === '3+timing' && !isRecorded ? saved : undefined,
  );
  expect(result).toMatchObject({
    fate: { sighting: 'unrepeatable' },
    nondeterministic: [{ seed: '3+timing' }],
  });
});

test('a run that passes proves nothing if it has no other timings', async () => {
  const { shrunk: _, ...unshrunk } = failure;
  const { script: __, ...workload } = loaded.scenario.workload;
  const random = { ...loaded, scenario: { ...loaded.scenario, workload } };
  const { inconclusiveReasons, fate } = await replayed(() => undefined, {
    ...subject,
    loaded: random,
    failure: unshrunk,
  });
  expect([inconclusiveReasons, isGone(fate!)]).toEqual([[{ type: 'one-timing' }], false]);
});

test.each([
  ['the shrunk run', { [shrunkSeed]: other }, shrunkSeed],
  ['another timing', { '3+timing': other, 3: other }, '3'],
])('a different failure in %s is shrunk anew, as a run of its own', async (_, outcomes, seed) => {
  const { fate, finding, shrink, loaded: failed } = await withRuns(outcomes);
  expect([fate!.sighting, finding.outcome.seed, finding.shrunk]).toEqual(['different', seed, undefined]);
  expect(shrink).toHaveBeenCalledOnce();
  expect(sourceOf(subject, failed)).toMatchObject({ scenario: { seeds: [seed] }, set: undefined });
});

test('an undecided run gives its reason, although another failure is shown', async () => {
  const { text, isOther } = await withRuns({ [shrunkSeed]: unjudged, [originalSeed]: other });
  expect([text, isOther]).toEqual([expect.stringMatching(/shrunk run was inconclusive: .*stopped/), true]);
});

test('an interrupt ends the original run, and leaves the fate open', async () => {
  const { text, outcome } = await replayed(
    (seed, { interrupt }) => void (seed === originalSeed && interrupt()),
  );
  expect([text, outcome.seed]).toEqual([expect.stringMatching(/^cannot tell .* interrupted/), shrunkSeed]);
});

test('an interrupt of the first run leaves no result', async () => {
  await expect(replayed((_, { interrupt }) => void interrupt())).rejects.toMatchObject({
    name: 'AbortError',
  });
});
