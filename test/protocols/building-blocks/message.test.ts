import { runInNewContext } from 'node:vm';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { copyMessage, MessageFreezer } from '../../../protocols/building-blocks/message.ts';

function freeze(value: unknown) {
  const freezer = new MessageFreezer();
  freezer.freeze(value);
  const { hash, hash2, bytes, holdsBytes } = freezer;
  return { hash, hash2, bytes, holdsBytes };
}

/** `levels` arrays, one in the other. */
const nested = (levels: number): unknown => (levels === 0 ? 'leaf' : [nested(levels - 1)]);

function cycle(): unknown {
  const loop: Record<string, unknown> = {};
  loop.self = loop;
  return loop;
}

class Entry {
  term = 1;
}

const freezing = (value: unknown) => () => freeze(value);

describe('a message cannot contain', () => {
  const illegal: readonly [what: string, value: unknown][] = [
    ['undefined', undefined],
    ['a function', () => 0],
    ['a symbol', Symbol('s')],
    ['a bigint', 1n],
    ['NaN', Number.NaN],
    ['Infinity', Number.POSITIVE_INFINITY],
    ['-Infinity', Number.NEGATIVE_INFINITY],
    ['-0', -0],
    ['a Date', new Date(0)],
    ['a Map', new Map()],
    ['an instance of a class', new Entry()],
    ['a typed array other than Uint8Array', new Uint16Array(1)],
    ['an ArrayBuffer', new ArrayBuffer(1)],
    ['an object whose prototype has no constructor', Object.create(Object.create(null, { constructor: {} }))],
  ];
  test.each(illegal)('%s', (_, value) => {
    expect(freezing(value)).toThrow(TypeError);
    expect(freezing({ entries: [1, { 'the key': value }] })).toThrow('message.entries[1]["the key"] ');
  });
  test('a __proto__ key, which would set a prototype', () => {
    expect(freezing({ body: JSON.parse('{"__proto__": 1}') })).toThrow('message.body.__proto__ ');
  });
  test('a hole in an array', () => {
    const sparse = [1, 2, 3];
    delete sparse[1];
    expect(freezing({ sparse })).toThrow('message.sparse[1] ');
  });
  test('more than 64 levels of nesting', () => {
    expect(freezing(nested(64))).not.toThrow();
    expect(freezing(nested(65))).toThrow(`message${'[0]'.repeat(64)} `);
  });
  test('a cycle', () => {
    expect(freezing(cycle())).toThrow(`message${'.self'.repeat(64)} `);
  });
});

test('the error names the first illegal part', () => {
  expect(freezing([0, { a: 1n, b: undefined }, Number.NaN])).toThrow('message[1].a ');
});

test('a freezer can be used again after an error', () => {
  const freezer = new MessageFreezer();
  expect(() => freezer.freeze([new Uint8Array(9), undefined])).toThrow(TypeError);
  freezer.freeze({ a: 1 });
  expect({ ...freezer }).toEqual(freeze({ a: 1 }));
});

test('every object and array is frozen in place, however deep', () => {
  const command = { f: 'put' };
  const message = { term: 1, entries: [{ command }] };
  freeze(message);
  const parts = [message, message.entries, ...message.entries, command];
  for (const part of parts) expect(Object.isFrozen(part)).toBe(true);
  expect(() => {
    command.f = 'get';
  }).toThrow(TypeError);
  expect(() => message.entries.push({ command: { f: 'get' } })).toThrow(TypeError);
});

test('freezing a message twice gives the same result', () => {
  const message = { a: [1, { b: 'c' }] };
  expect(freeze(message)).toEqual(freeze(message));
});

/** Any legal message. */
const { message } = fc.letrec((tie) => ({
  message: fc.oneof(
    { maxDepth: 4, withCrossShrink: true },
    fc.constantFrom(null, true, false, 0, 1, -1, 0.5, 2 ** 31, 2 ** 53, ''),
    fc.double({ noNaN: true, noDefaultInfinity: true }).map((number) => number + 0),
    fc.string({ unit: 'binary' }),
    fc.uint8Array({ maxLength: 8 }),
    fc.array(tie('message'), { maxLength: 4 }),
    fc
      .dictionary(fc.string(), tie('message'), { maxKeys: 4, noNullPrototype: true })
      .filter((object) => !Object.hasOwn(object, '__proto__')),
  ),
}));

type Path = readonly (string | number)[];

function leaves(value: unknown, path: Path = []): Path[] {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return [path];
  return Object.entries(value).flatMap(([key, part]) => leaves(part, [...path, key]));
}

function changed(value: unknown, [key, ...path]: Path): unknown {
  if (key === undefined) return value === 'changed' ? 'changed again' : 'changed';
  const copy = (Array.isArray(value) ? [...value] : { ...(value as object) }) as Record<string, unknown>;
  copy[key] = changed(copy[key], path);
  return copy;
}

