import { describe, expect, test } from 'vitest';
import { conditions } from '../../../sim/engine/scenario/conditions.ts';
import { parseScenario } from '../../../sim/engine/scenario/index.ts';
import { loadedNamed, outcomeOf } from '../../determinism/runs.ts';
import { catalogue, LEAST } from './fixture.ts';

function scenario(lines: string) {
  const parsed = parseScenario(LEAST + lines, { file: 'x.yaml', catalogue });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return parsed.scenario;
}

describe('the conditions of a scenario', () => {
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
  const namesIn = (given: typeof adverse) =>
    conditions.flatMap(({ name, remove }) => (remove(given) ? name : []));

  test('can only be removed if it has them', () => {
    expect(namesIn(adverse)).toEqual([
      'network loss',
      'network reordering',
      'clock skew',
      'clock drift',
      'buggify',
      'varied settings',
    ]);
    expect(namesIn(scenario('faults: []'))).toEqual([]);
  });

  test('are removed one by one, and the nemesis stays', () => {
    expect(conditions[0]!.remove(adverse)!.network).toEqual({ ...adverse.network, loss: [0, 1] });
    const calm = conditions.reduce((reduced, { remove }) => remove(reduced) ?? reduced, adverse);
    expect(calm).toMatchObject({
      nemesis: adverse.nemesis,
      network: { loss: [0, 1], reorder: { odds: [0, 1] } },
      clocks: { skewUs: 0 },
    });
    expect(calm).not.toHaveProperty('buggify');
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
