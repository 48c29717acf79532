/**
 * Crashes several servers at the same moment, as a power failure or a bad release does. The other strategies keep a majority of all
 * servers up, so they would never take down a coordinator together with a participant, or every machine of a small role.
 */

import { drawable, type RandomStream } from '../../kernel/choices.ts';
import type { Strategy } from '../../run/strategy.ts';
import type { PlannedFault } from '../../world/faults/nemesis.ts';
import type { Machine } from '../../world/machines/machine.ts';
import type { FaultOf } from '../../world/spec.ts';
import { build } from '../nemesis/faults.ts';
import { someOf, startFavouring } from '../nemesis/odds.ts';
import { type NemesisRun, next, play, type Script, withNemesis } from '../nemesis/script.ts';
import { crashingSeveral, mayCrashSeveral } from '../nemesis/settings.ts';
import { watchSteps } from '../nemesis/steps.ts';

export const crashes: Strategy = {
  name: 'crashes',
  about: 'Several servers crash at the same moment, right after one of them has sent a message.',
  appliesTo: mayCrashSeveral,
  settings: ({ given }) => crashingSeveral(given),
  install: withNemesis((run) => {
    if (!run.nemesis.permissions.mayTargetAll) run.nemesis.start();
    else
      startFavouring(run, 'kill', (planned, random) => play(run.world, crashSeveral(run, planned, random)));
  }),
};

function* crashSeveral({ world, nemesis }: NemesisRun, planned: PlannedFault, random: RandomStream): Script {
  const { serverMachines } = world;
  const others = someOf(serverMachines, random);
  let sendsLeft = random.below(8);
  const sender = yield* next<Machine>((end) =>
    watchSteps(world, {
      send: (machine) => serverMachines.includes(machine) && sendsLeft-- <= 0 && end(machine),
    }),
  );
  const victims = serverMachines.filter((machine) => machine === sender || others.includes(machine));
  // If they stayed down as long as single servers do, the system would hardly ever work.
  const lastsUs = 1 + random.below(drawable(1 + Math.floor(planned.lastsUs / 2)));
  nemesis.begin({
    ...planned,
    fault: build.crash(victims, (planned.fault as FaultOf<'kill'>).storage),
    lastsUs,
  });
}
