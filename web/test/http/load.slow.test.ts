/**
 * Bugs that take more than two requests, in small programs without a database. `../races/load.slow.test.ts` has the rules of the search. These
 * tests are about what only real processes and whole reports have.
 */

import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { ScenarioValue } from '../../../sim/main.ts';
import { projectOf } from '../../../test/programs/process/projects.ts';
import type { WebScenario } from '../../races/scenario.ts';
import { burst, endlessRefusal, runOrSweep, sweepOf } from '../races/experiments.ts';

/** The handler returns a status. In both pieces of code, `bug` says whether to have the defect. */
function scenarioOf(handler: string, hasBug: boolean, { start = '', api = {}, workload = {} } = {}) {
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
  const requests = { send: { request: 'POST /', status: 200 } };
  return {
    machines: { api: { run, ...api } },
    workload: { model: 'self', target: 'http://api', requests, ...workload },
  } as ScenarioValue;
}

const semaphore = `
  const queue = [];
  async function entered(work) {
    if (count++ >= 4) await new Promise((resolve) => queue.push(resolve));
    try { return await work(); } finally { count -= 1; queue.shift()?.(); }
  }`;
const limiter = `if (count >= 4) { if (bug) count += 1; return 429; } count += 1; await sleep(20); count -= 1; return 200;`;

const unwrapped = ({ text }: { readonly text: string }) => text.replace(/\n +(?=[a-z\d])/g, ' ');

type Case = [
  title: string,
  handler: string,
  experiment: object,
  report: RegExp,
  options?: Parameters<typeof scenarioOf>[2],
];

describe.each<Case>([
  [
    'a limit of 15',
    'if (count >= 15) return 409; if (!bug) count += 1; await sleep(5); if (bug) count += 1; return 200;',
    burst('send', 3, 14),
    /of three POST \/ at once, 3 got 200; one at a time, 1 does.*and 13 more like it/s,
  ],
  [
    'a limiter behind a login that lasts eight seconds',
    `if (url === '/login') return response.setHeader('set-cookie', 'until=' + (Date.now() + 8_000)) && 200;
     if (Date.now() > headers.cookie.slice(6)) return 401; ${limiter}`,
    endlessRefusal('send', 20),
    /Endless refusal: after 20 POST \/ ran at the same time, POST \/ still got 429 when the service had been idle for \d+ hours/,
    { workload: { login: ['POST /login'] } },
  ],
  [
    'a semaphore that a request enters twice, and gives up on after a second',
    'return Promise.race([sleep(1_000, 503), entered(async () => { await sleep(300); return bug ? entered(() => 200) : 200; })]);',
    burst('send', 20),
    /Hang: in a burst of POST \/, all requests wait within api/,
    { start: semaphore },
  ],
])('%s', (_, handler, experiment, report, options) => {
  test('fails with its defect', async () => {
    expect(unwrapped(await runOrSweep(experiment, scenarioOf(handler, true, options)))).toMatch(report);
  });

  test('passes without it', async () => {
    expect(await runOrSweep(experiment, scenarioOf(handler, false, options))).toMatchObject({
      verdict: 'passed',
      findings: [],
    });
  });
});

describe('a whole sweep', () => {
  const seeding = {
    api: { count: 2, disk: 'shared' },
    start: `await sleep(6_000);
            const isFirst = bug ? await fs.access('/done').then(() => false, () => true) : await fs.mkdir('/lock').then(() => true, () => false);
            if (isFirst) { await fs.appendFile('/seeds', 'x'); await fs.writeFile('/done', ''); }`,
  };

  test.each<[string, string, RegExp, Case[4]]>([
    [
      'a limiter that loses a slot when a client hangs up',
      `if (count >= 3) return 503; count += 1; response.on(bug ? 'finish' : 'close', () => (count -= 1)); await sleep(40); return 200;`,
      /Endless refusal: after a client hung up during POST \/, 3 times over/,
      {},
    ],
    [
      'a semaphore that a request enters twice',
      'return entered(async () => {\nawait sleep(5);\nreturn bug ? entered(() => 200) : 200; });',
      /Hang: in a burst of POST \/, all requests wait within api.*waits here: \S*main\.mjs:\d+/s,
      { start: semaphore },
    ],
    [
      'a seed that replicas write when they start',
      'return 200;',
      /Start-up race: after api1 and api2 started together, shared\/seeds had.*A: start-up of api1 +│ B: start-up of api2/s,
      seeding,
    ],
  ])('finds %s, and its experiment passes without the defect', async (_, handler, report, options) => {
    const sweep = await sweepOf(scenarioOf(handler, true, options));
    expect(unwrapped(sweep)).toMatch(report);
    const { experiment } = (sweep.failure!.shrunk!.scenario as WebScenario).workload;
    expect(await runOrSweep(experiment!, scenarioOf(handler, false, options))).toMatchObject({
      verdict: 'passed',
      findings: [],
    });
  });
});
