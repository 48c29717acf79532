/** What tells one bug from another, and how much it matters. */

/**
 * From the worst to the mildest.
 * - `data`: wrong or lost data, or an effect that happens twice.
 * - `error`: an error, a hang or a crash.
 * - `warning`: a mistake that only changes an answer or wastes work, or a lease that a fault has cost its holder.
 */
const severities = ['data', 'error', 'warning'] as const;

export type Severity = (typeof severities)[number];

/** The failure models that a bug may need. Lost and late messages, partitions and pauses stand in for each other, and do not count. */
export const faultClasses = [
  'crash',
  'power loss',
  'disk fault',
  'wrong clock',
  'membership change',
  'byzantine fault',
] as const;

export type FaultClass = (typeof faultClasses)[number];

/** What the list of accepted findings knows a bug by. Unlike its name, this stays the same when files move or words change. */
export interface BugIdentity {
  /** Such as `lost lease`. */
  readonly kind: string;
  /** The tables, keys or files at stake, such as `db/booking`, or the machines. */
  readonly data?: readonly string[];
  /** Whatever else tells bugs of this kind apart. */
  readonly details?: readonly string[];
  /** Where the user's code has thrown. */
  readonly thrownAt?: { readonly file: string; readonly line: number };
}

/** The identity of a bug. Its name contains no seed, time, client, value or line number, so it stays the same when those change. */
export interface Cause {
  /** Such as `two holders of one lock`. No code looks inside. */
  readonly name: string;
  /** What has gone wrong, such as `empty read`, if the name only says which guarantee was violated. */
  readonly anomaly?: string;
  /** Absent if the name is that of the violated check. */
  readonly identity?: BugIdentity;
  readonly severity: Severity;
  /** The usual term, such as `two holders`, if there is a better one than the name of the check. */
  readonly kind?: string;
  /**
   * The faults of the run, if the name only says which guarantee was violated. Such bugs are told apart by the faults that remain
   * after shrinking.
   */
  readonly faults?: readonly FaultClass[];
}

export const bySeverity = (left: Pick<Cause, 'severity'>, right: Pick<Cause, 'severity'>): number =>
  severities.indexOf(left.severity) - severities.indexOf(right.severity);

type Identity = Pick<Cause, 'name' | 'faults'>;

const hasFaultsOf = (seen: Identity, { faults = [] }: Identity): boolean =>
  faults.every((fault) => seen.faults?.includes(fault));

export const hasSameFaults = (left: Identity, right: Identity): boolean =>
  hasFaultsOf(left, right) && hasFaultsOf(right, left);

/** Whether a run that was not shrunk may show a given bug: it has the same symptom, and all the faults that the bug needs. */
export const mayShow = (seen: Identity, bug: Identity): boolean =>
  seen.name === bug.name && hasFaultsOf(seen, bug);

export const isSameCause = (left: Identity, right: Identity): boolean =>
  left.name === right.name && hasSameFaults(left, right);
