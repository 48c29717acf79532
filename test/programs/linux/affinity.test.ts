import { expect, test } from 'vitest';
import { Affinity } from '../../../sim/programs/linux/managed/affinity.ts';

const [zygote, thread] = [0, 50];

/** A computer with four processors, on which Linux wakes the zygote on `idle`. */
function computer() {
  const state = { idle: 1, masks: new Map<number, number>() };
  let scratch: Uint8Array = Buffer.of(0b1111);
  const affinity = new Affinity(
    {
      read: () => Buffer.from(scratch),
      write(_, bytes) {
        scratch = bytes;
      },
      roam: () => state.idle,
      call(name, id) {
        if (name === 'sched_setaffinity') state.masks.set(id!, scratch[0]!);
        return 1;
      },
    },
    thread,
  );
  return { affinity, state, masksOf: (...ids: number[]) => ids.map((id) => state.masks.get(id)) };
}

test('a thread and its processes share one processor, and move together to one that is idle', () => {
  const { affinity, state, masksOf } = computer();
  affinity.add(7);
  affinity.add(8);
  expect(masksOf(zygote, thread, 7)).toEqual([0b10, 0b10, 0b10]);
  state.idle = 3;
  for (let turn = 0; turn < 10_000; turn += 1) affinity.countTurn();
  expect(masksOf(zygote, thread, 7, 8)).toEqual([0b1000, 0b1000, 0b1000, 0b1000]);
});

test('a thread is free again when its last process has ended', () => {
  const { affinity, masksOf } = computer();
  for (const pid of [7, 8]) affinity.add(pid);
  affinity.delete(7);
  expect(masksOf(thread)).toEqual([0b10]);
  affinity.delete(8);
  expect(masksOf(thread)).toEqual([0b1111]);
});
