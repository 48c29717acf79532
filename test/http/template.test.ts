/** The one syntax of templates. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { escapeTemplate, fillJson, fillText, templateProblem, variablesIn } from '../../sim/http/template.ts';

const values = { a: 1, body: { items: ['x'] } };

test.each([
  ['{a} {{a}} {{ a }}', '1 1 1'],
  ['{body.items.0} {body.items[0]} {body.none}', 'x x null'],
  ['{body.items[-1]} {body.items[*]} {body..none} {body.items[?@ == "x"]}', 'x ["x"] [] ["x"]'],
  [String.raw`\{a} \{{a}}`, '{a} {{a}}'],
  [String.raw`\\{a} \n { a }`, String.raw`\1 \n { a }`],
  ['{"count":{a}}', '{"count":1}'],
])('%s gives %s', (template, text) => {
  expect(fillText(template, values)).toBe(text);
});

test('a text that is only a placeholder gets the type of its value, unless it is escaped', () => {
  expect(fillJson(['{a}', '{body.items}', String.raw`\{a}`], values)).toEqual([1, ['x'], '{a}']);
});

test('a placeholder with an invalid path is a problem, unless it is escaped', () => {
  expect(templateProblem({ json: ['{a[i]}'] })?.message).toBe('a[i] is not a valid path');
  expect(templateProblem(String.raw`\{a[i]} {a[0]}`)).toBeUndefined();
});

test('any text can be escaped', async () => {
  await fc.assert(
    fc.property(
      fc.string({ unit: fc.constantFrom('{', '}', '{a}', '{{', '}}', '\\', 'a', ' ', '.') }),
      (text) => {
        expect(variablesIn(escapeTemplate(text))).toEqual([]);
        expect(fillText(escapeTemplate(text), values)).toBe(text);
      },
    ),
    { numRuns: 2000 },
  );
});
