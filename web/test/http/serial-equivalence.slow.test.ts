/** Services with `model: self`, from the scenario to the verdict. */

import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import type { ScenarioError, ScenarioValue } from '../../../sim/main.ts';
import { firstViolation } from '../../../test/first-violation.ts';
import { projectOf } from '../../../test/programs/process/projects.ts';
import { isRelease, onceUnlessRelease, repetitions } from '../../../test/release.ts';
import { check } from '../../../test/results.ts';
import type { SerialEvidence } from '../../evidence.ts';
import { resultsOf } from '../../races/results.ts';
import { counterexampleOf } from '../counterexample.ts';
import type { Report } from '../races/experiments.ts';
import { collision, fault, heldAfter, runOnly, runOrSweep, sweepOf } from '../races/experiments.ts';

const path = (name: string) => fileURLToPath(new URL(name, import.meta.url));
const [shop, visitor] = ['shop', 'visitor'].map((name) => path(`fixtures/${name}.yaml`)) as [string, string];

const withBugs = (base: string, bugs: string, workload: object = {}) =>
  ({ extends: base, machines: { shop: { env: { BUGS: bugs } } }, workload }) as ScenarioValue;

const verdictOf = async (scenario: ScenarioValue, seeds: number) =>
  (await check(scenario, { seeds, shrink: false, jobs: 0, ...onceUnlessRelease })).verdict;

/** The violation of the first seed that fails. */
async function found(scenario: ScenarioValue, shrink = false) {
  const violation = shrink
    ? (await sweepOf(scenario)).failure!.run!.outcome.violations[0]
    : await firstViolation(scenario);
  expect(violation!.check).toBe('serial-equivalence');
  return violation!.evidence as SerialEvidence;
}

const evidenceIn = ({ failure }: Report) =>
  failure!.outcome.violations.find(({ check }) => check === 'serial-equivalence')!.evidence as SerialEvidence;

const twinOf = (name: string, twin: string) => ({
  extends: path(`../../scenarios/programs/${name}/${twin}.yaml`),
});
const valued = (f: string, more = {}) => [1, 2].map((value) => [f, { value, ...more }] as const);

test('a whole sweep finds a lost update between replicas with the default checks', async () => {
  expect((await found(twinOf('lost-update', 'bug'))).rows).not.toEqual([]);
});

describe.each([
  ['lost-update', collision(valued('deliver'), heldAfter(1))],
  ['double-charge', { ...fault(['order', { value: 1 }], { by: 'disconnect', after: 1 }), settleUs: 65e6 }],
  ['webhook-order', collision(valued('change', { key: 'a' }))],
])('%s', (name, experiment) => {
  // A single experiment has no random faults, which two of these scenarios ask for.
  const runWith = (twin: string) =>
    runOrSweep(experiment, {
      ...twinOf(name, twin),
      ...(!isRelease && name !== 'lost-update' && { nemesis: null }),
    } as ScenarioValue);

  test('is found', async () => {
    expect(evidenceIn(await runWith('bug')).rows).not.toEqual([]);
  });

  test('is not found in the fixed twin', async () => {
    expect((await runWith('fixed')).verdict).toBe('passed');
  });
});

test('a GraphQL query may see a part of a write, and reads the final state', async () => {
  const main = `
    const { setTimeout: sleep } = require('node:timers/promises');
    const accounts = [0, 0];
    require('node:http').createServer(async (request, response) => {
      if ((await require('node:stream/consumers').text(request)).includes('mutation')) {
        const before = accounts[1];
        accounts[0] -= 1;
        await sleep(100);
        accounts[1] = (process.env.BUG ? before : accounts[1]) + 1;
        response.end('{}');
      } else response.end(JSON.stringify({ data: { accounts } }));
    }).listen(80);`;
  const run = join(projectOf({ 'main.js': main }), 'main.js');
  const scenario = (env: object) =>
    ({
      name: 'transfers',
      machines: { api: { run, env } },
      workload: {
        model: 'self',
        requests: {
          move: 'POST http://api/ {"query": "mutation { move }"}',
          look: 'POST http://api/ {"query": "{ accounts }"}',
        },
      },
    }) as ScenarioValue;
  const [move, look] = collision(['move', 'look']).round;
  const midway = { kind: 'collision', round: [move, { ...look, delayUs: 50_000 }] };
  expect((await runOrSweep(midway, scenario({}))).verdict).toBe('passed');
  const lost = await runOrSweep(collision(['move', 'move']), scenario({ BUG: '1' }));
  expect(evidenceIn(lost).differences[0]!.field).toContain('accounts');
});

