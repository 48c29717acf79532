/** Faults that a scenario lists without a time. `test/determinism/plans.slow.test.ts` checks the plans of their runs. */
import { describe, expect, test } from 'vitest';
import { catalogue } from '../../../scenarios/catalogue.ts';
import { parseScenario, simulate } from '../../../sim/engine/index.ts';
import { makePump } from '../../../sim/sandbox/guards/pump.ts';
import { firstViolation } from '../../first-violation.ts';
import { runOf } from '../run/fixture.ts';

const seeds = ['1', '2', '3', '4', '5', '6', '7', '8'];

/** The faults of each seed, in a store whose runs last two seconds. */
async function faultsWith(...lines: string[]) {
  const records = [];
  for (const seed of seeds) records.push((await runOf({ lines, seed, options: { record: 'full' } })).record!);
  return records.map(({ faults }) => faults);
}

describe('a fault without a time', () => {
  test('hits once, at another moment in each seed, and lasts as long as it says', async () => {
    const runs = await faultsWith('faults: [{ for: 300ms, pause: [n2] }]');
    for (const faults of runs)
      expect(faults).toMatchObject([{ forUs: 300_000, fault: { kind: 'pause', targets: ['n2'] } }]);
    const timesUs = runs.map(([line]) => line!.atUs!);
    expect(new Set(timesUs).size).toBe(seeds.length);
    expect(Math.max(...timesUs)).toBeLessThan(1_700_000);
  });

  test('hits once beside other untimed faults, timed ones and a nemesis', async () => {
    const runs = await faultsWith(
      'faults: [{ pause: [n2] }, { at: 1s, for: 10ms, pause: [n1] }, { for: 1ms, kill: [n2] }]',
      'nemesis: { faults: [clock], every: 200ms }',
    );
    for (const faults of runs) {
      const listed = faults.filter(({ label }) => label!.startsWith('fault'));
      expect(listed.map(({ label }) => label).sort()).toEqual(['fault 1', 'fault 2', 'fault 3']);
      expect(listed.find(({ label }) => label === 'fault 2')!.atUs).toBe(1_000_000);
    }
    expect(runs.flat().some(({ fault }) => fault.kind === 'clock')).toBe(true);
  });

  test('leaves its run inconclusive if it never finds a target', async () => {
    const { reasons } = await runOf({ lines: ['faults: [{ kill: primaries }]'] });
    expect(reasons).toMatchObject([{ type: 'idle-fault', fault: { number: 1 } }]);
  });

  test('finds the write that an asynchronous primary takes with it', async () => {
    const scenario = {
      protocol: 'replication/primary-secondary',
      options: { mode: 'asynchronous' },
      faults: [{ for: '3s', kill: 'primary' }],
      checks: ['writes-kept'],
    };
    expect(await firstViolation(scenario, 100)).toMatchObject({ check: 'writes-kept' });
  });
});

describe('a primary that grants a lock before its replicas have it', () => {
  async function runWith(fault: string, seed = '1') {
    const text = `
      protocol: zoo/lock-copied-later
      options: { ttl: 5s }
      duration: 3s
      network: { latency: 20ms }
      disk: { sync: 1ms }
      workload: { script: [{ client: c1, at: 2s, f: acquire, key: a }, { client: c2, at: 2100ms, f: acquire, key: a }] }
      faults: [${fault}]
      checks: [mutual-exclusion]`;
    const parsed = parseScenario(text, { file: 'lock.yaml', catalogue });
    if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
    return (await simulate(parsed.scenario, seed, catalogue, await makePump())).verdict;
  }

  test.each([
    ['unsentTo: [n2, n3]', 'failed'],
    ['unsentTo: [n2]', 'passed'],
    ['storage: lose-unsynced', 'passed'],
    // The kernel still sends what a crashed process has written.
    ['unsentTo: [n2, n3], storage: keep', 'passed'],
  ])('is killed while the copies are on their way, with %s: %s', async (keys, verdict) => {
    expect(await runWith(`{ at: 2035ms, kill: { targets: primary, ${keys} } }`)).toBe(verdict);
  });

  test('loses it to an untimed kill', async () => {
    let seed = 1;
    while (seed <= 100 && (await runWith('{ kill: primary }', String(seed))) !== 'failed') seed += 1;
    expect(seed).toBeLessThanOrEqual(100);
  });
});
