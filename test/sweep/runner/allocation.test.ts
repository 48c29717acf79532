import { expect, test } from 'vitest';
import type { Loaded } from '../../../sim/sweep/load/load.ts';
import { Allocation } from '../../../sim/sweep/runner/allocation.ts';
import type { JobResult } from '../../../sim/sweep/runner/job-data.ts';

interface Subject {
  readonly msPerRun: number;
  /** What the n-th run shows. */
  invariant(run: number): string;
  /** A function that it calls. */
  code?(run: number): string;
}

/** Runs several sweeps for 10 seconds of simulated time, and returns the time that each of them got. */
async function shares(...subjects: readonly Subject[]): Promise<number[]> {
  let nowMs = 0;
  const limit = new AbortController();
  const all = subjects.map((subject) => ({ subject, loaded: {} as Loaded, runs: 0 }));
  const allocation = new Allocation(
    {
      run: async (loaded, { jobs, onResult, signal }) => {
        const found = all.find((candidate) => candidate.loaded === loaded)!;
        for (const index of jobs.keys()) {
          nowMs += found.subject.msPerRun;
          found.runs += 1;
          const sometimes = { [found.subject.invariant(found.runs)]: true };
          const outcome = { violations: [], faults: {}, sometimes };
          const newCode = found.subject.code === undefined ? [] : [found.subject.code(found.runs)];
          onResult(index, { outcome, newCode } as unknown as JobResult);
          if (nowMs >= 10_000) limit.abort();
          if (signal!.aborted) return 'aborted';
        }
        return 'finished';
      },
    },
    100,
    () => nowMs,
  );
  const ends = await Promise.all(
    all.map(({ loaded }) =>
      allocation.run(loaded, {
        jobs: Array.from({ length: 100_000 }, (_, seed) => ({ type: 'run', seed: String(seed) })),
        workers: 1,
        signal: limit.signal,
        onResult: () => {},
      }),
    ),
  );
  expect(ends).toEqual(subjects.map(() => 'aborted'));
  return all.map(({ loaded }) => allocation.spentMs(loaded));
}

test('scenarios that show nothing new get the same time, however long their runs take', async () => {
  const [slow, fast] = await shares(
    { msPerRun: 20, invariant: () => 'a' },
    { msPerRun: 1, invariant: () => 'a' },
  );
  expect(slow! / fast!).toBeGreaterThan(0.9);
  expect(slow! / fast!).toBeLessThan(1.1);
});

test('a scenario that shows something new gets more, and the others still get their turn', async () => {
  const [dull, productive] = await shares(
    { msPerRun: 5, invariant: () => 'a' },
    { msPerRun: 5, invariant: String },
  );
  expect(productive! / dull!).toBeGreaterThan(5);
  expect(dull).toBeGreaterThan(100);
});

test('new code counts once, whichever scenario reaches it', async () => {
  const invariant = () => 'a';
  const [late, first, dull] = await shares(
    { msPerRun: 5, invariant, code: (run) => String(Math.max(0, run - 100)) },
    { msPerRun: 5, invariant, code: String },
    { msPerRun: 5, invariant },
  );
  expect(first! / dull!).toBeGreaterThan(3);
  expect(late! / dull!).toBeLessThan(1.5);
});

test('a rare invariant is worth more time than a frequent one', async () => {
  const [frequent, rare] = await shares(
    { msPerRun: 1, invariant: () => 'a' },
    { msPerRun: 1, invariant: (run) => (run % 150 === 0 ? 'b' : 'a') },
  );
  expect(rare! / frequent!).toBeGreaterThan(1.2);
});

test('an error ends only its own sweep', async () => {
  const [bad, good] = [{} as Loaded, {} as Loaded];
  const allocation = new Allocation(
    { run: (loaded) => (loaded === bad ? Promise.reject(new Error('no')) : Promise.resolve('finished')) },
    100,
  );
  const batch = {
    jobs: [{ type: 'run', seed: '1' } as const],
    workers: 1,
    onResult: () => {},
  };
  const ends = await Promise.allSettled([bad, good].map((loaded) => allocation.run(loaded, batch)));
  expect(ends).toMatchObject([{ status: 'rejected' }, { status: 'fulfilled', value: 'finished' }]);
});
