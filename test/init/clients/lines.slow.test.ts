/** Clients that `skerry init` has written and an owner has filled in, driven over real pipes against a real server. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { ClientProgram } from '../../../sim/init/clients/client-program.ts';
import type { ClientType } from '../../../sim/init/cluster/scenario-text.ts';
import { workplace } from '../../cli/skerry.ts';
import { goRun } from '../../programs/go/installed.ts';
import { forRelease } from '../../release.ts';
import { blankClient, canRun, edited, filledIn, isLong, owners } from './filled.ts';

const linesOf = ({ stdout }: ChildProcessWithoutNullStreams) =>
  createInterface(stdout)[Symbol.asyncIterator]();

async function startServer(type: ClientType) {
  const file = fileURLToPath(new URL('fixtures/server.mjs', import.meta.url));
  const server = spawn(process.execPath, [file, type === 'mutex' ? 'tcp' : 'http', '0']);
  onTestFinished(() => void server.kill());
  const lines = linesOf(server);
  return { address: `127.0.0.1:${(await lines.next()).value}`, untilWaiting: () => lines.next() };
}

/** The command for a real computer, on which warnings are errors. */
const strictly = (run: string): string =>
  run
    .replace(/^\.\/.*/, isLong ? `go vet $& && ${goRun} $&` : `${goRun} $&`)
    .replace(/^javac/, '$& -Xlint:all -Werror')
    .replace(/^c\+\+/, '$& -Wall -Werror');

function startClient(folder: string, { run }: ClientProgram) {
  const child = spawn('sh', ['-c', strictly(run)], { cwd: folder });
  onTestFinished(() => void child.stdin.end());
  const [lines, ended] = [linesOf(child), once(child, 'close')];
  let [log, lastId] = ['', 0];
  child.stderr.on('data', (bytes) => {
    log += bytes;
  });
  /** The next line for skerry. If the client ends instead, its log. */
  async function next(): Promise<unknown> {
    const { value: line, done } = await lines.next();
    if (done) return ended.then(() => log);
    if (line.startsWith('{')) return JSON.parse(line);
    log += line;
    return next();
  }
  const send = (call: string, fields = {}) =>
    child.stdin.write(`${JSON.stringify({ id: ++lastId, call, server: 'node', ...fields })}\n`);
  return {
    next,
    send,
    log: () => log,
    ask(call: string, fields = {}) {
      send(call, fields);
      return next();
    },
  };
}

const ok = (value: unknown = null) => ({ skerry: 'ok', id: expect.any(Number), value });
const [refused, unknown] = ['refused', 'unknown'].map((skerry) => expect.objectContaining({ skerry }));
const ready = (calls: readonly string[], constants = {}) => ({
  skerry: 'ready',
  calls: [...calls, 'cancel', 'close'],
  servers: ['node'],
  ...constants,
});

const { go, python, asyncio, rust, tokio, java, cpp } = owners;

