/** What a service must do after its faults, and what a sweep must have seen of it. */
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { check, type ScenarioValue } from '../../../../sim/main.ts';
import { violationsOf } from '../../../first-violation.ts';

const run = fileURLToPath(new URL('fixtures/moods.mjs', import.meta.url));
const api = 'http://api:8080';

/** One run in which the service is restarted. */
function scenarioOf(MOOD: string, requests: object = { read: `GET ${api}/` }, more: object = {}) {
  return {
    machines: { api: { run, env: { MOOD } } },
    duration: '5s',
    workload: { clients: 2, rate: 4, requests },
    faults: [{ at: '4s', kill: { targets: ['api'], storage: 'keep' }, restartAfter: '100ms' }],
    ...more,
  } as unknown as ScenarioValue;
}

const sweep = (...args: Parameters<typeof scenarioOf>) =>
  check(scenarioOf(...args), { seeds: 1, shrink: false, twice: false });
const violatedBy = async (...args: Parameters<typeof scenarioOf>) =>
  (await violationsOf(scenarioOf(...args))).map(({ check }) => check);

describe('after a restart', () => {
  test.each(['always busy', 'not found', 'hangs up', 'fails often'])(
    'a service fails in the mood "%s"',
    async (mood) => {
      expect(await violatedBy(mood)).toEqual(['progress']);
    },
  );

  test('a service may be busy now and then, as it was before, but not always', async () => {
    const requests = { read: `GET ${api}/limited` };
    expect((await sweep('', requests)).verdict).toBe('passed');
    expect(await violatedBy('always busy', requests)).toEqual(['progress']);
  });

  test('a service fails even if the recovery phase is shorter than the bound of the check', async () => {
    expect(await violatedBy('always busy', undefined, { recovery: '1s' })).toEqual(['progress']);
  });

  test.each(['sold out', 'out of quota'])(
    'a service that is %s is not blamed, but has shown nothing',
    async (mood) => {
      expect(await sweep(mood)).toMatchObject({
        verdict: 'inconclusive',
        reasons: [{ type: 'never-succeeded', f: 'read', isAfterFaults: true }],
      });
    },
  );

  test('an answer that does not fit the model is wrong, if earlier ones did', async () => {
    const workload = { clients: 2, rate: 4, model: 'counter', requests: { read: `GET ${api}/` } };
    const { failure } = await sweep('confused', undefined, { workload });
    expect(failure?.outcome.violations).toMatchObject([{ check: 'linearizable' }]);
  });

  test('a service gets the time that it needs, unless the scenario names a bound', async () => {
    const { verdict, outcomes } = await sweep('warms up');
    expect([verdict, outcomes[0]!.virtualUs]).toEqual(['passed', 40_000_000]);
    const bounded = await sweep('warms up', undefined, { checks: [{ progress: { within: '3s' } }] });
    expect(bounded).toMatchObject({ verdict: 'failed', outcomes: [{ violations: [{ check: 'progress' }] }] });
  });

  test('the run of a service that works is not extended', async () => {
    expect(await sweep('')).toMatchObject({ verdict: 'passed', outcomes: [{ virtualUs: 10_000_000 }] });
  });
});

describe('a workload', () => {
  const write = `PUT ${api}/{value}`;

  test('that writes must read something back, unless the scenario requires nothing', async () => {
    const blind = { write, health: `GET ${api}/health` };
    expect(await sweep('', blind)).toMatchObject({
      verdict: 'inconclusive',
      reasons: [{ type: 'never-read' }],
    });
    expect((await sweep('', blind, { atLeast: { operations: 0 } })).verdict).toBe('passed');
    expect((await sweep('', { write, read: `GET ${api}/` })).verdict).toBe('passed');
  });

  test('may ask for a stream of events that stays silent', async () => {
    expect((await sweep('', { events: `GET ${api}/events` })).verdict).toBe('passed');
  });

  test('whose clients give up too soon does not blame the service', async () => {
    expect(await sweep('', { read: `GET ${api}/`, report: `GET ${api}/slow` })).toMatchObject({
      verdict: 'inconclusive',
      reasons: [{ type: 'never-succeeded', f: 'report' }],
    });
  });
});
