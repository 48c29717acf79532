/** Bugs that take more than two requests, in small services without a database. Each is tried with and without its defect. */

import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { coveredLines } from '../../../reports/words/covered.ts';
import { writeScenario } from '../../../sim/engine/index.ts';
import { check, type ScenarioValue } from '../../../sim/main.ts';
import { loadInput } from '../../../sim/testing/input.ts';
import { withPremiseOf } from '../../../sim/web/races/premise.ts';
import { projectOf } from '../../programs/process/projects.ts';
import { isRelease, releaseTest } from '../../release.ts';

/** The handler returns a status. In both pieces of code, `bug` says whether to have the defect. */
function scenarioOf(
  handler: string,
  hasBug: boolean,
  { start = '', api = {}, more = {}, workload = {} } = {},
) {
  const main = `
    import * as fs from 'node:fs/promises';
    import { createServer } from 'node:http';
    import { setTimeout as sleep } from 'node:timers/promises';
    const bug = ${hasBug};
    let count = 0;
    ${start}
    async function handle({ method, url, headers }, response) { ${handler} }
    createServer(async (request, response) => response.writeHead(await handle(request, response)).end()).listen(80);`;
  const run = join(projectOf({ 'main.mjs': main }), 'main.mjs');
  const requests = { send: { request: 'POST /', status: 200 }, ...more };
  return {
    machines: { api: { run, ...api } },
    workload: { model: 'self', target: 'http://api', requests, ...workload },
  } as ScenarioValue;
}

const sweepOf = (scenario: ScenarioValue) => check(scenario, { seeds: 1, bail: true, twice: false, jobs: 0 });

const semaphore = `
  const queue = [];
  async function entered(work) {
    if (count++ >= 4) await new Promise((resolve) => queue.push(resolve));
    try { return await work(); } finally { count -= 1; queue.shift()?.(); }
  }`;
const shared = { count: 2, disk: 'shared' };

type Case = [title: string, handler: string, report: RegExp, options?: Parameters<typeof scenarioOf>[2]];

const cases: Case[] = [
  [
    'a limit of 100',
    'if (count >= 100) return 409; if (!bug) count += 1; await sleep(5); if (bug) count += 1; return 200;',
    /of three POST \/ at once, 3 got 200; one at a time, 1 does.*and 98 more like it/s,
  ],
  [
    'a rate limit on a read',
    `if (method === 'POST') return 200; if (count >= 15) return 429;
     if (!bug) count += 1; await sleep(5); if (bug) count += 1; return 200;`,
    /of three GET \/ at once, 3 got 200; one at a time, 1 does/,
    { more: { search: 'GET /' } },
  ],
  [
    'a limiter that loses a slot with each refusal',
    'if (count >= 18) { if (bug) count += 1; return 429; } count += 1; await sleep(20); count -= 1; return 200;',
    /Endless refusal: after 20 POST \/ ran at the same time, \d times over/,
  ],
  [
    'a limiter that loses a slot when a client hangs up',
    `if (count >= 3) return 503; count += 1; response.on(bug ? 'finish' : 'close', () => (count -= 1)); await sleep(40); return 200;`,
    /Endless refusal: after a client hung up during POST \/, 3 times over/,
  ],
  [
    'a ban that ends after an hour',
    `if (count > 0) { if (!bug) setTimeout(() => (count = 0), 3_600_000); count += 1; return 429; }
     count += 1; await sleep(20); count -= 1; return 200;`,
    /Endless refusal: after two POST \/ ran at the same time, POST \/ still got 429 when the service had been idle for 25 hours/,
  ],
  [
    'a limiter behind a rate limit',
    `if (++sent > 10) return 429; if (count >= 4) { if (bug) count += 1; return 429; }
     count += 1; await sleep(20); count -= 1; return 200;`,
    /Endless refusal: after 20 POST \/ ran at the same time/,
    { start: 'let sent = 0; setInterval(() => (sent = 0), 60_000);' },
  ],
  [
    'a limiter behind a login that lasts eight seconds',
    `if (url === '/login') return response.setHeader('set-cookie', 'until=' + (Date.now() + 8_000)) && 200;
     if (Date.now() > headers.cookie.slice(6)) return 401;
     if (count >= 4) { if (bug) count += 1; return 429; } count += 1; await sleep(20); count -= 1; return 200;`,
    /Endless refusal: after 20 POST \/ ran at the same time, POST \/ still got 429 when the service had been idle for 25 hours/,
    { workload: { login: ['POST /login'] } },
  ],
  [
    'a limit of 60 behind a rate limit',
    `if (++sent > 40) return 429; if (count >= 60) return 409;
     if (!bug) count += 1; await sleep(5); if (bug) count += 1; return 200;`,
    /of three POST \/ at once, 3 got 200; one at a time, 1 does.*and 58 more like it/s,
    { start: 'let sent = 0; setInterval(() => (sent = 0), 60_000);' },
  ],
  [
    'a service that a burst leaves broken',
    'if (count >= 8) { if (bug) count += 1; return 500; } count += 1; await sleep(20); count -= 1; return 200;',
    /Endless refusal: after 20 POST \/ ran at the same time, POST \/ still got 500/,
  ],
  [
    'a semaphore that a request enters twice',
    'return entered(async () => {\nawait sleep(5);\nreturn bug ? entered(() => 200) : 200; });',
    /Hang: in a burst of POST \/, all requests wait within api.*waits here: \S*main\.mjs:\d+/s,
    { start: semaphore },
  ],
  [
    'the same, if requests give up after a second',
    'return Promise.race([sleep(1_000, 503), entered(async () => { await sleep(300); return bug ? entered(() => 200) : 200; })]);',
    /Hang: in a burst of POST \/, all requests wait within api/,
    { start: semaphore },
  ],
  [
    'a queue that answers 503 when a request has waited too long',
    `if (method === 'GET') return fs.readFile('/orders').then(() => 200);
     let isLate = false;
     const done = entered(async () => { if (isLate && !bug) return; isLate = undefined; await fs.appendFile('/orders', 'x'); await sleep(100); return 200; });
     await Promise.race([done, sleep(250)]);
     if (isLate === undefined) return done;
     isLate = true;
     return 503;`,
    /after 20 POST \/ ran at the same time, api\/orders had/,
    { start: `${semaphore}; await fs.writeFile('/orders', '');`, more: { list: 'GET /' } },
  ],
  [
    'a seed that replicas write when they start',
    'return 200;',
    /Start-up race: after api1 and api2 started together, shared\/seeds had.*A: start-up of api1 +│ B: start-up of api2/s,
    {
      api: shared,
      start: `await sleep(6_000);
              const isFirst = bug ? await fs.access('/done').then(() => false, () => true) : await fs.mkdir('/lock').then(() => true, () => false);
              if (isFirst) { await fs.appendFile('/seeds', 'x'); await fs.writeFile('/done', ''); }`,
    },
  ],
  [
    'a seed that is written a second after listening',
    'return 200;',
    /Start-up race: after api1 and api2 started together, shared\/seeds had/,
    {
      api: shared,
      start: `await fs.writeFile('/started', '');
              sleep(1_000).then(() => (bug ? fs.readFile('/seeds').then(() => false, () => true) : fs.mkdir('/lock').then(() => true, () => false)))
                .then((isFirst) => isFirst && fs.appendFile('/seeds', 'x'));`,
    },
  ],
  [
    'a replica that has lost a race at its start',
    'return isBroken ? 500 : 200;',
    /Start-up race: after api1 and api2 started together, POST \/ returned 500/,
    {
      api: shared,
      start: `const isBroken = await fs.access('/data').catch(() => fs.mkdir('/data')).then(() => false, () => bug);`,
    },
  ],
];

