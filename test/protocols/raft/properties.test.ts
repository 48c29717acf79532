/** Raft under schedules that fast-check draws, and what they shrink to where one of its rules is broken. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { raft, raftWith } from '../../../protocols/raft/index.ts';
import type { ScenarioValue } from '../../../sim/main.ts';
import { holds, scenario } from '../../../sim/testing/fast-check.ts';
import { releaseTest } from '../../release.ts';

const long = process.env.SKERRY_LONG === '1';

const drawn = (protocol: typeof raft) =>
  scenario({
    protocol,
    nodes: 3,
    kinds: ['partition', 'kill', 'pause', 'packet'],
    maxFaults: 3,
    maxOperations: 10,
    duration: '3s',
    recovery: '1s',
    checks: [
      'election-safety',
      'log-matching',
      'leader-completeness',
      'state-machine-safety',
      'linearizable',
    ],
  });

test('figure 3: what it promises holds under whatever schedule of faults', async () => {
  await fc.assert(fc.asyncProperty(drawn(raft), holds()), { numRuns: long ? 2_000 : 20 });
});

releaseTest(
  'figure 2: with entries that are not stored before they are acknowledged, it shrinks to one crash',
  async () => {
    const hasty = raftWith({ persistEntries: () => Promise.resolve() });
    const search = (seed: number) =>
      fc.check(fc.asyncProperty(drawn(hasty), holds()), { numRuns: 300, seed });
    // Shrinking is greedy, and may end in a local minimum.
    const isMinimal = ({ faults, workload, nodes }: ScenarioValue = {}) =>
      nodes === 3 &&
      workload?.script?.length === 1 &&
      faults?.length === 1 &&
      faults[0]!.restartAfter === '10ms';
    let result = await search(1);
    for (let seed = 2; seed <= 5 && !isMinimal(result.counterexample?.[0]); seed += 1)
      result = await search(seed);
    const { failed, counterexample, errorInstance } = result;
    expect(failed).toBe(true);
    const [{ faults, workload, nodes }] = counterexample!;
    expect({ faults, script: workload?.script, nodes }).toEqual({
      faults: [{ at: expect.any(String), kill: expect.anything(), restartAfter: '10ms' }],
      script: [expect.anything()],
      nodes: 3,
    });
    expect((errorInstance as Error).message).toContain('leader completeness: ');
  },
);
