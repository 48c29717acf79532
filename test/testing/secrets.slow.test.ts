/** No way into skerry prints or saves a value of an untracked env file. */
import { execFile, spawnSync } from 'node:child_process';
import { globSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { userProject } from '../user-project.ts';

const secret = 'made-up-4711-Value9x';
const key = `process.env.API_KEY`;

const protocol = `export const protocol = {
  name: 'leaky', about: 'It leaks.', guarantee: 'None.', options: {}, clients: {},
  roles: { node: { prefix: 'n', count: 1, program: () => (host) => {
    host.clock.after(5, () => { throw new Error('bad key ${secret}'); });
  } } },
};`;

const server = `import { createServer } from 'node:http';
process.loadEnvFile('.env');
createServer(() => { throw new Error('bad key ' + ${key}); }).listen(3000);`;

const workload = (host: string) => `workload: { target: 'http://${host}:3000', requests: { get: GET /a } }`;
const fewSeeds = ['--seeds', '1', '--jobs', '1', '--no-shrink', '--reporter', 'json:out/report.json'];

const testOf = (body: string) => `import * as fc from 'fast-check';
import { assertHolds } from 'skerry';
import { simulate } from 'skerry/sim';
import 'skerry/vitest';
import { expect, test } from 'vitest';
import { protocol } from './leaky.mjs';
process.loadEnvFile('.env');
test('it fails', () => ${body});`;

const tests = {
  body: `simulate({ faults: [] }, async (sim) => {
    const [api] = await sim.machines('api', 1, () => ({ login(key) { throw new Error('bad key ' + key); } }));
    await api.login(sim.draw(fc.constant(${key})));
  })`,
  diff: `simulate({ faults: [] }, () => expect(new Map([['key', ${key}]])).toEqual(new Map()))`,
  bytes: `simulate({ faults: [] }, () => expect(Buffer.from(${key})).toEqual(Buffer.from('a')))`,
  workload: `simulate({ workload: 'kv', faults: [] }, (sim) =>
    sim.machines('n', 1, () => ({ get: () => ${key}, put() {}, delete() {}, cas: () => false })))`,
  value: `assertHolds({ protocol, duration: '1s', about: ${key} }, { seeds: 1 })`,
  option: `simulate({ faults: [${key}] }, () => {})`,
  matcher: `expect([
    { process: 0, type: 'invoke', f: 'read', value: null }, { process: 0, type: 'ok', f: 'read', value: ${key} },
  ]).toBeLinearizable('register')`,
};

/** Pages keep their data compressed. */
const unpacked = (text: string): string =>
  text.replace(/H4sI[\w+/=]{20,}/g, (packed) => gunzipSync(Buffer.from(packed, 'base64')).toString());

/** What a command has printed, and all that it has written. */
async function outputOf(files: Readonly<Record<string, string>>, words: readonly string[]) {
  const folder = userProject({ '.env': `API_KEY=${secret}\n`, 'out/.keep': '', ...files });
  const env = { ...process.env, NO_COLOR: '1', VITEST: undefined };
  const printed = await new Promise<string>((resolve) =>
    execFile(process.execPath, words, { cwd: folder, env }, (_, out, error) => resolve(out + error)),
  );
  const written = globSync('{.skerry/failures,__skerry__,out}/**/*.{json,html}', { cwd: folder });
  return { printed, saved: written.map((file) => unpacked(readFileSync(join(folder, file), 'utf8'))).join() };
}

const leaksIn = (text: string) => text.match(new RegExp(`.{0,80}${secret.slice(0, 12)}`, 'g'));

const skerry = 'node_modules/skerry/dist/skerry.js';

test.each(Object.entries(tests))('a test masks them: %s', async (_, body) => {
  const files = { 'a.test.mjs': testOf(body), 'leaky.mjs': protocol };
  const { printed, saved } = await outputOf(files, ['node_modules/vitest/vitest.mjs', 'run']);
  expect(printed).toContain('(secret:API_KEY');
  expect(leaksIn(printed + saved)).toBeNull();
});

test.each([
  ['a protocol', 'protocol: ./leaky.mjs\nduration: 1s'],
  ['an application', `machines: { api: ./server.mjs }\n${workload('api')}`],
  ['a cluster', `machines: { n: { run: ./server.mjs, count: 3 } }\n${workload('n')}`],
  ['a built-in protocol', `protocol: raft\noptions: { ${secret}: 1 }`],
])('skerry run masks them: %s', async (_, scenario) => {
  const files = { 'skerry.yaml': scenario, 'leaky.mjs': protocol, 'server.mjs': server };
  const { printed, saved } = await outputOf(files, [skerry, 'run', ...fewSeeds]);
  expect(printed).toContain('(secret:API_KEY');
  expect(leaksIn(printed + saved)).toBeNull();
});

test('skerry check masks them', async () => {
  const history = `{:process 0 :type :invoke :f :read :value nil}\n{:process 0 :type :ok :f :read :value "${secret}"}`;
  const { printed } = await outputOf({ 'h.edn': history }, [skerry, 'check', 'h.edn', '--model', 'register']);
  expect(printed).toContain('(secret:API_KEY');
  expect(leaksIn(printed)).toBeNull();
});

test('a committed failure still runs first where the env file is missing', () => {
  const source = `import { simulate } from 'skerry/sim';
import { test } from 'vitest';
for (const [name, host] of [['order-' + 'events', 'db-primary'], ['hidden', 'db-' + 'replica']])
  test(name, () => simulate({ faults: ['kill'] }, async (sim) => {
    const [db] = await sim.machines(host, 1, () => ({ count: 0, add() { return ++this.count; } }));
    for (let count = 1; count < 9; count += 1) if ((await db.add().catch(() => 0)) !== count) throw new Error('lost');
  }));`;
  const env = 'QUEUE=order-events\nDB_HOST=db-primary\nREPLICA=db-replica\n';
  const cwd = userProject({ '.env': env, 'a.test.mjs': source });
  const run = () =>
    spawnSync(process.execPath, ['node_modules/vitest/vitest.mjs', 'run'], {
      cwd,
      env: { ...process.env, VITEST: undefined },
    }).output.join();
  run();
  expect(readFileSync(join(cwd, '__skerry__/a.test.mjs.json'), 'utf8')).not.toMatch(
    /order-events|db-replica/,
  );
  rmSync(join(cwd, '.env'));
  const printed = run();
  expect(printed).toContain('this failure was saved earlier');
  expect(printed).toContain('is skipped: it needs the value of REPLICA');
});
