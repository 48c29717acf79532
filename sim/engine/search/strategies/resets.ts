/**
 * Breaks TCP connections while both of their ends keep running, as a proxy or a firewall does. After any other fault of the network,
 * TCP delivers everything in the end. After a reset, the program must connect again and find out what has got through.
 */
import type { Ratio } from '../../../../protocols/host.ts';
import type { Strategy } from '../../run/strategy.ts';
import { isClusterOfPrograms } from '../../scenario/cluster.ts';
import { medianUs } from '../../world/distribution.ts';
import { allowsFault } from '../../world/faults/permissions.ts';
import { startFavouring } from './aim.ts';

/** The odds that a packet finds its connection reset. */
const oddsChoices: readonly Ratio[] = [
  [1, 30],
  [1, 10],
  [3, 10],
  [1, 1],
];

export const resets: Strategy = {
  name: 'resets',
  about: 'TCP connections are reset, while both of their ends keep running.',
  appliesTo: ({ nemesis, network, ...system }) =>
    nemesis !== undefined &&
    allowsFault(nemesis, 'packet', 'reset') &&
    (isClusterOfPrograms(system) || network?.transport === 'stream'),
  install({ nemesis, world, scenario }) {
    if (nemesis === undefined) return;
    if (!resets.appliesTo(scenario)) return nemesis.start();
    const random = world.choices.stream('resets');
    const reset = (odds: Ratio, lastsUs: number) => {
      const planned = nemesis.plan(nemesis.draftOf('packet')!);
      const { fault } = planned;
      if (fault.kind === 'packet')
        nemesis.begin({ ...planned, fault: { ...fault, loss: [0, 1], reset: odds }, lastsUs });
    };
    startFavouring(nemesis, world, 'packet', ({ lastsUs }) => reset(random.pick(oddsChoices), lastsUs));
    // At a random time, most connections are idle. These resets meet the messages of an operation.
    const odds = [1, random.pick([4, 8, 16])] as const;
    const spanUs = 1 + 4 * medianUs(scenario.network.latency);
    world.observers.subscribe({
      operation(_, stage) {
        if (stage === 'invoke' && random.chance(odds)) world.at(world.nowUs + 1, () => reset([1, 1], spanUs));
      },
    });
  },
};
