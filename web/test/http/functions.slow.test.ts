/** The requests of a workload function, as the race finder repeats them. */

import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { ScenarioValue } from '../../../sim/main.ts';
import { requests } from '../../../test/http/awkward-requests.ts';
import { projectOf } from '../../../test/programs/process/projects.ts';
import { repetitions } from '../../../test/release.ts';
import { check } from '../../../test/results.ts';

test('the server gets exactly the bytes that the workload has sent, also in serial runs and in both directions', async () => {
  const count = repetitions(60);
  const folder = projectOf({
    'requests.json': await fc.sample(requests, { numRuns: count }),
    // Experiments repeat requests without the function, so the server itself checks that it knows each of them.
    'server.mjs': `
      import { createServer } from 'node:http';
      import { buffer } from 'node:stream/consumers';
      import requests from './requests.json' with { type: 'json' };
      const known = requests.map(({ path, headers, body }) =>
        JSON.stringify([path.replace(/\\?$/, ''), headers['content-type'], headers['x-note'], body.join()]));
      createServer(async (request, response) => {
        const body = await buffer(request);
        if (request.method === 'PUT') return response.end(JSON.stringify({ id: '7', token: 'token-4711' }));
        if (request.method === 'PATCH') return response.end(body);
        const { 'content-type': type, 'x-note': note } = request.headers;
        const got = JSON.stringify([request.url, type, note, [...body].join()]);
        if (!known.includes(got)) throw new Error('nobody has sent ' + got);
        response.end(got);
      }).listen(80);`,
    'client.mjs': `
      import requests from './requests.json' with { type: 'json' };
      export default async function turn({ fetch }) {
        const { id } = await (await fetch('/users', { method: 'PUT' })).json();
        for (const { path, headers, body } of requests) {
          const init = { headers, body: new Uint8Array(body) };
          const got = await (await fetch(path, { method: 'POST', ...init })).text();
          const sent = JSON.stringify([path.replace(/\\?$/, ''), headers['content-type'], headers['x-note'], body.join()]);
          if (got !== sent) throw new Error('sent ' + sent + ' after ' + id + ', but the server got ' + got);
          const echo = new Uint8Array(await (await fetch('/', { method: 'PATCH', ...init })).arrayBuffer());
          if (echo.join() !== body.join()) throw new Error('the response has changed');
        }
      }`,
  });
  const workload = {
    model: 'self',
    clients: 1,
    target: 'http://api',
    run: join(folder, 'client.mjs'),
  };
  const scenario = {
    machines: { api: join(folder, 'server.mjs') },
    duration: '1s',
    recovery: '1s',
    atLeast: { operations: 0 },
    workload,
  } as ScenarioValue;
  const { text, outcomes } = await check(scenario, { seeds: 1, shrink: false });
  expect(text).toBe('');
  expect(outcomes).toMatchObject([{ verdict: 'passed' }, { seed: '1+random', verdict: 'passed' }]);
  // The first seed watches at most 90 requests, and repeats the others. The second goes through the whole function.
  for (const { operations } of outcomes) expect(operations.ok).toBeGreaterThan(2 * count);
});
