/** Workloads that are functions: the server gets what they send, and serial runs send it again with their own ids. */

import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type Outgoing, parsed, type Received } from '../../sim/http/messages.ts';
import { fill } from '../../sim/http/requests/fill.ts';
import { Memory } from '../../sim/http/workload/memory.ts';
import { References } from '../../sim/http/workload/references.ts';
import type { WorkloadContext } from '../../sim/main.ts';
import { encode, requests } from './awkward-requests.ts';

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
    await fc.assert(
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
