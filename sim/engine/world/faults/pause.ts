/** Suspends machines. */
import type { Machine } from '../machines/machine.ts';
import { type FaultInjector, onEach } from './injector.ts';

export const pause: FaultInjector<'pause'> = {
  inject(fault, context) {
    const { paused } = context.shared;
    const targets = context.targetsToDown(fault.targets).filter((machine) => machine.up);
    if (targets.length === 0) return undefined;
    const heldBefore = new Map(targets.map((machine) => [machine, machine.eventsHeld]));
    for (const machine of targets) {
      paused.acquire(machine);
      machine.pause();
    }
    const resume = (machine: Machine) => {
      if (paused.release(machine)) machine.resume();
    };
    return {
      ...onEach(fault, targets, resume),
      down: targets,
      tookEffect: () => targets.some((machine) => machine.eventsHeld > heldBefore.get(machine)!),
    };
  },

  isDown: () => true,

  draw: (_, targets) => ({ kind: 'pause', targets }),
};
