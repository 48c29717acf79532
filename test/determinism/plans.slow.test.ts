/** The law of plans: a run and its plan have the same history and the same verdict, whatever the workload and the strategy. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { catalogue } from '../../scenarios/catalogue.ts';
import { ParsedArgs } from '../../sim/cli/command.ts';
import { maelstromTest } from '../../sim/cli/maelstrom/maelstrom.ts';
import { formatScenario as maelstromScenario, workloadNames } from '../../sim/cli/maelstrom/scenario.ts';
import { formatScenario, parseScenario } from '../../sim/engine/index.ts';
import { firstDifference, planOf } from '../../sim/engine/run/plan.ts';
import { calledFunctions } from '../../sim/engine/scenario/called-functions.ts';
import { faultKinds, faultPages } from '../../sim/engine/scenario/faults/kinds.ts';
import { runGuarded } from '../../sim/sandbox/harness/guarded.ts';
import { loadScenario } from '../load.ts';
import { forRelease, isRelease, repetitions } from '../release.ts';
import { expectLaw, loaded, seedsOfStrategies } from './plan-law.ts';
import { root } from './runs.ts';

const someSeeds = (count: number): string[] =>
  Array.from({ length: isRelease ? 4 * count : count }, (_, at) => `${at + 1}`);

/** Clients that are killed, paused and slowed down, or whose clocks are wrong, are the hardest to replay. */
const againstClients = {
  faults: ['kill', 'pause', 'slow', 'clock', 'packet'],
  targets: ['one-client'],
  every: '60ms',
  lasts: '200ms',
};

/** The workloads that some built-in protocol serves, each with the first such protocol. */
const ofProtocols = [...catalogue.workloads.values()].flatMap((workload) => {
  const protocol = [...catalogue.protocols.values()].find(
    (candidate) => workload.needs.of(candidate) !== undefined,
  );
  return protocol === undefined || workload.operations?.length === 0
    ? []
    : { type: workload.name, protocol: protocol.name, workload };
});

/** A release has all workloads. The tests of shrinking repeat the plans of further ones. */
const sample = new Set(['kv', 'lock', 'mutex', 'cache', 'transfer', 'txn', 'lin-kv', 'broadcast']);
const isTried = (workload: string) => isRelease || sample.has(workload);

describe.each(ofProtocols.filter(({ type }) => isTried(type)))(
  'the workload $type',
  ({ type, protocol, workload }) => {
    // A release tries every strategy everywhere, and otherwise two cheap workloads do.
    if (isRelease || type === 'cache' || type === 'lock')
      test('with the strategies of a sweep', async () => {
        const subject = await loaded({ protocol, workload: { type } });
        await expectLaw(subject, seedsOfStrategies(subject.scenario));
      });

    test('with faults of the clients', async () => {
      const options = 'concurrency' in workload.options ? { concurrency: 3 } : {};
      const scenario = {
        protocol,
        duration: '1500ms',
        recovery: '3s',
        nemesis: againstClients,
        workload: { type, clients: 2, rate: 30, ...options },
      };
      await expectLaw(await loaded(scenario), someSeeds(1));
    });
  },
);

test('the workload lock, whose holders outstay their leases', async () => {
  const workload = { type: 'lock', overstay: 60, ttlMax: '200ms', asking: true };
  const scenario = { protocol: 'locks/single-node', duration: '3s', nemesis: againstClients, workload };
  // With seed 4, a slow client sleeps for no time between two operations.
  await expectLaw(await loaded(scenario), someSeeds(4));
});

test('priorities change at the same times, although a warm-up has made the run longer than its scenario', async () => {
  const { protocol } = ofProtocols.find(({ type }) => type === 'events')!;
  const workload = { type: 'events', clients: 2, rate: 60 };
  const scenario = { protocol, duration: '1500ms', recovery: '3s', nemesis: againstClients, workload };
  await expectLaw(await loaded(scenario), ['3+priorities']);
});

/** Raft reads no wall clock, resolves no names and has no chores. */
const withoutEffect = ['clock', 'dns', 'chore'];
/** Other tests in this file repeat these kinds. */
const repeatedElsewhere = isRelease ? [] : ['kill', 'partition', 'pause', 'slow', 'packet'];

test.each(faultKinds.filter((kind) => ![...withoutEffect, ...repeatedElsewhere].includes(kind)))(
  'a fault of the kind %s without a time',
  async (kind) => {
    const { at: _, ...fault } = parse(faultPages.get(kind)!.examples[0]!);
    const workload = { rate: 20 };
    const subject = await loaded({ protocol: 'raft', spares: 2, duration: '2s', workload, faults: [fault] });
    await expectLaw(subject, someSeeds(repetitions(kind === 'kill' ? 12 : 3)));
  },
);

test('a plan is the same run after it has been written to a file', async () => {
  const workload = { type: 'lock', overstay: 60, ttlMax: '200ms' };
  const { scenario } = await loaded({
    protocol: 'locks/single-node',
    duration: '3s',
    faults: [],
    workload,
  });
  const original = await runGuarded(scenario, '1', catalogue, { record: 'full' });
  const text = formatScenario(planOf(scenario, original), catalogue);
  expect([/group: \d/.test(text), text.includes('(idle)')]).toEqual([true, true]);
  const parsed = parseScenario(text, { file: 'plan.yaml', catalogue });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  expect(
    firstDifference(original, await runGuarded(parsed.scenario, '1', catalogue, { record: 'full' })),
  ).toBeUndefined();
});

