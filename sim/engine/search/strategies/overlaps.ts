/**
 * Leaves two quorums at a time that overlap in one machine, and keeps restarting that one. Usually several machines know of each promise
 * and each write, so it hardly matters if one of them forgets. Here everything depends on it.
 */

import type { HostId } from '../../../../protocols/host.ts';
import type { Strategy } from '../../run/strategy.ts';
import { replicasAmong } from '../../scenario/hosts.ts';
import { systemKindOf } from '../../scenario/kind.ts';
import { createSampler } from '../../world/distribution.ts';
import { allowsFault } from '../../world/faults/permissions.ts';
import { build } from '../nemesis/faults.ts';
import { allowedFates, messageFaults } from '../nemesis/message-faults.ts';
import { startThinned } from '../nemesis/odds.ts';
import { type NemesisRun, playAfterWarmUp, type Script, sleep, withNemesis } from '../nemesis/script.ts';
import { isReply, watchSteps } from '../nemesis/steps.ts';
import { restartAfterSending } from '../nemesis/stops.ts';

export const overlaps: Strategy = {
  name: 'overlaps',
  about: 'Two quorums overlap in one machine, which keeps restarting.',
  appliesTo: ({ nemesis, ...system }) =>
    systemKindOf(system).isCluster &&
    nemesis !== undefined &&
    allowsFault(nemesis, 'kill') &&
    allowsFault(nemesis, 'partition', 'bridge'),
  contention: [3, 4],
  install: withNemesis((run) => {
    const { world, scenario, nemesis } = run;
    const replicas = replicasAmong(world);
    if (!overlaps.appliesTo(scenario) || replicas.length < 3) return nemesis.start();
    keepBridging(run, replicas);
    // Other faults mostly keep both quorums from working, or use up the budget for the restarts.
    startThinned(run, world.choices.below(2, 'overlaps with other faults'), 'partition');
  }),
};

/** A bridge lasts as long as so many faults of the nemesis. */
const faultsPerBridge = 4;

/** Splits the replicas again and again into two sides that only reach the machine in the middle; or two, if their number is even. */
function keepBridging(run: NemesisRun, replicas: readonly HostId[]): void {
  const { world, nemesis } = run;
  const random = world.choices.stream('overlaps');
  const splitsClients = random.below(2) === 1;
  const size = Math.floor((replicas.length - 1) / 2);
  let middle: readonly HostId[] = [];
  function* bridges(): Script {
    yield sleep(1);
    for (let count = 1; world.nowUs < nemesis.untilUs; count += 1) {
      const label = `overlap ${count}`;
      const how = world.choices.stream(`${label} how`);
      const order = how.shuffled(replicas);
      const groups = [order.slice(0, size), order.slice(size, 2 * size)];
      middle = order.slice(2 * size);
      if (splitsClients) for (const { id } of world.clientMachines) how.pick(groups).push(id);
      const forUs = 1 + faultsPerBridge * createSampler(nemesis.spec.lasts).next(how);
      yield sleep(nemesis.inject(build.separate(...groups), { label, forUs })?.line.forUs ?? forUs);
    }
  }
  playAfterWarmUp(run, bridges());

  if (!allowedFates(nemesis).includes('held') || random.below(3) === 0) {
    restartAfterSending(run, random.pick([3, 8, 24]), ({ id }) => middle.includes(id));
    return;
  }
  // A request of one side waits until the machine in the middle has answered the other side, and has been restarted.
  const late = messageFaults(run, { fates: ['held'], spans: ['restart'] });
  const odds = [1, random.pick([3, 6])] as const;
  watchSteps(world, {
    sent(message) {
      if (middle.includes(message.to.id) && !isReply(message.packet) && random.chance(odds))
        late.hit(message);
    },
  });
}
