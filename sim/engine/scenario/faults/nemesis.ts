/** How the nemesis is written: what it may do, and how often. */
import * as z from 'zod';
import { faultInjectors } from '../../world/faults/injectors.ts';
import type { FaultKind, NemesisKind, NemesisSpec } from '../../world/spec.ts';
import { type Context, reject, report, unknownName, whenValid } from '../notation/issues.ts';
import { formatDuration, formatPpm } from '../notation/units.ts';
import { distribution, map, nameOf, storage, targets, text, whole } from '../notation/values.ts';
import { writeDistribution } from '../notation/write-values.ts';
import type { ProblemDetails } from '../problem.ts';
import { clockLimits } from './clock.ts';
import { faultKind } from './kinds.ts';
import { writeTargets } from './notation.ts';

/** Faults that every protocol must tolerate while a majority of its servers is up. */
const kindsDefault = ['partition', 'packet', 'kill', 'pause', 'clock'] as const;

/** Whether a nemesis has at least the kinds of faults that it has by default. */
export const hasDefaultKinds = ({ faults }: NemesisSpec): boolean =>
  kindsDefault.every((wanted) => faults.some(({ kind }) => kind === wanted));

const variantsOf = (kind: FaultKind): readonly string[] => faultInjectors[kind].variants ?? [];

const weighted = z
  .union([
    faultKind,
    map({
      kind: faultKind,
      weight: whole(1, 1_000)
        .prefault(1)
        .describe(
          'How often this kind of fault is chosen, relative to the others. A weight of 3 makes it three times as likely as a weight of 1.',
        ),
      variants: z
        .array(text(100))
        .min(1)
        .optional()
        .describe('Restricts the fault to these variants, such as `[ring, bridge]` for `partition`.'),
      ...clockLimits,
    }),
  ])
  .transform(
    whenValid((value, context): NemesisKind => {
      if (typeof value === 'string') return { kind: value, weight: 1 };
      const { offset, drift, ...kind } = value;
      checkVariants(kind, context);
      for (const way of ['offset', 'drift'] as const) {
        const problem = value[way] === undefined ? undefined : limitProblem(kind, way, value[way]);
        if (problem !== undefined) return reject(context, problem, [way]);
      }
      return {
        ...kind,
        ...(offset !== undefined && { offsetUsMax: offset }),
        ...(drift !== undefined && { driftPpmMax: drift }),
      };
    }),
  );

function checkVariants({ kind, variants = [] }: NemesisKind, context: Context): void {
  const known = variantsOf(kind);
  for (const [index, variant] of variants.entries()) {
    if (known.includes(variant)) continue;
    const { path: _, ...problem } = unknownName('variant', variant, known, []);
    const hint = known.length === 0 ? `${kind} has no variants` : problem.hint;
    report(context, { ...problem, hint }, ['variants', index]);
  }
}

/** Why the offsets or drifts that a nemesis draws cannot have this limit. */
function limitProblem(
  { kind, variants }: NemesisKind,
  way: 'offset' | 'drift',
  limit: number,
): ProblemDetails | undefined {
  if (kind !== 'clock') {
    return {
      code: 'conflict',
      message: `${way} is a limit for clock faults, not for ${kind}`,
      hint: 'remove it',
    };
  }
  if (variants !== undefined && !variants.includes(way)) {
    const hint = `add ${way} to the variants, or remove the limit`;
    return { code: 'conflict', message: `${way} has a limit, but is not among the variants`, hint };
  }
  if (limit > 0) return undefined;
  const others = variantsOf(kind).filter((variant) => variant !== way);
  return {
    code: 'out-of-range',
    message: `the limit of ${way} must be more than 0`,
    hint:
      limit < 0
        ? 'the limit applies in both directions'
        : `to exclude ${way}, write variants: [${others.join(', ')}]`,
  };
}

