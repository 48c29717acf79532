import { describe, expect, test } from 'vitest';
import { shape } from '../../../protocols/host.ts';

const { anything, both, bytes, count, either, flag, integer, list, nothing } = shape;
const { nullable, number, object, oneOf, optional, record, scalar, text, tuple, variants } = shape;

const operation = variants('kind', {
  put: object({ key: text, value: scalar }),
  delete: object({ key: text }),
});

describe('a shape', () => {
  test.each<[string, shape.Shape<unknown>, unknown[], unknown[]]>([
    ['text', text, ['', 'x'], [null, 1, undefined, ['x']]],
    ['flag', flag, [true, false], [0, 'true', null]],
    ['number', number, [0, -1.5, 1e300], ['1', null]],
    ['count', count, [0, 7, Number.MAX_SAFE_INTEGER], [-1, 0.5, 2 ** 53, '1', null]],
    ['integer', integer(2, 3), [2, 3], [1, 4]],
    ['nothing', nothing, [null], [undefined, 0, {}]],
    ['bytes', bytes, [Uint8Array.of(1)], [[1], 'x']],
    ['scalar', scalar, [null, 'x', 1], [true, {}, undefined]],
    ['anything', anything, [null, [{}]], [undefined]],
    ['oneOf', oneOf('a', 2), ['a', 2], ['b', '2', null]],
    ['nullable', nullable(text), [null, 'x'], [undefined, 1]],
    ['optional', optional(text), [undefined, 'x'], [null, 1]],
    ['both', both(object({ a: text }), object({ b: text })), [{ a: '', b: '' }], [{ a: '' }, { b: '' }]],
    ['either', either(text, count), ['x', 1], [null, -1]],
    ['list', list(count), [[], [1, 2]], [{}, null, [1, 'x'], { length: 0 }]],
    ['tuple', tuple(text, optional(count)), [['x'], ['x', 1]], [[], ['x', 1, 2], [1]]],
    ['object', object({ a: text }), [{ a: '' }, { a: '', b: 1 }], [{}, null, [], 'a']],
    ['record', record(count), [{}, { x: 1 }], [[], null, { x: 'x' }, { constructor: 1 }, { toString: 1 }]],
    [
      'variants',
      operation,
      [{ kind: 'delete', key: 'x' }],
      [{ kind: 'put', key: 'x' }, { kind: 'toString' }, null],
    ],
  ])('accepts and rejects: %s', (_, given, fitting, others) => {
    for (const value of fitting) expect(given(value), JSON.stringify(value)).toBeUndefined();
    for (const value of others) expect(given(value), JSON.stringify(value)).toBeTypeOf('string');
  });

  test('says where a value does not fit', () => {
    const entries = object({ entries: list(object({ operation })) });
    const value = {
      entries: [{ operation: { kind: 'delete', key: 'x' } }, { operation: { kind: 'put', key: 7 } }],
    };
    expect(entries(value)).toMatch(/^\.entries\[1\]\.operation\.key /);
    expect(record(count)({ 'a b': null })).toMatch(/^\["a b"\] /);
  });
});
