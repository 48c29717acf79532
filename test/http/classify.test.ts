/** What responses mean. */
import { expect, test } from 'vitest';
import { isWorking } from '../../sim/check/index.ts';
import { classify } from '../../sim/http/responses/classify.ts';

const rest = { method: 'POST', url: 'http://api/', headers: {} };
const graphQl = { ...rest, body: '{"query":"mutation { book }"}' };
const errors = [{ message: 'no' }];

test.each([
  [201, 'success'],
  [302, 'success'],
  [401, 'rejected'],
  [404, 'missing'],
  [409, 'conflict'],
  [422, 'declined'],
  [429, 'busy'],
  [500, 'error'],
  [503, 'unavailable'],
])('the status %d is %s', (status, kind) => {
  expect(classify(rest, { status, headers: new Headers(), body: null })).toEqual({
    kind,
    label: String(status),
  });
});

test('a long wait after 429 is a quota, and an expected status is a success', () => {
  const response = { status: 429, headers: new Headers({ 'retry-after': '60' }), body: null };
  expect(classify(rest, response).kind).toBe('exhausted');
  expect(classify({ ...rest, expectedStatus: 429 }, response).kind).toBe('success');
});

test.each([
  ['GraphQL errors without data', graphQl, { errors }, 'failed'],
  ['GraphQL errors beside data that is null', graphQl, { errors, data: { book: null } }, 'failed'],
  ['the errors of a persisted query', rest, { errors, data: null }, 'failed'],
  ['an error of JSON-RPC', rest, { jsonrpc: '2.0', error: { code: -32000 }, id: 1 }, 'failed'],
  ['GraphQL errors beside a result', graphQl, { errors, data: { book: { seat: 1 } } }, 'success'],
  ['a list that happens to be called errors', rest, { errors }, 'success'],
  ['a result of JSON-RPC', rest, { jsonrpc: '2.0', result: 1, id: 1 }, 'success'],
])('with the status 200: %s', (_, request, body, kind) => {
  expect(classify(request, { status: 200, headers: new Headers(), body }).kind).toBe(kind);
});

test.each([
  [{ success: false }, true],
  [{ statusCode: 500, message: 'duplicate key' }, true],
  [{ error: 'sold out' }, true],
  [{ data: { book: { __typename: 'SoldOutError' } } }, true],
  [{ success: true, errors: ['row 3'] }, false],
  [{ errorCode: '0' }, false],
  [{ _id: 7, status: 'error' }, false],
])('a success with the body %j is doubtful: %s', (body, isDoubtful) => {
  const answer = classify(rest, { status: 201, headers: new Headers(), body });
  expect(answer.kind).toBe('success');
  expect([isWorking(answer, false), isWorking(answer, true)]).toEqual([!isDoubtful, true]);
});

const ofModel = (more: object = {}) => ({
  ...rest,
  model: { operation: 'write' as const, ...more },
});

test.each([
  [200, null, 'success'],
  [201, { created: false }, 'success'],
  [200, { error: null, ok: true }, 'success'],
  [400, null, 'rejected'],
  [202, null, 'failed'],
  [303, null, 'failed'],
  [307, null, 'failed'],
  [408, null, 'failed'],
  [200, false, 'failed'],
  [200, { ok: false }, 'failed'],
  [200, { error: 'not the leader' }, 'failed'],
])('for a model, the status %d with %j is %s', (status, body, kind) => {
  expect(classify(ofModel(), { status, headers: new Headers(), body }).kind).toBe(kind);
});

test('a scenario can say what an unclear response means', () => {
  const response = { status: 307, headers: new Headers(), body: null };
  expect(classify({ ...ofModel(), expectedStatus: 307 }, response).kind).toBe('success');
});

test('any false field makes the response to a compare-and-set unclear', () => {
  const response = { status: 200, headers: new Headers(), body: { swapped: false } };
  expect(classify(ofModel({ operation: 'bare cas' }), response)).toEqual({
    kind: 'failed',
    label: '200 with {"swapped":false}',
  });
});

test.each([
  ['cas', { ok: false }, 'success'],
  ['cas', { ok: false, error: 'timeout' }, 'failed'],
  ['read', { ok: false, value: null }, 'success'],
  ['read', { ok: false }, 'failed'],
])('the response to a %s with %j is a %s', (operation, body, kind) => {
  expect(classify(ofModel({ operation }), { status: 200, headers: new Headers(), body }).kind).toBe(kind);
});

test.each([
  ['http://b/kv/a?fresh=1', 'missing'],
  ['http://b/kv/%61/?hops=1&fresh=1', 'missing'],
  ['http://b/?fresh=1', 'failed'],
  ['http://b//kv/a?fresh=1', 'failed'],
  ['http://b/kv/a', 'failed'],
])('a 404 to a read that was redirected to %s counts as %s', (url, kind) => {
  const read = { ...ofModel({ operation: 'read' }), url: 'http://a/kv/a?fresh=1' };
  expect(classify(read, { status: 404, headers: new Headers(), body: null }, new URL(url)).kind).toBe(kind);
});

test.each([
  [200, {}, {}, 'missing'],
  [503, {}, {}, 'unavailable'],
  [200, { error: 'no leader' }, {}, 'failed'],
  [400, {}, { status: 400 }, 'missing'],
])('with an absent field as the sign of a missing value, %d %j and %j is %s', (status, body, more, kind) => {
  const read = ofModel({ operation: 'read', missing: [{ '$.entries': null, ...more }] });
  expect(classify(read, { status, headers: new Headers(), body }).kind).toBe(kind);
});

test('a scenario can say that a 404 from another path means that there is no value', () => {
  const read = ofModel({ operation: 'read', missing: [{ status: 404 }] });
  const response = { status: 404, headers: new Headers(), body: null };
  expect(classify(read, response, new URL('http://b/shards/1')).kind).toBe('missing');
});

test.each([
  [403, '403'],
  [200, '200 with "not the leader"'],
])('a refusal with the status %d is labelled %s', (status, label) => {
  const response = { status, headers: new Headers(), body: 'not the leader' };
  expect(classify(ofModel({ refused: [{ status }] }), response)).toEqual({ kind: 'rejected', label });
});