const programs = {
  duration: '2s',
  recovery: '1s',
  nemesis: { ...againstClients, targets: ['one', 'one-client'], every: '150ms' },
};

describe('exported functions', () => {
  const fixture = (name: string) => `${root}test/programs/functions/fixtures/${name}.js`;
  const servers: Readonly<Record<string, string>> = {
    kv: 'local',
    mutex: 'local',
    txn: 'optimistic-store',
    events: 'streams',
  };

  test.each(Object.keys(calledFunctions).filter(isTried))('%s', async (type) => {
    const machines = { n: { run: fixture(servers[type] ?? 'families') } };
    const workload = { type, clients: 2, rate: 20, ...(type === 'txn' && { isolation: 'serializable' }) };
    const subject = await loaded({ ...programs, machines, workload });
    await expectLaw(subject, someSeeds(2));
  });

  test('of a cluster, with faults that have no time', async () => {
    const machines = { n: { run: fixture('replica'), count: 3 } };
    const faults = [{ kill: 'one', for: '1s' }, { partition: 'halves' }];
    await expectLaw(await loaded({ machines, workload: { type: 'kv' }, faults }), someSeeds(2));
  });

  test('of a cluster, with the strategies of a sweep', async () => {
    const subject = await loaded({
      machines: { n: { run: fixture('replica'), count: 3 } },
      workload: { type: 'kv' },
    });
    await expectLaw(
      subject,
      seedsOfStrategies(subject.scenario).filter((_, at) => at % 3 === 1),
    );
  });
});

describe('HTTP', () => {
  const fixture = (name: string) => `${root}test/http/fixtures/${name}`;
  const shop = { machines: { shop: fixture('shop.js') }, target: 'http://shop:8080' };
  const book = {
    request: 'POST /shows/{show}/bookings',
    headers: { 'idempotency-key': '{uuid}' },
    capture: { booking: '$.id' },
    retries: 1,
  };
  const listed = {
    headers: { authorization: 'Bearer {token}' },
    setup: [{ request: 'POST /shows', json: { seats: 5 }, capture: { show: '$.id' } }],
    login: [
      {
        request: 'POST /login',
        form: { name: '{client}', password: 'secret' },
        capture: { token: '$.token' },
      },
    ],
    requests: { book, cancel: 'DELETE /bookings/{booking}', list: 'GET /bookings' },
  };
  const expiring = {
    machines: { api: { run: fixture('sessions.js'), env: { TTL: 1 } } },
    target: 'http://api:3000',
  };
  const store = {
    machines: { n: { run: fixture('leader.js'), count: 3, env: { AWAY: 'unavailable' } } },
    target: 'http://n:8080',
  };

  test.each([
    ['requests that capture values', shop, listed],
    ...forRelease(['a function', shop, { run: fixture('visitor.ts') }]),
    ['a function that sends requests side by side', shop, { run: fixture('hasty-visitor.ts') }],
    ['a function whose session expires', expiring, { run: fixture('sessions-client.js') }],
    ['a key-value store', store, { model: 'kv', requests: { put: 'PUT /{key} {value}', get: 'GET /{key}' } }],
  ])('%s', async (_, { machines, target }, workload) => {
    const subject = await loaded({
      ...programs,
      machines,
      workload: { target, clients: 2, rate: 6, ...workload },
    });
    await expectLaw(
      subject,
      someSeeds(1).map((seed) => `${seed}+events`),
    );
  });
});

describe('Maelstrom', () => {
  const folder = mkdtempSync(join(tmpdir(), 'skerry-plans-'));
  afterAll(() => rmSync(folder, { recursive: true }));

  test.each(workloadNames.filter(isTried))('%s', async (name) => {
    const [bin, file] = [join(folder, `${name}.cjs`), join(folder, `${name}.yaml`)];
    writeFileSync(
      bin,
      `require(${JSON.stringify(`${root}test/programs/process/fixtures/alone.cjs`)})('${name}');`,
    );
    const flags = { 'time-limit': '2', rate: '20', 'node-count': '1', concurrency: '3' };
    const values = new Map(Object.entries(flags).map(([flag, value]) => [flag, [value]]));
    writeFileSync(file, maelstromScenario(name, bin, file, new ParsedArgs(maelstromTest, [], values)));
    const loading = await loadScenario(file, { set: [`nemesis=${JSON.stringify(againstClients)}`] });
    if (!loading.ok) throw new Error(JSON.stringify(loading.problems));
    await expectLaw(loading.loaded, someSeeds(1));
  });
});

test('every workload is covered', () => {
  const covered = [
    ...ofProtocols.map(({ type }) => type),
    ...Object.keys(calledFunctions),
    ...workloadNames,
    'http',
    'none',
  ];
  expect([...catalogue.workloads.keys()].filter((name) => !covered.includes(name))).toEqual([]);
});
