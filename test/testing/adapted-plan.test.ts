/** A saved plan runs under other options, unless they forbid its faults. */
import { expect, test } from 'vitest';
import type { Scenario } from '../../sim/engine/index.ts';
import { plugins } from '../../sim/plugins.ts';
import { adaptedCase, forbiddenIn } from '../../sim/testing/adapted-plan.ts';
import { callingLocation } from '../../sim/testing/location.ts';
import { loadForTest } from '../../sim/testing/test-inputs.ts';

const load = async (more: object) =>
  (await loadForTest({ ...callingLocation(), plugins }, { protocol: 'raft', ...more }, {})).loaded;

const kill = (id: string, atUs = 0) =>
  ({ atUs, forUs: 2_000_000, fault: { kind: 'kill', targets: [id], storage: 'keep' } }) as const;
const jump = { atUs: 0, forUs: 1, fault: { kind: 'clock', targets: ['n1'], offsetUs: 900_000 } } as const;

async function adapted(saved: Partial<Scenario>, now: object) {
  const { nemesis, varied, ...plan } = (await load({})).scenario;
  const testCase = {
    seed: '1',
    drawn: { seed: '1', paths: [] },
    plan: { ...plan, faults: [kill('n1')], ...saved },
  };
  const result = adaptedCase(testCase, await load(now));
  return typeof result === 'string' ? result : result.plan;
}

test.each<[object, Partial<Scenario>, string]>([
  [{ nemesis: { targets: [['n2']] } }, {}, 'needs the fault kill'],
  [{ nemesis: { targets: [['n1']] } }, { readBack: 'restart' }, 'all servers'],
  [{ faults: [{ at: '1s', kill: ['n2'] }] }, {}, 'needs the fault kill'],
  [{ nemesis: { lasts: { dist: 'uniform', min: '10ms', max: '1s' } } }, {}, 'for 2s'],
  [{ assumes: { maxOutage: '1s' } }, {}, 'for 2s'],
  [{ assumes: { maxSkew: '1s' } }, { faults: [jump] }, 'needs the fault clock'],
  [{ assumes: { maxSkew: '1s' } }, { clocks: { skewUs: 900_000 } }, 'further off'],
  [{ assumes: { majorityUp: true } }, { faults: ['n1', 'n2', 'n3'].map(kill) }, 'down at once'],
])('%j skips a plan with %j', async (now, saved, reason) => {
  expect(await adapted(saved, now)).toContain(reason);
});

test.each([
  { assumes: { maxOutage: '1h' } },
  { nemesis: { targets: [['n1']] } },
  { nemesis: { targets: ['leader'] } },
])('%j does not skip a plan that it allows', async (now) =>
  expect(await adapted({}, now)).toMatchObject({ faults: [kill('n1')] }),
);

test('a plan only keeps the settings that are still left to the seed', async () => {
  const { network } = (await load({})).scenario;
  const saved = { network: { ...network, loss: [1, 2], duplicate: [1, 2] } } as const;
  const now = { nemesis: {}, network: { loss: '0%' }, clocks: { skew: '1ms' }, disk: { sync: '1ms' } };
  expect(await adapted(saved, now)).toMatchObject({
    network: { loss: [0, expect.any(Number)], duplicate: [1, 2] },
    clocks: { skewUs: 1000 },
    disk: { sync: { valueUs: 1000 } },
  });
});

test("a body's fault may not outlast the assumed bound", async () => {
  const { scenario } = await load({ assumes: { maxOutage: '1s' } });
  expect(forbiddenIn([kill('n1')], scenario)).toContain('longer than');
  expect(forbiddenIn([{ ...kill('n1'), forUs: 1_000_000 }], scenario)).toBeUndefined();
});