const oneOfEachKind = [
  'a limit of 100',
  'a limiter that loses a slot with each refusal',
  'a semaphore that a request enters twice',
  'a seed that replicas write when they start',
];

describe.each(cases.filter(([title]) => isRelease || oneOfEachKind.includes(title)))(
  '%s',
  (_, handler, report, options) => {
    test('fails with its defect', async () => {
      expect(
        (await sweepOf(scenarioOf(handler, true, options))).text.replace(/\n +(?=[a-z\d])/g, ' '),
      ).toMatch(report);
    });

    test('passes without it', async () => {
      expect(await sweepOf(scenarioOf(handler, false, options))).toMatchObject({
        verdict: 'passed',
        findings: [],
      });
    });
  },
);

test('a pass lists its bursts, its start-ups and the limits that it has not reached', async () => {
  const handler = 'await sleep(5); return ++count > 500 ? 429 : 200;';
  const { outcomes } = await sweepOf(scenarioOf(handler, false, { api: { count: 2 } }));
  const scenario = { machines: {}, faults: [], workload: {} };
  expect(coveredLines({ sweep: { outcomes }, scenario, findings: [] } as never).slice(1, 3)).toEqual([
    'also tried: bursts of 20 for 1 request, and the recovery from them; the start-up of api (it writes nothing)',
    expect.stringContaining('after a write; limits that 110 requests did not reach (send);'),
  ]);
});

test.each([
  ['a concurrency limit', 'passed', 'count -= 1;'],
  ['a rate limit', 'inconclusive', ''],
])('a write that only meets %s is %s', async (_, verdict, release) => {
  const handler = `if (count >= 15) return 429; count += 1; await sleep(20); ${release} return 200;`;
  expect((await sweepOf(scenarioOf(handler, false, { more: { send: 'POST /' } }))).verdict).toBe(verdict);
});

releaseTest('a session that ends during a collision is no race', async () => {
  const handler = `if (url === '/login') return response.setHeader('set-cookie', 'until=' + (Date.now() + 3_000)) && 200;
    if (Date.now() > headers.cookie.slice(6)) return 401; await sleep(200); return 200;`;
  const { verdict, outcomes } = await sweepOf(
    scenarioOf(handler, false, { workload: { login: ['POST /login'] } }),
  );
  expect(verdict).toBe('passed');
  expect(outcomes[0]!.methodResults!.notCompared).toContainEqual({ reason: 'expired', path: ['send'] });
});

releaseTest('it does not matter which replica has won what when they start', async () => {
  const start = `const claim = (file) => fs.writeFile(file, os.hostname(), { flag: 'wx' }).catch(() => {});
    const os = await import('node:os'); await claim('/migrated'); await claim('/leader');`;
  expect(await sweepOf(scenarioOf('return 200;', false, { start, api: shared }))).toMatchObject({
    verdict: 'passed',
    findings: [],
  });
});

for (const [title, index] of [
  ['a burst and its retry', 2],
  ['a start-up', -2],
] as const)
  releaseTest(`the failure file of ${title} fails as a regression test until the bug is fixed`, async () => {
    const [, handler, , options] = cases.at(index)!;
    const [broken, fixed] = [true, false].map((hasBug) => scenarioOf(handler, hasBug, options));
    const { shrunk } = (await sweepOf(broken!)).failure!;
    const written = writeScenario(
      withPremiseOf(shrunk!.scenario, shrunk!.outcome.violations[0]!),
      (await loadInput(broken!, {})).loaded.catalogue,
    ) as ScenarioValue;
    const verdictWith = async ({ machines }: ScenarioValue) =>
      (await check({ ...written, machines }, { jobs: 0, twice: false })).verdict;
    expect([await verdictWith(broken!), await verdictWith(fixed!)]).toEqual(['failed', 'passed']);
  });
