import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { EdnReader } from '../../../sim/check/formats/edn.ts';
import { mutated } from './pieces.ts';

/** The forms of a text, their places, and the places of its mistakes. */
function read(text: string, size = text.length || 1) {
  const forms: unknown[] = [];
  const places: string[] = [];
  const errors: string[] = [];
  const reader = new EdnReader({
    form: (value, { line, column }) => {
      forms.push(value);
      places.push(`${line}:${column}`);
    },
    error: ({ line, column }) => errors.push(`${line}:${column}`),
  });
  for (let at = 0; at < text.length; at += size) reader.push(text.slice(at, at + size));
  reader.end();
  return { forms, places, errors };
}

const value = (text: string): unknown => {
  const { forms, errors } = read(`{:v ${text}}`);
  expect(errors).toEqual([]);
  return (forms[0] as { v: unknown }).v;
};

test.each<[string, unknown]>([
  ['nil', null],
  ['true', true],
  ['false', false],
  [':r', 'r'],
  [':jepsen/op', 'jepsen/op'],
  ['symbol', 'symbol'],
  ['-', '-'],
  ['12', 12],
  ['-12', -12],
  ['+12', 12],
  ['-0', 0],
  ['1.5', 1.5],
  ['-2.5e3', -2500],
  ['7N', 7],
  ['9007199254740993', '9007199254740993'],
  ['-123456789012345678901234567890N', '-123456789012345678901234567890'],
  ['2/3', '2/3'],
  ['1.5M', '1.5M'],
  ['0x1F', '0x1F'],
  ['##NaN', '##NaN'],
  ['##-Inf', '##-Inf'],
  ['"a b"', 'a b'],
  ['"a\\n\\"b\\" \\u0041 \\\\"', 'a\n"b" A \\'],
  ['"two\nlines"', 'two\nlines'],
  ['\\a', 'a'],
  ['\\newline', '\n'],
  ['\\(', '('],
  ['\\u0041', 'A'],
  ['\\o101', 'A'],
  ['[1 2]', [1, 2]],
  ['(1, 2)', [1, 2]],
  ['[1 #_2 3 #_ #_ 4 5]', [1, 3]],
  ['[1 ; two\n 3]', [1, 3]],
  ['#{3 1 2}', [1, 2, 3]],
  ['#{[2] "a"}', ['a', [2]]],
  ['{:a 1, "b" 2, 3 4, [5] 6}', { 3: 4, a: 1, b: 2, '[5]': 6 }],
  ['#inst "2024-01-01"', '2024-01-01'],
  ['#jepsen.history.Op{:f :read}', { f: 'read' }],
  ['#object[Foo 0x1 "x"]', ['Foo', '0x1', 'x']],
  ['#"a+"', 'a+'],
  ['^{:line 1} [2]', [2]],
])('%s', (text, plain) => {
  expect(value(text)).toEqual(plain);
});

test('a key may be called __proto__', () => {
  const map = value('{"__proto__" {:a 1}}') as object;
  expect(Object.keys(map)).toEqual(['__proto__']);
  expect(Object.getPrototypeOf(map)).toBe(Object.prototype);
});

describe('top-level forms', () => {
  test.each([
    ['one per line', '{:a 1}\n{:a 2}\n\n; end\n{:a 3}'],
    ['a vector', '[{:a 1}\n {:a 2}\n\n\n {:a 3}]'],
    ['a list', '({:a 1}\n {:a 2}\n ; three\n #_{:a 0}\n {:a 3})\n'],
  ])('%s', (_, text) => {
    const { forms, places, errors } = read(text);
    expect(errors).toEqual([]);
    expect(forms).toEqual([{ a: 1 }, { a: 2 }, { a: 3 }]);
    expect(places.map((place) => place.split(':')[0])).toEqual(['1', '2', '5']);
  });

  test('in pieces of any size', () => {
    const text =
      '; history\n[#op{:f :read, :value "a;]\\"b"}\n {:f :write :value [1 #{\\a 2/3}] #_ x}] ; end';
    const whole = read(text);
    expect(whole.forms).toHaveLength(2);
    for (let size = 1; size <= 12; size++) expect(read(text, size)).toEqual(whole);
  });
});

describe('after a mistake, reading continues at the next line', () => {
  test.each([
    ['{:a 1}}\n{:a 2}', '1:7'],
    ['{:a}\n{:a 2}', '1:2'],
    ['{:a 1x}\n{:a 2}', '1:5'],
    ['{:a \\foo}\n{:a 2}', '1:5'],
    ['{: 1}\n{:a 2}', '1:2'],
    ['{:a # 1}\n{:a 2}', '1:5'],
    [`${'['.repeat(300)}\n{:a 2}`, '1:202'],
  ])('%s', (text, place) => {
    const { forms, errors } = read(text);
    expect(errors[0]).toBe(place);
    expect(forms.at(-1)).toEqual({ a: 2 });
  });

  test('an unclosed bracket is one mistake', () => {
    const { forms, errors } = read('{:a 1}\n{:a {:b 2}\n{:a 3}\n');
    expect(errors).toEqual(['2:1']);
    expect(forms).toEqual([{ a: 1 }, { a: 3 }]);
  });

  test('an unclosed vector', () => {
    expect(read('[{:a 1}\n').errors).toEqual(['1:1']);
  });
});

test('damaged texts never throw an error, whatever the size of the pieces', async () => {
  const sample = '[{:process 0, :f :txn, :value [[:r "x" nil] #{1 2}], :time 1.5}\n ; c\n #op{:a \\a}]';
  await fc.assert(
    fc.property(mutated(sample), fc.integer({ min: 1, max: 20 }), (text, size) => {
      expect(read(text, size)).toEqual(read(text));
    }),
    { numRuns: 500 },
  );
});
