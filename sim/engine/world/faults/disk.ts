/** Makes disks slow, full, unreliable or corrupt. */
import type { Ratio } from '../../../../protocols/host.ts';
import type { RandomStream } from '../../kernel/choices.ts';
import type { DiskFaultHooks } from '../disk/disk-faults.ts';
import { createSampler } from '../distribution.ts';
import type { Machine } from '../machines/machine.ts';
import type { Fault, FaultOf, NemesisKind } from '../spec.ts';
import type { FaultContext } from './context.ts';
import { addTo, type FaultInjector, onEach } from './injector.ts';
import { misdirectWrites } from './misdirection.ts';

type DiskFault = FaultOf<'disk'>;

/** Counts how often a fault changes something: adds one if `happens`, and returns `happens`. */
type Count = (happens: boolean) => boolean;

const oddsChoices: readonly Ratio[] = [
  [1, 50],
  [1, 10],
  [1, 2],
];
/**
 * The odds that a read is corrupt. They are high, because programs read their files only when they start, and all at
 * once.
 */
const corruptOddsChoices: readonly Ratio[] = [
  [1, 10],
  [1, 2],
  [1, 1],
];

/** What a nemesis with `failsSyncs` draws besides its listed kinds. */
export const failedSyncs: NemesisKind = { kind: 'disk', weight: 0 };

export const disk: FaultInjector<'disk'> = {
  inject(fault, context) {
    const targets = targetsOf(fault, context);
    if (targets.length === 0) return undefined;
    let affected = 0;
    const count: Count = (happens) => {
      if (happens) affected += 1;
      return happens;
    };
    const ends = new Map(
      targets.map((machine) => [
        machine,
        addTo(machine.diskFaults, createHooks(fault, machine, context, count)),
      ]),
    );
    return {
      ...onEach(fault, targets, (machine) => {
        ends.get(machine)!();
        const trouble = machine.incarnation?.diskTrouble;
        trouble?.reviewFaults();
        if (fault.shape !== 'failed-sync' || trouble?.failedSync === undefined) return;
        machine.kill('keep');
        context.world.restart(machine);
      }),
      // Damage that has been done counts anyway (see `Faults.down`).
      down: canEndProgram(fault) && !isLatent(fault) ? targets : [],
      tookEffect: () => affected > 0,
    };
  },

  draw(random, targets, _, drawn) {
    const kind = 'disk';
    if (drawn === failedSyncs) return { kind, targets, shape: 'failed-sync' };
    const shape = random.pick(['slow', 'io-error', 'full', 'corrupt', 'misdirect', 'lie'] as const);
    switch (shape) {
      case 'slow': {
        const delay = { dist: 'exponential', meanUs: random.pick([5_000, 30_000, 150_000]) } as const;
        return { kind, targets, shape, delay, factor: 1 };
      }
      case 'io-error': {
        const odds = random.pick(oddsChoices);
        return { kind, targets, shape, odds, on: random.pick(['read', 'write', 'sync', 'all'] as const) };
      }
      case 'corrupt': {
        const odds = random.pick(corruptOddsChoices);
        return { kind, targets, shape, odds, rot: random.pick(['transient', 'stored'] as const) };
      }
      case 'misdirect':
        return { kind, targets, shape, odds: random.pick(oddsChoices) };
      default:
        return { kind, targets, shape };
    }
  },
};

/** Whether even a careful program may end because of the fault. */
const canEndProgram = ({ shape }: DiskFault): boolean => shape !== 'slow' && shape !== 'lie';

/** Whether a program only notices the fault when it reads its files again. */
export const isLatent = (fault: Fault): boolean =>
  fault.kind === 'disk' && (fault.shape === 'corrupt' || fault.shape === 'misdirect');

function targetsOf(fault: DiskFault, context: FaultContext): Machine[] {
  const { shape } = fault;
  const { damage } = context;
  const damagesSyncedData = shape === 'corrupt' || shape === 'misdirect' || shape === 'lie';
  if (!damagesSyncedData || damage === 'any') {
    return canEndProgram(fault) ? context.targetsToDown(fault.targets) : context.targets(fault.targets);
  }
  // A lost sync leaves no trace, so no program could detect it.
  if (damage === 'none' || shape === 'lie') return [];
  const { damageAccount } = context.world.disks;
  const allowed = context.servers.filter(({ id }) => damageAccount.allows(id, damage));
  return context.withinBudget(
    context.choose(fault.targets, allowed).filter((machine) => allowed.includes(machine)),
  );
}

function createHooks(
  fault: DiskFault,
  machine: Machine,
  context: FaultContext,
  count: Count,
): DiskFaultHooks {
  const random = context.world.choices.stream(`${context.options.label} on ${machine.id}`);
  switch (fault.shape) {
    case 'slow': {
      const { factor } = fault;
      const extra = createSampler(fault.delay);
      return {
        delay(delayUs) {
          const slowUs = delayUs * factor + extra.next(random);
          count(slowUs > delayUs);
          return slowUs;
        },
      };
    }
    case 'io-error':
      return {
        fails: (operation) =>
          (fault.on === 'all' || fault.on === operation) && count(random.chance(fault.odds)),
      };
    case 'failed-sync': {
      let failingBoot: number | undefined;
      return {
        failsToWriteBack() {
          failingBoot ??= machine.boots;
          return count(machine.boots === failingBoot);
        },
      };
    }
    case 'full':
      return { isFull: () => count(true) };
    case 'lie':
      return {
        lies(isDirty) {
          count(isDirty);
          return true;
        },
      };
    case 'corrupt':
      return corruptReads(fault, machine, random, context, count);
    case 'misdirect': {
      const isPermanent = context.damage === 'any';
      return misdirectWrites(
        machine,
        random,
        fault.odds,
        isPermanent,
        context.world.disks.damageAccount,
        count,
      );
    }
  }
}

function corruptReads(
  { odds, rot }: Extract<DiskFault, { readonly shape: 'corrupt' }>,
  machine: Machine,
  random: RandomStream,
  { world, damage }: FaultContext,
  count: Count,
): DiskFaultHooks {
  const isPermanent = damage === 'any';
  return {
    corruptRead(name, offset, bytes) {
      const file = machine.files.file(name);
      if (file === undefined || !random.chance(odds)) return;
      const length = isPermanent ? bytes.length : Math.min(bytes.length, file.detectableBefore - offset);
      if (length <= 0) return;
      const at = random.below(length);
      bytes[at]! ^= 1 + random.below(255);
      count(true);
      if (rot === 'transient') return;
      file.corrupt(offset + at, bytes.slice(at, at + 1), isPermanent);
      world.disks.damageAccount.rotted(machine.id, 1);
    },
  };
}
