/** The lines that a client program reads and prints. */

import { readFileSync } from 'node:fs';
import { expect, test, vi } from 'vitest';
import { type Host, isRefused } from '../../../protocols/host.ts';
import { LineClient } from '../../../sim/programs/functions/line-client.ts';
import { fencesOf } from '../../reports/fences.ts';

function readyClient(calls: string, more: object = {}) {
  const sent: unknown[] = [];
  const host = {
    peers: ['n1', 'n2'],
    clock: { after: (_: number, task: () => void) => task() },
  } as unknown as Host<never>;
  const client = new LineClient(host, (line) => sent.push(JSON.parse(line)));
  const print = (skerry: string, fields: object) => client.take(JSON.stringify({ skerry, ...fields }));
  print('ready', { calls: calls.split(' '), ...more });
  client.find('useServer')!('n2');
  return { client, sent, print, call: (name: string, ...args: unknown[]) => client.find(name)!(...args) };
}

test('the dialogue in the reference can take place', () => {
  const { body } = fencesOf(readFileSync('docs/reference/clients.md', 'utf8'))[0]!;
  const linesOf = (speaker: string) =>
    [...body.matchAll(new RegExp(`^${speaker}: (.*)`, 'gm'))].map(([, line]) => line!);
  const [ready, ...answers] = linesOf('client');
  const { client, call, sent } = readyClient(JSON.parse(ready!).calls.join(' '));
  call('useServer', 'node2');
  call('put', 'a', 7);
  call('useServer', 'node3');
  (call('get', 'a') as Promise<never>).catch(() => {});
  expect(sent).toEqual(linesOf('skerry').map((line) => JSON.parse(line)));
  expect(answers.map((line) => client.take(line))).toEqual([true, true]);
});

test('a call names its server and its arguments, and answers may come in any order', async () => {
  const { call, print, sent } = readyClient('get cas');
  const results = Promise.all([call('cas', 'a', null, 7), call('get', 'b')]);
  expect(sent).toEqual([
    { id: 1, call: 'cas', server: 'n2', key: 'a', from: null, to: 7 },
    { id: 2, call: 'get', server: 'n2', key: 'b' },
  ]);
  print('ok', { id: 2, value: '5' });
  print('ok', { id: 1, value: false });
  expect(await results).toEqual([false, '5']);
});

test.each([
  ['refused', true],
  ['unknown', false],
])('after %s, it is %s that the call had no effect', async (outcome, expected) => {
  const { call, print } = readyClient('put');
  const failure = (call('put', 'a', 1) as Promise<never>).catch((error: Error) => error);
  print(outcome, { id: 1, error: 'no leader' });
  expect([isRefused(await failure), (await failure).message]).toEqual([expected, 'no leader']);
});

test('a lock is lost and released by the id of its acquisition, at the same server', async () => {
  const { call, print, sent, client } = readyClient('acquire release', { reportsLoss: true });
  const lost = vi.fn();
  const grants = Promise.all([call('acquire', 'a', lost), call('acquire', 'a', vi.fn())]);
  print('ok', { id: 1, value: '17' });
  print('ok', { id: 2, value: false });
  const [lock, refusal] = await grants;
  expect([lock, refusal, client.reportsLoss]).toMatchObject([{ fencingToken: '17' }, false, true]);
  print('lost', { id: 1 });
  expect(lost).toHaveBeenCalledOnce();
  call('useServer', 'n3');
  call('release', 'a', lock);
  expect(sent.at(-1)).toEqual({ id: 3, call: 'release', server: 'n2', of: 1, key: 'a' });
});

test('a fencing token that JSON would round is rejected', () => {
  const { call, print } = readyClient('acquire release');
  call('acquire', 'a', vi.fn());
  expect(() => print('ok', { id: 1, value: 2 ** 60 })).toThrow('as a string of digits');
});

test.each([
  'starting',
  '{"level":"info"}',
  '{"app":"skerry"}',
  '{"about":{"skerry":"ok"}}',
  'got {"skerry":"ok"}',
])('%s is ordinary output', (line) => expect(readyClient('get').client.take(line)).toBe(false));

test.each([
  ['{"skerry":"ok","id":1', 'not one object in JSON'],
  ['{"skerry":"okay","id":1}', '"skerry" must be "ready", "ok"'],
  ['{"skerry":"ok","id":2,"value":1}', 'a call which has no answer yet'],
  ['{"skerry":"ok","id":1}', 'null if the key has no value'],
  ['{"skerry":"ok","id":1,"value":{}}', 'the "value" of get'],
  ['{"skerry":"lost","id":1}', 'a call of acquire'],
  ['{"skerry":"ready","calls":[]}', 'ready already'],
])('%s is nonsense', (line, message) => {
  const { client, call } = readyClient('get');
  call('get', 'a');
  expect(() => client.take(line)).toThrow(message);
});

test.each([
  ['get putt', 'no workload has a call "putt"'],
  ['begin get', '"begin" also needs "put" and "commit"'],
])('a client cannot be ready for %s', (calls, message) => {
  expect(() => readyClient(calls)).toThrow(message);
});

test('a client that can cancel is told which call to cancel, unless it has answered that', () => {
  const { client, call, print, sent } = readyClient('get cancel');
  const [first, second] = [new AbortController(), new AbortController()];
  call('get', 'a', first.signal);
  call('get', 'b', second.signal);
  print('ok', { id: 2, value: null });
  call('useServer', 'n1');
  first.abort();
  second.abort();
  expect(sent.slice(2)).toEqual([{ id: 3, call: 'cancel', server: 'n2', of: 1 }]);
  expect([client.signalPlaceOf(), readyClient('get').client.signalPlaceOf()]).toEqual([Infinity, undefined]);
});
