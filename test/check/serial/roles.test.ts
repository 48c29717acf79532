/** Whether a number is an id or data follows from what the system does with it, and never from its name. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { type Call, type RunSerially, sequenceShift, serialEquivalence } from '../../../sim/check/index.ts';

/** A system in memory whose answers have one interesting field. Its sequences begin at `first`. */
type System = (field: string, first: number) => { write(amount: number): unknown; read(): unknown };

const counter: System = (field) => {
  let count = 0;
  return { write: () => void count++, read: () => ({ [field]: count }) };
};

const echoingCounter: System = (field) => {
  let count = 0;
  return { write: () => ({ [field]: ++count }), read: () => ({ [field]: count }) };
};

const ledger: System = (field) => {
  const entries: object[] = [];
  let balance = 0;
  return {
    write(amount) {
      balance += amount;
      entries.push({ amount, [field]: balance });
    },
    read: () => [...entries],
  };
};

const orders: System = (field) => {
  const all: object[] = [];
  return { write: (amount) => all[all.push({ amount, [field]: all.length + 1 }) - 1], read: () => [...all] };
};

const oneSeat: System = (field) => {
  let booking: object | undefined;
  return {
    write() {
      if (booking !== undefined) return 'sold out';
      booking = { [field]: 1 };
      return booking;
    },
    read: () => (booking === undefined ? [] : [booking]),
  };
};

/** Only the first like counts, and the tally has no row until then. */
const tally: System = (field) => {
  let isLiked = false;
  return {
    write() {
      isLiked = true;
    },
    read: () => (isLiked ? [{ [field]: 1 }] : []),
  };
};

const latestTwo: System = (field, first) => {
  const { write, read } = orders(field, first);
  return { write, read: () => (read() as object[]).slice(-2) };
};

const posts: System = (field) => {
  const all: object[] = [];
  return { write: (amount) => void all.push({ [field]: amount }), read: () => [...all] };
};

/** Each write replaces the row, so only the database can tell that its number is an id. */
const replacedRow: System = (field, first) => {
  let id = first - 1;
  return { write: () => void id++, read: () => ({ [field]: id }) };
};

interface Case {
  readonly system: System;
  readonly amounts: readonly number[];
  /** What the writes, which all overlap, and then the final read have returned. */
  readonly observed: (field: string) => readonly unknown[];
  readonly hasSequences?: boolean;
}

function judge({ system, amounts, observed, hasSequences = false }: Case, field: string) {
  const outputs = observed(field);
  const callOf = (process: number, value?: number): Call => {
    const isRead = value === undefined;
    const span = isRead ? { call: 20, return: 21 } : { call: process, return: 10 + process };
    const f = isRead ? 'read' : 'write';
    return { isRead, operation: { process, f, value, type: 'ok', output: outputs[process], ...span } };
  };
  const finalReads = [callOf(amounts.length)];
  const runSerially: RunSerially = async (calls, variant) => {
    const { write, read } = system(field, variant === 'renumbered' ? 1 + sequenceShift : 1);
    return [...calls, ...finalReads].map(({ isRead, operation }) => ({
      type: 'ok',
      output: isRead ? read() : write(operation.value as number),
    }));
  };
  const calls = amounts.map((amount, process) => callOf(process, amount));
  const run = {
    calls,
    finalReads,
    faults: [],
    consistency: 'relaxed',
    hasSequences,
    hasHarshConditions: false,
    endUs: 30,
  } as const;
  return serialEquivalence(run, runSerially, 50);
}

const none = undefined;
const order = (field: string, amount: number, id: number) => ({ amount, [field]: id });
const ordersWith = (first: number, second: number) => (field: string) => {
  const both = [order(field, 5, first), order(field, 7, second)];
  return [...both, both];
};

// biome-ignore format: a table
const cases: [title: string, verdict: string, Case][] = [
  ['a counter that has lost an update', 'failed', { system: counter, amounts: [1, 1], observed: (field) => [none, none, { [field]: 1 }] }],
  ['a counter that has counted twice', 'failed', { system: counter, amounts: [1, 1], observed: (field) => [none, none, { [field]: 3 }] }],
  ['a counter that has counted twice, and says so to its writers', 'failed', { system: echoingCounter, amounts: [1, 1], observed: (field) => [{ [field]: 1 }, { [field]: 3 }, { [field]: 3 }] }],
  ['a ledger with a wrong balance', 'failed', { system: ledger, amounts: [5, 7], observed: (field) => [none, none, [order(field, 5, 5), order(field, 7, 7)]] }],
  ['an id that was handed out twice', 'failed', { system: orders, amounts: [5, 7], observed: ordersWith(1, 1) }],
  ['a post with the number of another one', 'failed', { system: posts, amounts: [1, 2, 3], observed: (field) => [none, none, none, [1, 2, 2].map((title) => ({ [field]: title }))] }],
  ['a number that is replaced, and that no database has handed out', 'failed', { system: replacedRow, amounts: [1, 1], observed: (field) => [none, none, { [field]: 4 }] }],
  ['a single number that is too far ahead for an id', 'failed', { system: oneSeat, amounts: [0, 0], observed: (field) => [{ [field]: 50 }, 'sold out', [{ [field]: 50 }]] }],
  ['a like that has counted twice', 'failed', { system: tally, amounts: [0, 0], observed: (field) => [none, none, [{ [field]: 2 }]] }],
  ['a list of the latest ids, which have skipped', 'passed', { system: latestTwo, amounts: [5, 7], observed: ordersWith(2, 5) }],
  ['a sequence in memory that has skipped', 'passed', { system: orders, amounts: [5, 7], observed: ordersWith(2, 5) }],
  ['a sequence that has skipped before its only id', 'passed', { system: oneSeat, amounts: [0, 0], observed: (field) => [{ [field]: 2 }, 'sold out', [{ [field]: 2 }]] }],
  ['a sequence of a database that has skipped', 'passed', { system: replacedRow, amounts: [1, 1], hasSequences: true, observed: (field) => [none, none, { [field]: 4 }] }],
];

/** Names that suggest ids, times, tokens or data, and any others. */
const names = fc.oneof(
  fc.constantFrom('id', 'number', 'userId', 'seq', 'ref', 'updatedAt', 'ttl', 'token', 'count', 'errors'),
  fc.stringMatching(/^[a-z][a-zA-Z_]{0,10}$/).filter((name) => name !== 'amount'),
);

test.each(cases)('%s has %s, whatever its field is called', async (_, verdict, subject) => {
  await fc.assert(
    fc.asyncProperty(names, async (field) => {
      expect((await judge(subject, field)).verdict).toBe(verdict);
    }),
  );
});

test('a pass names the fields that it has taken for ids', async () => {
  const { omissions } = await judge(
    { system: orders, amounts: [5, 7], observed: ordersWith(2, 5) },
    'ticket',
  );
  expect(omissions).toEqual([
    { reason: 'id', path: ['write', 'ticket'] },
    { reason: 'id', path: ['read', '*', 'ticket'] },
  ]);
});
