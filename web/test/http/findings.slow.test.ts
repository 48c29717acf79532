/** How races on state in memory are told apart, ranked and kept. */

import { expect, test } from 'vitest';
import type { ScenarioValue } from '../../../sim/main.ts';
import { projectOf } from '../../../test/programs/process/projects.ts';
import { check } from '../../../test/results.ts';
import { fault, reportOf, runOnly } from '../races/experiments.ts';

const program = `
  const sleep = require('node:timers/promises').setTimeout;
  let [count, isBusy, isCold] = [0, false, process.env.COLD];
  const actions = {
    async add() { const before = count; await sleep(10); count = before + 1; },
    async double() { const before = count; await sleep(10); count = 2 * before + 1; },
    bonus() { count += 10; },
    silent: () => new Promise(() => {}),
    async fail() { if (isBusy) return 500; isBusy = true; await sleep(10); isBusy = false; },
    async corrupt() { if (isBusy) count = -1; return actions.fail(); },
    async logout() { if (count > 0) return 404; await sleep(10); count = 1; },
    async refund() { if (count > 0) return 404; await fetch('http://other/?bonus', { method: 'POST' }); count = 1; },
  };
  const server = require('node:http').createServer(async ({ method, url }, response) => {
    if (method === 'GET') return response.end(JSON.stringify({ count }));
    if (isCold) await sleep(((isCold = false), 40));
    response.writeHead((await actions[url.slice(2)]()) ?? 200).end();
  });
  setTimeout(() => server.listen(80), process.env.COLD ? 3000 : 0);`;

/** The findings if a second action begins during the first. The later ones follow them. All actions have one route. */
async function findingsOf(
  actions: readonly string[],
  { method = 'POST', env = {}, ...more } = {},
  later: readonly string[] = [],
) {
  const run = `${projectOf({ 'api.cjs': program })}/api.cjs`;
  const requests = {
    read: 'GET /',
    ...Object.fromEntries([...actions, ...later].map((name) => [name, `${method} /?${name}`])),
  };
  const script = [
    ...actions.map((f, at) => ({ client: `c${at + 1}`, at: `${1000 + at}ms`, f })),
    ...later.map((f) => ({ client: 'c2', at: '2s', f })),
  ];
  const scenario = {
    machines: { api: { run, env }, other: run },
    network: { latency: '1ms' },
    workload: { model: 'self', target: 'http://api', requests, script },
    ...more,
  };
  // Only a sweep sorts its findings, and tries the other schedules of a regression test.
  const { findings } = await ('regression' in more || later.length > 0
    ? check(scenario as ScenarioValue, { seeds: 2, bail: true, shrink: false, twice: false, jobs: 0 })
    : reportOf(scenario as ScenarioValue));
  return findings.map(({ severity, title }) => `${severity}: ${title}`);
}

test('a race is named after the request that waits, even if others share its route', async () => {
  expect(await findingsOf(['add', 'add'])).toEqual(['data: race condition in POST / (add)']);
  expect(await findingsOf(['add', 'bonus'])).toEqual(['data: race condition in POST / (add)']);
  expect(await findingsOf(['double', 'double'])).toEqual(['data: race condition in POST / (double)']);
});

test('a hang does not hide a race of the same run, which comes first', async () => {
  expect(await findingsOf(['add', 'add'], {}, ['silent'])).toEqual([
    expect.stringMatching(/^data: /),
    expect.stringMatching(/^error: hang/),
  ]);
});

test('a server error that also leaves wrong data is a worse finding than one that does not', async () => {
  expect(await findingsOf(['fail', 'fail'])).toEqual([expect.stringMatching(/^error: /)]);
  expect(await findingsOf(['corrupt', 'corrupt'])).toEqual([expect.stringMatching(/^data: /)]);
});

test('a second success is only harmless if its method says so, whatever it is called', async () => {
  expect(await findingsOf(['logout', 'logout'])).toEqual([expect.stringMatching(/^data: /)]);
  expect(await findingsOf(['logout', 'logout'], { method: 'DELETE' })).toEqual([
    expect.stringMatching(/^warning: /),
  ]);
});

test('a second deletion that calls another program again is not harmless', async () => {
  expect(await findingsOf(['refund', 'refund'], { method: 'DELETE' })).toEqual([
    expect.stringMatching(/^data: /),
  ]);
});

test('a regression test finds its race in a program that starts after its duration, and whose first request is slow', async () => {
  const kept = { env: { COLD: '1' }, duration: '2s', regression: 'serial-equivalence' };
  expect(await findingsOf(['add', 'add'], kept)).toEqual(['data: race condition in POST / (add)']);
});

test('a worker that retries an unanswered call is blamed for it, and not the requests that queued its jobs', async () => {
  const worker = `
    const jobs = [];
    let count = 0;
    require('node:http').createServer((_, response) => response.end(void jobs.push(++count))).listen(80);
    setInterval(() => {
      for (const job of jobs.splice(0))
        fetch('http://bank/charges', { method: 'POST', body: String(job), signal: AbortSignal.timeout(200) }).catch(() => jobs.push(job));
    }, 500);`;
  const scenario = {
    machines: {
      api: `${projectOf({ 'api.cjs': worker })}/api.cjs`,
      bank: { routes: { 'POST /charges': {} }, faults: {} },
    },
    duration: '2s',
    workload: {
      model: 'self',
      requests: { order: { request: 'POST http://api/', background: true } },
    },
  };
  const unanswered = fault('order', { by: 'timeout', on: 'bank', after: 1 });
  const { findings, text } = await runOnly(unanswered, scenario as ScenarioValue);
  expect(findings).toMatchObject([{ title: 'retried background call to bank' }]);
  expect(text).toMatch(/api\.cjs:7.*Pattern: unsafe retry/s);
});