describe('a service with logins, sequences that skip, tokens and reads of two statements', () => {
  const booking = (at: number) => ['book', { uuid: `0000000${at}-0000-4000-8000-000000000000` }] as const;
  const bookings = collision([booking(1), booking(2), 'list']);

  test.each(['', 'views'])('passes, also if it counts its reads (%s)', async (bugs) => {
    expect((await runOrSweep(bookings, withBugs(shop, bugs))).verdict).toBe('passed');
  });

  test('without its lock, sells the last seat twice, and shrinking keeps the requests that collide', async () => {
    const setup = [{ request: 'POST /shows', json: { seats: 1 }, capture: { show: '$.id' } }];
    const { rows, wrongPlace } = await found(
      withBugs(shop, 'unlocked', { setup, rounds: 2, requests: { cancel: null, book: { headers: null } } }),
      true,
    );
    expect(rows.map(({ operation }) => `${operation.f} ${operation.answer?.label}`)).toEqual([
      'book 201',
      'book 201',
    ]);
    expect(rows.find(({ place }) => place === wrongPlace)!.serial).toMatchObject({
      answer: { label: '409' },
    });
  });

  test('must not let a retry with the same idempotency key take effect twice', async () => {
    const retrying = { requests: { book: { retries: 2 } } };
    const impatient = fault(['book', { ...booking(1)[1], hangUpMs: 1 }]);
    expect((await runOrSweep(impatient, withBugs(shop, '', retrying))).verdict).toBe('passed');
    const { rows } = evidenceIn(await runOrSweep(impatient, withBugs(shop, 'no-idempotency', retrying)));
    expect(rows.some(({ wasRepeated }) => wasRepeated)).toBe(true);
  });

  test('loses acknowledged writes in a crash if it keeps them in memory', async () => {
    const scenario = {
      machines: { posts: path('../../../test/programs/process/fixtures/machines/posts.cjs') },
      workload: {
        model: 'self',
        target: 'http://posts:8080',
        requests: { add: 'POST /posts title={value}', all: 'GET /posts' },
      },
      faults: [{ at: '9s', kill: { targets: ['posts'] } }],
    };
    const { failure } = await check(scenario as unknown as ScenarioValue, {
      seeds: 100,
      bail: true,
      shrink: false,
    });
    const { outcome } = failure!.run!;
    expect(outcome.violations[0]!.evidence).toMatchObject({ type: 'web/serial', finalRead: {} });
    // The crash comes after every request, and is the cause all the same.
    expect(counterexampleOf(outcome)!.steps).toContainEqual(
      expect.objectContaining({ event: expect.objectContaining({ type: 'kill', host: 'posts' }) }),
    );
  });

  test('passes with a field that varies by itself, and says that it was not compared', async () => {
    const { verdict, outcomes } = await runOrSweep(bookings, withBugs(shop, 'took'));
    expect(verdict).toBe('passed');
    expect(resultsOf(outcomes[0]!).notCompared).toContainEqual({
      reason: 'varying',
      path: ['list', 'took'],
    });
  });
});

test('the requests of a function pass if the service is correct', async () => {
  expect(await verdictOf(withBugs(visitor, '', isRelease ? {} : { rounds: 1 }), repetitions(3))).toBe(
    'passed',
  );
});

test('the requests of a function find a race', async () => {
  expect((await found(withBugs(visitor, 'unlocked', { rounds: 1 }))).rows).not.toEqual([]);
});

