/** Clients of a scenario that judge the answers of an ordinary service. */
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import type { ScenarioValue } from '../../sim/main.ts';
import { check } from '../results.ts';

const posts = fileURLToPath(new URL('../programs/process/fixtures/machines/posts.cjs', import.meta.url));
const all = 'http://posts:8080/posts';

const verdicts = async (model: string, requests: Record<string, string>) => {
  const scenario = {
    machines: { posts },
    workload: { rate: 20, model, requests },
    duration: '4s',
    checks: ['linearizable'],
  } as unknown as ScenarioValue;
  const faultFree = await check(scenario, { seeds: 1 });
  const kill = { at: '2s', kill: { targets: ['posts'] } };
  const { outcomes } = await check({ ...scenario, faults: [kill] } as unknown as ScenarioValue, {
    seeds: 5,
    bail: true,
    shrink: false,
  });
  return [faultFree.verdict, outcomes.some(({ violations }) => violations[0]?.check === 'linearizable')];
};

describe('the value of a response', () => {
  test('is a field of an object', async () => {
    const write = `PUT ${all}/1 {"post": {"title": "{value}"}}`;
    expect(await verdicts('register', { write, read: `GET ${all}/1 -> post.title` })).toEqual([
      'passed',
      true,
    ]);
  });

  test('is a field of each element of a list', async () => {
    const requests = { add: `POST ${all} title={value}`, read: `GET ${all} -> posts.*.title` };
    expect(await verdicts('grow-only-set', requests)).toEqual(['passed', true]);
  });

  test('is not where the scenario says', async () => {
    const { outcomes } = await check(
      {
        machines: { posts },
        workload: { requests: { read: `GET ${all} -> post.title` } },
      } as unknown as ScenarioValue,
      { seeds: 1, shrink: false },
    );
    expect(outcomes[0]).toMatchObject({ violations: [{ check: 'assertions' }] });
  });
});
