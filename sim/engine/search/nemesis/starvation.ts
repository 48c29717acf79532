/**
 * Delays or loses one kind of message at a time, while all others get through. A fault of a whole link hardly ever does that: it
 * also stops the heartbeats, and then the system no longer relies on the link. If a majority is affected, operations time out
 * halfway, and leave their traces on a minority.
 */

import type { RandomStream } from '../../kernel/choices.ts';
import { createSampler } from '../../world/distribution.ts';
import type { MessageKind } from '../../world/network/packet.ts';
import { build } from './faults.ts';
import { after, hasTimeLeft, type NemesisRun, playAfterWarmUp, type Script, sleep } from './script.ts';
import { watchSteps, watchTimeouts } from './steps.ts';

/** The delays to choose from. They range from 10 to 640 ms, so that every timeout has one that is close to it. */
const delayUsChoices = [10_000, 20_000, 40_000, 80_000, 160_000, 320_000];

/**
 * Starts such faults during the safety phase, as far as the nemesis may delay or lose packets. They last about as long as its own faults,
 * with similar gaps in between. None persists into the recovery phase: no protocol can replace a leader that loses nothing but its
 * replies to clients.
 */
export function starveMessages(run: NemesisRun): void {
  const { world, faults, phases, nemesis } = run;
  const { every, lasts, targets } = nemesis.spec;
  const ways = (['delay', 'loss'] as const).filter((way) => nemesis.permissions.allows('packet', way));
  if (ways.length === 0) return;
  const timeouts = watchTimeouts(run);
  const kinds = new Set<MessageKind>();
  watchSteps(world, { received: ({ packet }) => void kinds.add(packet.kind) });

  function starve(label: string, random: RandomStream, forUs: number): void {
    const isLost = random.pick(ways) === 'loss';
    const minUs = random.pick(delayUsChoices);
    const some = random.pick(targets);
    const victims = nemesis.permissions.mayTargetAll ? random.pick([some, 'majority', 'all']) : some;
    const way = isLost
      ? { loss: [1, 1] as const }
      : { delay: { dist: 'uniform', minUs, maxUs: 2 * minUs } as const };
    const started = nemesis.inject(
      build.packets(victims, { message: random.pick([...kinds]).name, ...way }),
      { label },
    );
    if (started === undefined) return;
    after(world, forUs, () => faults.endNow(started));
    phases.atLastMoment(() => faults.endNow(started));
  }

  function* keepStarving(): Script {
    for (let count = 1; ; count += 1) {
      const label = `starvation ${count}`;
      const random = world.choices.stream(`${label} how`);
      yield sleep(1 + createSampler(every).next(random));
      if (!hasTimeLeft(run)) return;
      const forUs = Math.min(timeouts.near(createSampler(lasts).next(random), random), nemesis.lastsUsMax);
      if (kinds.size > 0) starve(label, random, forUs);
      yield sleep(forUs);
    }
  }
  playAfterWarmUp(run, keepStarving());
}
