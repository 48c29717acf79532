/** Invariants about the data of services and mocks. */
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { ScenarioSim } from '../../../sim/testing/simulate/types.ts';
import { firstViolation } from '../../first-violation.ts';
import { fixture, problemOf, sweepOf } from '../../http/servers/scenarios.ts';
import { hasServers, withoutServers } from '../../programs/databases/servers.ts';
import { projectOf } from '../../programs/process/projects.ts';
import { type BodyOptions, check, checkBody } from '../../results.ts';

const named = (name: string) => `${fixture('invariants.ts')}#${name}`;
const payments = { routes: { 'POST /charges': {} } };

describe.skipIf(!hasServers)(`about a database (${withoutServers})`, () => {
  const db = { service: 'postgres', init: fixture('accounts.sql') };

  async function violationIn(scenario: object, body: (sim: ScenarioSim) => Promise<unknown>) {
    const options = { machines: { db }, seeds: ['1'], ...scenario } as BodyOptions;
    const { failure } = await checkBody(options, async (sim) => {
      await sim.sleep('10ms');
      await body(sim);
    });
    return failure?.outcome.violations[0];
  }

  const transfer = async (sim: ScenarioSim, isAtomic: boolean) => {
    await sim.query('db', isAtomic ? 'begin' : 'select 1');
    await sim.query('db', 'update account set balance = balance - 11 where id = 1');
    await sim.query('db', 'update account set balance = balance + 11 where id = 2');
    await sim.query('db', 'commit');
  };
  const total = 'select sum(balance) = 20 from account';

  test('a query shows the rows that break it', async () => {
    const invariants = { 'no overdraft': 'select * from account where balance < 0' };
    expect(await violationIn({ invariants }, (sim) => transfer(sim, true))).toMatchObject({
      check: 'invariants',
      message: expect.stringContaining('{"id":1,"balance":-1}'),
    });
  });

  test('it sees what is committed, however briefly, unless it only applies after recovery', async () => {
    const torn = (sim: ScenarioSim) => transfer(sim, false);
    expect(await violationIn({ invariants: { total } }, torn)).toMatchObject({ check: 'invariants' });
    expect(await violationIn({ invariants: { total } }, (sim) => transfer(sim, true))).toBeUndefined();
    const later = { invariants: { total: { sql: total, when: 'after-recovery' } } };
    expect(await violationIn(later, torn)).toBeUndefined();
  });

  test('a function compares two services', async () => {
    const scenario = {
      machines: { db, cache: { service: 'redis' } },
      invariants: { cache: { run: named('cacheIsCurrent'), when: 'after-recovery' } },
    };
    const violation = await violationIn(scenario, (sim) => sim.query('cache', 'SET balance 9'));
    expect(violation).toMatchObject({ check: 'invariants', about: { hosts: ['db', 'cache'] } });
  });

  test('it holds across a crash, and a query with a mistake is inconclusive', async () => {
    const invariants = { total, typo: 'select * form account' };
    const faults = [{ at: '200ms', kill: { targets: ['db'] }, restartAfter: '100ms' }];
    const { outcomes } = await sweepOf(
      { machines: { db }, duration: '1s', recovery: '1s', faults, invariants },
      1,
    );
    expect(outcomes[0]).toMatchObject({
      verdict: 'inconclusive',
      reasons: [{ check: 'invariants', text: expect.stringMatching(/typo.*syntax error/) }],
    });
  });

  test('a mistake in a query is reported with its line', async () => {
    const text = `schema: 1
name: typo
machines: { db: { service: postgres } }
duration: 1s
invariants:
  typo: select * form account`;
    const report = await check(join(projectOf({ 'typo.yaml': text }), 'typo.yaml'), { seeds: 1 });
    expect(report.text).toMatch(/syntax error.*typo\.yaml:6\)/s);
  });
});

describe('about the calls to a mock', () => {
  test('a function finds a double charge', async () => {
    const scenario = {
      machines: { shop: { run: fixture('shop.js'), env: { BUG: 'no-key' } }, payments },
      workload: { rate: 10, requests: { order: 'POST http://shop:8080/orders/{value}' } },
      invariants: { 'charged once': named('eachOrderIsChargedOnce') },
    };
    expect(await firstViolation(scenario, 100)).toMatchObject({
      check: 'invariants',
      about: { hosts: ['payments'] },
    });
  });

  const paying = (run: string) => ({
    machines: { payer: fixture('payer.js'), payments: { ...payments, faults: {} } },
    duration: '2s',
    recovery: '1s',
    invariants: { done: { run: named(run), when: 'after-recovery' } },
  });

  test('after recovery, work in the background has time to finish', async () => {
    expect((await sweepOf(paying('hasTwelveCharges'), 1)).verdict).toBe('passed');
  });

  test('but not for ever', async () => {
    const scenario = paying('hasTwelveCharges');
    const idle = { ...scenario, machines: { ...scenario.machines, payer: fixture('shop.js') } };
    expect(await firstViolation(idle, 100)).toMatchObject({ check: 'invariants' });
  });

  test('work that waits for a wall clock which is hours behind is a warning', async () => {
    const scenario = paying('hasTwelveCharges');
    const faults = [{ at: '1s', clock: { targets: ['payer'], offset: '-3h', outlastsRecovery: true } }];
    const machines = {
      ...scenario.machines,
      payer: { run: fixture('payer.js'), env: { BY_WALL_CLOCK: '1' } },
    };
    const { outcomes } = await sweepOf({ ...scenario, machines, faults }, 1);
    expect(outcomes[0]!.violations).toMatchObject([{ variant: 'overdue', cause: { severity: 'warning' } }]);
  });

  test('a function that is async is inconclusive', async () => {
    expect((await sweepOf(paying('waits'), 1)).outcomes[0]!.reasons).toMatchObject([{ check: 'invariants' }]);
  });
});

test('a query is inconclusive if there is neither Postgres nor SQLite', async () => {
  const scenario = { machines: { shop: fixture('shop.js') }, duration: '1s', invariants: { a: 'select 1' } };
  expect((await sweepOf(scenario, 1)).outcomes[0]!.reasons).toMatchObject([{ check: 'invariants' }]);
});

test.each([
  [{ sql: 'select 1', service: 'payments' }, 'payments'],
  [{ when: 'always' }, 'sql or run'],
  [named('missing'), 'missing'],
])('the invariant %j is rejected', async (wrong, word) => {
  const problem = await problemOf({
    machines: { shop: fixture('shop.js'), payments },
    invariants: { wrong },
  });
  expect(problem!.message).toContain(word);
});
