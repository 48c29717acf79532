/** Inside a protocol, the global timers, clocks and random numbers are those of the machine. */
import { generateKeyPairSync, type KeyObject } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { runGuarded } from '../../../sim/sandbox/harness/guarded.ts';
import { loadScenario } from '../../load.ts';
import { checkBody } from '../../results.ts';
import { forgetfulPair } from '../../testing/forgetful.ts';

const folder = mkdtempSync(join(tmpdir(), 'skerry-globals-'));
afterAll(() => rmSync(folder, { recursive: true }));
let files = 0;

/** Runs a server, with and without recording. What it passes to `say` is returned. */
async function run(server: string, { top = '', more = '', seed = '1' } = {}) {
  const file = join(folder, `protocol${++files}`);
  writeFileSync(
    `${file}.mjs`,
    `${top}
    const server = async (host) => {
      const say = (value) => host.log('said', { value });
      const startMs = host.clock.elapsed();
      const since = () => Math.round(host.clock.elapsed() - startMs);
      ${server}
    };
    export const protocol = {
      name: 'globals', about: 'A test.', guarantee: 'None.', options: {},
      roles: { node: { prefix: 'n', count: 1, program: () => server } },
      clients: { kv: () => ({ get: async () => null }) },
    };`,
  );
  writeFileSync(
    `${file}.yaml`,
    `schema: 1
name: globals
protocol: ${file}.mjs
nodes: 1
duration: 2s
recovery: 1s
workload: { type: kv, clients: 1, script: [{ client: c1, at: 1s, f: get, key: x }] }
checks: [linearizable]
${more.includes('faults') ? '' : 'faults: []'}
${more}`,
  );
  const loading = await loadScenario(`${file}.yaml`);
  if (!loading.ok) throw new Error(JSON.stringify(loading.problems));
  const { scenario, catalogue } = loading.loaded;
  const outcome = await runGuarded(scenario, seed, catalogue, { record: 'full' });
  const plain = await runGuarded(scenario, seed, catalogue);
  expect([plain.fingerprint, plain.reasons]).toEqual([outcome.fingerprint, outcome.reasons]);
  expect(outcome.violations).toEqual([]);
  const said = outcome.record!.trace.flatMap((event) =>
    event.type === 'log' && event.name === 'said' ? [(event.fields as { value: unknown }).value] : [],
  );
  return { said, refused: outcome.nondeterminismSource };
}

test('the clocks are those of the machine, with its skew', async () => {
  const { said } = await run(
    `await host.clock.sleep(500);
    class Later extends Date {}
    const ms = Math.floor(host.clock.now());
    say([Date.now(), now(), +new Date(), +new Later()].map((time) => time - ms));
    say([new Later() instanceof Later, Date() === new Date(ms).toString(), performance.now() === host.clock.elapsed()]);`,
    { top: 'const { now } = Date;', more: 'clocks: { skew: 1h }' },
  );
  expect(said).toEqual([
    [0, 0, 0, 0],
    [true, true, true],
  ]);
});

test('timers take arguments and odd delays, as in Node', async () => {
  const { said } = await run(
    `for (const delay of [undefined, NaN, -5, 2 ** 31, '20']) later(() => say(since()), delay);
    setImmediate(say, 'first');
    const timer = timers.setTimeout(function (a, b) { say([a, b, this === timer]); }, 30, 1, 2);`,
    { top: "import * as timers from 'node:timers'; const later = setTimeout;" },
  );
  expect(said).toEqual(['first', 1, 1, 1, 1, 20, [1, 2, true]]);
});

test('timers can be cleared, repeated and refreshed', async () => {
  const { said } = await run(
    `const never = () => say('never');
    clearTimeout(setTimeout(never, 5));
    clearTimeout(+setTimeout(never, 5));
    clearImmediate(setImmediate(never));
    clearTimeout(undefined);
    setTimeout(never, 5).close().refresh();
    const interval = setInterval(() => { say(since()); if (since() === 20) clearInterval(interval); }, 10);
    const timer = setTimeout(() => say(since()), 100).unref();
    say([timer.hasRef(), timer.ref().hasRef()]);
    for (const ms of [50, 300]) setTimeout(() => timer.refresh(), ms);`,
  );
  expect(said).toEqual([[false, true], 10, 20, 150, 400]);
});

