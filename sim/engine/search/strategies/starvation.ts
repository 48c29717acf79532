/**
 * Delays or loses one kind of message at a time, while all others get through. A fault of a whole link hardly ever does that: it
 * also stops the heartbeats, and then the system no longer relies on the link. If a majority is affected, operations time out
 * halfway, and leave their traces on a minority.
 */
import type { RunContext } from '../../run/strategy.ts';
import { createSampler } from '../../world/distribution.ts';
import type { Nemesis } from '../../world/faults/nemesis.ts';
import type { MessageKind } from '../../world/network/packet.ts';
import { watchTimeouts } from './aim.ts';

/** The delays to choose from. They range from 10 to 640 ms, so that every timeout has one that is close to it. */
const delayUsChoices = [10_000, 20_000, 40_000, 80_000, 160_000, 320_000];

/**
 * Starts such faults during the safety phase, as far as the nemesis may delay or lose packets. They last about as long as its own faults,
 * with similar gaps in between. None persists into the recovery phase: no protocol can replace a leader that loses nothing but its
 * replies to clients.
 */
export function starveMessages(run: RunContext, nemesis: Nemesis): void {
  const { world, faults, phases, scenario } = run;
  const { permissions } = nemesis;
  const { every, lasts, targets } = scenario.nemesis!;
  const ways = (['delay', 'loss'] as const).filter((way) => permissions.allows('packet', way));
  if (ways.length === 0) return;
  const timeouts = watchTimeouts(run);
  const kinds = new Set<MessageKind>();
  world.observers.subscribe({ arrival: ({ kind }) => void kinds.add(kind) });
  const schedule = (count: number) => {
    const label = `starvation ${count}`;
    const random = world.choices.stream(`${label} how`);
    world.at(world.nowUs + 1 + createSampler(every).next(random), () => {
      if (world.nowUs >= nemesis.untilUs - 1) return;
      const forUs = Math.min(timeouts.near(createSampler(lasts).next(random), random), nemesis.lastsUsMax);
      world.at(world.nowUs + forUs, () => schedule(count + 1));
      if (kinds.size === 0) return;
      const isLost = random.pick(ways) === 'loss';
      const minUs = random.pick(delayUsChoices);
      const some = random.pick(targets);
      const started = nemesis.inject(
        {
          kind: 'packet',
          targets: permissions.mayTargetAll ? random.pick([some, 'majority', 'all'] as const) : some,
          message: random.pick([...kinds]).name,
          loss: [isLost ? 1 : 0, 1],
          duplicate: [0, 1],
          delay: isLost ? { dist: 'constant', valueUs: 0 } : { dist: 'uniform', minUs, maxUs: 2 * minUs },
        },
        { label },
      );
      if (started === undefined) return;
      world.at(world.nowUs + forUs, () => faults.endNow(started));
      phases.atLastMoment(() => faults.endNow(started));
    });
  };
  nemesis.warmUp.afterwards(() => schedule(1));
}
