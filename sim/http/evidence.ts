/** The evidence for violations found in web services, as plain JSON data. `additions.ts` adds these types to `Violation`. */
import type { BugIdentity, Cause, Severity } from '../check/cause.ts';
import type { CodeLocation } from '../check/evidence.ts';
import type { Operation } from '../check/history.ts';

/** What a request asks for, without any values. */
export interface Route {
  /** Such as `POST /orders/{order}`, or the name of a function. */
  readonly name: string;
  /** The label of the request, where one route may stand for different code, as `POST /graphql` does. */
  readonly label?: string;
}

/** `POST /graphql (pay)`. */
export const routeText = ({ name, label }: Route): string =>
  label === undefined ? name : `${name} (${label})`;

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
  | 'cache stampede'
  | 'pool deadlock'
  | 'hang'
  | 'connection leak';

/** The cause of a bug that reports and baselines know by the same term. */
export const causeOfKind = (
  kind: WebBugKind,
  severity: Severity,
  name: string,
  parts: Omit<BugIdentity, 'kind'>,
): Cause => ({ name, identity: { kind, ...parts }, severity, kind });

/** Why a deployment has failed a request. */
export type DeploymentMistake =
  | 'early shutdown'
  | 'closed keep-alive connection'
  | 'unfinished request'
  | 'slow shutdown'
  | 'early readiness';

export interface DeploymentEvidence {
  readonly type: 'deployment';
  readonly mistake: DeploymentMistake;
}

/** How a program has ended, and what it was doing. */
export interface Crash {
  readonly host: string;
  /** Such as `TypeError: cart is undefined`. Absent if the program has exited without one. */
  readonly error?: string;
  /** Set if the program has decided to exit. */
  readonly exitStatus?: number;
  /**
   * The stack of the error, or else of the exit, innermost first. If it has no lines of the program's own code, those of a package are
   * used.
   */
  readonly lines: readonly CodeLocation[];
  /** The request whose code was running. Absent for work in the background. */
  readonly request?: InvolvedRequest;
  /** The other requests that were under way since that one was sent, or else at the moment of the crash. */
  readonly alongside: readonly InvolvedRequest[];
  /** Set if it happened during a start, before any request, or after a fault: one of the world, of a connection, or of a mock. */
  readonly occasion?: 'start' | 'fault' | 'disconnect' | 'delay' | 'mock';
}

export interface InvolvedRequest {
  /** Such as `POST /orders/{order}`. */
  readonly route: string;
  /** The id of the request's operation. */
  readonly operation: string;
  readonly isAnswered: boolean;
}

export const serialEquivalenceCheck = 'serial-equivalence';

/** The evidence of `serial-equivalence`: the operations of an experiment, and the serial order that comes closest. */
export interface SerialEvidence {
  readonly type: 'serial';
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

/** The evidence of `requests-answered`: the wait that most likely has caused all others. */
export interface HangEvidence {
  readonly type: 'hang';
  /**
   * What the request is waiting for. The less obvious values:
   * - `half-open`: a reply on a connection that the peer has forgotten.
   * - `pool`: a free connection.
   * - `second connection`: a free connection, while it already holds one and the other holders are stuck, too.
   * - `program`: something inside its own process.
   * - `each other`: something inside its own process, like all other requests of its burst.
   */
  readonly waitsFor: 'lock' | 'half-open' | 'reply' | 'pool' | 'second connection' | 'program' | 'each other';
  /** The machine of the program that waits. */
  readonly host: string;
  /** The machine that should answer. */
  readonly peer?: string;
  readonly request: Pick<Holder, 'route' | 'operation'>;
  readonly connection?: number;
  /** Who has the lock, or the connections of the pool. */
  readonly holders: readonly Holder[];
  /** For a wait within the program: the other requests that were under way when it began. */
  readonly alongside?: readonly InvolvedRequest[];
}

export interface Holder {
  /** Such as `POST /orders/{order}`, or `background`. */
  readonly route: string;
  /** The id of the request's operation. */
  readonly operation?: string | undefined;
  readonly connection: number;
  readonly hasAnswered: boolean;
  /** Its program has lost the connection, and the server has not noticed. */
  readonly isAbandoned: boolean;
}

/** The evidence of `connections-returned`: the first request that has kept a connection. */
export interface LeakEvidence {
  readonly type: 'leak';
  readonly request: string;
  readonly operation: string;
  readonly isInTransaction: boolean;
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
