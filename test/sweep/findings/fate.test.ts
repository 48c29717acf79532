/** What `replay` says after a change of the program. */
import { describe, expect, test } from 'vitest';
import { fateText } from '../../../reports/words/fate.ts';
import type { FaultClass, Shrunk, Violation } from '../../../sim/engine/index.ts';
import type { KeptShrunk } from '../../../sim/sweep/findings/failure-file.ts';
import { fateOf, likenessOf, type Sightings } from '../../../sim/sweep/findings/fate.ts';

test.each<[Sightings, number, RegExp]>([
  [{ shrunk: 'none', timing: 'none', original: 'none' }, 40, /^fixed: .* 40 other timings$/],
  [{ shrunk: 'same' }, 0, /^not fixed: it still fails in the same way/],
  [{ shrunk: 'none', timing: 'same', original: 'different' }, 3, /^not fixed: the saved timing/],
  [{ shrunk: 'different', original: 'same' }, 0, /^not fixed: the original run/],
  [
    { shrunk: 'none', timing: 'none', original: 'different' },
    40,
    /^the saved failure no longer .* a different one$/,
  ],
  [
    { shrunk: 'none', timing: 'none', original: 'alike' },
    40,
    /^cannot tell .* the bug is still there, .* or/,
  ],
  [{ shrunk: 'none', timing: 'faultless', original: 'none' }, 3, /^cannot tell .* even without the faults/],
  [
    { shrunk: 'none', timing: 'undecided', original: 'different' },
    3,
    /^cannot tell .* other timings was inconclusive/,
  ],
  [
    { shrunk: 'none', timing: 'none', original: 'undecided' },
    40,
    /^cannot tell .* original run was inconclusive/,
  ],
  [{ shrunk: 'hidden', timing: 'none', original: 'none' }, 40, /^cannot tell .* may hide the saved one/],
  [{ shrunk: 'none', timing: 'none', original: 'hidden' }, 40, /^the saved failure no longer/],
  [{ original: 'hidden' }, 0, /^cannot tell .* may hide the saved one/],
  [{ original: 'different' }, 0, /^cannot tell .* no other timing/],
  [{ shrunk: 'different', timing: 'none', original: 'alike' }, 40, /the shrunk run no longer shows it/],
  [{ shrunk: 'none', timing: 'unrepeatable', original: 'none' }, 3, /^cannot tell .* not deterministic/],
  [{ original: 'none' }, 0, /^cannot tell .* this one run passes/],
])('%j with %i other timings is told as %s', (sightings, timings, text) => {
  expect(fateText(fateOf(sightings, timings))).toMatch(text);
});

describe('an original run that still violates the check', () => {
  const crash: FaultClass[] = ['crash'];
  const powerLoss: FaultClass[] = ['crash', 'power loss'];
  const kill = { fault: { kind: 'kill', storage: 'keep' } };
  const run = (faults: FaultClass[], message = 'x was lost') => ({
    fingerprint: 'the same events',
    violations: [
      { check: 'durable', message, about: {}, cause: { name: 'durable', severity: 'data', faults } },
    ] as Violation[],
  });
  const shrunk = (faults: FaultClass[], isCutShort = false) =>
    ({
      ...run(faults),
      outcome: run(faults),
      isCutShort,
      necessity: [{ line: kill, isNeeded: !isCutShort }],
      scenario: { faults: [kill] },
    }) as unknown as Shrunk & KeptShrunk;
  const saved = { ...run(powerLoss), shrunk: shrunk(crash) };

  test('is a different failure if it needs other kinds of fault, even with the same words', () => {
    expect(likenessOf(saved, run(powerLoss), shrunk(powerLoss))).toBe('different');
  });

  test('is a different failure if it lacks a kind that the saved one needs', () => {
    expect(likenessOf(saved, run([]))).toBe('different');
  });

  test('is the same if it needs the same kinds, and its violation has not changed', () => {
    expect(likenessOf(saved, run(powerLoss), shrunk(crash))).toBe('same');
  });

  test('may be either if it needs the same kinds, but has another violation', () => {
    expect(likenessOf(saved, run(powerLoss, 'y was lost'), shrunk(crash))).toBe('alike');
  });

  test('cannot be compared while it may not need its further faults', () => {
    expect(likenessOf(saved, run(powerLoss))).toBe('unexamined');
    expect(likenessOf(saved, run(powerLoss), shrunk(powerLoss, true))).toBe('unexamined');
  });

  test('cannot be compared by a fault that shrinking has left without showing that it is needed', () => {
    const doubtful = { ...shrunk(powerLoss), necessity: [] };
    expect(likenessOf(saved, run(powerLoss), doubtful)).toBe('unexamined');
  });

  test('can only be compared by its violation if the saved failure was not shrunk', () => {
    expect(likenessOf(run(powerLoss), run(powerLoss))).toBe('same');
    expect(likenessOf(run(powerLoss), run(powerLoss, 'y was lost'), shrunk(crash))).toBe('unexamined');
  });
});
