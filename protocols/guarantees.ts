/** What a protocol offers and guarantees, from which the defaults of its scenarios follow. */
import type { OptionValues } from './options.ts';

/** A check as a scenario writes it: `'linearizable'`, or `{ convergence: { settle: '10s' } }`. */
export type GuaranteedCheck = string | Readonly<Record<string, OptionValues | string>>;

/**
 * What a protocol offers and guarantees. A scenario gets these as its defaults, and whatever it writes takes precedence.
 *
 * @example
 * import type { Guarantees } from 'skerry';
 *
 * export const guarantees: Guarantees = {
 *   operations: ['get', 'put'],
 *   checks: [{ convergence: { settle: '10s' } }, 'progress'],
 *   notGuaranteed: { linearizability: 'checks: [linearizable]' },
 * };
 */
export interface Guarantees {
  /**
   * The `type` of the workload that puts all roles to work, and defaults for that workload's options. Default: the first one that the
   * protocol has a client for.
   */
  readonly workload?: OptionValues;
  /** The operations of the workload that it supports. Others are not sent, and a scenario that asks for one is rejected. Default: all. */
  readonly operations?: readonly string[];
  /** Its guarantees. They replace the default checks of every workload that uses the same client library as its own. */
  readonly checks?: readonly GuaranteedCheck[];
  /** The default of `nemesis.faults`, for a protocol that survives other kinds than the usual ones, such as `disk` or `byzantine`. */
  readonly faults?: readonly (
    | string
    | { readonly kind: string; readonly weight?: number; readonly variants?: readonly string[] }
  )[];
  /** What users might wrongly expect of it, each with the line of a scenario that shows why they cannot. A pass prints them. */
  readonly notGuaranteed?: Readonly<Record<string, string>>;
}

/** The number of machines of each role. */
export type RoleCounts = Readonly<Record<string, number>>;

/** What a protocol's `guarantees` or `assumes` come to with these options and numbers of machines. */
export const declared = <T extends object>(
  declaration: T | ((options: never, counts: RoleCounts) => T | undefined) | undefined,
  { options, counts }: { readonly options: OptionValues; readonly counts: RoleCounts },
): T | undefined => (typeof declaration === 'function' ? declaration(options as never, counts) : declaration);

/** Why a protocol cannot work with the given options and numbers of machines. */
export interface OptionConflict {
  /** The options that take part. The error points at the first one that the scenario sets, or else at its number of machines. */
  readonly options: readonly string[];
  readonly message: string;
  /** What to write instead. */
  readonly hint: string;
}

/** The mistake of a protocol that is wrong by design. */
export interface KnownBug {
  /** One sentence. */
  readonly about: string;
  /** The name or the path of a scenario that shows it. */
  readonly scenario?: string;
}

/** A time in milliseconds, as a scenario writes it. */
export const asDuration = (ms: number): string => `${Math.ceil(ms)}ms`;

/** Entries of `notGuaranteed` that many protocols share. */
export const limitations = {
  staleReads: { linearizability: 'checks: [linearizable]' },
  lostDisks: { 'surviving the loss of disks': 'nemesis: { storage: [wipe], budget: { damage: any } }' },
  outages: { 'answers during every fault': 'checks: [available]' },
  unorderedIds: { 'that ids rise': 'checks: [rising-ids]' },
  drift: { 'surviving clocks that drift too much': 'clocks: { drift: 100000ppm }' },
} as const;

/** The conflict of a duration that is longer than the one that limits it, if it is. */
export function exceeding<Name extends string>(
  values: Readonly<Record<NoInfer<Name>, number>>,
  option: Name,
  limit: Name,
  consequence: string,
): OptionConflict | undefined {
  if (values[option] <= values[limit]) return undefined;
  return {
    options: [option, limit],
    message: `${option} (${asDuration(values[option])}) is longer than ${limit} (${asDuration(values[limit])}), so ${consequence}`,
    hint: `shorten ${option}, or raise ${limit}`,
  };
}

/** The conflict of an option that asks for more copies than there are servers to hold them, if it does. */
export function tooManyCopies(option: string, copies: number, servers: number): OptionConflict | undefined {
  if (copies <= servers) return undefined;
  return {
    options: [option],
    message: `${copies} ${option} need ${copies} servers, not ${servers}`,
    hint: `write nodes: ${copies}, or set the option ${option} to ${servers}`,
  };
}
