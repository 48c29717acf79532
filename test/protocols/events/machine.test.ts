import { expect, test } from 'vitest';
import { EventMachine, type EventOperation } from '../../../protocols/events/machine.ts';
import { soundRules } from '../../../protocols/events/rules.ts';
import type { Message } from '../../../protocols/host.ts';

const machineWith = (eventsKept = 100) => new EventMachine({ partitions: 3, eventsKept }, soundRules);
const member = (name: string) => ({ topic: 't', group: 'g', member: name });
const join = (name: string): EventOperation => ({ kind: 'join', ...member(name), ttlMs: 100 });
const append = (...events: Message[]): EventOperation => ({
  kind: 'append',
  events: events.map((event) => ['t/0', event]),
});
const offsetsRead = (machine: EventMachine, offset: number) =>
  (machine.read({ kind: 'read', offsets: { 't/0': offset }, limit: 100 }) as [string, number, Message][]).map(
    ([, sent]) => sent,
  );

test('partitions are dealt to the members of a group in turn, and again after every change', () => {
  const machine = machineWith();
  expect(machine.apply(join('a'))).toEqual({ generation: 1, offsets: { 't/0': 0, 't/1': 0, 't/2': 0 } });
  expect(machine.apply(join('b'))).toEqual({ generation: 2, offsets: { 't/1': 0 } });
  expect(machine.apply(join('a'))).toEqual({ generation: 2, offsets: { 't/0': 0, 't/2': 0 } });
  machine.apply({ kind: 'leave', ...member('a') });
  expect(machine.apply(join('b'))).toMatchObject({
    generation: 3,
    offsets: { 't/0': 0, 't/1': 0, 't/2': 0 },
  });
});

test('a consumer of an earlier generation can neither read nor commit', () => {
  const machine = machineWith();
  const commit = (name: string, generation: number, offset: number): EventOperation => ({
    kind: 'commit',
    ...member(name),
    generation,
    offsets: { 't/0': offset },
  });
  const fetch = { kind: 'fetch', ...member('a'), generation: 1, offsets: { 't/0': 0 }, limit: 9 } as const;
  machine.apply(append(7));
  machine.apply(join('a'));
  expect(machine.read(fetch)).toEqual([['t/0', 0, 7]]);
  expect(machine.apply(commit('a', 1, 1))).toBe(true);
  machine.time.pass(100);
  expect(machine.read(fetch)).toBe(null);
  expect(machine.apply(join('b'))).toMatchObject({ generation: 3, offsets: { 't/0': 1 } });
  expect(machine.apply(commit('a', 1, 0))).toBe(false);
  expect(machine.view().lag).toEqual({ 't g': 0 });
});

test('events that a source sends again are appended once', () => {
  const machine = machineWith();
  const send = (first: number, ...events: Message[]): EventOperation => ({
    ...(append(...events) as EventOperation & { kind: 'append' }),
    source: { name: 'shop', first },
  });
  expect(machine.apply(send(1, 'a', 'b'))).toEqual([0, 1]);
  expect(machine.apply(send(2, 'b', 'c'))).toEqual([null, 2]);
  expect(machine.view().partitions.get('t/0')!.events).toEqual(['a', 'b', 'c']);
});

test('old events are removed, and offsets stay', () => {
  const machine = machineWith(2);
  machine.apply(append(0, 1, 2));
  expect(offsetsRead(machine, 0)).toEqual([0, 1, 2]);
  machine.apply(append(3));
  expect(offsetsRead(machine, 0)).toEqual([2, 3]);
  expect(offsetsRead(machine, 3)).toEqual([3]);
});

test('a snapshot contains everything', () => {
  const machine = machineWith(2);
  for (const operation of [append(0, 1, 2, 3, 4), join('a'), join('b')]) machine.apply(operation);
  const copy = machineWith(2);
  copy.load(JSON.parse(JSON.stringify(machine.save())) as Message);
  expect([copy.hash, copy.save(), copy.time.dueMs]).toEqual([machine.hash, machine.save(), 100]);
  for (const replica of [machine, copy]) replica.apply(append(5));
  expect(copy.hash).toBe(machine.hash);
});
