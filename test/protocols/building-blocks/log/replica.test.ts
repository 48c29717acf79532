/** A log on disk that begins with a snapshot: what was saved survives a crash, with the state that follows from it. */
import { describe, expect, test } from 'vitest';
import type { Entry } from '../../../../protocols/building-blocks/log/entry.ts';
import { keyValues } from '../../../../protocols/building-blocks/log/kv.ts';
import { Replica } from '../../../../protocols/building-blocks/log/replica.ts';
import { logRules } from '../../../../protocols/building-blocks/log/rules.ts';
import type { Disk } from '../../../../protocols/host.ts';
import { CrashDisk, quiet } from '../crash-disk.ts';
import { rethrow } from './logs.ts';

const open = (disk: Disk, snapshotEntries = 3) =>
  Replica.open(disk, ['n1', 'n2'], keyValues, { sessionsMax: 2, snapshotEntries }, logRules, rethrow);

/** Opens two sessions, and then writes in turn; each entry changes the state. */
function entry(index: number, term = 1): Entry {
  if (index <= 2) return { term, command: { kind: 'register' } };
  const operation = { kind: 'put', key: `k${index % 4}`, value: index * 10 + term };
  return { term, command: { kind: 'write', session: `${term}.${(index % 2) + 1}`, seq: index, operation } };
}

/** A replica without snapshots, with the entries 1 to `count`, all applied. */
async function whole(count: number, term = 1): Promise<Replica> {
  const replica = await open(new CrashDisk(), 1e9);
  for (let index = 1; index <= count; index++) replica.append(entry(index, term));
  replica.commitTo(count);
  return replica;
}

/** Appends and saves entries up to `lastIndex`, and applies all but the last one. */
async function fill(replica: Replica, lastIndex: number, onSaved = (_: number) => {}): Promise<void> {
  while (replica.log.lastIndex < lastIndex) {
    const index = replica.append(entry(replica.log.lastIndex + 1));
    await replica.save();
    onSaved(index);
    replica.commitTo(index - 1);
  }
}

test('the log reaches back to the snapshot before the last one, and the state is the same as without snapshots', async () => {
  const disk = new CrashDisk();
  const replica = await open(disk);
  await fill(replica, 20);
  await replica.save();
  expect(replica.log.firstIndex).toBeGreaterThan(10);
  expect(replica.log.firstIndex - 1).toBeLessThan(replica.snapshot.lastIndex);
  expect(replica.snapshots).toEqual({ taken: 6, installed: 0 });
  const all = await whole(19);
  expect(replica.state.hash).toBe(all.state.hash);
  expect(replica.log.prefixHashAt(19)).toBe(all.log.prefixHashAt(19));
  expect(await disk.list()).toEqual(['log']);
});

test('after a restart it starts from the snapshot, including sessions', async () => {
  const disk = new CrashDisk();
  const replica = await open(disk);
  await fill(replica, 20);
  await replica.save();
  disk.crash(() => false);
  const again = await open(disk);
  expect(again.lastApplied).toBe(again.snapshot.lastIndex);
  expect(again.state.hash).toBe((await whole(again.snapshot.lastIndex)).state.hash);
  again.commitTo(20);
  expect(again.state.hash).toBe((await whole(20)).state.hash);
});

describe('a crash at any effect on the disk', () => {
  const fates = [() => false, () => true, (at: number) => at % 2 === 0, (at: number) => at % 3 === 0];
  test.each(fates.map((fate, at) => [at, fate] as const))(
    'loses no entry that was saved (fate %i)',
    async (_, fate) => {
      const hashes = (await whole(12)).log;
      for (let effects = 0; ; effects++) {
        const disk = new CrashDisk(effects);
        let saved = 0;
        void open(disk).then((replica) =>
          fill(replica, 12, (index) => {
            saved = index;
          }),
        );
        while (!disk.isDead && saved < 12) await quiet();
        if (!disk.isDead) {
          expect(effects, 'the number of crash points').toBeGreaterThan(30);
          break;
        }
        let at = 0;
        disk.crash(() => fate(at++));
        const { log, snapshot } = await open(disk);
        expect(log.lastIndex).toBeGreaterThanOrEqual(saved);
        expect(log.prefixHashAt(saved)).toBe(saved < log.firstIndex - 1 ? 0 : hashes.prefixHashAt(saved));
        expect(snapshot.lastIndex).toBeLessThanOrEqual(log.lastIndex);
      }
    },
  );

  test('leaves the old log or the installed snapshot', async () => {
    const other = await open(new CrashDisk());
    for (let index = 1; index <= 8; index++) other.append(entry(index, 2));
    other.commitTo(8);
    const { text } = other.snapshot;
    const [old, installed] = [(await whole(4)).log.prefixHashAt(4), other.log.prefixHashAt(8)];
    for (let effects = 0; ; effects++) {
      const disk = new CrashDisk();
      const replica = await open(disk);
      await fill(replica, 4);
      await replica.save();
      disk.left = effects;
      replica.install(text);
      let isSaved = false;
      void replica.save().then(() => {
        isSaved = true;
      });
      await quiet();
      disk.crash(() => effects % 2 === 0);
      const { log } = await open(disk);
      expect([old, installed]).toContain(log.prefixHashAt(log.lastIndex));
      if (isSaved) expect(log.lastIndex).toBe(8);
      if (isSaved) break;
    }
  });
});

describe('a snapshot of another server', () => {
  const textOf = async (term: number) => {
    const other = await open(new CrashDisk());
    for (let index = 1; index <= 8; index++) other.append(entry(index, term));
    other.commitTo(8);
    return other.snapshot.text;
  };

  test('replaces the log and the state', async () => {
    const disk = new CrashDisk();
    const replica = await open(disk);
    await fill(replica, 5);
    replica.install(await textOf(2));
    expect(replica.savedTo, 'nothing counts until it is saved').toBe(0);
    await replica.save();
    for (const opened of [replica, await open(disk)]) {
      expect([opened.log.firstIndex, opened.log.lastIndex, opened.log.lastTerm]).toEqual([9, 8, 2]);
      expect([opened.commitIndex, opened.savedTo]).toEqual([8, 8]);
      expect(opened.state.hash).toBe((await whole(8, 2)).state.hash);
    }
  });

  test('can be installed while this server writes its own snapshot', async () => {
    const disk = new CrashDisk();
    const replica = await open(disk);
    for (let index = 1; index <= 4; index++) replica.append(entry(index));
    replica.commitTo(4);
    expect(replica.snapshots.taken).toBe(1);
    replica.install(await textOf(2));
    replica.append(entry(9, 2));
    await replica.save();
    expect((await open(disk)).log.lastIndex).toBe(9);
  });
});

describe('truncation', () => {
  test('of applied entries restores the state without them', async () => {
    const replica = await open(new CrashDisk(), 4);
    await fill(replica, 7);
    replica.commitTo(7);
    expect(replica.snapshot.lastIndex).toBe(4);
    expect(replica.truncateAfter(5), 'committed entries that were removed').toBe(2);
    expect(replica.state.hash).toBe((await whole(5)).state.hash);
  });

  test('keeps what the snapshot covers', async () => {
    const disk = new CrashDisk();
    const replica = await open(disk);
    await fill(replica, 6);
    const { lastIndex } = replica.snapshot;
    replica.truncateAfter(1);
    await replica.save();
    expect([replica.log.lastIndex, (await open(disk)).log.lastIndex]).toEqual([lastIndex, lastIndex]);
  });
});
