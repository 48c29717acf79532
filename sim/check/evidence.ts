/**
 * What violations rest on beyond their subject, as plain JSON data: one shape for each kind of checker, told apart by
 * `type`. Checks of your own can use `states`, or leave evidence out.
 */
import type { Operation } from './history.ts';
import type { AnomalyName, IsolationLevel } from './transactions/levels.ts';
import type { Key } from './transactions/transaction.ts';

export type Evidence =
  | StatesEvidence
  | ErrorEvidence
  | AssertionEvidence
  | GoodputEvidence
  | LinearizabilityEvidence
  | SerialEvidence
  | HangEvidence
  | LeakEvidence
  | DeploymentEvidence
  | Anomaly
  | ReadsEvidence
  | ElementEvidence
  | ForkEvidence
  | BankEvidence
  | EventEvidence;

/** Why a deployment has failed a request. `docs/races/dropped-requests.md` has a section for each. */
export type DeploymentMistake =
  | 'early shutdown'
  | 'closed keep-alive connection'
  | 'unfinished request'
  | 'slow shutdown'
  | 'early readiness';

interface DeploymentEvidence {
  readonly type: 'deployment';
  readonly mistake: DeploymentMistake;
}

/** What one machine exposed. */
export interface ShownState {
  readonly host: string;
  /** Virtual microseconds at which the machine was first seen in this state. */
  readonly sinceUs: number;
  /** The part of the state that matters, such as `{ term: 3, index: 7 }`. */
  readonly shows: Readonly<Record<string, unknown>>;
}

/** The evidence of an invariant over exposed state: the states in conflict, in the order in which they were seen. */
interface StatesEvidence {
  readonly type: 'states';
  readonly states: readonly ShownState[];
}

/** A frame of a stack trace, whose file may be given as a URL. */
type CodeLocation = { readonly file: string; readonly line: number; readonly column?: number };

/** The evidence of `assertions`: the line that asserted, if known. */
interface AssertionEvidence {
  readonly type: 'assertion';
  readonly where?: CodeLocation;
}

/** The evidence of `no-uncaught-error`: the class of the error, and the line that threw it, if known. */
interface ErrorEvidence {
  readonly type: 'error';
  readonly name: string;
  readonly where?: CodeLocation;
  /** Set if it has ended an ordinary program that is no member of a cluster. */
  readonly crash?: Crash;
}

