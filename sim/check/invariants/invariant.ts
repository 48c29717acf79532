/** Invariants: promises about the state that hosts expose, watched during a run. */
import type { History } from '../history.ts';
import type { Verdict, Violation } from '../verdict.ts';

/**
 * What one host exposes after one of its turns, or when its program ends, perhaps in the middle of a turn. An
 * observation is valid only during the call: the state is live and the object is reused. Keep numbers and names,
 * never these objects.
 */
export interface Observation {
  /** The number of the event that was just processed. */
  readonly seq: number;
  /** Virtual microseconds since the start of the run. */
  readonly atUs: number;
  readonly host: string;
  /** The number of times this host has booted. */
  readonly incarnation: number;
  readonly up: boolean;
  /** Whether the host is paused or its processor is behind, so that it cannot react yet. Default: false. */
  readonly stalled?: boolean;
  /** The exposed state; `undefined` while the host boots, or if it exposes nothing. */
  readonly state: unknown;
}

interface Named {
  readonly name: string;
  /** One sentence. */
  readonly about: string;
}

/** Holds in every observation. */
export interface Invariant extends Named {
  readonly kind: 'always';
  /**
   * Whether a state has something that the invariant judges. If no host ever exposes such a state, the invariant has seen
   * nothing, and is unknown. Default: every state has.
   */
  reads?(state: unknown): boolean;
  /** A fresh watcher for one run. It should allocate nothing while nothing changes. */
  start(): { observe(observation: Observation): Violation | undefined };
}

/** Becomes true in at least one run of a sweep; otherwise the sweep has not tested that situation. */
export interface CoveragePoint extends Named {
  readonly kind: 'sometimes';
  /** A fresh watcher for one run, which says whether the invariant has become true yet. */
  start(): { observe(observation: Observation): boolean };
}

/** Becomes true within a bound of the recovery phase, in which there are no more faults. */
export interface LivenessCheck extends Named {
  readonly kind: 'eventually';
  judge(history: History, recoveryUs: RecoveryUs): Verdict;
}

/** The start and end of the recovery phase, in virtual microseconds. */
export interface RecoveryUs {
  readonly from: number;
  readonly to: number;
}

/** Holds at the end of the recovery phase, when the system is quiet. */
export interface FinalInvariant extends Named {
  readonly kind: 'finally';
  /**
   * A fresh watcher for one run; `judge` is called once, at the end. All faults had ended for the hosts `healed`; default: all. `figures` may return what it has measured, by name:
   * totals of the run, which `skerry compare` shows for each successful operation.
   */
  start(): {
    observe(observation: Observation): void;
    judge(healed?: ReadonlySet<string>): Verdict;
    figures?(): Readonly<Record<string, number>>;
  };
}

/**
 * A coverage point that becomes true with the first observation for which `isTrue` returns true.
 *
 * @example
 * import { sometimes } from 'skerry';
 *
 * export const checks = [
 *   sometimes('room-full', 'The room is full at least once.', ({ state }) =>
 *     (state as { inside: number } | undefined)?.inside === 5),
 * ];
 */
export function sometimes(
  name: string,
  about: string,
  isTrue: (observation: Observation) => boolean,
): CoveragePoint {
  return {
    name,
    about,
    kind: 'sometimes',
    start() {
      let hasBeenTrue = false;
      return {
        observe(observation) {
          hasBeenTrue ||= isTrue(observation);
          return hasBeenTrue;
        },
      };
    },
  };
}

/** A violation without the fields that `always` fills in. */
export type Contradiction = Omit<Violation, 'check' | 'atUs'>;

/**
 * An *always* invariant from a function that makes a watcher for one run. The watcher returns what is wrong, if anything;
 * the name of the check and the time are added.
 */
export function always(
  name: string,
  about: string,
  start: () => (observation: Observation) => Contradiction | undefined,
): Invariant {
  return {
    name,
    about,
    kind: 'always',
    start() {
      const watch = start();
      return {
        observe(observation) {
          const found = watch(observation);
          return found === undefined ? undefined : { check: name, atUs: observation.atUs, ...found };
        },
      };
    },
  };
}

/** An invariant that judges only some states; see `Invariant.reads`. */
export const alwaysOver = (
  name: string,
  about: string,
  reads: NonNullable<Invariant['reads']>,
  start: Parameters<typeof always>[2],
): Invariant => ({ ...always(name, about, start), reads });

/** Whether there is at least one item. */
export function hasAny(items: Iterable<unknown> | undefined): boolean {
  for (const _ of items ?? []) return true;
  return false;
}

/** One memory for each host, created when the host is first seen. */
export function perHost<Memory>(fresh: () => Memory): (host: string) => Memory {
  const memories = new Map<string, Memory>();
  return (host) => {
    const known = memories.get(host);
    if (known !== undefined) return known;
    const memory = fresh();
    memories.set(host, memory);
    return memory;
  };
}

/**
 * A counter that changes whenever the exposed state does, within one incarnation, so that a watcher need not read a
 * state that it has seen; or a list that is replaced instead of changed. Undefined: the state may have changed.
 */
export type Revision = (state: unknown) => number | object | undefined;

/** Whether a host may expose another state than at the last call. Without a revision it always may. */
export function changes(revision: Revision | undefined): (observation: Observation) => boolean {
  if (revision === undefined) return () => true;
  const memoryOf = perHost(() => ({ incarnation: -1, revision: undefined as ReturnType<Revision> }));
  return ({ host, incarnation, state }) => {
    const now = state === undefined ? undefined : revision(state);
    const memory = memoryOf(host);
    if (now !== undefined && memory.revision === now && memory.incarnation === incarnation) return false;
    memory.incarnation = incarnation;
    memory.revision = now;
    return true;
  };
}
