/** What `skerry init` proposes to write about the responses of a cluster. */
import { expect, test } from 'vitest';
import { replicasAt } from '../../../sim/http/client/replicas.ts';
import { meets } from '../../../sim/http/responses/conditions.ts';
import { placeOf } from '../../../sim/http/responses/replies.ts';
import { keepsFiles } from '../../../sim/init/cluster/cluster.ts';
import { absenceIn, leaderIn, refusalIn } from '../../../sim/init/cluster/meanings.ts';

const response = (status: number, body: unknown, headers = {}) => ({
  status,
  body,
  text: typeof body === 'string' ? body : JSON.stringify(body),
  headers: new Headers(headers),
});

test.each([
  ['7', ''],
  [{ data: { value: '7' } }, 'data.value'],
  [{ store: { k1: 7 } }, 'store.{key}'],
  [{ result: '"7"' }, 'result'],
  [{ history: [7], data: { latest: { value: 7 } } }, 'data.latest.value'],
  [{ kvs: [{ value: 'Nw==' }] }, 'kvs.0.value'],
  [{ log: [{ value: 6 }, { value: 7 }] }, undefined],
])('the value in %j is at %j', (body, place) => {
  expect(placeOf(7, 'k1', response(200, body))).toBe(place);
});

test('a refusal is told by its words, without the names in them', () => {
  const condition = refusalIn(
    response(500, { success: false, error: 'Not the leader. Try node2 at localhost:3002' }),
  )!;
  expect(meets(response(500, { success: false, error: 'Not the leader. Try node3' }), [condition])).toBe(
    true,
  );
  expect(meets(response(500, { success: false, error: 'Could not replicate' }), [condition])).toBe(false);
});

test('a failure that does not speak of a leader is no refusal', () => {
  expect(refusalIn(response(500, { success: false, error: 'no quorum' }))).toBeUndefined();
});

test.each([
  [{ leaderId: 2 }, {}, '$.leaderId'],
  [{ leader: { host: 'localhost', port: 3002 } }, {}, '$.leader'],
  [{ error: 'the leader is node2' }, {}, '$.error'],
  [null, { location: 'http://localhost:3002/a' }, 'header Location'],
  [{ leader: null }, {}, undefined],
])('%j with the headers %j names the leader at %s', (body, headers, place) => {
  const all = replicasAt(['http://node1:3001', 'http://node2:3002'], '', () => undefined);
  expect(leaderIn(response(400, body, headers), [all[1]!], all)).toBe(place);
});

test.each([
  [404, { error: 'no such key' }, undefined],
  [200, { value: null }, undefined],
  [200, { found: false }, { status: 200, '$.found': false }],
  [400, { error: 'Key k0 not found' }, { status: 400, text: 'not found' }],
  [200, { key: 'k0' }, { status: 200, '$.value': null, '$.error': null }],
])('%i %j for a key without a value needs the condition %j', (status, body, condition) => {
  expect(absenceIn(response(status, body), 'value')).toEqual(condition);
});

test('a refusal without words does not fit the errors of a leader', () => {
  const refusal = refusalIn(response(200, { success: false, result: '', leaderId: 'n2' }))!;
  const fits = (result: string) =>
    meets(response(200, { success: false, result, leaderId: 'n1' }), [refusal]);
  expect([fits(''), fits('timed out')]).toEqual([true, false]);
});

test.each([
  ['new FileOutputStream(log, true); new FileInputStream(log);', true],
  ['Files.writeString(path, text); Files.readAllLines(path);', true],
  ['std::ofstream out(path); std::ifstream in(path);', true],
  ['int fd = open(path, O_RDWR | O_CREAT);', true],
  ['Files.readAllLines(Path.of("peers.txt"));', false],
  ['std::ifstream peers("peers.txt");', false],
])('whether the code %s keeps data in files: %s', (source, expected) => {
  expect(keepsFiles({ source })).toBe(expected);
});