test('promises and signals wait for the machine', async () => {
  const { said } = await run(
    `say([await sleep(10, 'a'), await promisify(setTimeout)(10, 'b'), since()]);
    const { name, cause } = await sleep(100, 'c', { signal: AbortSignal.timeout(5) }).catch((error) => error);
    say([name, cause.name, since()]);
    while (since() < 27) await new Promise(setImmediate);
    say('time passes');`,
    {
      top: "import { setTimeout as sleep } from 'node:timers/promises'; import { promisify } from 'node:util';",
    },
  );
  expect(said).toEqual([['a', 'b', 20], ['AbortError', 'TimeoutError', 25], 'time passes']);
});

test('timers wait during a pause, and die with their incarnation', async () => {
  const { said } = await run(
    `setTimeout(() => say(since() > 300), 200);
    setTimeout(() => say('late'), 1500);`,
    {
      more: `faults:
        - { at: 100ms, pause: { targets: [n1] }, for: 300ms }
        - { at: 1s, kill: { targets: [n1] }, restartAfter: 100ms }`,
    },
  );
  expect(said).toEqual([true, false, 'late']);
});

test('the code of a killed incarnation does not affect the next one', async () => {
  const afterDraws = (draws: number) =>
    run(
      `say(Math.random());
      await host.clock.sleep(100);
      if (host.boot > 1) return;
      host.exit(1, 10);
      await null;
      for (let draw = 0; draw < ${draws}; draw++) setTimeout(() => { throw new Error('undead'); }, 99 * Math.random());`,
    );
  const quiet = await afterDraws(0);
  expect(quiet.said).toHaveLength(2);
  expect(await afterDraws(3)).toEqual(quiet);
});

test('the tasks of a graceful shutdown have timers', async () => {
  const { said } = await run(
    `host.onStop(async () => {
      const fromMs = Date.now();
      await null;
      await new Promise((resolve) => setTimeout(resolve, 5));
      say(Date.now() - fromMs);
    });`,
    { more: 'faults: [{ at: 100ms, restart: { targets: [n1], how: stop, down: 100ms, cycles: 1 } }]' },
  );
  expect(said).toEqual([5]);
});

test('random numbers and ids follow the seed, even at the top of a module', async () => {
  const idsOf = async (seed: string) => {
    const top = `import { randomBytes, randomFillSync, randomUUID } from 'node:crypto';
      const ids = [randomUUID(), crypto.randomUUID(), Math.random(), randomBytes(8).toString('hex'),
        randomFillSync(Buffer.alloc(8)).toString('hex'), crypto.getRandomValues(new Uint32Array(2)).join()];`;
    return (await run('ids.forEach(say);', { top, seed })).said;
  };
  const ids = await idsOf('1');
  expect(ids[0]).toMatch(/^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/);
  expect(await idsOf('1')).toEqual(ids);
  expect(new Set([...ids, ...(await idsOf('2'))]).size).toBe(12);
});

test.each([
  ['Math.random', 'host.expose(() => ({ luck: Math.random() }));'],
  [
    'setTimeout',
    'host.expose(() => ({ timer: since() > 0 && !setTimeout(() => {}) })); setTimeout(() => {}, 50);',
  ],
  ['Event.prototype.timeStamp', "host.expose(() => ({ at: new Event('a').timeStamp }));"],
  ['clearTimeout', 'const timer = setTimeout(() => {}); host.expose(() => ({ none: clearTimeout(timer) }));'],
])('a view cannot use %s, whether or not the run is recorded', async (what, server) => {
  expect((await run(server)).refused).toMatchObject({ what, instead: expect.stringContaining('views') });
});

test('the scheduler and files use the clock of the machine', async () => {
  const { said } = await run(
    "await scheduler.wait(300); say(since()); say(new File([], 'a').lastModified === Date.now());",
    { top: "import { scheduler } from 'node:timers/promises';" },
  );
  expect(said).toEqual([300, true]);
});

