/** Messages in counterexamples and diagrams. */

import { expect, test } from 'vitest';
import { namingPartOf } from '../../reports/messages/contents.ts';
import { onOneLine } from '../../reports/printable.ts';
import { messageText } from '../../reports/words/messages.ts';

test.each([
  ['POST /hook HTTP/1.1\r\nhost: app\r\n\r\n{"plan":2}', 'POST /hook {"plan":2}'],
  ['HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nab\r\n0\r\n\r\n', '200 OK ab'],
  ['HTTP/1.1 204 No Content\r\n\r\n', '204 No Content'],
  ['HTTP/1.1 200 OK\r\n\r\n\x1f\x8b\x08', '200 OK (3 bytes)'],
  ['*3\r\n$3\r\nSET\r\n$4\r\nlock\r\n$1\r\na\r\n', 'SET lock a'],
  ['$-1\r\n', 'nil'],
  ['Q\0\0\0\x20select 1\0', 'select 1'],
  ['P\0\0\0\x20name\0select $1\0\0\0', 'select $1'],
  ['caf\xc3\xa9\r\n', 'café'],
  ['\x17\x03\x03\x00\x01x', '6 bytes'],
])('the data %j reads as %s', (content, text) => {
  expect(messageText('tcp/data', { content })).toBe(text);
  expect(messageText('tcp/data', { content: onOneLine(content) })).toBe(text);
});

test('the message of a protocol reads as its name and fields, and stays short', () => {
  expect(messageText('paxos/prepare', { body: { key: 'a', ballot: 3 } })).toBe('prepare (key "a", ballot 3)');
  const body = Object.fromEntries(Array.from({ length: 40 }, (_, index) => [`field${index}`, index]));
  expect(messageText('big', { body }).length).toBeLessThan(100);
});

test.each([
  ['/internal/raft/request-vote', '/internal/raft/request-vote'],
  ['/v1/kv/a-2?stale', '/v1/kv'],
  ['/nodes/n1/vote', '/nodes'],
])('a request to %s is named after %s', (url, name) => {
  expect(namingPartOf(url)).toBe(name);
});
