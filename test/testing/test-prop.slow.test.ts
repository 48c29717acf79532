/** The arbitraries and predicates work with `test.prop` of @fast-check/vitest. */
import { fc, test } from '@fast-check/vitest';
import { expect } from 'vitest';
import { raft } from '../../protocols/raft/index.ts';
import { faultSchedule, holds, scenario, workload } from '../../sim/testing/fast-check.ts';
import { check } from '../results.ts';
import { forgetfulPair } from './forgetful.ts';

const short = { duration: '2s', recovery: '2s', checks: ['linearizable'] };

test.prop([scenario({ protocol: raft, ...short })], { numRuns: 4 })(
  'a random Raft cluster passes its checks',
  holds(),
);

const scripted = scenario({
  protocol: raft,
  faults: faultSchedule({ duration: '2s' }),
  workload: workload('kv', { duration: '2s' }),
  ...short,
});

test.prop([scripted], { numRuns: 3 })('fast-check can script the faults and the operations', holds());

const schedule = faultSchedule({ nodes: 3, duration: '8s', kinds: ['partition'] });

test.prop({ faults: schedule, seed: fc.nat(99) }, { numRuns: 2 })(
  'schedules and seeds can be part of your own scenario',
  async ({ faults, seed }) => {
    const { verdict } = await check({ protocol: raft, nodes: 3, duration: '9s', faults }, { seed });
    // A fault without effect leaves the verdict inconclusive.
    expect(verdict).not.toBe('failed');
  },
);

const forgetful = scenario({ protocol: forgetfulPair, workload: { cas: 0 }, ...short });

test.fails.prop([forgetful], { numRuns: 300, endOnFailure: true })('what breaks fails the test', holds());