test('UUIDv7, events, imported files and SQLite follow the machine and the seed', async () => {
  const top = `import { File } from 'node:buffer';
    import { randomUUIDv7 } from 'node:crypto';
    import { DatabaseSync } from 'node:sqlite';
    const database = new DatabaseSync(':memory:');
    const select = (expression) => database.prepare('select ' + expression + ' as value').get().value;`;
  const server = `await host.clock.sleep(300);
    const id = randomUUIDv7();
    const times = [parseInt(id.replace('-', '').slice(0, 12), 16), new File([], 'a').lastModified];
    times.push(Date.parse(select("strftime('%FT%H:%M:%fZ')")));
    say([...times.map((time) => time - Date.now()), new Event('a').timeStamp - performance.now()]);
    say(id);
    say(select('hex(randomblob(8))'));`;
  const { said } = await run(server, { top });
  expect(said[0]).toEqual([0, 0, 0, 0]);
  expect((await run(server, { top })).said).toEqual(said);
  expect(said).not.toContain((await run(server, { top, seed: '2' })).said[2]);
});

const keyOf = ({ privateKey }: { privateKey: KeyObject }) =>
  JSON.stringify(privateKey.export({ type: 'pkcs8', format: 'pem' }));
const signing = `import { constants, createPrivateKey, createSign, sign } from 'node:crypto';
  const data = Buffer.of(1);
  const ec = ${keyOf(generateKeyPairSync('ec', { namedCurve: 'P-256' }))};
  const rsa = ${keyOf(generateKeyPairSync('rsa', { modulusLength: 1024 }))};
  const ed = ${keyOf(generateKeyPairSync('ed25519'))};`;

test('signatures that need no random numbers are allowed', async () => {
  const server = "say([sign(null, data, ed).length, createSign('sha256').update(data).sign(rsa).length]);";
  expect((await run(server, { top: signing })).said).toEqual([[64, 128]]);
});

test.each([
  ['crypto.sign', signing, "sign('sha256', data, { key: createPrivateKey(ec) })"],
  ['crypto.sign', signing, "sign('sha256', data, { key: rsa, padding: constants.RSA_PKCS1_PSS_PADDING })"],
  ['Sign.sign', signing, "createSign('sha256').update(data).sign(ec)"],
  [
    'crypto.subtle.generateKey',
    "import { subtle } from 'node:crypto';",
    "subtle.generateKey('Ed25519', true, ['sign'])",
  ],
  [
    'ECDH.generateKeys',
    "import { ECDH } from 'node:crypto'; const early = new ECDH('prime256v1');",
    'early.generateKeys()',
  ],
  [
    'KeyObject.export',
    signing,
    "createPrivateKey(ed).export({ type: 'pkcs8', format: 'pem', cipher: 'aes-128-cbc', passphrase: 'x' })",
  ],
  ['util.debounce', '', 'debounce(() => {}, 1)'],
  ['util.throttle()', 'const early = throttle(() => {}, 1, 1);', 'early()'],
  ['navigator.locks.request', '', "navigator.locks.request('a', () => {})"],
  ['URL.createObjectURL', '', 'URL.createObjectURL(new Blob([]))'],
  ['new sqlite.Database', "import { Database } from 'node:sqlite';", "new Database('never')"],
])('%s is refused by its name', async (what, start, call) => {
  const top = `import { debounce, throttle } from 'node:util'; ${start}`;
  expect((await run(`try { ${call}; } catch {}`, { top })).refused).toMatchObject({ what, host: 'n1' });
});

test('the outside world stays out of bounds', async () => {
  const { refused } = await run("try { fetch('http://localhost'); } catch {}");
  expect(refused).toMatchObject({ what: 'fetch', host: 'n1' });
});

test('a protocol that is given as a value has the globals, and so do tasks on its clients', async () => {
  const program = () => () => void setInterval(Math.random, 100);
  const protocol = { ...forgetfulPair, roles: { node: { prefix: 'n', count: 2, program } } };
  const { error } = await checkBody({ protocol, seeds: 1 }, async (sim) => {
    await sim.on('c1', () => new Promise((resolve) => setTimeout(resolve, 1000)));
    expect(sim.now).toBeGreaterThan(900);
  });
  expect(error).toBeUndefined();
});
