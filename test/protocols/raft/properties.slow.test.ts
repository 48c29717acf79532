/** Raft as a property of fast-check, and what a failure shrinks to where one of its rules is broken. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { raft, raftWith } from '../../../protocols/raft/index.ts';
import { holds, scenario } from '../../../sim/testing/fast-check.ts';

const long = process.env.SKERRY_LONG === '1';

test('figure 3: what it promises holds under whatever schedule of faults', async () => {
  const scenarios = scenario({
    protocol: raft,
    nodes: 3,
    duration: '3s',
    recovery: '1s',
    workload: { rate: 10 },
    checks: [
      'election-safety',
      'log-matching',
      'leader-completeness',
      'state-machine-safety',
      'linearizable',
    ],
  });
  await fc.assert(fc.asyncProperty(scenarios, holds()), { numRuns: long ? 2_000 : 10 });
});

test('figure 2: entries that are not stored before they are acknowledged get lost in a crash', async () => {
  const protocol = raftWith({ persistEntries: () => Promise.resolve() });
  const property = fc.asyncProperty(scenario({ extends: 'raft/power', protocol }), holds());
  const { errorInstance } = await fc.check(property, { numRuns: 10 });
  expect((errorInstance as Error).message).toMatch(/entries stay: .*shrunk: /s);
});
