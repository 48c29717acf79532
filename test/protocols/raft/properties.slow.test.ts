/** Raft as a property of fast-check, and what a failure shrinks to where one of its rules is broken. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { raft, raftWith } from '../../../protocols/raft/index.ts';
import { assertHolds } from '../../../sim/assert-holds.ts';
import { check } from '../../results.ts';

const long = process.env.SKERRY_LONG === '1';

test('figure 3: what it guarantees holds under whatever schedule of faults', async () => {
  await assertHolds(
    {
      protocol: raft,
      nodes: fc.constantFrom(3, 5),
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
    },
    { seeds: long ? 2_000 : 10 },
  );
});

test('figure 2: entries that are not stored before they are acknowledged get lost in a crash', async () => {
  const protocol = raftWith({ persistEntries: () => Promise.resolve() });
  const { text } = await check({ extends: 'raft/power', protocol }, { seeds: 10, bail: true });
  expect(text).toMatch(/entries-stay; shrunk: /);
});