// tokio takes long to build. The other tests have a client in Rust, and an asynchronous one.
for (const owner of [go, python, asyncio, rust, ...forRelease(tokio), java, cpp])
  describe.skipIf(!canRun(owner))(`${owner.name} (needs ${owner.tool}, and Linux on x86-64)`, () => {
    const { folder, write } = workplace();
    async function start(type: ClientType, fill = (blank: ClientProgram) => filledIn(owner, blank)) {
      const { address, untilWaiting } = await startServer(type);
      const program = fill(await blankClient(owner, type, address));
      for (const [path, text] of Object.entries(program.files)) write(path, text);
      const client = startClient(folder, program);
      const offer = await client.next();
      expect(client.log()).not.toMatch(/^warning/m);
      return { ...client, offer, untilWaiting };
    }

    test('a store answers with each outcome, copes with escapes, and can be cancelled and closed', async () => {
      const { offer, ask, send, next, log, untilWaiting } = await start('kv');
      expect(offer).toEqual(ready(['put', 'get']));
      expect(await ask('get', { key: 'a' })).toEqual(ok());
      for (const value of [1_000_007, 'é\u0001"\\, }\t😀']) {
        expect(await ask('put', { key: 'a', value })).toEqual(ok());
        expect(await ask('get', { key: 'a' })).toEqual(ok(String(value)));
      }
      expect(await ask('get', { key: 'refuse' })).toEqual(refused);
      expect(await ask('get', { key: 'reset' })).toEqual(unknown);

      send('get', { key: 'silent' });
      await untilWaiting();
      expect(await ask('get', { key: 'b' })).toEqual(ok());
      send('cancel', { of: 8 });
      expect(await next()).toMatchObject({ skerry: 'unknown', id: 8 });

      expect(await ask('close')).toEqual(ok());
      await expect.poll(log).toContain('closing');
    });

    // tokio only changes how a call runs and is cancelled.
    if (!isLong && owner === tokio) return;

    test('a bank names its accounts and moves money, and a blank ends it', async () => {
      const { offer, ask } = await start('transfer', (blank) => filledIn(owner, blank, 'balance'));
      expect(offer).toEqual(ready(['transfer', 'balance'], { accounts: ['a', 'b'], openingBalance: 100 }));
      expect(await ask('transfer', { from: 'a', to: 'b', amount: 7 })).toEqual(ok());
      expect(await ask('balance', { account: 'b' })).toContain('TODO: return the balance');
    });

    // Python needs no build, and the other languages share the description of the calls with it.
    if (!isLong && owner.language !== 'python') return;

    test('a lock has a fencing token, is released, and can be lost', async () => {
      const { offer, ask, next, send, untilWaiting } = await start('mutex');
      expect(offer).toEqual(ready(['acquire', 'release'], { reportsLoss: false }));
      expect(await ask('acquire', { key: 'a' })).toEqual(ok('1'));
      expect(await ask('acquire', { key: 'a' })).toEqual(ok(false));
      expect(await ask('release', { key: 'a', of: 1 })).toEqual(ok());
      expect(await ask('acquire', { key: 'a' })).toEqual(ok('2'));
      expect([await ask('acquire', { key: 'lost' }), await next()]).toEqual([
        { skerry: 'lost', id: 5 },
        ok('3'),
      ]);
      send('acquire', { key: 'silent' });
      await untilWaiting();
      expect(await ask('cancel', { of: 6 })).toEqual(unknown);
    });

    test('a bank shows what a transfer has done', async () => {
      const { ask } = await start('transfer');
      await ask('transfer', { from: 'a', to: 'b', amount: 7 });
      expect(await ask('balance', { account: 'b' })).toEqual(ok(107));
    });

    test('a transaction sees its own writes, and others see them after its commit', async () => {
      const { offer, ask } = await start('txn');
      expect(offer).toEqual(ready(['get', 'commit', 'abort', 'begin', 'put']));
      expect([await ask('begin'), await ask('begin')]).toEqual([ok(), ok()]);
      expect(await ask('put', { of: 1, key: 'a', value: '[3,7]' })).toEqual(ok());
      expect(await ask('get', { of: 1, key: 'a' })).toEqual(ok('[3,7]'));
      expect(await ask('get', { of: 2, key: 'a' })).toEqual(ok());
      expect(await ask('commit', { of: 1 })).toEqual(ok());
      expect(await ask('get', { of: 2, key: 'a' })).toEqual(ok('[3,7]'));
      expect(await ask('abort', { of: 2 })).toEqual(ok());
    });

    test('a saga names its services, and lists the items that are taken', async () => {
      const { offer, ask } = await start('book');
      expect(offer).toEqual(ready(['book', 'booked'], { services: ['s1', 's2'], items: 100 }));
      expect(await ask('booked', { service: 's2' })).toEqual(ok([]));
      expect(await ask('book', { steps: Object.entries({ s1: 17, s2: 4 }) })).toEqual(ok());
      expect(await ask('booked', { service: 's2' })).toEqual(ok([4]));
    });

    test('a client whose constants are blank does not get ready', async () => {
      expect((await start('transfer', (blank) => blank)).offer).toContain('TODO: fill in the constants');
    });

    if (owner === asyncio)
      test('a write without its await ends the client, and is not acknowledged', async () => {
        const { ask } = await start('kv', (blank) =>
          edited(filledIn(owner, blank), (text) => text.replace('await ask', 'ask')),
        );
        expect(await ask('put', { key: 'a', value: 1 })).toContain('never awaited');
      });
  });
