import { describe, expect, test } from 'vitest';
import { ablationOf, type Outcome, withoutEach } from '../../sim/index.ts';
import { parseScenario } from '../../sim/scenario/index.ts';
import { loadedNamed, outcomeOf } from '../determinism/runs.ts';
import { catalogue, LEAST } from '../scenario/fixture.ts';

function scenario(lines: string) {
  const parsed = parseScenario(LEAST + lines, { file: 'x.yaml', catalogue });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return parsed.scenario;
}

describe('the variants of a scenario', () => {
  const adverse = scenario(
    [
      'network: { loss: 1%, reorder: 2% }',
      'clocks: { skew: 1ms, drift: 10ppm }',
      'buggify: true',
      'faults: [{ at: 1s, pause: one }]',
      'nemesis: { faults: [kill, pause] }',
      '',
    ].join('\n'),
  );
  const variants = new Map(withoutEach(adverse).map(({ name, scenario }) => [name, scenario]));

  test('lack one kind of fault or condition each, and the last one lacks all', () => {
    expect([...variants.keys()]).toEqual([
      'nothing',
      'pause',
      'kill',
      'network loss',
      'network reordering',
      'clock skew',
      'clock drift',
      'buggify',
      'varied settings',
      'everything',
    ]);
    expect(withoutEach(scenario('faults: []')).map(({ name }) => name)).toEqual(['nothing']);
  });

  test('keep the nemesis, so that its other random choices do not change', () => {
    expect(variants.get('kill')).toMatchObject({ nemesis: adverse.nemesis, without: ['kill'] });
    expect(variants.get('network loss')!.network).toEqual({ ...adverse.network, loss: [0, 1] });
    expect(variants.get('everything')).toMatchObject({
      without: ['pause', 'kill'],
      network: { loss: [0, 1], reorder: { odds: [0, 1] } },
      clocks: { skewUs: 0 },
    });
    expect(variants.get('everything')).not.toHaveProperty('buggify');
  });
});

test('a disabled kind of fault has no effect, while the others continue', async () => {
  const { scenario } = await loadedNamed('raft/chaos');
  const short = { ...scenario, durationUs: 8_000_000, recoveryUs: 1_000_000 };
  const all = await outcomeOf(short, '2');
  const withoutKills = await outcomeOf({ ...short, without: ['kill'] }, '2');
  expect(all.faults.kill).toBeGreaterThan(0);
  expect(withoutKills.faults.kill).toBeUndefined();
  expect(withoutKills.faults.partition).toBeGreaterThan(0);
});

describe('a row of the table', () => {
  const outcomes = (failed: readonly string[]): Outcome[] =>
    ['1', '2', '3', '4'].map(
      (seed) =>
        ({
          seed,
          verdict: failed.includes(seed) ? 'failed' : 'passed',
          violations: [] as unknown,
        }) as Outcome,
    );
  const row = (baseline: Outcome[], outcomes: Outcome[]) =>
    ablationOf('x', baseline, [{ name: 'kill', outcomes }]).rows[0]!;

  test('lists the seeds that fail only with the fault, and those that fail only without it', () => {
    expect(row(outcomes(['1', '2']), outcomes(['2', '4']))).toEqual({
      without: 'kill',
      failed: 2,
      needed: ['1'],
      masked: ['4'],
    });
  });

  test('ignores seeds that were not run', () => {
    expect(row(outcomes(['1', '2']), outcomes([]).slice(1)).needed).toEqual(['2']);
  });
});
