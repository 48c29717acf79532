/** The storage of a node survives crashes at any point. */
import { describe, expect, test } from 'vitest';
import type { Disk } from '../../../protocols/host.ts';
import type { State } from '../../../protocols/replication/conflicts/resolution.ts';
import { lastWriteWins } from '../../../protocols/replication/conflicts/stamped.ts';
import { Table } from '../../../protocols/replication/leaderless/table.ts';
import { CrashDisk, quiet } from '../building-blocks/crash-disk.ts';

const state = (time: number, value: number | null = time): State =>
  lastWriteWins.written({ time, writer: 'n1.1', count: time }, value, {});
const open = (disk: Disk, compactionRecords = 3) => Table.open(disk, lastWriteWins, compactionRecords);
const shown = (table: Table, key: string) => {
  const known = table.states.get(key);
  return known === undefined ? undefined : lastWriteWins.found(known).values[0];
};
const hintOf = (table: Table, key: string) => table.hints.get('n2')?.get(key);

/** Makes nine changes, during which the journal is rewritten, and calls `done` after each. */
async function work(disk: Disk, done: (change: number) => void): Promise<void> {
  const table = await open(disk);
  const changes = [
    () => table.store('a', state(1)),
    () => table.store('b', state(2)),
    () => table.hint('n2', 'c', state(3)),
    () => table.store('a', state(4)),
    () => table.store('b', state(5, null)),
    () => table.hint('n2', 'd', state(6)),
    () => table.dropHint('n2', 'c', state(3)),
    () => table.forget('b', state(5, null)),
    () => table.store('a', state(7)),
  ];
  for (const [at, change] of changes.entries()) {
    await change();
    done(at + 1);
  }
}

/** Checks that the first `done` changes are present. */
function expectAfter(table: Table, done: number): void {
  const a = Number(shown(table, 'a') ?? 0);
  expect(a).toBeGreaterThanOrEqual(done >= 9 ? 7 : done >= 4 ? 4 : done >= 1 ? 1 : 0);
  if (done >= 2 && done < 4) expect(shown(table, 'b')).toBe(2);
  if (done === 5 || done === 6) expect(lastWriteWins.isTombstone(table.states.get('b')!)).toBe(true);
  if (done >= 8) expect([table.states.has('b'), table.floor]).toEqual([false, 5]);
  if (done >= 3 && done < 6) expect(hintOf(table, 'c')).toEqual(state(3));
  if (done >= 7) expect(hintOf(table, 'c')).toBeUndefined();
  if (done >= 6) expect(hintOf(table, 'd')).toEqual(state(6));
}

describe('a crash after any disk operation', () => {
  const fates = [() => false, () => true, alternating(1), alternating(3), alternating(5)];

  test.each(fates.map((survives, at) => [at, survives] as const))(
    'loses no completed change, whichever unsynced data survives (pattern %i)',
    async (_, survives) => {
      for (let effects = 0; ; effects++) {
        const disk = new CrashDisk(effects);
        let done = 0;
        void work(disk, (change) => {
          done = change;
        });
        while (!disk.isDead && done < 9) await quiet();
        if (done === 9) {
          expect(effects, 'many points were tried').toBeGreaterThan(30);
          break;
        }
        disk.crash(survives);
        const table = await open(disk);
        expectAfter(table, done);
        await table.store('after', state(9));
        disk.crash(() => false);
        expect(shown(await open(disk), 'after')).toBe(9);
      }
    },
  );
});

test('every restart increases the incarnation', async () => {
  const disk = new CrashDisk();
  for (const incarnation of [1, 2, 3, 4]) {
    expect((await open(disk)).incarnation).toBe(incarnation);
    disk.crash(() => false);
  }
});

test('a change is not visible before it is durable', async () => {
  const disk = new CrashDisk();
  const table = await open(disk, 100);
  const storing = table.store('a', state(1));
  expect(shown(table, 'a')).toBeUndefined();
  await storing;
  expect(shown(table, 'a')).toBe(1);
});

test('an outdated state is not written to the journal', async () => {
  const disk = new CrashDisk();
  const table = await open(disk, 100);
  await table.store('a', state(5));
  const before = disk.asked.length;
  expect(await table.store('a', state(4))).toBe(false);
  expect(await table.store('a', state(5))).toBe(false);
  expect(disk.asked).toHaveLength(before);
});

test('a hint that changes while it is being delivered is kept', async () => {
  const table = await open(new CrashDisk(), 100);
  await table.hint('n2', 'a', state(1));
  await table.hint('n2', 'a', state(2));
  await table.dropHint('n2', 'a', state(1));
  expect(hintOf(table, 'a')).toEqual(state(2));
});

test('rewriting the journal keeps changes that are being written', async () => {
  const disk = new CrashDisk();
  const table = await open(disk, 5);
  for (let round = 0; round < 5; round++) {
    const changes = Array.from({ length: 8 }, (_, at) =>
      table.store(`k${at % 4}`, state(8 * round + at + 1)),
    );
    await Promise.all(changes);
  }
  expect(table.log.rewritten).toBeGreaterThan(0);
  expect(table.log.records).toBeLessThan(25);
  disk.crash(() => false);
  const again = await open(disk, 5);
  expect([0, 1, 2, 3].map((at) => shown(again, `k${at}`))).toEqual([37, 38, 39, 40]);
});

function alternating(pattern: number): () => boolean {
  let asked = 0;
  return () => ((asked++ >> (pattern - 1)) & 1) === 0;
}
