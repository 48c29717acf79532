/**
 * Sets wall clocks back by hours, as happens when machines follow a wrong time server. A program that waits for the clock to catch up then
 * stalls for longer than any check waits. Nothing else goes wrong in such a run, and databases keep their time: otherwise, a correct system
 * could be left waiting for the expiry of a lock whose holder has crashed.
 */

import type { Strategy } from '../../run/strategy.ts';
import { isOpen } from '../../scenario/open.ts';
import { allowsFault } from '../../world/faults/permissions.ts';
import type { Machine } from '../../world/machines/machine.ts';
import { build } from '../nemesis/faults.ts';
import { soon, withNemesis } from '../nemesis/script.ts';
import { includingClients } from '../nemesis/settings.ts';
import { watchSteps } from '../nemesis/steps.ts';

const offsetUs = -6 * 3_600_000_000;
/** After how many successful operations the step comes. By then, programs have noted the time, and operations are known to work. */
const successesChoices = [8, 16, 32];

export const stepBack: Strategy = {
  name: 'step-back',
  about: 'Wall clocks step back by hours, and stay behind while the system must go on serving.',
  appliesTo: ({ nemesis, varied = [], faults = [], network }) =>
    nemesis !== undefined &&
    allowsFault(nemesis, 'clock', 'offset') &&
    nemesis.faults.every(({ offsetUsMax }) => offsetUsMax === undefined) &&
    // Neither an assumption nor the scenario may have said how long faults last.
    nemesis.outageUsMax === undefined &&
    (isOpen({ varied }, 'nemesis.lasts') || nemesis.incidents !== undefined) &&
    // The faults and the losses that a scenario asks for would happen in this run, too.
    faults.length === 0 &&
    !network?.loss[0] &&
    !varied.some(({ path, isRequested }) => isRequested && path.startsWith('network')),
  hasSingleFault: true,
  settings: ({ scenario }) => includingClients(scenario),
  undrawn: ['network', 'disk', 'nemesis.faults', 'nemesis.lasts'],
  install: withNemesis(({ given, world, nemesis, faults, phases }) => {
    if (!stepBack.appliesTo(given)) return;
    const random = world.choices.stream('step back');
    let successesLeft = random.pick(successesChoices);
    let hasStepped = false;
    const setBack = (machines: readonly Machine[]) =>
      nemesis.inject(build.clockJump(machines, offsetUs, true), { label: 'step back' }) !== undefined;
    const step = () => {
      if (hasStepped || world.nowUs >= phases.safetyEndUs) return;
      const targets = world.machines.filter(
        (machine) => machine.database === undefined && nemesis.permissions.mayTarget(machine),
      );
      // The scenario may only let a fault hit one machine.
      hasStepped = setBack(targets) || setBack(random.shuffled(targets).slice(0, 1));
    };
    watchSteps(world, {
      operation(_, stage) {
        if (stage !== 'ok' || hasStepped || faults.areHeld || !nemesis.warmUp.isOver) return;
        if (--successesLeft <= 0) soon(world, step);
      },
    });
    phases.atLastMoment(step);
  }),
};
