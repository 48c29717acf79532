import { expect, test } from 'vitest';
import { IdleTraffic } from '../../../sim/init/cluster/peer-traffic.ts';

const heartbeat = { kind: 'beat', bytes: 80, hash: 1 };

function idleWith(hashes: readonly number[]): IdleTraffic {
  const idle = new IdleTraffic();
  for (const [at, hash] of hashes.entries()) idle.add({ ...heartbeat, hash }, at > 1);
  return idle;
}

test('a packet of another kind or size is news, and a heartbeat is not', () => {
  const idle = idleWith([1, 1, 1]);
  const packets = [heartbeat, { ...heartbeat, bytes: 81 }, { ...heartbeat, kind: 'append' }];
  expect(packets.map((packet) => idle.isNews(packet))).toEqual([false, true, true]);
});

test('in frames of a fixed size, a new content is news, even if the content has changed during the start', () => {
  expect(idleWith([7, 1, 1, 1]).isNews({ ...heartbeat, hash: 2 })).toBe(true);
});

test('a new timestamp in a heartbeat is no news', () => {
  expect(idleWith([1, 2, 3, 4]).isNews({ ...heartbeat, hash: 5 })).toBe(false);
});
