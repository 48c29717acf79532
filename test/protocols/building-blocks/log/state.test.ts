import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Command, Entry } from '../../../../protocols/building-blocks/log/entry.ts';
import { KeyValues, type KvOperation } from '../../../../protocols/building-blocks/log/kv.ts';
import { freshness } from '../../../../protocols/building-blocks/log/sessions.ts';
import { ReplicatedState, type StateMachine } from '../../../../protocols/building-blocks/log/state.ts';
import { type Message, Refused } from '../../../../protocols/host.ts';
import { rethrow } from './logs.ts';

const put = (key: string, value: string | number | null): KvOperation => ({ kind: 'put', key, value });
const write = (session: string, seq: number, operation: KvOperation): Command => ({
  kind: 'write',
  session,
  seq,
  operation,
});

describe('the map', () => {
  test('a cas puts its value only if it finds the expected one', () => {
    const map = new KeyValues();
    expect(map.apply({ kind: 'cas', key: 'x', from: 1, to: 2 })).toBe(false);
    expect(map.apply({ kind: 'cas', key: 'x', from: null, to: 2 })).toBe(true);
    expect(map.apply({ kind: 'cas', key: 'x', from: '2', to: 3 })).toBe(false);
    expect(map.read({ key: 'x' })).toBe(2);
    expect(map.apply({ kind: 'cas', key: 'x', from: 2, to: null })).toBe(true);
    expect(map.read({ key: 'x' })).toBe(null);
  });

  test('its hash depends only on its content', async () => {
    const key = fc.constantFrom('a', 'b', 'c');
    const value = fc.constantFrom(null, 0, 1, '1', 'x');
    await fc.assert(
      fc.property(fc.array(fc.tuple(key, value)), (puts) => {
        const map = new KeyValues();
        for (const [key, value] of puts) map.apply(put(key, value));
        const direct = new KeyValues();
        for (const key of ['c', 'b', 'a']) direct.apply(put(key, map.read({ key })));
        expect(map.hash).toBe(direct.hash);
        direct.apply(put('b', 'another'));
        expect(direct.hash).not.toBe(map.hash);
      }),
    );
  });
});

/** A state, with shortcuts. */
function stateOf(
  sessionsMax: number,
  machine = new KeyValues() as StateMachine,
  onError: (error: unknown) => void = rethrow,
) {
  const state = new ReplicatedState(machine, ['n1'], sessionsMax, freshness, onError);
  return {
    state,
    apply: (index: number, command: Command) => state.apply(index, { term: 1, command }),
    get: (key: string) => state.machine.read({ key }, 0),
  };
}

describe('sessions', () => {
  test('§8 a command that has been executed is answered again without being executed', () => {
    const { apply, get } = stateOf(10);
    expect(apply(1, { kind: 'register' })).toEqual({ status: 'registered', session: '1.1' });
    const cas: KvOperation = { kind: 'cas', key: 'x', from: null, to: 1 };
    expect(apply(2, write('1.1', 1, cas))).toEqual({ status: 'done', result: true, index: 2 });
    expect(apply(3, write('1.1', 1, cas))).toEqual({ status: 'done', result: true, index: 3 });
    expect(get('x')).toBe(1);
  });

  test('§8 a late copy does not undo what the client has done since', () => {
    const { apply, get } = stateOf(10);
    apply(1, { kind: 'register' });
    apply(2, write('1.1', 1, put('x', 'old')));
    apply(3, write('1.1', 2, put('x', 'new')));
    expect(apply(4, write('1.1', 1, put('x', 'old')))).toEqual({ status: 'superseded' });
    expect(get('x')).toBe('new');
  });

  test('thesis §6.3 the least recently used session expires', () => {
    const { apply } = stateOf(2);
    apply(1, { kind: 'register' });
    apply(2, { kind: 'register' });
    apply(3, write('1.1', 1, put('x', 1)));
    apply(4, { kind: 'register' });
    expect(apply(5, write('1.2', 1, put('x', 2)))).toEqual({ status: 'expired' });
    expect(apply(6, write('1.1', 2, put('x', 3)))).toMatchObject({ status: 'done' });
    expect(apply(7, write('1.4', 1, put('x', 4)))).toMatchObject({ status: 'done' });
  });

  test('thesis §6.3 a command without a session is not executed', () => {
    const { apply, get } = stateOf(2);
    expect(apply(1, write('1.7', 1, put('x', 1)))).toEqual({ status: 'expired' });
    expect(get('x')).toBe(null);
  });

  test('two sessions that were opened at one index in different terms differ', () => {
    const { state } = stateOf(2);
    const ids = [1, 2].map((term) => state.apply(7, { term, command: { kind: 'register' } }));
    expect(ids).toEqual([
      { status: 'registered', session: '1.7' },
      { status: 'registered', session: '2.7' },
    ]);
  });

  test('states that differ only in their sessions have different hashes', () => {
    const [left, right] = [stateOf(2), stateOf(2)];
    for (const { apply } of [left, right]) apply(1, { kind: 'register' });
    expect(left.state.hash).toBe(right.state.hash);
    left.apply(2, write('1.1', 1, put('x', null)));
    expect(left.state.hash).not.toBe(right.state.hash);
  });
});

