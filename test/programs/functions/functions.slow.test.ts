/** Clients that call the functions of programs, and the search and the reports that such clusters get. */
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { stepText } from '../../../reports/words/counterexample.ts';
import type { ScenarioValue } from '../../../sim/main.ts';
import { onceUnlessRelease } from '../../release.ts';
import { check } from '../../results.ts';

const fixture = (name: string) => fileURLToPath(new URL(`fixtures/${name}.js`, import.meta.url));
const sweep = (scenario: object, options: Parameters<typeof check>[1] = { seed: '1' }) =>
  check(scenario as ScenarioValue, { shrink: false, ...onceUnlessRelease, ...options });
const brief = { duration: '1s', recovery: '4s', faults: [] };

describe('the functions of one process', () => {
  const local = (type: string, BUG?: string, workload: object = {}) => ({
    ...brief,
    machines: { n: { run: fixture('local'), env: { ...(BUG && { BUG }) } } },
    workload: { type, clients: 3, keys: 1, rate: 20, ...workload },
  });
  const outcomeOf = async (scenario: object) => (await sweep(scenario)).outcomes[0]!;

  test('clients leave out what is not exported, and take numbers back as text', async () => {
    const { verdict, exercised } = await outcomeOf(local('kv'));
    expect([verdict, Object.keys(exercised!.kinds).sort()]).toEqual(['passed', ['cas', 'get']]);
  });

  test.each(['throws', 'hangs'])('a write that %s may have taken effect', async (bug) => {
    const { verdict, operations } = await outcomeOf({
      ...local('kv', bug, { timeout: '50ms' }),
      checks: ['linearizable'],
    });
    expect(verdict).toBe('passed');
    expect(operations.info).toBeGreaterThan(3);
  });

  test('a cas without a result proves nothing', async () => {
    await expect(sweep({ ...local('kv', 'no-answer'), checks: ['linearizable'] })).rejects.toThrow(
      'cas must return true or false',
    );
  });

  test.each([
    ['kv', 15],
    ['mutex', 28],
  ])('a mistake in a function of %s is a bug, and is reported with its line', async (type, line) => {
    const { verdict, outcomes } = await sweep(local(type, 'typo'));
    const [violation] = outcomes[0]!.violations;
    expect([verdict, violation?.check]).toEqual(['failed', 'no-uncaught-error']);
    expect(violation!.message).toMatch(new RegExp(`TypeError: Cannot read .*local.js:${line}`));
  });

  test('a missing function is reported before any seed runs', async () => {
    const scenario = {
      ...brief,
      machines: { n: fixture('replica') },
      workload: { type: 'mutex' },
      duration: '100s',
    };
    await expect(
      sweep({ ...scenario, machines: { n: { run: fixture('replica'), count: 3 } } }),
    ).rejects.toThrow('no program exports a function called acquire');
  });

  test('so is a program for clients that exports nothing', async () => {
    await expect(sweep(local('kv', undefined, { run: fixture('nothing') }))).rejects.toThrow(
      'no program exports a function called get',
    );
  });

  test('so is a get that throws for a key without a value', async () => {
    await expect(
      sweep(local('kv', 'unfound', { clients: 1, run: fixture('local'), env: { BUG: 'unfound' } })),
    ).rejects.toThrow(/return null[\s\S]*no such key: k0/);
  });

  test('each client can run the program itself', async () => {
    const scenario = local('kv', undefined, { run: fixture('local'), env: { BUG: 'none' } });
    expect((await outcomeOf(scenario)).violations[0]?.check).toBe('linearizable');
    expect((await outcomeOf({ ...scenario, workload: { ...scenario.workload, clients: 1 } })).verdict).toBe(
      'passed',
    );
  });

  test.each([
    [undefined, undefined],
    ['expires-and-says-so', undefined],
    ['expires', 'lease'],
    ['never-frees', 'progress'],
  ])('a lock with the bug %s violates %s', async (bug, violated) => {
    const { violations, verdict } = await outcomeOf(
      local('mutex', bug, { hold: '300ms', rate: bug === 'never-frees' ? 3 : 40 }),
    );
    expect([verdict, violations[0]?.check]).toEqual([violated ? 'failed' : 'passed', violated]);
  });

  test('a short run does not end while a lock is stuck', async () => {
    const scenario = {
      machines: { n: { run: fixture('local'), env: { BUG: 'never-frees' } } },
      workload: { type: 'mutex', rate: 5 },
      nemesis: { faults: ['pause'] },
    };
    expect((await outcomeOf(scenario)).violations[0]?.check).toBe('progress');
  });

  test('faults are scaled to the time for which a lock is held', async () => {
    const scenario = {
      machines: { n: fixture('local') },
      workload: { type: 'mutex', hold: '5s', rate: 100 },
      nemesis: { faults: ['pause'] },
    };
    expect(['10s', '20s', '40s']).toContain((await outcomeOf(scenario)).drawn?.['workload.timeout']);
  });

  test('a lock is no longer held when its process is killed', async () => {
    const faults = [{ every: '100ms', for: '1ms', kill: { targets: ['n'] } }];
    expect(
      (await outcomeOf({ ...local('mutex', undefined, { hold: '2s', rate: 100 }), faults })).verdict,
    ).toBe('passed');
  });
});

