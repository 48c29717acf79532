/**
 * What violations rest on beyond their subject, as plain JSON data: one shape for each kind of checker, told apart by
 * `type`. Checks of your own can use `states`, or leave evidence out.
 */
import type { Operation } from './history.ts';
import type { AnomalyName, IsolationLevel } from './transactions/levels.ts';
import type { Key } from './transactions/transaction.ts';

export type Evidence = EvidenceBySource[keyof EvidenceBySource] | PluginData;

/** Plain data that only a plug-in understands. Its type begins with the name of that plug-in, as in `web/serial`. */
export interface PluginData {
  readonly type: `${string}/${string}`;
}

export const isPluginData = (data: { readonly type: string } | undefined): data is PluginData =>
  data?.type.includes('/') === true;

/**
 * `sim/http/additions.ts` adds the evidence of its own checks here, by declaration merging.
 * @public Declarations can only be merged into what is exported.
 */
export interface EvidenceBySource {
  readonly checkers: CheckerEvidence;
}

type CheckerEvidence =
  | StatesEvidence
  | ErrorEvidence
  | AssertionEvidence
  | GoodputEvidence
  | LinearizabilityEvidence
  | Anomaly
  | ReadsEvidence
  | ElementEvidence
  | ForkEvidence
  | BankEvidence
  | EventEvidence;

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
export type CodeLocation = { readonly file: string; readonly line: number; readonly column?: number };

/** The evidence of `assertions`: the line that asserted, if known. */
interface AssertionEvidence {
  readonly type: 'assertion';
  readonly where?: CodeLocation;
}

/**
 * The evidence of `no-uncaught-error`: the class of the error, and the line that threw it, if known.
 * @public Declarations can only be merged into what is exported.
 */
export interface ErrorEvidence {
  readonly type: 'error';
  readonly name: string;
  readonly where?: CodeLocation;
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
  /** For a stale read: how many versions it was allowed to miss, and how long a version may go unseen, in virtual microseconds. */
  readonly allowed?: { readonly versions: number; readonly withinUs: number };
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
