/** The bench in memory must show what the real one does. Both play the same experiments on a small service with Redis. */

import { describe, expect, test } from 'vitest';
import { runOnce } from '../../../sim/engine/run/run.ts';
import { plainSeed } from '../../../sim/engine/run/strategy.ts';
import type { Interruption } from '../../../sim/engine/scenario/interruption.ts';
import type { ScenarioValue } from '../../../sim/main.ts';
import { makePump } from '../../../sim/sandbox/guards/pump.ts';
import { loadInput } from '../../../test/load.ts';
import { hasServers, withoutServers } from '../../../test/programs/databases/servers.ts';
import { projectOf } from '../../../test/programs/process/projects.ts';
import type { ClientMove, Experiment, Round } from '../../races/experiment.ts';
import { sequenceOf } from '../../races/experiment.ts';
import { Lab } from '../../races/lab/lab.ts';
import type { Call, Observed } from '../../races/observation.ts';
import { callsOf, statusOf } from '../../races/observation.ts';
import { testedSystem } from '../../races/run.ts';
import { steadyScenario, type TestedSystem } from '../../races/system.ts';
import { read, type Service, type Steps, sleep, spawn, write } from './memory/steps.ts';
import { systemOf } from './memory/sweep.ts';

const program = `
  import { once } from 'node:events';
  import { createServer } from 'node:http';
  import { connect } from 'node:net';
  import { setTimeout as sleep } from 'node:timers/promises';
  async function ask(command) {
    const socket = connect(6379, 'cache');
    socket.write(command + '\\r\\n');
    const [reply] = await once(socket, 'data');
    socket.destroy();
    return Number(String(reply).split('\\r\\n')[1]);
  }
  async function count(key) {
    const old = await ask('GET ' + key);
    await ask('SET ' + key + ' ' + (old + 1));
    return old + 1;
  }
  let [visits, cached] = [0, { untilMs: 0 }];
  const handlers = {
    add: async () => [await count('left'), await count('right')],
    visit: () => (visits += 1),
    lock: () => ask('SET lock 1 PX 90000').then(() => 1),
    queue: () => ask('SET job 1').then(() => 1),
    async show() {
      if (Date.now() >= cached.untilMs) cached = { left: await ask('GET left'), untilMs: Date.now() + 900 };
      return cached.left;
    },
  };
  await count('starts');
  createServer(async ({ url }, response) => response.end(JSON.stringify(await handlers[url.slice(1)]()))).listen(80);
  for (; ; await sleep(500)) if ((await ask('GET job')) === 1) await count('left').then(() => ask('SET job 2'));`;

const twin: Service = ({ nowMs }) => {
  let [visits, cached] = [0, { left: 0, untilMs: 0 }];
  function* count(key: string): Steps<number> {
    const old = yield* read(`cache/${key}`);
    yield* write(`cache/${key}`, old + 1);
    return old + 1;
  }
  function* work(): Steps {
    for (; ; yield* sleep(500)) {
      if ((yield* read('cache/job')) !== 1) continue;
      yield* count('left');
      yield* write('cache/job', 2);
    }
  }
  return {
    *start() {
      yield* count('starts');
      yield* spawn(work());
    },
    handlers: {
      *add() {
        return [200, [yield* count('left'), yield* count('right')]];
      },
      visit: () => [200, ++visits],
      *lock() {
        yield* write('cache/lock', 1, 90_000);
        return [200, 1];
      },
      *queue() {
        yield* write('cache/job', 1);
        return [200, 1];
      },
      *show() {
        if (nowMs() >= cached.untilMs) cached = { left: yield* read('cache/left'), untilMs: nowMs() + 900 };
        return [200, cached.left];
      },
    },
  };
};

const requests = {
  ...Object.fromEntries(['add', 'visit', 'lock', 'queue'].map((f) => [f, `POST /${f}`])),
  show: { request: 'GET /show', stale: '1s' },
};

async function realSystem(count: number): Promise<TestedSystem> {
  const api = { run: `${projectOf({ 'main.mjs': program })}/main.mjs`, count };
  const workload = { model: 'self', target: 'http://api', requests };
  const value = { machines: { api, cache: { service: 'redis' } }, workload };
  const { scenario, catalogue } = (await loadInput(value as ScenarioValue, {})).loaded;
  const pump = await makePump();
  return testedSystem(steadyScenario(scenario), catalogue, {
    announce() {},
    launch: async (steady, seed, driver, watch) =>
      (await runOnce(steady, plainSeed(seed), catalogue, pump, { driver, watch })).outcome,
  });
}

const move = (f: string, client = 'c1', interrupt?: Interruption, value = {}): ClientMove => ({
  client,
  f,
  value: { label: `${client}.${f}`, ...value },
  ...(interrupt && { interrupt }),
});
const experimentOf = (round: Round, more = {}): Experiment => ({ ...sequenceOf([round]), ...more });

