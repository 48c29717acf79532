/**
 * Aims faults at single messages. A bad link affects all of its packets, so its machines notice, and stop relying on it. One message
 * that is held back goes unnoticed until it arrives: after a restart, an election or a retry, when nobody expects it any more.
 */

import type { Strategy } from '../../run/strategy.ts';
import { systemKindOf } from '../../scenario/kind.ts';
import { allowsFault } from '../../world/faults/permissions.ts';
import { allowedFates, messageFaults, spans } from '../nemesis/message-faults.ts';
import { someOf, startThinned } from '../nemesis/odds.ts';
import { withNemesis } from '../nemesis/script.ts';

export const messages: Strategy = {
  name: 'messages',
  about: 'Individual messages are lost, arrive much later, or are followed by a restart.',
  appliesTo: ({ nemesis, ...system }) =>
    systemKindOf(system).isCluster &&
    nemesis !== undefined &&
    (allowsFault(nemesis, 'packet') || allowsFault(nemesis, 'kill')),
  contention: [1, 6],
  install: withNemesis((run) => {
    const random = run.world.choices.stream('messages');
    startThinned(run, random.pick([4, 2, 1]));
    const fates = someOf(allowedFates(run.nemesis), random);
    messageFaults(run, { fates, spans: someOf(spans, random), isolates: true }).hitRareKinds();
  }),
};
