/**
 * Breaks TCP connections while both of their ends keep running, as a proxy or a firewall does. After any other fault of the network,
 * TCP delivers everything in the end. After a reset, the program must connect again and find out what has got through.
 *
 * No packet is lost in these runs, so both ends learn of each reset. Connections that only one end has given up come from power failures.
 */

import type { Ratio } from '../../../../protocols/host.ts';
import { createSetting } from '../../run/settings/chosen.ts';
import type { Strategy } from '../../run/strategy.ts';
import { systemKindOf } from '../../scenario/kind.ts';
import { medianUs } from '../../world/distribution.ts';
import { allowsFault } from '../../world/faults/permissions.ts';
import { soon, withNemesis } from '../nemesis/script.ts';
import { watchSteps } from '../nemesis/steps.ts';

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
    (systemKindOf(system).isClusterOfPrograms || network?.transport === 'stream'),
  settings: () => [createSetting('network.loss', '0%', { network: { loss: [0, 1] } })],
  install: withNemesis(({ nemesis, world, scenario }) => {
    if (!resets.appliesTo(scenario)) return nemesis.start();
    const random = world.choices.stream('resets');
    const reset = (odds: Ratio, lastsUs: number) => {
      const planned = nemesis.plan(nemesis.draftOf('packet')!);
      const { fault } = planned;
      if (fault.kind === 'packet')
        nemesis.begin({ ...planned, fault: { ...fault, loss: [0, 1], reset: odds }, lastsUs });
    };
    nemesis.start((draft) => {
      const planned = nemesis.plan(draft);
      const isOfLinks = draft.kind.kind === 'packet' || draft.kind.kind === 'partition';
      if (isOfLinks || random.below(2) === 0) reset(random.pick(oddsChoices), planned.lastsUs);
      else nemesis.begin(planned);
    });
    // At a random time, most connections are idle. These resets meet the messages of an operation.
    const odds = [1, random.pick([4, 8, 16])] as const;
    const spanUs = 1 + 4 * medianUs(scenario.network.latency);
    watchSteps(world, {
      operation(_, stage) {
        if (stage === 'invoke' && random.chance(odds)) soon(world, () => reset([1, 1], spanUs));
      },
    });
  }),
};