describe('a transfer between two accounts in a store', () => {
  const transfers = (mode: string) =>
    ({
      machines: {
        api: { run: path('fixtures/transfers.js'), args: [mode] },
        store: { run: path('fixtures/transfers.js'), args: ['store'] },
      },
      workload: {
        model: 'self',
        clients: 1,
        rounds: 3,
        requests: { move: 'POST http://api:8080/' },
        observe: ['GET http://store:8080/'],
      },
      nemesis: { faults: ['kill'], targets: [['api']], every: '2s', lasts: '100ms' },
    }) as unknown as ScenarioValue;

  // With one client no writes overlap, which a sweep would otherwise demand.
  const crashing = (mode: string) => ({ ...transfers(mode), atLeast: { operations: 0 } });
  const crashOnce = (mode: string) => {
    const { nemesis: _, ...steady } = crashing(mode);
    return runOnly(fault('move', { by: 'kill', after: 1 }), steady);
  };

  test('is torn by a crash between its two writes', async () => {
    const { rows } = evidenceIn(await crashOnce('two-writes'));
    expect(rows.map(({ operation }) => operation.type)).toContain('info');
  });

  // The store keeps its data in memory, so nothing shows whether that state is a stage of the usual course.
  test('ends in a state that a sweep finds, and leaves for the user to judge', async () => {
    expect(await sweepOf(crashing('two-writes'))).toMatchObject({
      verdict: 'inconclusive',
      reasons: [{ type: 'web/open-end-states' }],
    });
  });

  test('may be lost or complete if it is one write', async () => {
    const { verdict } = await (isRelease ? sweepOf(crashing('one-write')) : crashOnce('one-write'));
    expect(verdict).toBe('passed');
  });

  test('proves nothing if no response shows any data', async () => {
    const scenario = transfers('two-writes');
    const blind = { machines: scenario.machines, workload: { ...scenario.workload, observe: undefined } };
    expect(
      (await check(blind as ScenarioValue, { seeds: 1, jobs: 0, ...onceUnlessRelease })).reasons,
    ).toMatchObject([{ type: 'web/never-worked' }]);
  });
});

describe('a protocol that is its own model', () => {
  const scenario = (protocol: string): ScenarioValue => ({
    protocol,
    duration: '3s',
    recovery: '2s',
    workload: { type: 'kv', model: 'self' },
  });

  test('passes if it is linearizable, also with faults', async () => {
    expect(
      await verdictOf({ ...scenario('raft'), nemesis: { every: '1s', lasts: '500ms' } }, repetitions(5)),
    ).toBe('passed');
  });

  test('fails if it loses updates', async () => {
    const counter = {
      protocol: path('fixtures/counter.ts'),
      workload: { type: 'increments', model: 'self' },
    };
    expect((await found(counter)).rows.length).toBeGreaterThan(1);
  });

  test('fails if only the calls that a machine records as effects are wrong', async () => {
    const workload = { type: 'increments', model: 'self', ignore: ['increment'] };
    const { changes } = await found({ protocol: path('fixtures/counter.ts'), workload } as ScenarioValue);
    expect(changes).toMatchObject([{ place: 'n1', observed: { invoice: 'for 1' } }]);
  });
});

describe('a mistake that only a response shows is reported before any seed runs', () => {
  const problemOf = (assignment: string) =>
    check(shop, { seeds: 1, jobs: 0, set: [assignment] }).then(
      () => undefined,
      ({ problems }: ScenarioError) => problems[0],
    );

  test('a login that fails, with its line', async () => {
    expect(await problemOf('workload.login[0].form.password=wrong')).toMatchObject({
      file: shop,
      line: 14,
      message: expect.stringContaining('401'),
    });
  });

  test('a capture that matches nothing', async () => {
    expect(await problemOf('workload.requests.book.request=GET /bookings')).toMatchObject({
      file: shop,
      line: 21,
      message: expect.stringContaining('$.id'),
    });
  });

  test('a port at which nothing listens', async () => {
    expect(await problemOf('workload.target=http://shop:80')).toMatchObject({
      file: '--set workload.target',
    });
  });
});
