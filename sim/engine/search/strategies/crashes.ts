/**
 * Crashes several servers at the same moment, as a power failure or a bad release does. The other strategies keep a majority of all
 * servers up, so they would never take down a coordinator together with a participant, or every machine of a small role.
 */

import { drawable } from '../../kernel/choices.ts';
import { createSetting } from '../../run/settings/chosen.ts';
import type { Strategy } from '../../run/strategy.ts';
import { serverCount } from '../../scenario/hosts.ts';
import { holdsObjects } from '../../scenario/machines/objects.ts';
import { isOpen } from '../../scenario/open.ts';
import { allowsFault } from '../../world/faults/permissions.ts';
import { someOf, startFavouring } from './aim.ts';
import { killOf } from './events/kill-moments.ts';

export const crashes: Strategy = {
  name: 'crashes',
  about: 'Several servers crash at the same moment, right after one of them has sent a message.',
  appliesTo: ({ nemesis, machines = {}, nodes = {}, varied }) =>
    nemesis !== undefined &&
    allowsFault(nemesis, 'kill') &&
    !nemesis.keepsMajority &&
    isOpen({ varied }, 'nemesis.targets') &&
    (serverCount({ nodes }) > 1 || holdsObjects(machines)),
  settings({ given }) {
    const targets = ['one', 'minority', 'majority', 'all'] as const;
    const setting = createSetting('nemesis.targets', targets, { nemesis: { targets, down: 'none' } });
    return crashes.appliesTo(given) ? [setting] : [];
  },
  install({ nemesis, world }) {
    if (nemesis === undefined) return;
    if (!nemesis.permissions.mayTargetAll) return nemesis.start();
    const { serverMachines } = world;
    startFavouring(nemesis, world, 'kill', (planned, random) => {
      const { fault, lastsUs } = planned;
      if (fault.kind !== 'kill') return;
      const others = someOf(serverMachines, random);
      let sendsLeft = random.below(8);
      const unsubscribe = world.observers.subscribe({
        send(sender) {
          if (!serverMachines.includes(sender) || sendsLeft-- > 0) return;
          unsubscribe();
          const victims = serverMachines.filter((machine) => machine === sender || others.includes(machine));
          const kill = killOf(fault, victims, fault.storage);
          // If they stayed down as long as single servers do, the system would hardly ever work.
          world.at(world.nowUs + 1, () =>
            nemesis.begin({
              ...planned,
              fault: kill,
              lastsUs: 1 + random.below(drawable(1 + Math.floor(lastsUs / 2))),
            }),
          );
        },
      });
    });
  },
};
