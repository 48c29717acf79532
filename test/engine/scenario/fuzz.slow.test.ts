import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { formatProblem, readScenario } from '../../../sim/engine/scenario/index.ts';
import { formatPath } from '../../../sim/engine/scenario/problem.ts';
import { repetitions } from '../../release.ts';
import { catalogue, EXAMPLE, parse } from './fixture.ts';

/** Parses a text. If it is not a scenario, it has problems, and each has a place in the text and a message. */
function expectAnswer(text: string, set: readonly string[] = []): void {
  const parsed = parse(text, set);
  if (parsed.ok) return;
  expect(parsed.problems.length).toBeGreaterThan(0);
  const lines = text.split('\n').length;
  for (const problem of parsed.problems) {
    expect(problem.message).not.toMatch(/^$|undefined|\[object|Invalid input/);
    if (problem.file.startsWith('--set ')) continue;
    expect(formatProblem(problem)).toMatch(/^x\.yaml:\d+:\d+: ./);
    expect(problem.line).toBeGreaterThanOrEqual(1);
    expect(problem.line).toBeLessThanOrEqual(lines + 1);
    expect(problem.column).toBeGreaterThanOrEqual(1);
  }
}

const words = [...new Set(EXAMPLE.match(/[\w.%-]+|[^\s\w]/g))];
const syntax = [
  '\n',
  '\n  ',
  '\t',
  ' ',
  '&a ',
  '*a',
  '<<: ',
  '? ',
  '!!set ',
  '|\n',
  '>-\n',
  '---\n',
  '...\n',
  '%YAML 1.1\n',
];
const unusual = [
  '"',
  "'",
  '\u0000',
  '\uFEFF',
  '\u2028',
  '\r',
  '__proto__: ',
  'constructor: ',
  '1e999',
  '0x10',
  '-0',
  '~',
  '#',
];
const pieces = fc.constantFrom(...words, ...syntax, ...unusual);

it('quotes keys that contain line breaks or spaces', () => {
  expect(formatPath(['faults', 0, 'a\rb', 'kill'])).toBe('faults[0]."a\\rb".kill');
});

describe('the parser never throws', () => {
  it('random text', async () => {
    await fc.assert(
      fc.property(fc.oneof(fc.string(), fc.string({ unit: 'binary' })), (text) => expectAnswer(text)),
    );
  });

  it('random pieces of scenarios', async () => {
    await fc.assert(
      fc.property(fc.array(pieces, { maxLength: 60 }), fc.constantFrom('', ' '), (parts, glue) =>
        expectAnswer(parts.join(glue)),
      ),
      { numRuns: repetitions(300) },
    );
  });

  it('a valid file with a few edits', async () => {
    const edit = fc.record({
      at: fc.nat(EXAMPLE.length),
      remove: fc.nat(12),
      insert: fc.oneof(fc.constant(''), pieces),
    });
    await fc.assert(
      fc.property(fc.array(edit, { minLength: 1, maxLength: 4 }), (edits) => {
        let text = EXAMPLE;
        for (const { at, remove, insert } of edits)
          text = text.slice(0, at) + insert + text.slice(at + remove);
        expectAnswer(text);
      }),
      { numRuns: repetitions(500) },
    );
  });

  it('a valid file with some words replaced', async () => {
    const tokens = EXAMPLE.split(/(?<=[\s,[\]{}:])|(?=[\s,[\]{}:])/);
    const swap = fc.record({ index: fc.nat(tokens.length - 1), word: pieces });
    await fc.assert(
      fc.property(fc.array(swap, { minLength: 1, maxLength: 3 }), (swaps) => {
        const changed = [...tokens];
        for (const { index, word } of swaps) changed[index] = word;
        expectAnswer(changed.join(''));
      }),
      { numRuns: repetitions(500) },
    );
  });

  it('--set with random paths and values', async () => {
    const steps = fc.constantFrom(
      'network',
      'loss',
      'faults',
      '[0]',
      '0',
      'at',
      'pause',
      'nemesis',
      'checks',
      '[2]',
      'x',
      'schema',
    );
    const path = fc
      .array(steps, { minLength: 1, maxLength: 4 })
      .map((parts) => parts.join('.').replaceAll('.[', '['));
    const set = fc.tuple(fc.oneof(path, fc.string()), pieces).map(([left, right]) => `${left}=${right}`);
    await fc.assert(fc.property(fc.array(set, { maxLength: 3 }), (sets) => expectAnswer(EXAMPLE, sets)));
  });

  it('any value of a module', async () => {
    const scenarioLike = fc.dictionary(fc.constantFrom(...words), fc.anything());
    await fc.assert(
      fc.property(fc.oneof(fc.anything({ withBigInt: true, withDate: true }), scenarioLike), (value) => {
        const parsed = readScenario(value, { file: 'x.ts', catalogue });
        if (!parsed.ok)
          for (const problem of parsed.problems) expect(formatProblem(problem)).toMatch(/^x\.ts: ./s);
      }),
      { numRuns: repetitions(300) },
    );
  });
});