export const faultList = z
  .array(weighted)
  .min(1)
  .superRefine((value, context) => {
    for (const [index, { kind }] of value.entries()) {
      if (value.findIndex((other) => other.kind === kind) === index) continue;
      const [message, hint] = [`${kind} is listed twice`, 'use a weight instead'];
      report(context, { code: 'duplicate', name: kind, message, hint }, [index]);
    }
  });

export const nemesis = map({
  faults: faultList
    .prefault([...kindsDefault])
    .describe(
      'The kinds of faults to choose from. The default respects `assumes`. With the default, or with `disk` and `kill`, programs’ syncs also fail.',
    ),
  every: distribution
    .prefault({ dist: 'exponential', mean: '2s' })
    .describe('The time from the start of one fault to the start of the next.'),
  lasts: distribution
    .prefault({ dist: 'uniform', min: '500ms', max: '3s' })
    .describe(
      'How long each fault lasts. A search strategy may choose a different duration, but never one above `max`.',
    ),
  targets: z
    .array(targets)
    .min(1)
    .prefault(['one', 'minority', 'leader'])
    .describe(
      'The targets to choose from for each fault. If you leave them out, some seeds also target clients, or several servers at once.',
    ),
  budget: map({
    down: nameOf('budget', ['minority', 'none'])
      .optional()
      .describe(
        'How many servers may be down at once. With `minority`, a majority is always up; use this if the protocol keeps ' +
          'its data only in memory. With `none`, there is no limit. The default is like `minority` in most seeds, but ' +
          'some crash several servers at once, and all may be restarted at the end (see `readBack`).',
      ),
    damage: nameOf('damage', ['none', 'recoverable', 'any'])
      .prefault('recoverable')
      .describe(
        'How much damage faults may do to synced data. `none` allows no damage. `recoverable` allows only damage that a ' +
          'reader can detect, on a minority of the servers. `any` sets no limit, and exempts a run with a disk fault from `progress`, ' +
          'because no protocol could be expected to recover.',
      ),
  })
    .prefault({})
    .describe('Limits on the combined effect of all faults.'),
  storage: z
    .array(storage)
    .min(1)
    .optional()
    .describe(
      'What kills may do to disks; one entry is chosen for each kill. Default: `lose-unsynced` in half of the kills, otherwise `torn` or `keep`.',
    ),
  swarm: z
    .boolean()
    .optional()
    .describe(
      'Whether `faults`, `every` and `lasts` vary from seed to seed. With `true`, they vary even if the file sets ' +
        'them: each seed uses a subset of the fault kinds, multiplies `every` by 0.25 to 4, and multiplies `lasts` ' +
        '(including its `max`) by 0.25 to 2. With `false`, they never vary. By default, only the ones that the file ' +
        'omits vary.',
    ),
})
  .transform(
    whenValid(
      ({ budget, swarm: _, storage, ...value }): NemesisSpec => ({
        ...value,
        ...(storage !== undefined && { storage }),
        down: budget.down ?? 'minority',
        ...(budget.down === 'minority' && { keepsMajority: true }),
        damage: budget.damage,
      }),
    ),
  )
  .describe('Injects random faults during the safety phase.');

export const writeNemesis = (spec: NemesisSpec): z.input<typeof nemesis> => ({
  faults: spec.faults.map(({ variants, offsetUsMax, driftPpmMax, ...kind }) => ({
    ...kind,
    ...(variants && { variants: [...variants] }),
    ...(offsetUsMax !== undefined && { offset: formatDuration(offsetUsMax) }),
    ...(driftPpmMax !== undefined && { drift: formatPpm(driftPpmMax) }),
  })),
  every: writeDistribution(spec.every),
  lasts: writeDistribution(spec.lasts),
  targets: spec.targets.map(writeTargets),
  budget: {
    ...((spec.down === 'none' || spec.keepsMajority) && { down: spec.down }),
    damage: spec.damage ?? 'recoverable',
  },
  ...(spec.storage !== undefined && { storage: [...spec.storage] }),
});