/** How a program has ended, and what it was doing. */
export interface Crash {
  readonly host: string;
  /** Such as `TypeError: cart is undefined`. Absent if the program has exited without one. */
  readonly error?: string;
  /** Set if the program has decided to exit. */
  readonly exitStatus?: number;
  /** The lines that have led to the error, or else to the exit, innermost first. They are a package's if the program has none there. */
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

/**
 * The evidence of `goodput-recovers`: successful operations before the faults and after the bound, each with the length
 * of its period.
 */
interface GoodputEvidence {
  readonly type: 'goodput';
  readonly before: number;
  readonly beforeUs: number;
  readonly after: number;
  readonly afterUs: number;
}

export const serialEquivalenceCheck = 'serial-equivalence';

/** The evidence of `serial-equivalence`: the operations of an experiment, and the serial order that comes closest. */
export interface SerialEvidence {
  readonly type: 'serial';
  /** In the order of their calls. */
  readonly rows: readonly SerialRow[];
  /** The read that shows a wrong final state, if the answers before it were right. */
  readonly finalRead?: SerialRow;
  /** The `place` of the wrong answer. */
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
}

/** A row, a key, a file or a call to a mock: before the operations, after the closest order, and after this run. Absent where it does not exist. */
export interface ChangedData {
  /** Such as `db/account`. */
  readonly place: string;
  /** The primary key of a row that existed before. */
  readonly key?: Readonly<Record<string, unknown>>;
  readonly before?: unknown;
  readonly serial?: unknown;
  readonly observed?: unknown;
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
   * `half-open`: a reply on a connection that the peer has forgotten. `pool`: a free connection. `second connection`: the same, while
   * it holds one itself, and none of the other holders can go on either. `program`: nothing outside its own process. `each other`:
   * the same, as do all requests of its burst.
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
   * The place of the operation in the closest order, from 0, and its answer there. Absent if it is left out. A stale replica
   * and a stampede need no order: no row has an answer there, and only a wrong answer has a place.
   */
  readonly place?: number;
  readonly serial?: Pick<Operation, 'type' | 'answer' | 'output'>;
}

/** The evidence of `linearizable`. The operations of the violation are a *core*: they alone have no linearization. */
export interface LinearizabilityEvidence {
  readonly type: 'linearizability';
  readonly model: string;
  /** The number of operations on this key. */
  readonly operations: number;
  /** The algorithm that found the contradiction: a special one by name, or `search`. */
  readonly engine: string;
  /** The rule that was violated, if the engine knows several: `stale-read`. */
  readonly rule?: string;
  readonly core: {
    /** The number of operations; more than `about.operations` lists only if the budget for shrinking ran out. */
    readonly size: number;
    /** Whether the core has a linearization without any one of its operations. */
    readonly isMinimal: boolean;
    /** Whether the general search confirmed it. */
    readonly isVerified: boolean;
    /**
     * An operation of the core that replaced the result of everything that had returned before its call, so that the
     * core needs nothing from before.
     */
    readonly cut?: Operation;
    /** The number of other writes that do not help, even if each took effect at any time after its call or never. */
    readonly others: number;
  };
  /** The longest partial linearization found. */
  readonly prefix: {
    /** Whether it orders all operations on the key, or only the core because there are too many to search. */
    readonly of: 'key' | 'core';
    readonly length: number;
    /** The last operations of the order (at most 8), and the state after each of them. */
    readonly last: readonly Operation[];
    readonly states: readonly unknown[];
    /** The state after the whole prefix. */
    readonly state: unknown;
  };
  /** The operations that would have to come next, and why the model allows none of them. */
  readonly next: readonly RejectedOperation[];
}

export interface RejectedOperation {
  readonly operation: Operation;
  /** The end of a sentence that begins with the operation. */
  readonly why: string;
}

/** Why one transaction comes before another (Adya 1999, §4.4). */
export type DependencyKind = 'ww' | 'wr' | 'rw' | 'process' | 'realtime';

export interface Dependency {
  /** Indexes into the anomaly's transactions. */
  readonly from: number;
  readonly to: number;
  readonly kind: DependencyKind;
  readonly key?: Key;
  /** The value that was overwritten or read; `null` is the state before the first write. */
  readonly before?: unknown;
  /** The value that replaced it. */
  readonly after?: unknown;
  /** The reason for people: `T1 appended 1 to "x" before T2 appended 2`. */
  readonly because: string;
}

/** The evidence of `isolated`: one anomaly. */
export interface Anomaly {
  readonly type: 'anomaly';
  readonly name: AnomalyName;
  /** An English sentence that calls the transactions T1, T2 … */
  readonly message: string;
  readonly transactions: readonly Operation[];
  readonly key?: Key;
  /** The values in question. */
  readonly values?: readonly unknown[];
  /** If the anomaly is a cycle: its dependencies, each of which ends where the next one starts. */
  readonly cycle?: readonly Dependency[];
  /** Every isolation level that forbids it, from weak to strong. */
  readonly rulesOut: readonly IsolationLevel[];
}

/** The evidence of the checkers of consistency models weaker than linearizability: what is wrong with the reads. */
interface ReadsEvidence {
  readonly type: 'reads';
  readonly rule: ReadRule;
  /** For a cycle: which write or read comes before which. Each step ends where the next one starts. */
  readonly cycle?: readonly OrderStep[];
  /** For a stale read: the number of newer versions that it missed. */
  readonly missed?: number;
}

export type ReadRule =
  /** Bad patterns of causal consistency (Bouajjani et al., POPL 2017, table 2). */
  | 'CyclicCO'
  | 'WriteCOInitRead'
  | 'WriteCORead'
  | 'CyclicCF'
  | 'WriteHBInitRead'
  | 'CyclicHB'
  /** The guarantee needs an order of the writes that has a cycle. */
  | 'cycle'
  /** A read returned a value that was never written, or whose write had failed. */
  | 'thin-air-read'
  | 'stale-read'
  /** Reads still disagree when they should have converged. */
  | 'disagreement'
  /** A write that was acknowledged is missing. */
  | 'lost-write'
  /** A value that was overwritten is back. */
  | 'overwritten-value'
  /** No single order of all operations explains the reads. */
  | 'no-order';

export interface OrderStep {
  /** `null` stands for the initial value of a key. */
  readonly before: Operation | null;
  readonly after: Operation | null;
  readonly reason: OrderReason;
  /** The read that shows it, if one does. */
  readonly shownBy?: Operation;
}

export type OrderReason =
  /** A key has its initial value before it is written. */
  | 'initial'
  /** One session did both, in this order. */
  | 'session'
  /** One returned before the other was called. */
  | 'real time'
  /** A read returned the value of a write. */
  | 'reads from'
  /** A session read the value of the first, and later that of the second. */
  | 'read later'
  /** A session read the value of the first before it made the second write. */
  | 'written after'
  /** A read returned the value of the second although the first was in its past. */
  | 'overwritten'
  /** Like `overwritten`, if all reads of that session must agree on one order. */
  | 'put before';

/** The evidence of `set-full`: one element, and the operations that decide what became of it. */
export interface ElementEvidence {
  readonly type: 'element';
  readonly element: unknown;
  readonly fate: 'lost' | 'stale' | 'unexpected' | 'duplicated';
  readonly add: Operation | null;
  /** What made the element known: its add, or the first read that returned it. */
  readonly knownBy: Operation | null;
  readonly lastPresent: Operation | null;
  readonly lastAbsent: Operation | null;
}

/** The evidence of `long-fork`: two writes that two readers saw in opposite orders. */
export interface ForkEvidence {
  readonly type: 'long-fork';
  readonly keys: readonly [Key, Key];
  /** Saw the write to the first key, but not the one to the second. */
  readonly sawFirst: Operation;
  /** Saw the write to the second key, but not the one to the first. */
  readonly sawSecond: Operation;
}

/** The evidence of `bank`: a read of all accounts that is wrong. */
export interface BankEvidence {
  readonly type: 'bank';
  readonly read: Operation;
  readonly balances: Readonly<Record<string, number>>;
  readonly total: number;
  readonly expected: number;
  /**
   * The last correct read that returned before this one was called, and the first one that was called after it
   * returned.
   */
  readonly before: Operation | null;
  readonly after: Operation | null;
}

/** The evidence of `event-log`: one event, or two of one partition, by offset. */
interface EventEvidence {
  readonly type: 'event';
  readonly anomaly: EventAnomaly;
  readonly partition: string;
  /** The offsets in question, as far as they are known. */
  readonly offsets: readonly number[];
}

export type EventAnomaly =
  /** One offset holds two events. */
  | 'inconsistent-offset'
  /** One event is at two offsets. */
  | 'duplicate'
  /** An event was polled that was never sent, or whose send had failed. */
  | 'never-sent'
  /** An event was acknowledged, and no consumer received it although they read on. */
  | 'lost'
  /** A consumer left out an event. */
  | 'skipped'
  /** A consumer received an event again, or an older one. */
  | 'polled-backwards'
  /** The events of one producer are not in the order in which it sent them. */
  | 'sent-backwards';