const gistOfCall = (call: Call) => ({
  status: statusOf(call),
  type: call.operation.type,
  output: call.operation.output,
  fault: call.fault?.by,
  isInstant: call.isInstant,
  accesses: call.readWriteSet
    .filter(({ reads }) => !reads.includes('cache/job'))
    .map(({ writes, reads, committedUs }) => (committedUs === undefined ? `r ${reads}` : `w ${writes}`)),
});

/** All that the judge looks at, without the times. */
const gistOf = (seen: Observed) => ({
  calls: seen.calls.map((call) => call && gistOfCall(call)),
  probes: seen.probes.map(gistOfCall),
  earlier: seen.earlier.map(gistOfCall),
  changes: seen.changes.map(({ lifetimeMs, ...change }) => ({
    ...change,
    lifetimeS: lifetimeMs && Math.round(lifetimeMs / 1000),
  })),
});

/** Who has made each access, in the order of time. */
const turnsOf = (seen: Observed): string =>
  callsOf(seen)
    .flatMap(({ readWriteSet }, index) => readWriteSet.map(({ atUs }) => ({ atUs, index })))
    .sort((left, right) => left.atUs - right.atUs)
    .map(({ index }) => index)
    .join('');

async function playRequests(lab: Lab) {
  const gist = async (...how: Parameters<Lab['observe']>) => gistOf(await lab.observe(...how));
  const [add, other, visit] = [move('add'), move('add', 'c2'), move('visit')];
  const held = await lab.observe(experimentOf([move('add', 'c1', { by: 'others', after: 3 }), other]));
  const inStep = await lab.observe(
    experimentOf([add, other].map(({ f, client }) => move(f, client, { by: 'others' }))),
  );
  const meeting = { kind: 'worker', places: ['cache/job', 'cache/left'], settleUs: 2e6 };
  return {
    held: { ...gistOf(held), turns: turnsOf(held) },
    inStep: gistOf(inStep),
    inTurn: await gist(experimentOf([add, other]), { order: [1, 0], repetition: 1 }),
    leftOut: await gist(experimentOf([add, other], { state: [[move('add', 'c3')]] }), { order: [1] }),
    expiry: await gist(experimentOf([move('lock')])),
    memory: [await gist(experimentOf([visit])), await gist(experimentOf([visit]))],
    hangUp: await gist(experimentOf([move('add', 'c1', undefined, { hangUpMs: 3 })])),
    stale: await gist(experimentOf([add], { state: [[move('show')]], probes: [move('show', 'c2')] })),
    worker: await gist(experimentOf([move('queue'), other], { ...meeting, steps: 2 })),
    beforeWorker: await gist(experimentOf([move('queue'), other], meeting), { order: [0, 1] }),
    crash: await gist(
      experimentOf([move('add', 'c1', { by: 'kill', after: 1 })], { settleUs: 2e6, probes: [visit] }),
    ),
    retry: await lab
      .retry(add, [2e6], 0)
      .then((retried) => ({ ...retried, call: gistOfCall(retried!.call) })),
  };
}

async function playReplicas(lab: Lab) {
  const visits = ['api1', 'api2', 'api1'].map((replica, at) =>
    move('visit', `c${at + 1}`, undefined, { replica }),
  );
  const first = { client: 'api1', f: 'start-up', interrupt: { by: 'others', after: 1 } } as const;
  const startUp = experimentOf([first, { client: 'api2', f: 'start-up', delayUs: 8_000 }], {
    kind: 'start-up',
  });
  return {
    visits: gistOf(await lab.observe(experimentOf([], { probes: visits }))),
    startWriters: [...new Set(lab.startWriters)],
    together: gistOf(await lab.observe(startUp)),
    inTurn: gistOf(await lab.observe(startUp, { order: [0, 1] })),
  };
}

describe.runIf(hasServers)(`both benches (${withoutServers})`, () => {
  async function playedOnBoth<T>(count: number, play: (lab: Lab) => Promise<T>): Promise<T> {
    const real = await new Lab(await realSystem(count), '1').during(play);
    expect(await new Lab(systemOf(twin, { count, hasServers: true, requests }), '1').during(play)).toEqual(
      real,
    );
    return real;
  }

  test('hold, undo, wait, meet a worker and crash alike', async () => {
    const { held, memory, worker, crash } = await playedOnBoth(1, playRequests);
    expect(held.turns).toBe('00011110');
    expect(memory.map(({ calls }) => calls[0]!.output)).toEqual([1, 2]);
    expect(worker.changes).toContainEqual(
      expect.objectContaining({ place: 'cache/left', after: { value: '1' } }),
    );
    expect(crash).toMatchObject({ calls: [{ fault: 'kill' }], probes: [{ output: 1 }] });
  });

  test('reach replicas and start them alike', async () => {
    const { visits, together, inTurn } = await playedOnBoth(2, playReplicas);
    expect(visits.probes.map(({ output }) => output)).toEqual([1, 1, 2]);
    expect([together, inTurn].map(({ changes }) => changes[0]!.after)).toEqual([
      { value: '1' },
      { value: '2' },
    ]);
  });
});
