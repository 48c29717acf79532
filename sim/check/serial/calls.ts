/** The operations of a concurrent run, with all that is known about them. */
import type { FaultPeriod } from '../availability.ts';
import type { Operation } from '../history.ts';
import type { Footprint } from './conflicts.ts';
import type { FieldPath } from './fields.ts';
import type { Omission } from './omissions.ts';
import type { ClockRange } from './shapes.ts';

/** The ways in which a scenario accepts that an operation is not atomic. */
export interface AcceptedDesign {
  /** A read may miss the writes of so many microseconds before it. */
  readonly staleUs?: number | undefined;
  /** A write is finished after its answer. */
  readonly isBackground?: boolean | undefined;
  /** A write that ends in an error may have been done in part. */
  readonly mayBePartial?: boolean | undefined;
}

/** A value that an operation has taken from an earlier answer, and has sent. */
export interface Copy {
  /** The id of the operation that got that answer. */
  readonly from: string;
  /** Where the answer has it. */
  readonly path: FieldPath;
  readonly value: unknown;
}

/** What only the workload knows about an operation. */
export interface OperationTraits extends AcceptedDesign {
  /** Identifies it in its run, and in the log of accesses. */
  readonly id?: string;
  /** What the program calls it, without any values: `POST /orders/{order}`. Default: its function. */
  readonly route?: string | undefined;
  /** Set if it replaces or removes something without any condition, or ends a session, and its answer has brought the client no credentials. */
  readonly idempotence?: 'replaces' | 'removes' | 'logs-out' | undefined;
  /** It is not meant to change anything. */
  readonly isRead: boolean;
  /** Later operations use a part of its answer. */
  readonly isUsed?: boolean;
  /** The ids of the operations without whose answers it cannot be repeated. */
  readonly uses?: readonly string[];
  readonly copies?: readonly Copy[];
  /** It was sent again after an attempt of unknown outcome, so its answer may be one for duplicates. */
  readonly wasRepeated?: boolean;
}

/** What is done to an operation after one of its accesses, before the program learns the result. */
export interface Interruption {
  /**
   * - `others`: the result is held back while other operations go ahead.
   * - `kill`: the program is killed, and starts again.
   * - `disconnect`: the connection on which the result would arrive is reset.
   */
  readonly by: 'others' | 'kill' | 'disconnect';
  /** The number of the access, from 1; for a crash, only writes and commits count. Default: each of them. */
  readonly after?: number | undefined;
}

export interface Call extends OperationTraits {
  readonly operation: Operation;
  readonly footprint?: Footprint;
  /** When the program has answered, in virtual microseconds. */
  readonly answeredUs?: number | undefined;
  /** Whether the program has answered it without waiting for anything, so that nothing can have got in between. */
  readonly isInstant?: boolean;
  /** If its outcome is unknown: the position in the history after which it can no longer take effect, if there is one. */
  readonly end?: number | undefined;
  readonly interruption?: Interruption | undefined;
}

/**
 * - `strict`: every answer counts, and the order of lists.
 * - `relaxed`: a read that overlaps a write may see a part of it, as a read with several statements does. Lists may have any order.
 * - `eventual`: moreover, any write may be finished in the background.
 */
export type Consistency = 'strict' | 'relaxed' | 'eventual';

export interface ConcurrentRun {
  readonly calls: readonly Call[];
  /** The reads of the final state, after everything has settled. */
  readonly finalReads: readonly Call[];
  /** The contents of databases and files, as further reads. They only decide whether a race is harmless; without them, none is. */
  readonly storedData?: readonly Call[] | undefined;
  readonly consistency: Consistency;
  readonly faults: readonly FaultPeriod[];
  /** Whether anything but the `faults` made the run harder, such as a network that duplicates messages. */
  readonly hasHarshConditions: boolean;
  /** Whether such conditions can explain a server error, as lost packets can. */
  readonly isUnreliable?: boolean;
  /** The changes that belong to no operation, such as those of a queue's worker. */
  readonly background?: Footprint;
  /** The requests that no operation has caused directly, such as webhooks. */
  readonly callbacks?: readonly Pick<Call, 'route' | 'footprint'>[];
  /** The accesses that belong to no request at all, for each machine that has made some. */
  readonly workers?: readonly Footprint[];
  /** The entry of each machine, such as `api` for `api2`. Findings name data by it. Default: the machine itself. */
  readonly entries?: ReadonlyMap<string, string>;
  /** How long work in the background may take. Default: any time. */
  readonly settleUs?: number;
  /** The part of an output that is compared. Default: all of it. */
  readonly comparedPart?: (f: string, output: unknown) => unknown;
  /** What the run has left out before any comparison. */
  readonly omissions?: readonly Omission[];
  /** Whether the system has databases whose sequences the variant `renumbered` advances. */
  readonly hasSequences?: boolean;
  readonly endUs: number;
  /** Absent if clocks were wrong, so that they may have shown any time. */
  readonly clockRange?: ClockRange;
}

/** Whether the system has turned an operation down. Without a classification, that is a condition which did not hold. */
export const wasTurnedDown = ({ answer, output }: Pick<Operation, 'answer' | 'output'>): boolean =>
  answer === undefined ? output === false : answer.kind !== 'success';

export const routeOf = ({ route, operation }: Call): string => route ?? `"${operation.f}"`;

export const isUnknown = ({ operation, wasRepeated = false }: Call): boolean =>
  operation.type === 'info' || (wasRepeated && wasTurnedDown(operation));

export const wasCrashed = ({ interruption }: Call): boolean =>
  interruption !== undefined && interruption.by !== 'others';

export const finishesLater = (call: Call, { consistency }: Pick<ConcurrentRun, 'consistency'>): boolean =>
  call.isBackground === true || (consistency === 'eventual' && !call.isRead);

export const endOf = (call: Call): number =>
  isUnknown(call) ? (call.end ?? Number.POSITIVE_INFINITY) : call.operation.return!;

/** Whether two operations may have been under way at the same time. */
export const overlaps = (left: Call, right: Call): boolean =>
  left !== right && left.operation.call <= endOf(right) && right.operation.call <= endOf(left);

/** Services report the failure of a database in many ways, also some time after it has ended. */
export const followsFault = ({ returnUs }: Operation, faults: readonly FaultPeriod[]): boolean =>
  faults.some(({ fromUs }) => fromUs <= (returnUs ?? Number.POSITIVE_INFINITY));

/** Splits a history wherever no client waits for an answer. */
export function groupsOf(calls: readonly Call[]): Call[][] {
  const groups: Call[][] = [];
  let end = -1;
  for (const call of calls) {
    if (call.operation.call > end) groups.push([]);
    groups.at(-1)!.push(call);
    end = Math.max(end, call.operation.return ?? call.operation.call);
  }
  return groups;
}

/** Those of `all` that are wanted, or whose answers the wanted ones need. */
export function withSources(wanted: readonly Call[], all: readonly Call[]): Call[] {
  const needed = new Set(wanted);
  for (const { uses = [] } of needed) {
    for (const call of all) if (call.id !== undefined && uses.includes(call.id)) needed.add(call);
  }
  return all.filter((call) => needed.has(call));
}
