/**
 * Schemas of single values of a scenario file: durations, odds, distributions, names. Each describes its notation to
 * editors, checks it, and turns it into what `sim/engine/world/spec.ts` expects. `write-values.ts` is the inverse.
 */
import * as z from 'zod';
import type { Ratio } from '../../../../protocols/host.ts';
import type { Bandwidth, Bounds, Distribution, LinkSpec, Storage, Targets } from '../../world/spec.ts';
import { type Context, reject, report, whenValid, withFacts } from './issues.ts';
import {
  formatDuration,
  gigabytesMax,
  hoursMax,
  parseDuration,
  parseOdds,
  parsePpm,
  parseRate,
  parseRatio,
  parseSize,
  patterns,
  type Reading,
} from './units.ts';

const accept = <T>(reading: Reading<T>, context: Context): T =>
  reading.ok ? reading.value : reject(context, reading.problem);

/**
 * A map with exactly these keys, except for optional ones.
 * @param choice keys of which exactly one must be present, as `exactlyOne` checks; makes problems more helpful
 */
export const map = <S extends z.ZodRawShape>(
  shape: S,
  choice?: { readonly noun: string; readonly keys: readonly string[] },
) => withFacts(z.strictObject(shape), { known: Object.keys(shape), choice });

/**
 * One of several names.
 * @param noun what they stand for, for messages: `unknown target "leadr"`
 * @param otherwise what the value may be instead of a name
 */
export const nameOf = <const T extends readonly string[]>(noun: string, names: T, otherwise?: string) =>
  withFacts(z.enum(names), { noun, known: names, otherwise });

export const whole = (min: number, max: number) => z.int().min(min).max(max);

export const text = (lengthMax: number) => z.string().trim().min(1).max(lengthMax);

export const duration = withFacts(z.string().meta({ pattern: patterns.duration }), { notation: 'duration' })
  .transform(whenValid((value, context) => accept(parseDuration(value), context)))
  .meta({
    id: 'Duration',
    description:
      'A number and a unit (`us`, `ms`, `s`, `m` or `h`), such as `150ms` or `1.5s`. A space and the words for the units work too: ' +
      `\`5 ms\`, \`1.5 sec\`, \`2 minutes\`. It is a whole number of microseconds, and at most \`${hoursMax}h\`.`,
  });

export const positiveDuration = duration.transform(
  whenValid((us, context) => {
    if (us > 0) return us;
    return reject(context, {
      code: 'out-of-range',
      min: '1us',
      message: 'this duration must be more than 0s',
    });
  }),
);

export const signedDuration = withFacts(z.string().meta({ pattern: patterns.signedDuration }), {
  notation: 'duration',
})
  .transform(whenValid((value, context) => accept(parseDuration(value, true), context)))
  .meta({
    id: 'SignedDuration',
    description: 'A duration that can be negative, such as `-30s`.',
  });

export const size = withFacts(z.string().meta({ pattern: patterns.size }), { notation: 'size' })
  .transform(whenValid((value, context) => accept(parseSize(value), context)))
  .meta({
    id: 'Size',
    description:
      'A number and a unit, such as `64KB` or `1.5MiB`. `KB`, `MB` and `GB` are powers of 1000; `KiB`, `MiB` and `GiB` are powers of 1024. ' +
      `It is a whole number of bytes, and at most \`${gigabytesMax}GB\`.`,
  });

const rate = withFacts(z.string().meta({ pattern: patterns.rate }), { notation: 'rate' })
  .transform(
    whenValid((value, context) => {
      const bytesPerSecond = accept(parseRate(value), context);
      if (bytesPerSecond !== 0) return bytesPerSecond;
      return reject(context, {
        code: 'out-of-range',
        min: '1B/s',
        message: 'a link needs a rate of more than 0B/s',
        hint: 'use a partition to cut the link',
      });
    }),
  )
  .meta({
    id: 'Rate',
    description: `A size per second, such as \`200KB/s\`, from \`1B/s\` to \`${gigabytesMax}GB/s\`.`,
  });

