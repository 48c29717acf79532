/** A sweep measures its system once, and only as far as its seeds need. */
import { expect, test } from 'vitest';
import { faultFreeSeed, type Outcome } from '../../../sim/engine/index.ts';
import { unmeasuredProfile } from '../../../sim/engine/run/profile/profile.ts';
import { measureSystem } from '../../../sim/engine/search/profile/measure.ts';
import { simulate } from '../../../sim/engine/search/simulate.ts';
import { makePump } from '../../../sim/sandbox/guards/pump.ts';
import type { Loaded } from '../../../sim/sweep/load/load.ts';
import type { Job } from '../../../sim/sweep/runner/job-data.ts';
import { type MeasuringEnd, MeasuringRunner } from '../../../sim/sweep/runner/measuring-runner.ts';
import { performMeasuring } from '../../../sim/sweep/runner/perform.ts';
import { loadInput } from '../../load.ts';

const raft = async (): Promise<Loaded> => (await loadInput({ protocol: 'raft' }, {})).loaded;

/** A runner whose jobs are only listed. */
function listing(end?: MeasuringEnd) {
  const measured: string[][] = [];
  const performed: Job[] = [];
  const reported: string[] = [];
  const runner = new MeasuringRunner({
    async run(_, { jobs }) {
      performed.push(...jobs);
      return 'finished';
    },
    async measure(loaded, job, ready) {
      performed.push(...ready.jobs);
      measured.push([...job.parts]);
      return end ?? { type: 'measured', measurement: await performMeasuring(job, loaded) };
    },
  });
  const run = (loaded: Loaded, ...seeds: string[]) =>
    runner.run(loaded, {
      jobs: seeds.map((seed) => ({ type: 'run', seed })),
      workers: 2,
      onResult: (_, { outcome }) => void reported.push(outcome.seed),
    });
  return { run, measured, performed, reported };
}

test('all batches share one measurement', async () => {
  const [loaded, { run, measured, performed }] = [await raft(), listing()];
  await run(loaded, '1', '2+events');
  await run(loaded, '3');
  expect(measured).toEqual([['calibration']]);
  expect(new Set(performed.map(({ measurement }) => measurement)).size).toBe(1);
  expect(performed[0]!.measurement!.profile.calibration!.timersUs).not.toEqual([]);
});

test('a part is only measured once a seed needs it', async () => {
  const [loaded, { run, measured, performed }] = [await raft(), listing()];
  await run(loaded, faultFreeSeed);
  expect(measured).toEqual([]);
  await run(loaded, '1');
  expect(performed.at(-1)!.measurement!.profile.census).toBeUndefined();
  await run(loaded, '1+single-faults');
  expect(performed.at(-1)!.measurement!.profile.census).toBeDefined();
});

test('a scenario that is loaded again is measured again', async () => {
  const [loaded, { run, measured }] = [await raft(), listing()];
  await run(loaded, '1');
  await run({ ...loaded, catalogue: { ...loaded.catalogue } }, '1');
  expect(measured).toHaveLength(2);
});

test('a measurement that hangs is reported with the first seed that needed it, and the others still run', async () => {
  const resultOf = (seed: string) => ({ outcome: { seed } as Outcome });
  const { run, performed, reported } = listing({ type: 'aborted', resultOf });
  await run(await raft(), faultFreeSeed, '1', '2');
  expect([reported, performed]).toEqual([['1'], [faultFreeSeed, '2'].map((seed) => ({ type: 'run', seed }))]);
});

test('jobs that need no measurement do not wait for one that later jobs need', async () => {
  const { run, performed } = listing({ type: 'stopped' });
  expect(await run(await raft(), faultFreeSeed, '1')).toBe('aborted');
  expect(performed.map(({ seed }) => seed)).toEqual([faultFreeSeed]);
});

test('a profile is plain data, and parts that a seed does not need leave its run alone', async () => {
  const [{ scenario, catalogue }, pump] = [await raft(), await makePump()];
  const whole = await measureSystem(
    scenario,
    { parts: ['readiness', 'calibration', 'census'] },
    catalogue,
    pump,
  );
  const profile = JSON.parse(JSON.stringify(whole));
  for (const seed of [faultFreeSeed, '1', '2+steps', '3+outages']) {
    const alone = await simulate(scenario, seed, catalogue, pump);
    const { wallMs } = alone;
    expect({ ...(await simulate(scenario, seed, catalogue, pump, { profile })), wallMs }).toEqual(alone);
  }
});

test('a seed does not measure what its profile lacks', async () => {
  const [{ scenario, catalogue }, pump] = [await raft(), await makePump()];
  const profile = unmeasuredProfile(scenario, catalogue);
  await expect(simulate(scenario, '1', catalogue, pump, { profile })).rejects.toThrow('measured before');
});
