/**
 * Crashes several servers at the same moment, as a power failure or a bad release does. The other strategies keep a majority of all
 * servers up, so they would never take down a coordinator together with a participant, or every machine of a small role. Some seeds
 * stop the replicas one by one instead.
 */

import { drawable, type RandomStream } from '../../kernel/choices.ts';
import type { Strategy } from '../../run/strategy.ts';
import { replicasAmong } from '../../scenario/hosts.ts';
import type { PlannedFault } from '../../world/faults/nemesis.ts';
import type { Machine } from '../../world/machines/machine.ts';
import type { FaultOf } from '../../world/spec.ts';
import { build } from '../nemesis/faults.ts';
import { someOf, startFavouring } from '../nemesis/odds.ts';
import { OpenFaults } from '../nemesis/open-faults.ts';
import {
  hasTimeLeft,
  type NemesisRun,
  next,
  play,
  playAfterWarmUp,
  type Script,
  takeOver,
  withNemesis,
} from '../nemesis/script.ts';
import { crashingSeveral, mayCrashSeveral } from '../nemesis/settings.ts';
import { staggeredReplicasMin, stopOneByOne } from '../nemesis/staggered-stop.ts';
import { watchSteps, watchTimeouts } from '../nemesis/steps.ts';

export const crashes: Strategy = {
  name: 'crashes',
  about:
    'Several servers crash at the same moment, right after one of them has sent a message, or one by one.',
  appliesTo: mayCrashSeveral,
  settings: ({ given }) => crashingSeveral(given),
  install: withNemesis((run) => {
    const { world, nemesis, kind } = run;
    const replicas = replicasAmong(world).map((id) => world.machine(id));
    const mayStagger = kind.isCluster && replicas.length >= staggeredReplicasMin;
    if (!nemesis.permissions.mayTargetAll) nemesis.start();
    else if (mayStagger && world.choices.chance([1, 3], 'stops one by one')) {
      takeOver(run);
      playAfterWarmUp(run, keepStaggering(run, replicas));
    } else startFavouring(run, 'kill', (planned, random) => play(world, crashSeveral(run, planned, random)));
  }),
};

function* keepStaggering(run: NemesisRun, replicas: readonly Machine[]): Script {
  const { world, nemesis } = run;
  const [faults, timeouts] = [new OpenFaults(run), watchTimeouts(run)];
  const random = world.choices.stream('staggered stops');
  /** Waits for a write, but for no more than so many timeouts. */
  const write = (count: number) =>
    next((end) => watchSteps(world, { acknowledged: () => end(true) }), {
      us: count * timeouts.near(nemesis.typicalGapUs, random),
    });
  while (hasTimeLeft(run)) {
    yield* write(10);
    const kills = yield* stopOneByOne(faults, replicas, random, {
      afterStop: (up) => write(2 * up.length > replicas.length ? 4 : 1),
      afterStart: (_, isMajority) => write(isMajority ? 10 : random.pick([0.01, 1, 3])),
    });
    faults.end(...kills);
  }
}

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