test('thesis §5.1 a state that was saved and loaded goes on like the original', async () => {
  const session = fc.constantFrom('1.1', '1.2', '1.3');
  const value = fc.constantFrom(null, 1, 'x');
  const command = fc.oneof<fc.Arbitrary<Command>[]>(
    fc.constantFrom<Command>({ kind: 'register' }, { kind: 'noop' }, { kind: 'time', at: 70 }),
    fc.constantFrom<Command>({ kind: 'configuration', voters: ['n1', 'n2'] }),
    fc.tuple(session, fc.nat(5), value).map(([id, seq, value]) => write(id, seq, put('k', value))),
  );
  const entries = fc.array(command.map((command): Entry => ({ term: 1, command })));
  await fc.assert(
    fc.property(entries, entries, (before, after) => {
      const [original, copy] = [stateOf(2).state, stateOf(2).state];
      for (const [at, entry] of before.entries()) original.apply(at + 1, entry);
      copy.load(JSON.parse(JSON.stringify(original.save())));
      expect(copy.hash).toBe(original.hash);
      for (const [at, entry] of after.entries()) {
        const index = before.length + at + 1;
        expect(copy.apply(index, entry)).toEqual(original.apply(index, entry));
        expect(copy.hash).toBe(original.hash);
      }
      expect(copy.configuration).toEqual(original.configuration);
    }),
  );
});

describe('an operation that the state machine does not accept', () => {
  const rejected = { status: 'rejected' };
  const raw = (seq: number, operation: Message): Command => ({
    kind: 'write',
    session: '1.1',
    seq,
    operation,
  });

  test.each<[string, Message]>([
    ['null', null],
    ['a list', [null]],
    ['an unknown kind', { kind: 'burn', key: 'x' }],
    ['a key that is no string', { kind: 'put', key: null, value: 1 }],
    ['a value that is an object', { kind: 'put', key: 'x', value: {} }],
  ])('changes nothing but the session: %s', (_, operation) => {
    const { apply, get, state } = stateOf(10);
    apply(1, { kind: 'register' });
    apply(2, write('1.1', 1, put('x', 1)));
    const { hash } = state.machine;
    expect(apply(3, raw(2, operation))).toEqual(rejected);
    expect([get('x'), state.machine.hash]).toEqual([1, hash]);
    expect(apply(4, write('1.1', 3, put('x', 2)))).toMatchObject({ status: 'done' });
  });

  test('is rejected everywhere, also when it is repeated after a snapshot, and mistakes are reported', () => {
    const errors: unknown[] = [];
    const moody = (): StateMachine => ({
      hash: 1,
      apply: (operation) => {
        if (operation === 'refuse') throw new Refused('not today');
        if (operation === 'fail') throw new TypeError('a mistake');
        return 'executed';
      },
      read: () => null,
      save: () => null,
      load: () => {},
    });
    const first = stateOf(10, moody(), (error) => errors.push(error));
    first.apply(1, { kind: 'register' });
    expect(first.apply(2, raw(1, 'refuse'))).toEqual(rejected);
    expect(errors).toEqual([]);
    expect(first.apply(3, raw(2, 'fail'))).toEqual(rejected);
    expect(errors).toMatchObject([{ message: 'a mistake' }]);

    const other = stateOf(10, moody());
    other.state.load(JSON.parse(JSON.stringify(first.state.save())));
    expect(other.state.hash).toBe(first.state.hash);
    // A late copy, which the machine would accept by now.
    expect(other.apply(4, raw(2, 'accept'))).toEqual(rejected);
    expect(other.apply(5, raw(3, 'accept'))).toMatchObject({ status: 'done', result: 'executed' });
  });
});
