/**
 * Strikes at the moments that a contract calls critical: a participant that has just voted, a service that has just done a step, a client
 * that has just got a lock. The machine is stopped before it can tell anybody, or right afterwards.
 */
import type { FactKind } from '../../../../protocols/building-blocks/fact.ts';
import type { Strategy } from '../../run/strategy.ts';
import { isWornOut, nearTimeout, someOf, watchTimeouts } from './aim.ts';
import { includingClients, overstaying } from './client-faults.ts';
import { planStop, type StoppingKind } from './stops.ts';

export const facts: Strategy = {
  name: 'facts',
  about:
    'A machine crashes, pauses or is cut off right after it has reported a fact of its contract, such as a vote.',
  // All checks that read facts have this option.
  appliesTo: ({ nemesis, checks = [] }) =>
    nemesis !== undefined && checks.some(({ options }) => 'optional' in options),
  settings: ({ scenario, choices }) => [...includingClients(scenario), ...overstaying(choices)],
  install(stage) {
    const { world, nemesis, faults } = stage;
    if (nemesis === undefined) return;
    const random = world.choices.stream('facts');
    const kinds = someOf<StoppingKind>(['kill', 'kill', 'pause', 'partition'], random);
    const timeouts = watchTimeouts(stage);
    /** A run concentrates on some types of facts. */
    const odds = new Map<FactKind, number>();
    let hasFacts = false;
    world.observers.subscribe({
      fact(index, kind) {
        const machine = world.machines[index]!;
        if (!kind.isCritical || faults.down.has(machine) || isWornOut(machine, world)) return;
        hasFacts = true;
        if (!odds.has(kind)) odds.set(kind, random.pick([3, 8, 24, 100]));
        if (!random.chance([1, odds.get(kind)!])) return;
        const planned = planStop(machine, random.pick(kinds), nemesis, world);
        if (planned === undefined) return;
        const lasting =
          random.below(3) === 0 ? { ...planned, lastsUs: 1 } : nearTimeout(planned, timeouts, world);
        world.at(world.nowUs + 1, () => nemesis.begin(planned.fault.kind === 'kill' ? lasting : planned));
      },
    });
    // A system that reports nothing gets all the usual faults instead.
    nemesis.start((draft) => {
      if (!hasFacts || random.below(2) === 0) nemesis.begin(nemesis.plan(draft));
    });
  },
};
