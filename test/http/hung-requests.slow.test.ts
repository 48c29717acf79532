/** Requests from the end of the safety phase, with a recovery phase that is too short to judge them. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runGuarded } from '../../sim/sandbox/harness/guarded.ts';
import { loadInput } from '../load.ts';
import { projectOf } from '../programs/process/projects.ts';

/** A program sends itself one request after 2.9 s, which gets this handler. Clients are always answered. */
async function outcomeOf(handler: string) {
  const main = `
    import { createServer, get } from 'node:http';
    createServer(({ url }, response) => { if (url === '/') response.end(); else { ${handler} } }).listen(80);
    setTimeout(() => get('http://api/late', (response) => response.resume()).on('error', () => {}), 2900);`;
  const api = join(projectOf({ 'main.mjs': main }), 'main.mjs');
  const workload = { rate: 5, requests: { read: 'GET http://api/' } };
  const { loaded } = await loadInput({ machines: { api }, workload, duration: '3s', recovery: '1s' }, {});
  return runGuarded(loaded.scenario, '1', loaded.catalogue, { record: 'full' });
}

test.each([
  ['is forgotten', ''],
  ['stalls in the recovery phase', `setTimeout(() => response.write('a'), 500);`],
])('a request that %s fails, and clients do not go on meanwhile', async (_, handler) => {
  const { violations, record } = await outcomeOf(handler);
  expect(violations.map(({ check }) => check)).toEqual(['requests-answered']);
  expect(record!.history.at(-1)!.callUs).toBeLessThan(15_000_000);
});

test.each([
  ['a long poll', 'setTimeout(() => response.end(), 90_000);'],
  ['a request that the program closes after a timeout', 'setTimeout(() => response.destroy(), 120_000);'],
  ['a slow stream', `response.write('a'); setInterval(() => response.write('a'), 20_000);`],
  ['a silent event stream', `response.setHeader('content-type', 'text/event-stream').flushHeaders();`],
])('%s passes', async (_, handler) => {
  expect((await outcomeOf(handler)).verdict).toBe('passed');
});
