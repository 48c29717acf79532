import { describe, expect, test } from 'vitest';
import { type Operation, register } from '../../../sim/check/index.ts';
import { findCore, type IllegalCore } from '../../../sim/check/linearizable/core.ts';
import { search } from '../../../sim/check/linearizable/search.ts';
import { hasLinearization, randomHistory, type Shape } from '../brute-force.ts';
import { timeline } from '../timeline.ts';

const budget = { steps: 1e6, words: 1e6 };

/** The core of a history; undefined if it has a linearization. */
function coreIn(history: readonly Operation[]): IllegalCore | undefined {
  const result = search(history, register, budget);
  return result.outcome === 'illegal' ? findCore(history, register, result, budget) : undefined;
}

const inShort = (core: IllegalCore | undefined): string[] | undefined =>
  core?.operations.map(({ f, value, output }) => `${f} ${value ?? output}`);

// Each of these writes could explain a later read of 1.
const past = '[write 1] [write 1] [write 1] [write 1] [write 1] [write 1]';

describe('an overwrite separates the core from the past', () => {
  test('operations that had returned before it are left out', () => {
    const core = coreIn(timeline(`c1: ${past} [write 2] [read -> 1]`));
    expect(inShort(core)).toEqual(['write 2', 'read 1']);
    expect(core).toMatchObject({ cut: { value: 2 }, others: 0, isMinimal: true });
  });

  /** A write that is called just before `write 2`; both have returned when the reads begin. */
  const concurrent = (write: string, reads: string): Operation[] =>
    timeline(`
      c1: ${past}    [write 2  ] ${reads}
      c2: ${past.replace(/./g, ' ')} ${write}`);

  test('concurrent ones may come after it', () => {
    const core = coreIn(concurrent('[write 1]', '[read -> 2] [read -> 1]'));
    // After `write 2`, `read 2, write 1, read 1` is possible. After `write 1`, nothing is.
    expect(inShort(core)).toEqual(['write 1', 'read 2', 'read 1']);
    expect(core).toMatchObject({ cut: { value: 1 }, others: 1 });
  });

  test('concurrent ones that do not help are only counted', () => {
    const core = coreIn(concurrent('[write 3]', '[read -> 1]'));
    expect(inShort(core)).toEqual(['write 2', 'read 1']);
    expect(core).toMatchObject({ cut: { value: 2 }, others: 1 });
  });

  test('the core has no linearization by brute force, even if every other write is optional', () => {
    const shape: Shape = {
      operations: 40,
      processes: 3,
      values: 2,
      functions: ['read', 'write'],
      unknownOneIn: 0,
      wrongOneIn: 12,
    };
    // With coarse positions, many operations are called at the same time as others return.
    const coarse = (operation: Operation): Operation => ({
      ...operation,
      call: Math.floor(operation.call / 3),
      return: Math.floor((operation.return ?? 0) / 3),
    });
    let compared = 0;
    for (let seed = 0; seed < 800; seed++) {
      const history = randomHistory(seed, shape).map((operation) =>
        seed % 2 === 0 ? operation : coarse(operation),
      );
      const core = coreIn(history);
      if (core?.cut === undefined) continue;
      const { operations, cut, result } = core;
      const until = result.frontier?.return ?? 0;
      for (const operation of operations) {
        if (operation !== cut) expect(operation.call).toBeGreaterThan(cut.return ?? 0);
      }
      const optional = history
        .filter((operation) => operation.f === 'write' && !operations.includes(operation))
        .filter((operation) => operation.call <= until && (operation.return ?? 0) >= cut.call)
        .map((operation): Operation => ({ ...operation, type: 'info', return: null }));
      if (operations.length + optional.length > 9) continue;
      compared++;
      expect(hasLinearization([...operations, ...optional]), `seed ${seed}`).toBe(false);
    }
    expect(compared).toBeGreaterThan(10);
  });
});
