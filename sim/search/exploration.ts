/**
 * Exhaustive exploration of a small scenario: all runs that differ from a fault-free one in a few choices. In the fault-free run no packet is
 * lost or late, and no host crashes. This is delay-bounded scheduling (Emmi, Qadeer, Rakamarić, POPL 2011), extended to
 * faults.
 *
 * Partial-order reduction: events of different hosts at the same time cannot affect each other, so their order is no choice.
 * Events of one host change places if a packet or a file operation is late, or if a packet is postponed when it is due
 * (`world/order/postponements.ts`).
 */

import type { Outcome } from '../run/outcome.ts';
import { isEnvironment, type Seed } from '../run/seed.ts';
import type { Scenario } from '../scenario/index.ts';
import { readPacketLabel } from '../world/packet-draws.ts';
import type { World } from '../world/world.ts';

const bits = 2 ** 32;
/** Of the possible latencies: the median, so that other packets arrive first, and the longest, so that timeouts do. */
const delays = [bits / 2, bits - 1];
/** How long a crashed host is down. */
const downUs = 50_000;

/**
 * Lets each server crash before any of its effects, and restarts it soon. Only if the nemesis of the scenario could do so:
 * otherwise the protocol need not survive it.
 */
export function offerCrashes(world: World, { nemesis, durationUs }: Scenario, { changes }: Seed): void {
  const mayKill = nemesis?.faults.some(({ kind }) => kind === 'kill') === true;
  // A shrunk scenario has no nemesis, but keeps the crashes of its seed.
  if (!mayKill && ![...changes.keys()].some((label) => label.endsWith(' crashes'))) return;
  world.subscribe({
    event(name, host) {
      const machine = world.machines[host];
      if (name !== 'boot' || machine?.incarnation === undefined || !world.serverMachines.includes(machine))
        return;
      machine.incarnation.beforeEffect = () => {
        if (world.nowUs >= durationUs || world.choices.below(2, `${machine.id} crashes`) === 0) return;
        machine.kill('lose-unsynced');
        world.at(world.nowUs + downUs, () => world.restart(machine));
      };
    },
  });
}

/** Collects the seeds of all runs that differ from this one in one more choice, after the last change that its seed names. */
export class Alternatives {
  readonly seeds: string[] = [];

  /** @param untilUs the end of the safety phase. Nothing breaks later. */
  constructor(seed: string, { changes }: Seed, world: World, untilUs: number) {
    let ahead = [...changes.values()].reduce((sum, { size }) => sum + size, 0);
    const drawn = new Set<string>();
    const { choices } = world;
    const draw = choices.draw.bind(choices);
    choices.draw = (hash, ordinal, limit, label) => {
      const value = draw(hash, ordinal, limit, label);
      const place = `~${label}~${ordinal}`;
      if (world.nowUs >= untilUs || !isEnvironment(label) || drawn.has(place)) return value;
      drawn.add(place);
      if (changes.get(label)?.has(ordinal)) ahead -= 1;
      else if (ahead === 0) {
        for (const other of alternatives(label, limit)) this.seeds.push(`${seed}${place}~${other}`);
      }
      return value;
    };
  }
}

/** The seeds that a run with `observe: 'alternatives'` has collected. */
export const alternativesOf = ({ observed = [] }: Outcome) => observed as readonly string[];

/** Where an exploration begins. Its variations make the same random choices otherwise. */
export const faultFreeSeed = '1+fault-free';

/** The values of a draw that stand for all others. */
function alternatives(label: string, limit: number): readonly number[] {
  // A packet that is postponed also arrives after those of the same instant.
  if (readPacketLabel(label)?.aspect === 'tie') return [];
  // Of the other draws, the highest value means that something happens.
  return limit === bits ? delays : [limit - 1];
}
