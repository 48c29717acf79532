/**
 * Delays or loses one kind of message at a time, while all others get through. A fault of a whole link hardly ever does that: it
 * also stops the heartbeats, and then the system no longer relies on the link.
 */
import { createSampler } from '../distribution.ts';
import type { MessageKind } from '../packet.ts';
import type { NemesisSpec } from '../spec.ts';
import type { World } from '../world.ts';
import type { Faults } from './faults.ts';

/** The delays reach from 10 to 640 ms, so that one of them is close to each timeout. */
const delayUsChoices = [10_000, 20_000, 40_000, 80_000, 160_000, 320_000];

/**
 * Starts such faults during the safety phase, as far as the nemesis may delay or lose packets. They last as long as its own faults, with
 * similar gaps in between. None persists into the recovery phase: no protocol can replace a leader that loses nothing but its
 * replies to clients.
 */
export function starveMessages(world: World, faults: Faults, spec: NemesisSpec, durationUs: number): void {
  const untilUs = durationUs - 1;
  const ways = (['delay', 'delay', 'loss'] as const).filter((way) =>
    spec.faults.some(({ kind, variants }) => kind === 'packet' && (variants?.includes(way) ?? true)),
  );
  if (ways.length === 0) return;
  const kinds = new Set<MessageKind>();
  world.subscribe({ arrival: ({ kind }) => void kinds.add(kind) });
  const schedule = (count: number, afterUs: number) => {
    const label = `starvation ${count}`;
    const random = world.choices.stream(`${label} how`);
    const atUs = afterUs + 1 + createSampler(spec.every).next(random);
    if (atUs >= untilUs) return;
    const forUs = Math.min(createSampler(spec.lasts).next(random), untilUs - atUs);
    world.at(atUs, () => {
      schedule(count + 1, atUs + forUs);
      if (kinds.size === 0) return;
      const isLost = random.pick(ways) === 'loss';
      const minUs = random.pick(delayUsChoices);
      faults.start(
        {
          kind: 'packet',
          targets: random.pick([random.pick(spec.targets), 'all'] as const),
          message: random.pick([...kinds]).name,
          loss: [isLost ? 1 : 0, 1],
          duplicate: [0, 1],
          delay: isLost ? { dist: 'constant', valueUs: 0 } : { dist: 'uniform', minUs, maxUs: 2 * minUs },
        },
        { label, forUs },
      );
    });
  };
  schedule(1, 0);
}