describe('replicas', () => {
  const replicas = (env: object, more: object = {}) => ({
    machines: { n: { run: fixture('replica'), count: 3, env } },
    workload: { type: 'kv' },
    nemesis: { faults: ['partition', 'packet'] },
    ...more,
  });

  test('get short runs with drawn settings, and every strategy that the nemesis allows', async () => {
    const { outcomes } = await sweep(
      replicas({}, { nemesis: {}, checks: ['requests-answered'], readBack: 'none', recovery: '5s' }),
      { seeds: 8 },
    );
    const others = outcomes.filter(({ singleFaults }) => singleFaults === undefined);
    expect(others.slice(0, 4).map(({ seed }) => seed)).toEqual(['1+attacks', '2+attacks', '3', '4+events']);
    for (const { drawn } of others.slice(2, 4)) {
      expect(drawn).toMatchObject({
        duration: expect.stringContaining('events'),
        'network.latency': expect.any(String),
      });
      // The heartbeat of 300 ms is the only timer.
      expect(['600ms', '1.2s']).toContain(drawn?.['workload.timeout']);
    }
  });

  test.each([
    ['udp', 'udp/replicate'],
    ['tcp', 'tcp/replicate'],
    ['http', 'tcp/POST /peer replicate'],
  ])('have single messages hit over %s', async (TRANSPORT, message) => {
    // With `recovery`, no run is slow.
    const scenario = replicas({ TRANSPORT, BUG: 'stale-reads' }, { recovery: '5s' });
    const { failure } = await sweep(scenario, { seed: '4+messages' });
    const faults = failure!.run!.outcome.record!.faults.map(({ fault }) => fault);
    expect(faults).toContainEqual(expect.objectContaining({ kind: 'packet', once: true, message }));
  });

  test('have a counterexample with their statuses, their messages, and what they have logged and printed', async () => {
    const script = [
      { client: 'c1', at: '100ms', f: 'put', key: 'a', value: 7 },
      ...Array.from({ length: 12 }, (_, at) => ({
        client: `c${2 + (at % 3)}`,
        at: `${200 + 10 * at}ms`,
        f: 'get',
        key: 'a',
      })),
    ];
    const faults = [{ at: '50ms', partition: { groups: [['n1'], ['n2', 'n3']] } }];
    const { machines } = replicas({ BUG: 'stale-reads' });
    const { failure } = await sweep({ ...brief, machines, faults, workload: { type: 'kv', script } });
    expect(failure!.counterexample!.steps.map((step) => stepText(step, false))).toEqual(
      expect.arrayContaining([
        'n1: accepted (version 1)',
        'n1: stdout: stored 7 under a',
        'c1: put "a" 7 on n1',
        'n1 → n2, n3: replicate (key a, value 7, version 1): lost in the partition',
        expect.stringMatching(/^c\d: get "a" on n[23] → null$/),
      ]),
    );
  });

  test('show the message that has led to a failed assertion', async () => {
    const { failure } = await sweep({ ...replicas({ BUG: 'asserts' }), ...brief, nemesis: undefined });
    expect(failure!.counterexample!.steps.map((step) => stepText(step, false))).toContainEqual(
      expect.stringMatching(/^n1 → n[23]: replicate \(.* version 3\)$/),
    );
  });

  test('name their commonest message if they exceed the limit of events', async () => {
    const workload = { type: 'kv', rate: 200 };
    const { outcomes } = await sweep({ ...replicas({}), ...brief, workload, limits: { events: 600 } });
    expect(outcomes[0]!.reasons).toMatchObject([{ type: 'limit', commonest: { message: 'udp/replicate' } }]);
  });

  test('expose their state to checks, and to faults that aim at the leader', async () => {
    const { machines } = replicas({});
    const faults = [{ at: '500ms', for: '10ms', kill: { targets: 'leader' } }];
    const scenario = { ...brief, machines, workload: { type: 'kv', rate: 60 } };
    for (const name of ['never-decreases', 'durable']) {
      const checks = [{ [name]: 'version' }];
      expect((await sweep({ ...scenario, checks })).verdict).toBe('passed');
      const { outcomes } = await sweep({ ...scenario, checks, faults });
      expect(outcomes[0]!.violations).toMatchObject([{ check: name, about: { hosts: ['n1'] } }]);
    }
    expect((await sweep({ ...scenario, checks: [{ converges: 'values' }] })).verdict).toBe('passed');
  });

  test('are not blamed for what they expose while they read and write their files', async () => {
    const faults = [{ every: '200ms', for: '10ms', kill: { targets: 'all', storage: 'lose-all' } }];
    const verdictOf = async (BUG: string) => {
      const machines = { n: { run: fixture('counter'), count: 2, env: { BUG } } };
      const checks = [{ durable: 'count' }];
      const { outcomes } = await sweep({ ...brief, recovery: '100ms', machines, faults, checks });
      return outcomes[0]!.verdict;
    };
    expect([await verdictOf('none'), await verdictOf('no-sync')]).toEqual(['passed', 'failed']);
  });

  test('fail if their view throws', async () => {
    const { outcomes } = await sweep({ ...replicas({ BUG: 'view' }), ...brief });
    expect(outcomes[0]!.violations[0]!.message).toContain('no view');
  });
});
