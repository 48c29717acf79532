/** What skerry makes of the bytes that programs send. */
import { encode } from '@msgpack/msgpack';
import { expect, test } from 'vitest';
import { messageName, messageText } from '../../../reports/words/messages.ts';
import { describeData } from '../../../sim/engine/world/sockets/bytes.ts';
import { messageReader } from '../../../sim/sweep/load/message-reader.ts';

const described = (chunks: Uint8Array[]) => describeData(chunks, messageReader);
const vote = { from: 'n1', type: 'vote', term: 3 };
const json = Buffer.from(JSON.stringify(vote));
const mask = [1, 2, 3, 4];
const masked = Buffer.from([
  0x81,
  0x80 + json.length,
  ...mask,
  ...json.map((byte, at) => byte ^ mask[at % 4]!),
]);
const prefixed = Buffer.concat([Buffer.from([0, 0, 0, json.length]), json]);

test.each([
  ['JSON', json],
  ['JSON after its length', prefixed],
  ['MessagePack', encode(vote)],
  ['a masked frame of a WebSocket', masked],
  ['a frame after a ping', Buffer.concat([Buffer.from([0x89, 0x80, ...mask]), masked])],
])('%s is named and shown by its contents', (_, bytes) => {
  expect(messageReader.kindOf(bytes)).toBe('vote');
  expect(messageText('tcp/vote', described([bytes]))).toBe('{from: "n1", type: "vote", term: 3}');
  expect(messageName('tcp/vote', described([bytes]))).toBe('vote');
});

test.each([
  ['{"type":4,"to":"n2"}', '4'],
  ['{"type":"request","id":"3f2a","action":"AppendEntries"}', 'request AppendEntries'],
  ['{"term":3,"voteGranted":true}', 'term voteGranted'],
  ['PREPARE 17 beef-12 n1\n', 'PREPARE'],
  ['POST /raft/n2 HTTP/1.1\r\ncontent-type: text/json\r\n\r\n{"type":"append"}', 'POST /raft append'],
  ['PUT /a-17 HTTP/1.1\r\n\r\n5', 'PUT'],
  ['HTTP/1.1 307 Temporary Redirect\r\n\r\n', '307'],
  ['\x00\x01\x02', undefined],
])('%j is of the kind %s', (text, kind) => {
  expect(messageReader.kindOf(Buffer.from(text, 'latin1'))).toBe(kind);
});

test('a long message loses its empty fields first, and binary data keeps its words', () => {
  const padding = Object.fromEntries(
    Array.from({ length: 12 }, (_, at) => [`unused${at}`, at % 2 ? null : { list: [] }]),
  );
  const long = Buffer.from(JSON.stringify({ ...padding, ...vote }));
  expect(messageText('udp/vote', described([long]))).toBe('{from: "n1", type: "vote", term: 3}');
  expect(messageText('udp/vote', described([Buffer.from('\x01\x04vote\x02')]))).toBe('vote (7 bytes)');
});
