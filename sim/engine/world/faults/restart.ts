/** Restarts machines one after another, or one machine again and again. */
import { createSampler } from '../distribution.ts';
import type { Machine } from '../machines/machine.ts';
import { type FaultInjector, onEach } from './injector.ts';

export const restart: FaultInjector<'restart'> = {
  inject(fault, context) {
    const targets = context.targetsToDown(fault.targets);
    if (targets.length === 0) return undefined;
    const { world, shared, options } = context;
    const [down, gap] = [createSampler(fault.down), createSampler(fault.gap)];
    const random = world.choices.stream(`${options.label} restarts`);
    /** The targets for which the fault has not ended. */
    const remaining = new Set(targets);
    const isDown = new Set<Machine>();
    let ends = 0;

    const end = (machine: Machine) => {
      shared.killed.acquire(machine);
      isDown.add(machine);
      if (!machine.up) return;
      ends += 1;
      if (fault.how === 'crash') machine.kill('lose-unsynced');
      else void machine.stop();
    };
    const boot = (machine: Machine, next = () => {}) => {
      if (!isDown.delete(machine)) return next();
      const start = () => {
        if (shared.killed.release(machine)) world.restart(machine);
        next();
      };
      // An ordinary process has a grace period of its own. Any other program that is still stopping has had enough time.
      const stopping = machine.incarnation?.stopping;
      if (stopping !== undefined) return void stopping.afterwards.push(start);
      machine.kill('keep');
      return start();
    };
    /** Restarts one target, then continues with the next. */
    const step = (cycle: number, index: number) => {
      if (remaining.size === 0 || cycle === fault.cycles) return;
      const machine = targets[index]!;
      const isLast = index + 1 === targets.length;
      const downUs = remaining.has(machine) ? down.next(random) : 0;
      if (remaining.has(machine)) end(machine);
      const next = () => {
        const gapUs = Math.max(1, gap.next(random));
        world.at(world.nowUs + gapUs, () => step(isLast ? cycle + 1 : cycle, isLast ? 0 : index + 1));
      };
      world.at(world.nowUs + downUs, () => boot(machine, next));
    };
    step(0, 0);

    return {
      ...onEach(fault, targets, (machine) => {
        remaining.delete(machine);
        boot(machine);
      }),
      down: targets,
      tookEffect: () => ends > 0,
    };
  },

  isDown: () => true,

  draw: (random, targets) => ({
    kind: 'restart',
    targets,
    how: random.pick(['stop', 'crash']),
    down: { dist: 'exponential', meanUs: random.pick([20_000, 200_000]) },
    gap: { dist: 'exponential', meanUs: random.pick([500_000, 50_000]) },
    cycles: 1 + random.below(5),
  }),
};
