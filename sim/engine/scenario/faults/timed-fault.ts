/** How one entry of `faults:` is written: what breaks, and when. */
import * as z from 'zod';
import type { FaultKind, TimedFault, Trigger } from '../../world/spec.ts';
import { type Context, reject, report, whenValid } from '../notation/issues.ts';
import { formatDuration } from '../notation/units.ts';
import {
  distribution,
  duration,
  hostId,
  map,
  nameOf,
  positiveDuration,
  text,
  whole,
} from '../notation/values.ts';
import { writeDistribution } from '../notation/write-values.ts';
import { faultKinds, faultNotations, notationOf } from './kinds.ts';
import { exactlyOne, oneOf } from './notation.ts';

type Schemas = { [K in FaultKind]: z.ZodOptional<(typeof faultNotations)[K]['schema']> };

const schemas = Object.fromEntries(
  faultKinds.map((kind) => [kind, faultNotations[kind].schema.optional()]),
) as Schemas;

const trigger = z
  .union([
    text(200),
    map({
      event: text(200)
        .optional()
        .describe(
          'Something that a program logs or that happens to a machine, such as `leader elected` or `boot`.',
        ),
      state: z
        .record(z.string(), z.union([z.string(), z.number(), z.boolean(), z.null()]))
        .optional()
        .describe('Fields of the state that a machine exposes, such as `{ role: leader }`.'),
      host: hostId.optional().describe('Restricts the trigger to this machine. Default: any machine.'),
    }),
  ])
  .transform(
    whenValid((value, context): Trigger => {
      if (typeof value === 'string') return { event: value };
      const { event, state = {}, host } = value;
      const where = host === undefined ? {} : { host };
      const hasState = Object.keys(state).length > 0;
      if (event !== undefined && !hasState) return { event, ...where };
      if (event === undefined && hasState) return { state, ...where };
      return reject(context, {
        code: 'conflict',
        message: 'a trigger must be either an event or a state',
        hint: 'write when: leader elected, or when: { state: { role: leader } }',
      });
    }),
  )
  .describe('Starts the fault when an event is logged, or when a machine begins to expose a state.');

const timing = {
  at: duration
    .optional()
    .describe(
      'When the fault starts, measured from the start of the run. With `every` or `when`, this is the earliest time it can start. Without all three, each seed chooses.',
    ),
  every: distribution
    .optional()
    .describe('Repeats the fault at this interval, measured from start to start.'),
  when: trigger.optional(),
  after: duration.optional().describe('The delay between the `when` trigger and the fault.'),
  times: whole(1, 1_000_000)
    .optional()
    .describe(
      'The maximum number of times the fault occurs. Default: once with `when`, unlimited with `every`.',
    ),
};

export const timedFault = map(
  {
    ...timing,
    for: positiveDuration.optional().describe('How long the fault lasts. Default: until the recovery phase.'),
    ...schemas,
    damage: nameOf('damage', ['none', 'recoverable', 'any'])
      .optional()
      .describe('What the fault may do to synced data, as in the budget of a nemesis. Default: `any`.'),
    label: text(200)
      .optional()
      .describe(
        "A stable identifier for the fault's random choices. Without it, the choices change when you move the fault within the list.",
      ),
    restartAfter: positiveDuration.optional().describe('For `kill`: when the machines restart.'),
  },
  { noun: 'fault kind', keys: faultKinds },
)
  .meta({ oneOf: oneOf(faultKinds) })
  .transform(
    whenValid((value, context): TimedFault => {
      const kind = exactlyOne(value, faultKinds, 'kind of fault', context);
      const { at, every, when, after, times, for: forUs, restartAfter, label, damage } = value;
      checkTiming(value, context);
      if (kind === undefined) return z.NEVER;
      const fault = value[kind]!;
      const line = {
        ...(at !== undefined && { atUs: at }),
        ...(every !== undefined && { every }),
        ...(when !== undefined && { when }),
        ...(after !== undefined && { afterUs: after }),
        ...(times !== undefined && { times }),
        ...(forUs !== undefined && { forUs }),
        ...(label !== undefined && { label }),
        ...(damage !== undefined && { damage }),
      };
      if (restartAfter === undefined) return { ...line, fault };
      if (fault.kind === 'kill' && forUs === undefined) {
        return { ...line, fault: { ...fault, restartAfterUs: restartAfter } };
      }
      const message =
        fault.kind === 'kill' ? 'for and restartAfter cannot be combined' : 'restartAfter requires kill';
      return reject(context, { code: 'conflict', message }, ['restartAfter']);
    }),
  )
  .meta({ id: 'TimedFault', description: 'A fault and when it occurs.' });

type Timing = { readonly [K in keyof typeof timing]?: unknown };

function checkTiming({ every, when, after, times }: Timing, context: Context): void {
  if (every !== undefined && when !== undefined) {
    report(context, { code: 'conflict', message: 'every and when cannot be combined' }, ['when']);
  } else if (after !== undefined && when === undefined) {
    report(context, { code: 'conflict', message: 'after requires when' }, ['after']);
  } else if (times !== undefined && every === undefined && when === undefined) {
    report(context, { code: 'conflict', message: 'times requires every or when' }, ['times']);
  }
}

type WrittenFault = z.input<typeof timedFault>;

export function writeTimedFault(line: TimedFault): WrittenFault {
  const { atUs, every, when, afterUs, times, forUs, label, damage, fault } = line;
  const restartAfterUs = fault.kind === 'kill' ? fault.restartAfterUs : undefined;
  return {
    ...(atUs !== undefined && { at: formatDuration(atUs) }),
    ...(every !== undefined && { every: writeDistribution(every) }),
    ...(when !== undefined && { when: { ...when } }),
    ...(afterUs !== undefined && { after: formatDuration(afterUs) }),
    ...(times !== undefined && { times }),
    ...(forUs !== undefined && { for: formatDuration(forUs) }),
    ...(label !== undefined && { label }),
    ...(damage !== undefined && { damage }),
    [fault.kind]: notationOf(fault.kind).write(fault),
    ...(restartAfterUs !== undefined && { restartAfter: formatDuration(restartAfterUs) }),
  } as WrittenFault;
}
