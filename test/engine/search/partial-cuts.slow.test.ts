/** With `+majorities`, a minority of the replicas may lose contact with only some roles. */

import { expect, test } from 'vitest';
import { loadInput } from '../../load.ts';
import { Profiles } from '../../profiles.ts';
import { isRelease } from '../../release.ts';

/** The roles from which minorities were cut off: `b` for the other brokers, and `k` for the controller. */
async function cutsOf(partition: string): Promise<string[]> {
  const set = [`nemesis={ faults: [${partition}] }`];
  const { loaded } = await loadInput('test/bench/protocols/tuning/isr/scenario.yaml', { set });
  const cuts = new Set<string>();
  const profiles = new Profiles();
  const options = { record: 'full' } as const;
  // There are only three kinds of cut.
  for (let seed = 1; seed <= 12 && (isRelease || cuts.size < 3); seed += 1) {
    const { record } = await profiles.runGuarded(
      loaded.scenario,
      `${seed}+majorities`,
      loaded.catalogue,
      options,
    );
    for (const { label, fault } of record!.faults) {
      if (!label.startsWith('majority') || !('groups' in fault)) continue;
      cuts.add(['b', 'k'].filter((role) => fault.groups[0]!.some((id) => id.startsWith(role))).join(' and '));
    }
  }
  return [...cuts].sort();
}

test('a minority is cut off from the other replicas, from the other roles, or from both', async () => {
  expect(await cutsOf('partition')).toEqual(['b', 'b and k', 'k']);
});

test('it is always cut off from both if the nemesis allows only complete partitions', async () => {
  expect(await cutsOf('{ kind: partition, variants: [halves] }')).toEqual(['b and k']);
});
