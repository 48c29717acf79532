/**
 * Makes the clocks of all machines wrong, including those of clients. In half of the seeds they are wrong from start to end, as real
 * clocks are. In the others, they keep jumping.
 */

import type { SearchSubject, Strategy } from '../../run/strategy.ts';
import { isOpen } from '../../scenario/open.ts';
import { upTo } from '../../world/faults/clock.ts';
import { allowsFault, clockLimitsOf } from '../../world/faults/permissions.ts';
import { build } from '../nemesis/faults.ts';
import { startFavouring, startWithPartner } from '../nemesis/odds.ts';
import { withNemesis } from '../nemesis/script.ts';
import {
  hasStandingErrors,
  includingClients,
  overstaying,
  skewUsChoices,
  standingErrors,
} from '../nemesis/settings.ts';

const appliesTo = ({ nemesis, varied }: SearchSubject): boolean =>
  nemesis !== undefined &&
  allowsFault(nemesis, 'clock') &&
  ['clocks.skew', 'clocks.drift', 'nemesis.targets'].some((path) => isOpen({ varied }, path));

/** @param partners the strategies that may aim the faults of servers, if the clocks need none */
export const clocksWith = (partners: readonly Strategy[]): Strategy => ({
  name: 'clocks',
  about: 'The clocks of servers and clients have a standing skew and drift, or keep jumping.',
  appliesTo,
  contention: [3, 4],
  settings({ given, scenario, choices }) {
    if (!appliesTo(given)) return [];
    const isStanding = choices.below(2, 'draw standing clock errors') === 0;
    return [
      ...includingClients(scenario),
      ...overstaying(choices),
      ...(isStanding ? standingErrors(given, choices) : []),
    ];
  },
  install: withNemesis((run) => {
    const { nemesis, world, settings } = run;
    if (hasStandingErrors(settings)) return startWithPartner(run, partners);
    const groups = [world.serverMachines, world.clientMachines]
      .map((machines) => machines.filter((machine) => nemesis.permissions.mayTarget(machine)))
      .filter(({ length }) => length > 0);
    startFavouring(run, 'clock', (planned, random) => {
      if (groups.length === 0) return nemesis.begin(planned);
      const victim = random.pick(random.pick(groups));
      if (!nemesis.permissions.allows('clock', 'offset') || random.below(3) === 0)
        return nemesis.begin({ ...planned, fault: build.aimedAt(planned.fault, victim) });
      // The largest jump is the likeliest to end a lease, and a clock that has jumped may stay wrong for long.
      const sizesUs = upTo(clockLimitsOf(nemesis.spec).offsetUsMax, skewUsChoices);
      const offsetUs = random.pick([1, -1]) * random.pick([...sizesUs, sizesUs.at(-1)!, sizesUs.at(-1)!]);
      const lastsUs = planned.lastsUs * random.pick([1, 4, 16]);
      return nemesis.begin({ ...planned, fault: build.clockJump(victim, offsetUs), lastsUs });
    });
  }),
});
