/** Protocols and objects stop one by one, too. `single-faults/lives.slow.test.ts` has programs. */
import { expect, test } from 'vitest';
import type { Outcome } from '../../../../sim/engine/index.ts';
import { runGuarded } from '../../../../sim/sandbox/harness/guarded.ts';
import type { Sim } from '../../../../sim/testing/simulate/types.ts';
import { loaded } from '../../../determinism/plan-law.ts';
import { failure, passes } from '../../../testing/simulate/lab.ts';

/** Whether three kills began one after the other, and then ended one after the other. */
const isStaggered = ({ record }: Outcome): boolean => {
  const kills = record!.faults.filter(({ fault }) => fault.kind === 'kill').slice(0, 3);
  const [startsUs, endsUs] = [kills.map(({ atUs }) => atUs), kills.map(({ atUs, forUs }) => atUs + forUs!)];
  return new Set([...startsUs, ...endsUs]).size === 6 && Math.max(...startsUs) < Math.min(...endsUs);
};

test('some seeds of a protocol', async () => {
  const { scenario, catalogue } = await loaded({ protocol: 'raft', nodes: 3 });
  let isFound = false;
  for (let seed = 1; seed <= 20 && !isFound; seed += 1) {
    const outcome = await runGuarded(scenario, `${seed}+crashes`, catalogue, { record: 'full' });
    expect(outcome.violations).toEqual([]);
    isFound = isStaggered(outcome);
  }
  expect(isFound).toBe(true);
});

test('the objects of a body, unless a majority stays up', async () => {
  const body = async (sim: Sim) => {
    const nodes = await sim.machines('n', 3, ({ storage }) => {
      setInterval(() => storage.set('beat', Date.now()), 500);
      return {};
    });
    // How many are up, whenever that changes.
    let counts = '';
    sim.always(nodes, (up) => {
      if (!counts.endsWith(`${up.length}`)) counts += up.length;
      expect(counts).not.toContain('3210123');
    });
    await sim.sleep('15s');
  };
  expect((await failure({ faults: ['kill'] }, body)).message).toContain('3210123');
  await passes({ faults: ['kill'], assumes: { majorityUp: true } }, body);
});
