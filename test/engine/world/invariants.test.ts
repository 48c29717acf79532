/** A mistake in the simulator stops the run where it happens, and is never blamed on a program. */
import { expect, test } from 'vitest';
import { Choices } from '../../../sim/engine/kernel/choices.ts';
import { BrokenInvariant } from '../../../sim/engine/kernel/invariant.ts';
import { StoredFile } from '../../../sim/engine/world/disk/stored-file.ts';
import type { Packet } from '../../../sim/engine/world/network/packet.ts';
import { ByteQueue } from '../../../sim/engine/world/sockets/bytes.ts';
import type { World } from '../../../sim/engine/world/world.ts';
import { recorder, run, worldOf } from './fixture.ts';

test.each<[string, (world: World) => unknown]>([
  ['an event in the past', ({ loop }) => loop.schedule(-1, 0, 0, -1, undefined)],
  ['an event between two microseconds', (world) => world.at(0.5, () => {})],
  ['a draw without a limit', () => new Choices('1').below(Number.NaN, 'label')],
  [
    'the loss of a packet that was never sent',
    ({ network }) => network.wire.leaveOutbox({ from: 0, bytes: 1 } as Packet),
  ],
  ['a read of bytes that have not arrived', () => new ByteQueue().take(1)],
  ['a file of negative length', () => new StoredFile().change({ length: -1 })],
])('%s breaks an invariant', async (_, mistake) => {
  const world = worldOf({ servers: { n1: () => {} } });
  const attempt = async () => {
    mistake(world);
    await run(world);
  };
  await expect(attempt()).rejects.toThrow(BrokenInvariant);
});

test('an invariant that breaks during a call from a program is not an error of that program', async () => {
  const { observer, errors } = recorder();
  const world = worldOf({ observer, servers: { n1: () => void new ByteQueue().take(1) } });
  await expect(run(world)).rejects.toThrow(BrokenInvariant);
  expect(errors).toEqual([]);
});
