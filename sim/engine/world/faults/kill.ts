/** Kills machines and restarts them. */
import type { Machine } from '../machines/machine.ts';
import type { Storage } from '../spec.ts';
import { type FaultInjector, onEach } from './injector.ts';

/** The most effects that a machine has between the start of the fault and its death. */
const effectsMax = 24;
/** A machine that is to die after some effects, but has too few of them, is killed after this time. */
export const killUsMax = 100_000;
/** A crash of the process alone is milder than a power loss, and reveals other bugs. */
export const storageChoices: readonly Storage[] = ['keep', 'lose-unsynced', 'lose-unsynced', 'torn'];

export const kill: FaultInjector<'kill'> = {
  inject(fault, context) {
    const targets = context.targetsToDown(fault.targets);
    if (targets.length === 0) return undefined;
    const { world, shared, options } = context;
    // No program can detect that a wiped disk had data, so a wipe needs the budget `any`.
    const isAllowed = fault.storage !== 'wipe' || context.damage === 'any';
    const storage = isAllowed ? fault.storage : 'lose-unsynced';
    const killsBefore = targets.map(({ kills }) => kills);
    const waiting = new Set<Machine>(targets);
    const afterEffects = targets.map((machine, index) => {
      shared.killed.acquire(machine);
      const { midTurn, interrupts } = options;
      if (interrupts !== undefined) {
        machine.kill(storage);
        return machine === interrupts.machine ? interrupts.effects : 0;
      }
      const random = midTurn ? context.below(effectsMax) : 0;
      const effects = fault.afterEffects?.[index] ?? random;
      if (effects === 0 && machine.id !== fault.interrupts) machine.kill(storage);
      else {
        const { kills } = machine;
        machine.killAfter(effects, storage);
        world.at(world.nowUs + killUsMax, () => {
          if (waiting.has(machine) && machine.kills === kills) machine.kill(storage);
        });
      }
      return effects;
    });
    const unsentTo = fault.unsentTo?.filter((id) => targets.every((target) => target.id !== id)) ?? [];
    for (const receiver of storage === 'keep' ? [] : unsentTo)
      for (const { index } of targets) world.network.loseUnsent(index, world.indexOf(receiver));
    const restart = (machine: Machine) => {
      if (!waiting.delete(machine) || !shared.killed.release(machine)) return;
      machine.cancelKill();
      if (!machine.up) world.restart(machine);
    };
    const ending = onEach(fault, targets, restart);
    if (fault.restartAfterUs !== undefined) world.at(world.nowUs + fault.restartAfterUs, ending.undo);
    // Before its first effect, a program may have logged something or drawn a random number. A script must let it do that, too.
    const interrupts = options.interrupts?.effects === 0 ? options.interrupts.machine.id : undefined;
    const { hosts, undo, heal } = ending;
    const isMidTurn = interrupts !== undefined || afterEffects.some((effects) => effects > 0);
    return {
      fault: Object.assign(
        ending.fault,
        isMidTurn && { afterEffects },
        interrupts && { interrupts },
        fault.unsentTo && { unsentTo: unsentTo.length > 0 ? unsentTo : undefined },
      ),
      hosts,
      undo,
      heal,
      down: targets,
      tookEffect: () => isAllowed && targets.some(({ kills }, index) => kills > killsBefore[index]!),
    };
  },

  isDown: () => true,

  draw: (random, targets, { storage = storageChoices }) => ({
    kind: 'kill',
    targets,
    storage: random.pick(storage),
  }),
};
