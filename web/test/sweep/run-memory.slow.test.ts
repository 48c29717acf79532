/** A failure costs as few runs as possible, and its file still has the replies of all that it rests on. */

import { join } from 'node:path';
import { expect, test } from 'vitest';
import { asShrunk } from '../../../sim/engine/search/shrink/shrunk.ts';
import type { ScenarioValue } from '../../../sim/main.ts';
import { runGuarded } from '../../../sim/sandbox/harness/guarded.ts';
import type { Loaded } from '../../../sim/sweep/load/load.ts';
import { runFully } from '../../../sim/sweep/runner/one-run.ts';
import { callingThread } from '../../../sim/sweep/runner/perform.ts';
import { withReplies } from '../../../sim/sweep/runner/recorded-replies.ts';
import { sweep } from '../../../sim/sweep/runner/sweep.ts';
import { WorkerPool } from '../../../sim/sweep/runner/worker-pool.ts';
import { loadCatalogue, loadInput } from '../../../test/load.ts';
import { hasServers, withoutServers } from '../../../test/programs/databases/servers.ts';
import { projectOf } from '../../../test/programs/process/projects.ts';
import { resultsOf } from '../../races/results.ts';

const losesUpdates = `
  import { once } from 'node:events';
  import { createServer } from 'node:http';
  import { connect } from 'node:net';
  import { setTimeout as sleep } from 'node:timers/promises';
  async function ask(command) {
    const socket = connect(6379, 'cache');
    socket.write(command + '\\r\\n');
    const [reply] = await once(socket, 'data');
    socket.destroy();
    return Number(String(reply).slice(1));
  }
  createServer(async (_, response) => {
    const isFree = (await ask('EXISTS seat')) === 0;
    await sleep(200);
    await ask(isFree ? 'SET seat 1' : 'DEL seat');
    response.end(JSON.stringify({ isFree }));
  }).listen(80);`;

async function load(program: string, others: object, workload: object): Promise<Loaded> {
  const api = join(projectOf({ 'main.mjs': program }), 'main.mjs');
  return (await loadInput({ machines: { api, ...others }, workload } as ScenarioValue, {})).loaded;
}

test.skipIf(!hasServers)(
  `the record and the replies of a confirmed race take no further run (${withoutServers})`,
  async () => {
    const workload = { model: 'self', requests: { toggle: 'POST http://api/' } };
    const given = await load(losesUpdates, { cache: { service: 'redis' } }, workload);
    let builds = 0;
    const roles = new Map(given.catalogue.roles).set('cache', (spec) => {
      builds += 1;
      return given.catalogue.roles!.get('cache')!(spec);
    });
    const loaded = { ...given, catalogue: { ...given.catalogue, roles } };
    const options = { pool: callingThread };
    const outcome = (await sweep(loaded, { seeds: ['1'], ...options })).outcomes[0]!;
    expect(outcome.violations[0]?.check).toBe('serial-equivalence');

    builds = 0;
    const scenario = Object.values(resultsOf(outcome).scripts!)[0]!;
    const shrunk = asShrunk(scenario, outcome, await runFully({ ...loaded, scenario }, '1', options))!;
    const services = await withReplies(loaded, { outcome, shrunk }, options);
    expect(builds).toBe(0);

    const { catalogue } = await loadCatalogue(loaded.scenario, {
      module: loaded.module,
      recorded: { cache: { ...services!.cache!, version: 'a Redis that is not installed' } },
    });
    expect((await runGuarded(scenario, '1', catalogue)).violations).toEqual(outcome.violations);
  },
);

test('a worker keeps what it remembers while it runs variants of a scenario', async () => {
  const loaded = await load(`throw new Error('broken');`, {}, { clients: 1 });
  await using pool = new WorkerPool();
  const { wallMs } = await runFully(loaded, '1', { pool });
  await runFully({ ...loaded, scenario: { ...loaded.scenario, recoveryUs: 0 } }, '1', { pool });
  expect((await runFully(loaded, '1', { pool })).wallMs).toBe(wallMs);
});

test('a first seed that fails is recorded when it is repeated, also while a sweep looks for near misses', async () => {
  const loaded = await load(`throw new Error('broken');`, {}, { clients: 1 });
  let builds = 0;
  const roles = new Map(loaded.catalogue.roles).set('api', (spec) => {
    builds += 1;
    return loaded.catalogue.roles!.get('api')!(spec);
  });
  const counting = { ...loaded, catalogue: { ...loaded.catalogue, roles } };
  await sweep(counting, { seeds: ['2'], branches: true, pool: callingThread });
  expect(builds).toBeGreaterThan(0);
  builds = 0;
  await runFully(counting, '2', { pool: callingThread });
  expect(builds).toBe(0);
});