export const odds = z
  .union([z.string().meta({ pattern: patterns.odds }), z.number().meta({ minimum: 0, maximum: 1 })])
  .transform(whenValid((value, context): Ratio => accept(parseOdds(value), context)))
  .meta({
    id: 'Odds',
    description:
      'A percentage (`0.5%`), a number from 0 to 1 (`0.005`) or a fraction (`1/3`). As a reduced fraction, its denominator is at most 2^32.',
  });

/** The rate of a clock relative to real time. */
export const ppm = withFacts(z.string().meta({ pattern: patterns.ppm }), { notation: 'ppm' })
  .transform(whenValid((value, context) => accept(parsePpm(value), context)))
  .meta({
    id: 'Ppm',
    description:
      'Parts per million, such as `100ppm`: a clock with this drift gains 8.64 s a day. You can also write a percentage, such as `2%`. It is less than 100% in either direction.',
  });

/** How fast a clock may gain or lose time, in parts per million. */
export const rateOfClocks = ppm.transform(
  whenValid((value, context) => {
    if (value >= 0) return value;
    const hint = 'the rate applies in both directions';
    return reject(context, { code: 'out-of-range', min: '0ppm', message: 'this rate is negative', hint });
  }),
);

const shape = z
  .number()
  .meta({ exclusiveMinimum: 0 })
  .transform(
    whenValid((value, context): Ratio => {
      const ratio = accept(parseRatio(value), context);
      if (ratio?.[0] !== 0) return ratio;
      return reject(context, {
        code: 'out-of-range',
        message: 'the shape of a distribution must be more than 0',
      });
    }),
  )
  .describe('Smaller values give a heavier tail.');

/** The largest sample of a distribution without a `max`. */
const sampleUsMax = 10_000_000;

const bounds = {
  min: duration.optional().describe('Smaller samples are raised to this. Default `0s`.'),
  max: duration.optional().describe('Larger samples are capped at this value. Default `10s`.'),
};
const distributionMap = z.discriminatedUnion('dist', [
  map({ dist: z.literal('constant'), value: duration }),
  map({ dist: z.literal('uniform'), min: duration, max: duration }),
  map({ dist: z.literal('normal'), mean: duration, stddev: duration, ...bounds }),
  map({ dist: z.literal('lognormal'), median: positiveDuration, p99: positiveDuration, ...bounds }),
  map({ dist: z.literal('exponential'), mean: positiveDuration, ...bounds }),
  map({ dist: z.literal('pareto'), scale: positiveDuration, shape, ...bounds }),
]);
type WrittenDistribution = z.output<typeof distributionMap>;

/** Reports a key whose value is above that of another. */
function rejectAbove(
  context: Context,
  [key, us]: [string, number],
  [limit, limitUs]: [string, number],
): never {
  const [value, max] = [formatDuration(us), formatDuration(limitUs)];
  const message = `${key} (${value}) is greater than ${limit} (${max})`;
  return reject(context, { code: 'out-of-range', max, message }, [key]);
}

export const distribution = z
  .union([duration, distributionMap])
  .transform(
    whenValid((written, context): Distribution => {
      if (typeof written === 'number') return { dist: 'constant', valueUs: written };
      const { min, max } = { min: undefined, max: undefined, ...written };
      if (min !== undefined && max !== undefined && min > max) {
        return rejectAbove(context, ['min', min], ['max', max]);
      }
      if (written.dist === 'lognormal' && written.median > written.p99) {
        return rejectAbove(context, ['median', written.median], ['p99', written.p99]);
      }
      const [key, us] = typicalOf(written);
      if (us > (max ?? sampleUsMax)) {
        return rejectAbove(
          context,
          [key, us],
          [max === undefined ? 'the default max' : 'max', max ?? sampleUsMax],
        );
      }
      return parseDistribution(written);
    }),
  )
  .meta({
    id: 'Distribution',
    description:
      'A duration, or a probability distribution of durations in one of these forms. Samples outside `min` (default ' +
      '`0s`) and `max` (default `10s`) are clamped to that range.',
  });

/** The parameter that must not exceed the largest sample. */
function typicalOf(written: WrittenDistribution): [key: string, us: number] {
  switch (written.dist) {
    case 'constant':
    case 'uniform':
      return ['value', 0];
    case 'normal':
    case 'exponential':
      return ['mean', written.mean];
    case 'lognormal':
      return ['median', written.median];
    case 'pareto':
      return ['scale', written.scale];
  }
}

