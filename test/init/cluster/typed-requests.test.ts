import { expect, test } from 'vitest';
import { typedFormOf, typedRequestIn } from '../../../sim/init/cluster/typed-requests.ts';

test.each([
  ['get /kv/{key}', { method: 'GET', path: '/kv/{key}' }],
  ['GET /get?key={key} -> value', { method: 'GET', path: '/get', query: 'key={key}' }],
  ['PUT /kv/{key} {value}', { method: 'PUT', path: '/kv/{key}', body: '{value}' }],
  ['POST /set {"{key}": {value}}', { method: 'POST', path: '/set', json: { '{key}': '{value}' } }],
  ['POST /set {"v": "{value}"}', { method: 'POST', path: '/set', json: { v: '{value as string}' } }],
  [
    `curl -XPUT localhost:80/{key} -H 'Content-Type: application/json' -H 'X-Token: a' -d '{"v":"{value}"}'`,
    { method: 'PUT', path: '/{key}', json: { v: '{value as string}' }, headers: { 'x-token': 'a' } },
  ],
  [
    'curl localhost:80/set -d k={key} -d v={value}',
    {
      ...{ method: 'POST', path: '/set', body: 'k={key}&v={value}' },
      headers: { 'content-type': 'application/x-www-form-urlencoded' },
    },
  ],
])('%s is understood, also in the form in which it is shown for editing', (text, request) => {
  expect(typedRequestIn(text)?.request).toEqual(request);
  expect(request).toMatchObject(typedRequestIn(typedFormOf(request))!.request);
});

test('a URL names the node', () => {
  expect(typedRequestIn('POST http://b:81/commit')?.authority).toBe('b:81');
});

test.each(['', '/kv/{key}', 'put a value', 'curl'])('"%s" is no request', (text) => {
  expect(typedRequestIn(text)).toBeUndefined();
});
