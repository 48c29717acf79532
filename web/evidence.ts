/** The evidence for the violations that the race finder reports, as plain JSON data. */

import type { Operation } from '../sim/check/history.ts';

/** The usual terms for the bugs of web services. */
export type WebBugKind =
  | 'race condition'
  | 'deadlock'
  | 'partial write'
  | 'leftover file'
  | 'error after a write'
  | 'unsafe retry'
  | 'repeated effect'
  | 'lost work'
  | 'endless work'
  | 'other end state'
  | 'start-up race'
  | 'endless refusal'
  | 'stale replica'
  | 'cache stampede';

export const serialEquivalenceCheck = 'serial-equivalence';

/** The evidence of `serial-equivalence`: the operations of an experiment, and the serial order that comes closest. */
export interface SerialEvidence {
  readonly type: 'web/serial';
  /** In the order of their calls. */
  readonly rows: readonly SerialRow[];
  /** The read that shows a wrong final state, if the answers before it were right. */
  readonly finalRead?: SerialRow;
  /** The position of the wrong answer in the closest serial order; see `SerialRow.place`. */
  readonly wrongPlace: number;

  /** The `call` of each operation to blame, the likeliest first. */
  readonly culprits: readonly number[];
  /** The conflicting accesses of those operations. */
  readonly conflicts: readonly Conflict[];
  /** Whether the wrong answer is about another machine than those on which these accesses were made. */
  readonly spansMachines: boolean;
  /** The first few parts of the wrong answer that differ. Empty if it is another kind of answer altogether. */
  readonly differences: readonly DifferingPart[];
  /** The first few rows, keys, files and calls that differ. */
  readonly changes: readonly ChangedData[];
  /** Set if the application's data, its calls and all later reads are as in the closest order. */
  readonly leavesNoDamage?: true;
}

/** A row, a key, a file or a call to a mock: before the operations, after the closest order, and after this run. Absent where it does not exist. */
export interface ChangedData {
  /** Such as `db/account`. */
  readonly place: string;
  /** For a table outside the default schema: its place with that schema, such as `db/billing.account`. */
  readonly qualifiedPlace?: string;
  /** The primary key of a row that existed before. */
  readonly key?: Readonly<Record<string, unknown>>;
  readonly before?: unknown;
  readonly serial?: unknown;
  readonly observed?: unknown;
  /** Present if only one side has this new row or call, although both have added some here. */
  readonly additions?: AdditionCounts;
}

/** How many rows were added to a table, or how many calls a mock received, in the serial run and in the observed one. */
export interface AdditionCounts {
  readonly kind: 'row' | 'call';
  readonly serial: number;
  readonly observed: number;
}

/** A value, or an element of a list. One side is undefined if it lacks that part. */
export interface DifferingPart {
  readonly field: readonly string[];
  readonly observed?: unknown;
  readonly serial?: unknown;
}

/** An access of an operation that has a part in a violation. */
export interface Conflict {
  /** The id of the operation. Absent for work in the background. */
  readonly operation?: string | undefined;
  readonly atUs: number;
  readonly reads: readonly string[];
  readonly writes: readonly string[];
  /**
   * - `stale read`, `change`, `stale write`: one operation reads, another changes that, and the first acts on what it has read.
   * - `early write`: others can see it before the commit that it belongs to.
   * - `write`: it changes something that another operation uses at the same time.
   * - `committed`: it has taken effect, although its operation was cut off or repeated. `failed`: it has not.
   * - `cached read`: a replica keeps its result, also after a `change`.
   * - `load`, `repeated load`: it fills a cache, for the first time or once more.
   */
  readonly role:
    | 'stale read'
    | 'change'
    | 'stale write'
    | 'early write'
    | 'write'
    | 'committed'
    | 'failed'
    | 'cached read'
    | 'load'
    | 'repeated load';
}

export interface SerialRow {
  readonly operation: Operation;
  readonly wasRepeated?: true;
  /**
   * The operation's position in the closest serial order, from 0, and its answer there. Absent if that order leaves it out. Stale replicas
   * and cache stampedes are not compared with an order, so their rows have no `serial`, and only the wrong answer has a `place`.
   */
  readonly place?: number;
  readonly serial?: Pick<Operation, 'type' | 'answer' | 'output'>;
}