describe('the hash', () => {
  test('is the same for a deep copy', async () => {
    await fc.assert(
      fc.property(message, (value) => {
        expect(freeze(structuredClone(value))).toEqual(freeze(value));
      }),
      { seed: 1, numRuns: 500 },
    );
  });
  test('changes with any leaf', async () => {
    await fc.assert(
      fc.property(message, fc.nat(), (value, pick) => {
        const paths = leaves(value);
        fc.pre(paths.length > 0);
        const other = freeze(changed(value, paths[pick % paths.length]!));
        expect([other.hash, other.hash2]).not.toEqual([freeze(value).hash, freeze(value).hash2]);
      }),
      { seed: 2, numRuns: 500 },
    );
  });
  test('distinguishes similar messages', () => {
    const bytes = (...values: number[]) => new Uint8Array(values);
    const similar = [
      ...[null, true, false, '', 'a', '0', '1', 'null', 'true', 'ab', 'ba', [], {}, bytes()],
      // One of these might collide with the marker of a type.
      ...Array.from({ length: 1000 }, (_, number) => number),
      ...[-1, 0.5, 0.5 + 2 ** -50, 2 ** 31, -(2 ** 31), 2 ** 32, 2 ** 53],
      ...[[[]], [[], []], [null], [0], [1, 0], [0, 1], ['a', 'b'], ['ab'], ['', 'ab'], [0, ''], ['', 0]],
      ...[{ a: 1 }, { a: '1' }, { a: null }, { b: 1 }, { a: [] }, { a: 1, b: 2 }, { b: 2, a: 1 }],
      ...[{ a: { b: 2 } }, { a: {}, b: 2 }, { a: { b: 'c', d: 'e' } }, { a: 'b', c: 'd', e: {} }],
      ...[bytes(0), bytes(1), bytes(0, 0), bytes(0, 1), bytes(1, 0)],
    ];
    const hashes = (which: 'hash' | 'hash2') => new Set(similar.map((value) => freeze(value)[which]));
    expect(hashes('hash').size).toBe(similar.length);
    expect(hashes('hash2').size).toBe(similar.length);
  });
});

describe('bytes', () => {
  test('are found at any depth, and only in the last message', () => {
    expect(freeze(new Uint8Array(1)).holdsBytes).toBe(true);
    expect(freeze({ a: [{ b: Buffer.from('x') }] }).holdsBytes).toBe(true);
    const freezer = new MessageFreezer();
    freezer.freeze([new Uint8Array(1)]);
    freezer.freeze([1, '2', { a: null }]);
    expect(freezer.holdsBytes).toBe(false);
  });
  test('of a Buffer and of a Uint8Array have the same hash', () => {
    const hello = [...'hello'].map((letter) => letter.charCodeAt(0));
    expect(freeze(Buffer.from('hello'))).toEqual(freeze(new Uint8Array(hello)));
  });
  test('count towards the size of the message', () => {
    expect(freeze(new Uint8Array(1000)).bytes - freeze(new Uint8Array(0)).bytes).toBe(1000);
    expect(freeze('x'.repeat(1000)).bytes).toBeGreaterThanOrEqual(1000);
  });
});

describe('a copy', () => {
  test('equals the message and has the same hash', async () => {
    await fc.assert(
      fc.property(message, (value) => {
        freeze(value);
        const copy = copyMessage(value);
        expect(copy).toEqual(value);
        expect(freeze(copy)).toEqual(freeze(value));
      }),
      { seed: 3, numRuns: 500 },
    );
  });
  test.each([
    ['a Uint8Array', new Uint8Array([1, 2, 3])],
    ['a view of part of a buffer', new Uint8Array([0, 1, 2, 3, 4]).subarray(1, 4)],
    ['a Buffer', Buffer.from([1, 2, 3])],
  ])('shares no bytes with the message: %s', (_, bytes) => {
    const copy = copyMessage({ deep: { bytes } }).deep.bytes;
    expect(Object.getPrototypeOf(copy)).toBe(Uint8Array.prototype);
    expect(copy.buffer).not.toBe(bytes.buffer);
    bytes[0] = 9;
    expect([...copy]).toEqual([1, 2, 3]);
    copy[1] = 8;
    expect([...bytes]).toEqual([9, 2, 3]);
  });
  test('is frozen and keeps the order of keys', () => {
    const copy = copyMessage({ z: [new Uint8Array(1)], a: { b: 1 } });
    for (const part of [copy, copy.z, copy.a]) expect(Object.isFrozen(part)).toBe(true);
    expect(Object.keys(copy)).toEqual(['z', 'a']);
  });
});

describe('a message of another realm', () => {
  const foreign = (code: string): unknown => runInNewContext(`(${code})`);
  test('is accepted and hashed like one of ours', () => {
    const code = '{ term: 1, entries: [{ bytes: new Uint8Array([1, 2]) }, [null, "x"]] }';
    const theirs = foreign(code) as { entries: unknown[] };
    const ours = { term: 1, entries: [{ bytes: new Uint8Array([1, 2]) }, [null, 'x']] };
    expect(freeze(theirs)).toEqual(freeze(ours));
    expect(Object.isFrozen(theirs.entries)).toBe(true);
    expect(copyMessage(theirs)).toEqual(ours);
  });
  test('must follow the same rules', () => {
    expect(() => freeze(foreign('{ at: new Date(0) }'))).toThrow('message.at ');
    expect(() => freeze(foreign('{ at: [new Map()] }'))).toThrow('message.at[0] ');
  });
});

test('an object without a prototype is plain', () => {
  const bare = Object.assign(Object.create(null), { a: 1 });
  expect(freeze(bare)).toEqual(freeze({ a: 1 }));
});