function parseDistribution(written: WrittenDistribution): Distribution {
  if (written.dist === 'constant') return { dist: 'constant', valueUs: written.value };
  if (written.dist === 'uniform') return { dist: 'uniform', minUs: written.min, maxUs: written.max };
  const { min, max } = written;
  const limits: Bounds = {
    ...(min !== undefined && { minUs: min }),
    ...(max !== undefined && { maxUs: max }),
  };
  switch (written.dist) {
    case 'normal':
      return { dist: 'normal', meanUs: written.mean, stddevUs: written.stddev, ...limits };
    case 'lognormal':
      return { dist: 'lognormal', medianUs: written.median, p99Us: written.p99, ...limits };
    case 'exponential':
      return { dist: 'exponential', meanUs: written.mean, ...limits };
    case 'pareto':
      return { dist: 'pareto', scaleUs: written.scale, shape: written.shape, ...limits };
  }
}

const reorderBy = { dist: 'uniform', min: '1ms', max: '10ms' } as const;

export const reorder = z
  .union([odds, map({ odds, by: distribution.prefault(reorderBy).describe('The additional delay.') })])
  .transform(
    whenValid((value): LinkSpec['reorder'] =>
      'odds' in value ? value : { odds: value, by: { dist: 'uniform', minUs: 1_000, maxUs: 10_000 } },
    ),
  )
  .describe('Probability that a packet is delayed, so that later ones overtake it.');

/** The keys of a bandwidth limit. */
export const bandwidthKeys = {
  rate: rate.describe('The bandwidth of one direction of a link.'),
  queue: size
    .prefault('64KB')
    .describe('How much data can be queued for the link. Packets that do not fit are dropped.'),
};

export const parseBandwidth = ({ rate, queue }: { rate: number; queue: number }): Bandwidth => ({
  bytesPerSecond: rate,
  queueBytes: queue,
});

export const hostId = text(64).meta({
  id: 'Host',
  description:
    'The name of a machine. Clients are called `c1`, `c2` and so on, and servers are usually called `n1`, `n2` and so on.',
});

/** A list of different machines. */
export const hostList = z
  .array(hostId)
  .min(1)
  .superRefine((hosts, context) => {
    for (const [index, host] of hosts.entries()) {
      if (hosts.indexOf(host) === index) continue;
      const message = `machine "${host}" is listed twice`;
      report(context, { code: 'duplicate', name: host, message }, [index]);
    }
  });

export const targetNames = [
  'one',
  'minority',
  'majority',
  'all',
  'leader',
  'primaries',
  'ring',
  'one-client',
] as const;

/**
 * The roles that servers take on and give up during a run, and expose as `role`. Learners are known from the membership changes instead.
 */
export const changingRoles = [
  'follower',
  'candidate',
  'primary',
  'secondary',
  'backup',
  'replica',
  'learner',
];

/** The documentation of targets. */
export const targetsAbout =
  'The machines that a fault affects, chosen when it starts. For servers, use `one`, `minority`, `majority`, ' +
  '`all`, `leader` (among programs, the one that talks to the others most; a random server if there is none), `primaries` (all leaders) or `ring` (a different ' +
  'server each time). A role, such as `coordinator`, `primary` or `follower`, stands for one random server that has it. ' +
  'For a client, use `one-client`. You can also list machines by name: `[n1, c2]`.';

export const targets = z
  .union([text(200).meta({ examples: [...targetNames] }), hostList])
  .transform(whenValid((value): Targets => value))
  .meta({ id: 'Targets', description: targetsAbout });

/** The value of an option of a protocol, workload or check. `options.ts` checks it against the option's type. */
export const optionValue = z
  .union([z.string(), z.number(), z.boolean()])
  .meta({ id: 'OptionValue', description: 'A string, a number, `true` or `false`.' });

/** What a kill does to the disk. */
export const storage = nameOf('storage', [
  'keep',
  'lose-unsynced',
  'lose-all',
  'torn',
  'wipe',
] as const satisfies readonly Storage[]);
