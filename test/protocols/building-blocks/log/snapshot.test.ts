/** Snapshots in transit (Ongaro & Ousterhout, §7, figure 13). */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  IncomingSnapshot,
  type SnapshotPart,
  sendSnapshot,
} from '../../../../protocols/building-blocks/log/snapshot.ts';

const snapshot = { lastIndex: 7, lastTerm: 2, text: 'the state after seven entries' };

test('the parts are as long as allowed, and together they are the snapshot', async () => {
  const incoming = new IncomingSnapshot();
  const parts: string[] = [];
  const isSent = await sendSnapshot(snapshot, 10, async (part) => {
    parts.push(part.text);
    return incoming.add(3, part).length;
  });
  expect(isSent).toBe(true);
  expect(parts).toEqual(['the state ', 'after seve', 'n entries']);
});

test('a receiver that needs no more ends the transfer', async () => {
  let sent = 0;
  const send = async ({ length }: SnapshotPart) => {
    sent++;
    return length;
  };
  expect(await sendSnapshot(snapshot, 1, send)).toBe(true);
  expect(sent).toBe(1);
});

test('a transfer that fails is given up', async () => {
  expect(await sendSnapshot(snapshot, 10, async ({ offset }) => (offset > 0 ? null : 10))).toBe(false);
});

test('parts of another snapshot, and of another leader, are not mixed in', () => {
  const incoming = new IncomingSnapshot();
  const part = (text: string, offset: number, lastIndex = 7) => ({
    lastIndex,
    lastTerm: 2,
    text,
    offset,
    length: 6,
  });
  expect(incoming.add(3, part('abc', 0))).toBe('abc');
  expect(incoming.add(4, part('DEF', 3))).toBe('');
  expect(incoming.add(4, part('ABC', 0))).toBe('ABC');
  expect(incoming.add(4, part('def', 3, 8))).toBe('');
});

test('whatever is repeated, late or forgotten by a restart, the receiver gets the whole text', async () => {
  const fate = fc.constantFrom('arrives', 'arrives', 'arrives twice', 'is late', 'restart');
  await fc.assert(
    fc.property(fc.array(fate, { maxLength: 12 }), fc.integer({ min: 1, max: 12 }), async (fates, size) => {
      let incoming = new IncomingSnapshot();
      let received = '';
      const late: SnapshotPart[] = [];
      const take = (part: SnapshotPart) => {
        const text = incoming.add(3, part);
        if (text.length === part.length) received = text;
        return text.length;
      };
      await sendSnapshot(snapshot, size, async (part) => {
        const fate = fates.shift() ?? 'arrives';
        if (fate === 'restart') incoming = new IncomingSnapshot();
        if (fate === 'is late') late.push(part);
        for (const old of late) take(old);
        if (fate === 'arrives twice') take(part);
        return take(part);
      });
      expect(received).toBe(snapshot.text);
    }),
  );
});
