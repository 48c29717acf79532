/** Makes clocks jump, run fast or slow, or stop. */
import { eventKind } from '../machines/context.ts';
import type { Machine } from '../machines/machine.ts';
import { RunAlarm } from '../machines/timers.ts';
import type { FaultOf } from '../spec.ts';
import type { World } from '../world.ts';
import { type FaultInjector, onEach } from './injector.ts';

/** The variants to draw from, mildest first. Jumps are chosen twice as often. */
const variantChoices = ['offset', 'offset', 'drift', 'freeze'] as const;
const variants = ['offset', 'drift', 'freeze'] as const;
const offsetUsChoices = [50_000, 500_000, 5_000_000, 60_000_000];
const driftPpmChoices = [200, 5_000, 50_000, 200_000];

export const clock: FaultInjector<'clock'> = {
  inject(fault, context) {
    const { wrongClocks } = context.shared;
    const { skipsWrongClocks = false } = context.options;
    const targets = context
      .targets(fault.targets)
      .filter((machine) => !skipsWrongClocks || !wrongClocks.has(machine));
    if (targets.length === 0) return undefined;
    const { begin, end } = errorOf(fault, context.world);
    const brokenBounds = fault.bound === 'broken' ? 1 : 0;
    const readsBefore = new Map(targets.map((machine) => [machine, machine.clock.reads]));
    const readsAfter = new Map<Machine, number>();
    for (const machine of targets) {
      wrongClocks.acquire(machine);
      begin(machine);
      machine.clock.brokenBounds += brokenBounds;
    }
    const correct = (machine: Machine) => {
      readsAfter.set(machine, machine.clock.reads);
      end(machine);
      wrongClocks.release(machine);
      machine.clock.brokenBounds -= brokenBounds;
    };
    return {
      ...onEach(fault, targets, correct),
      tookEffect: () =>
        targets.some(
          (machine) => (readsAfter.get(machine) ?? machine.clock.reads) > readsBefore.get(machine)!,
        ),
    };
  },

  draw(random, targets, _, { variants: allowed = variants, offsetUsMax, driftPpmMax }) {
    const offsetUs = random.pick(upTo(offsetUsMax, offsetUsChoices));
    const sign = random.below(2) === 0 ? 1 : -1;
    const kind = 'clock';
    switch (random.pick(variantChoices.filter((variant) => allowed.includes(variant)))) {
      case 'drift':
        return { kind, targets, driftPpm: sign * random.pick(upTo(driftPpmMax, driftPpmChoices)) };
      case 'freeze':
        return { kind, targets, freeze: true };
      default:
        return { kind, targets, offsetUs: sign * offsetUs };
    }
  },

  variants,

  variantsOf: (fault) => ['offsetUs' in fault ? 'offset' : 'driftPpm' in fault ? 'drift' : 'freeze'],
};

/** How a fault makes a clock wrong, and how that ends. */
function errorOf(fault: FaultOf<'clock'>, world: World): Record<'begin' | 'end', (machine: Machine) => void> {
  if ('offsetUs' in fault) {
    return {
      begin: ({ clock }) => {
        clock.offsetUs += fault.offsetUs;
      },
      end: ({ clock }) => {
        // A time service has corrected the jump by now, so undoing it would be a second jump.
        if (!world.hasTimeService) clock.offsetUs -= fault.offsetUs;
      },
    };
  }
  if ('skipUs' in fault) return { begin: (machine) => skip(machine, fault.skipUs, world), end() {} };
  if ('driftPpm' in fault) {
    return {
      begin: ({ clock }) => clock.drift(world.nowUs, fault.driftPpm, fault.monotonicOnly),
      end: ({ clock }) => clock.drift(world.nowUs, -fault.driftPpm, fault.monotonicOnly),
    };
  }
  return {
    begin: ({ clock }) => clock.freeze(world.nowUs),
    end: ({ clock }) => clock.thaw(),
  };
}

function skip({ clock, index }: Machine, byUs: number, { loop }: World): void {
  const isTimer = (kind: number, subject: number, payload: unknown) =>
    subject === index &&
    (kind === eventKind.callTimeout || (kind === eventKind.timer && !(payload instanceof RunAlarm)));
  clock.skip(byUs);
  // A timer that fires early is an effect, even if the program never looks at the clock.
  clock.reads += loop.queue.bringForward(isTimer, clock.virtualUs(byUs / 1000), loop.nowUs);
}

/** The choices below a bound and the bound itself, because many bugs show only at the limit of what is allowed. */
export const upTo = (bound: number | undefined, choices: readonly number[]): readonly number[] =>
  bound === undefined ? choices : [...choices.filter((choice) => choice < bound), bound];
