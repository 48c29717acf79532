/**
 * Crashes programs between the steps of the work that they begin by themselves: their start-up, an election, a loop that cleans up. Two
 * such steps are a round trip apart, and may happen only once, so a crash at a random time hardly ever falls between them.
 */

import { getOrCreate } from '../../../check/collections.ts';
import type { Strategy } from '../../run/strategy.ts';
import { allowsFault } from '../../world/faults/permissions.ts';
import type { Access } from '../../world/programs/accesses.ts';
import { build } from '../nemesis/faults.ts';
import { soon, takeOver, withNemesis } from '../nemesis/script.ts';
import { isWorthKilling } from '../nemesis/stops.ts';

/** A crash keeps the later steps from happening, so each run spares some kinds of steps. It interrupts one in so many. */
const oneInChoices = [1, 2, 2, 4];

export const background: Strategy = {
  name: 'background',
  about: 'A program crashes right after one of its own writes, as in its start-up or an election.',
  appliesTo: ({ nemesis, machines = {} }) =>
    nemesis !== undefined &&
    allowsFault(nemesis, 'kill') &&
    Object.values(machines).some(
      (spec) => spec.kind === 'service' || (spec.kind === 'program' && spec.disk === 'shared'),
    ),
  skipsWarmUp: true,
  install: withNemesis((run) => {
    const { world, nemesis, faults } = run;
    takeOver(run);
    const { accesses } = world.programs;
    const random = world.choices.stream('background');
    const oneIn = random.pick(oneInChoices);
    /** By kind of step: how often it must still happen before it is interrupted. The first time may differ from later ones. */
    const countdowns = new Map<string, number>();
    const draw = () => (random.below(oneIn) === 0 ? random.pick([1, 1, 1, 2]) : 0);
    accesses.isFollowing = true;
    accesses.subscribe((access) => {
      const machine = world.machine(access.host);
      const step = stepOf(access);
      if (step === undefined || faults.areHeld || !isWorthKilling(run, machine)) return;
      const left = getOrCreate(countdowns, step, draw) - 1;
      countdowns.set(step, left);
      if (left !== 0) return;
      const planned = { ...nemesis.plan(nemesis.draftOf('kill')!), fault: build.crash([machine], 'keep') };
      soon(world, () => machine.up && nemesis.begin(planned));
    });
  }),
};

/** The kind of a step, without the ids in its names. Undefined if it belongs to a request, or has changed nothing that others can see. */
function stepOf({ task, remote, writes, isCommit, committedUs }: Access): string | undefined {
  const hasChanged = committedUs !== undefined || isCommit === true;
  if (task.operation !== undefined || !hasChanged) return undefined;
  return (remote?.summary ?? writes.join()).replace(/[\w-]*\d[\w-]*/g, '*');
}
