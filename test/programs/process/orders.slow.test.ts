/** Where Node allows several orders, the seed picks one. The expected orders are those that real Node shows. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { isRelease } from '../../release.ts';
import { assertBody } from '../../results.ts';
import { projectOf } from './projects.ts';

/** What a program prints with different seeds. */
async function outputs(code: string): Promise<string[]> {
  const app = join(projectOf({ 'package.json': {}, 'app.cjs': code }), 'app.cjs');
  const seen = new Set<string>();
  await assertBody({ machines: { app }, seeds: 30 }, async (sim) => {
    await sim.sleep('1s');
    seen.add(sim.outputOf('app').stdout.join(' '));
  });
  return [...seen].sort();
}

test('a timer of the main module races with an immediate', async () => {
  const code = `setTimeout(console.log, 0, 'timer'); setImmediate(console.log, 'immediate');`;
  expect(await outputs(code)).toEqual(['immediate timer', 'timer immediate']);
});

test('either worker may answer first', async () => {
  const code = `const { Worker } = require('node:worker_threads');
    for (const name of 'ab') new Worker('console.log("' + name + '")', { eval: true });`;
  expect(await outputs(code)).toEqual(['a b', 'b a']);
});

/** A server with a lease that only a timer ends. */
const leased = (stall: string) => `const net = require('node:net');
  net.createServer((socket) => socket.on('data', (data) => {
    if (String(data) === 'lease') {
      setTimeout(console.log, 200, 'expired');
      ${stall}
    } else {
      console.log('read');
      setImmediate(console.log, 'immediate');
    }
  })).listen(80);`;

async function lease(stall: string, isPaused: boolean): Promise<string[]> {
  const client = `const socket = require('node:net').connect(80, 'app');
    socket.write('lease');
    setTimeout(() => socket.write('read'), 400);`;
  const files = {
    'package.json': {},
    'app.cjs': leased(stall),
    'client.cjs': `setTimeout(() => { ${client} }, 100);`,
  };
  const folder = projectOf(files);
  const machines = { app: join(folder, 'app.cjs'), user: join(folder, 'client.cjs') };
  const seen = new Set<string>();
  // Only a pause leaves the order to the seed, and a blocking callback is slow to simulate.
  await assertBody({ machines, seeds: isPaused || isRelease ? 30 : 3 }, async (sim) => {
    await sim.sleep('250ms');
    const pause = isPaused ? sim.pause('app') : undefined;
    await sim.sleep('500ms');
    pause?.heal();
    await sim.sleep('1s');
    seen.add(sim.outputOf('app').stdout.join(' '));
  });
  return [...seen].sort();
}

const block = 'for (const end = Date.now() + 600; Date.now() < end; );';

test('after a pause, a request may overtake the timer that ends a lease, and takes its immediate along', async () => {
  expect(await lease('', true)).toEqual(['expired read immediate', 'read immediate expired']);
});

test('after a blocking callback, its phase decides whether timers or requests come first', async () => {
  expect(await lease(block, false)).toEqual(['expired read immediate']);
  expect(await lease(`setTimeout(() => { ${block} });`, false)).toEqual(['read immediate expired']);
});
