/** Workloads that are functions: the server gets what they send, and serial runs send it again with their own ids. */

import { join } from 'node:path';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type Outgoing, parsed, type Received } from '../../sim/http/messages.ts';
import { fill } from '../../sim/http/requests/fill.ts';
import { Memory } from '../../sim/http/workload/memory.ts';
import { References } from '../../sim/http/workload/references.ts';
import type { ScenarioValue, WorkloadContext } from '../../sim/main.ts';
import { projectOf } from '../programs/process/projects.ts';
import { repetitions } from '../release.ts';
import { check } from '../results.ts';

const encode = (text: string) => new TextEncoder().encode(text);

/** Values that earlier responses have had, and texts that look like placeholders. */
const scalars = fc.constantFrom(7, '7', 'token-4711', '{ref1}', '{{client}}', '\\{a}', 'é"', null, 1.5);
const jsonTexts = fc
  .tuple(
    fc.dictionary(fc.constantFrom('id', 'userId', '{ref1}'), fc.oneof(scalars, fc.array(scalars))),
    fc.nat(2),
  )
  .map(([value, indent]) => JSON.stringify(value, null, indent));
const bodies = fc.oneof(
  fc.uint8Array({ minLength: 1 }).map((bytes) => [...bytes]),
  fc
    .oneof(jsonTexts, fc.string({ unit: 'binary', minLength: 1 }), fc.constant('\ufeff{a}'))
    .map((text) => [...encode(text)]),
);
const requests = fc.record({
  path: fc.constantFrom('/', '/users/7', '/users/7/a%20b?id=7&x={ref1}', '/token-4711?'),
  headers: fc.record(
    {
      'content-type': fc.constantFrom('application/json', 'text/plain'),
      'x-note': fc.constantFrom('Bearer token-4711', '{ref1} {{ a }}', '7'),
    },
    { requiredKeys: [] },
  ),
  body: bodies,
});

test('the server gets exactly the bytes that the workload has sent, also in serial runs and in both directions', async () => {
  const count = repetitions(60);
  const folder = projectOf({
    'requests.json': fc.sample(requests, count),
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

describe('the template of a request', () => {
  /** A run in which `POST /users` has returned this, and in which the function has looked at the response like this. */
  async function afterResponse(
    output: object,
    look: (json: Record<string, unknown>) => unknown,
    isRead = false,
  ) {
    const memory = new Memory();
    const respond = (value: object) => {
      const text = JSON.stringify(value);
      const response = {
        status: 200,
        headers: new Headers(),
        bytes: encode(text),
        text,
        body: parsed(text),
      } as Received;
      memory.notes.set('c1.1', { url: 'http://api/users', isRead, response });
      return response;
    };
    const references = new References({ shared: (create) => create() } as WorkloadContext, memory);
    look((await references.watched('c1.1', respond(output)).json()) as Record<string, unknown>);
    /** What another run sends if its response is the given one. */
    return (outgoing: Outgoing, otherOutput: object) => {
      respond(output);
      const { request, bindings } = references.templateOf(outgoing, 'f', ['c1.1']);
      respond(otherOutput);
      const { url, headers, body = '' } = fill(request, memory.valuesOf(bindings)!, '');
      return { url, headers, body: typeof body === 'string' ? encode(body) : body };
    };
  }
  const post = (path: string, json: string): Outgoing => ({
    method: 'POST',
    url: `http://api${path}`,
    headers: { 'content-type': 'application/json' },
    body: encode(json),
  });

  test('gives the same bytes if the responses are the same', async () => {
    const output = { id: '7', token: 'token-4711' };
    const repeat = await afterResponse(output, ({ id }) => id);
    fc.assert(
      fc.property(requests, ({ path, headers, body }) => {
        const sent = {
          url: `http://api${path.replace(/\?$/, '')}`,
          headers: { ...headers },
          body: new Uint8Array(body),
        };
        expect(repeat({ method: 'POST', ...sent }, output)).toEqual(sent);
      }),
      { numRuns: 1000 },
    );
  });

  test('takes the id that the function has read, with the type that the function has sent', async () => {
    const repeat = await afterResponse({ ticket: '7', stock: 3 }, ({ ticket }) => ticket);
    expect(repeat(post('/users/7/stock/3', '{"amount": 3}'), { ticket: '9', stock: 4 })).toMatchObject({
      url: 'http://api/users/9/stock/3',
      body: encode('{"amount": 3}'),
    });
    expect(repeat(post('/', '{"owner": 7, "amount": 7}'), { ticket: '9' }).body).toEqual(
      encode('{"owner": 9, "amount": 7}'),
    );
  });

  test('keeps the machine of a URL whose whole path comes from a response', async () => {
    const repeat = await afterResponse({ location: '/v1/orders/abc123' }, ({ location }) => location);
    expect(repeat(post('/v1/orders/abc123', '{}'), { location: '/v1/orders/def456' }).url).toBe(
      'http://api/v1/orders/def456',
    );
  });

  test('takes an id from a read, but keeps what goes back to the address that it was read from', async () => {
    const repeat = await afterResponse({ id: 7 }, ({ id }) => id, true);
    expect(repeat(post('/orders', '{"user":7}'), { id: 8 }).body).toEqual(encode('{"user":8}'));
    expect(repeat(post('/users', '{"id":7}'), { id: 8 }).body).toEqual(encode('{"id":7}'));
  });
});
