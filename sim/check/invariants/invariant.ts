/** Invariants about the state that machines expose, watched during a run. */
import { getOrCreate } from '../collections.ts';
import type { History } from '../history.ts';
import type { Verdict, Violation } from '../verdict.ts';
import type { Selector } from './selector.ts';

/**
 * The state that a machine exposes after one of its turns, or when its program ends, which can happen in the middle of a turn.
 *
 * An observation is valid only during the call that receives it, because the state is live and the object is reused. Copy the
 * numbers and names that you need instead of keeping references to these objects.
 */
export interface Observation<State = unknown> {
  /** The number of the event that was just processed. */
  readonly seq: number;
  /** Virtual microseconds since the start of the run. */
  readonly atUs: number;
  /** The name of the machine. */
  readonly host: string;
  /** The number of times this machine has booted. */
  readonly incarnation: number;
  /** Whether the machine's program is running. */
  readonly up: boolean;
  /** Whether the machine cannot react yet because it is paused or its processor has a backlog. Default: `false`. */
  readonly stalled?: boolean;
  /**
   * Describes what the program is doing. `alive` is `false` if it was just killed. This property is `undefined` while the machine
   * is down and outside simulations.
   */
  readonly activity?: {
    readonly alive: boolean;
    readonly diskOperationsBegun: number;
    readonly diskOperationsEnded: number;
  };
  /** The exposed state. If the check has no selector, this is `undefined` when the machine is down, is booting or exposes nothing. */
  readonly state: State;
}

interface Named {
  readonly name: string;
  /** A one-sentence description of the check. */
  readonly about: string;
}

/** Holds in every observation. */
export interface Invariant extends Named {
  readonly kind: 'always';
  /**
   * Whether a state has something that the invariant judges. If no machine ever exposes such a state, the invariant has seen
   * nothing, and is inconclusive. Default: every state has.
   */
  reads?(state: unknown): boolean;
  /** A fresh watcher for one run. It should allocate nothing while nothing changes. */
  start(): Watcher;
}

/** What must happen in some run of a sweep, or a check cannot fail; and whether it has in this run. */
type Coverage = () => (readonly [what: string, isTrue: boolean])[];

/** Judges an `Invariant` during one run. */
export interface Watcher {
  observe(observation: Observation): Violation | undefined;
  /** Called before a machine handles a call. `request` only identifies it. */
  received?(host: string, request: object): void;
  /** Called in the middle of a turn, when a machine sends a message. `answered` is the request if it is a reply. */
  sending?(observation: Observation, answered: object | undefined): void;
  /** Why the check could not judge the run, if it could not. */
  problem?(): string | undefined;
  /** For an invariant with a time limit: when the oldest thing began that has yet to end, in virtual microseconds. */
  pendingSinceUs?(): number;
  readonly coverage?: Coverage;
}

/** Becomes true in at least one run of a sweep; otherwise the sweep has not tested it. */
export interface SometimesAssertion extends Named {
  readonly kind: 'sometimes';
  /** A fresh watcher for one run, which says whether it has become true yet. */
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

/** The moment of a verdict, and the end of the recovery phase before any extension, in virtual microseconds. */
interface Ending {
  readonly nowUs: number;
  readonly plannedEndUs: number;
  /** The operations of all clients so far. */
  readonly history?: History;
  /** Set if wall clocks have stayed wrong in the recovery phase. It says whether they still are. */
  readonly wallClocks?: 'wrong' | 'corrected' | undefined;
}

/** Holds at the end of the recovery phase, when the system is quiet. */
export interface FinalInvariant extends Named {
  readonly kind: 'finally';
  /**
   * A fresh watcher for one run; `judge` is called at the end, and again if the run is extended. All faults had ended for the machines `healed`; default: all. `figures` may return what it has measured, by name:
   * totals of the run, which `skerry analyze compare` shows for each successful operation.
   */
  start(): {
    observe(observation: Observation): void;
    judge(healed?: ReadonlySet<string>, ending?: Ending): Verdict;
    figures?(): Readonly<Record<string, number>>;
    /** Names what the machines hold for good, to compare runs with faults with those without. */
    holdings?(): readonly string[];
    readonly coverage?: Coverage;
  };
}

/** A violation without the fields that `defineInvariant` fills in. */
export type Contradiction = Omit<Violation, 'check' | 'atUs'>;

/** Creates a watcher for one run, which returns what is wrong after an observation, if anything. */
type Start<State> = () => (observation: Observation<State>) => Contradiction | undefined;

/**
 * Creates an invariant that must hold after every turn of each machine that matches `selector`.
 *
 * `start` is called once per run and returns a watcher function, so you can use its local variables to remember earlier
 * observations. When the watcher returns a violation, skerry adds the check's name and the time.
 *
 * The verdict is inconclusive if no machine ever exposes a matching state, or if `isJudged` never returns `true`.
 *
 * @example
 * import { defineInvariant, exposing } from 'skerry';
 *
 * const door = exposing<{ inside: number }>('inside');
 *
 * export const checks = [
 *   defineInvariant('not-overfull', 'At most five people are inside.', door, () => ({ host, state }) =>
 *     state.inside > 5 ? { message: `${state.inside} people are inside`, about: { hosts: [host] } } : undefined),
 * ];
 */
export function defineInvariant<State>(
  name: string,
  about: string,
  selector: Selector<State>,
  start: Start<State>,
  isJudged?: (state: State) => boolean,
): Invariant;
/**
 * Creates an invariant without a selector. The watcher observes every machine, even when it goes down. skerry does not verify
 * that the exposed state has the type `State`.
 */
export function defineInvariant<State = unknown>(
  name: string,
  about: string,
  start: Start<State | undefined>,
): Invariant;
export function defineInvariant(
  name: string,
  about: string,
  ...rest: [Start<unknown>] | [Selector<unknown>, Start<unknown>, ((state: unknown) => boolean)?]
): Invariant {
  if (rest.length === 1) return alwaysOver(name, about, undefined, rest[0]);
  const [selector, start, isJudged = () => true] = rest;
  const reads = (exposed: unknown) => {
    const state = selector(exposed);
    return state !== undefined && isJudged(state);
  };
  return watching(name, about, reads, start, selector);
}

/**
 * For invariants that need to see crashes, or the states of several programs: the watcher sees every observation, and applies
 * selectors itself.
 * @param reads see `Invariant.reads`
 */
export function alwaysOver(
  name: string,
  about: string,
  reads: Invariant['reads'],
  start: Start<unknown>,
): Invariant {
  return watching(name, about, reads, start);
}

function watching(
  name: string,
  about: string,
  reads: Invariant['reads'],
  start: Start<unknown>,
  selector?: Selector<unknown>,
): Invariant {
  return {
    name,
    about,
    kind: 'always',
    ...(reads && { reads }),
    start() {
      const watch = start();
      const selection = new Selection(selector);
      return {
        observe(observation) {
          const selected = selection.of(observation);
          const found = selected && watch(selected);
          return found === undefined ? undefined : { check: name, atUs: observation.atUs, ...found };
        },
      };
    },
  };
}

type Condition<State> = (observation: Observation<State>) => boolean;

/**
 * Creates a sometimes assertion. In at least one run of a sweep, `isTrue` must return `true` for a machine that matches `selector`.
 * Otherwise, the sweep is inconclusive because it never tested that case.
 *
 * @example
 * import { defineSometimes, exposing } from 'skerry';
 *
 * const door = exposing<{ inside: number }>('inside');
 *
 * export const checks = [defineSometimes('room-full', 'The room is full at least once.', door, ({ state }) => state.inside === 5)];
 */
export function defineSometimes<State>(
  name: string,
  about: string,
  selector: Selector<State>,
  isTrue: Condition<State>,
): SometimesAssertion;
/**
 * Creates a sometimes assertion without a selector. `isTrue` observes every machine, even when it goes down. skerry does not verify
 * that the exposed state has the type `State`.
 */
export function defineSometimes<State = unknown>(
  name: string,
  about: string,
  isTrue: Condition<State | undefined>,
): SometimesAssertion;
export function defineSometimes(
  name: string,
  about: string,
  ...rest: [Condition<unknown>] | [Selector<unknown>, Condition<unknown>]
): SometimesAssertion {
  const [selector, isTrue] = rest.length === 1 ? [undefined, ...rest] : rest;
  return sometimesOver(name, about, () => {
    const selection = new Selection(selector);
    return (observation) => {
      const selected = selection.of(observation);
      return selected && isTrue(selected);
    };
  });
}

/** A sometimes assertion that depends on earlier observations: `start` is called once per run. */
export function sometimesOver(
  name: string,
  about: string,
  start: () => (observation: Observation) => boolean | undefined,
): SometimesAssertion {
  return {
    name,
    about,
    kind: 'sometimes',
    start() {
      const isTrue = start();
      let hasBeenTrue = false;
      return {
        observe(observation) {
          hasBeenTrue ||= Boolean(isTrue(observation));
          return hasBeenTrue;
        },
      };
    },
  };
}

/** Creates a watcher for one run, which collects what it needs in `observe` and gives its verdict at the end. */
type StartFinal<State> = () => {
  observe(observation: Observation<State>): void;
  /**
   * @param endUs the time of the last observation of any machine, in virtual microseconds
   * @param healed the machines for which all faults have ended; default: all
   */
  judge(endUs: number, healed: ReadonlySet<string> | undefined, ending: Ending): Verdict;
  /** What the check has measured, by name; see `FinalInvariant`. */
  figures?(endUs: number): Readonly<Record<string, number>>;
};

/**
 * Creates an invariant that must hold at the end of the recovery phase, when the system has settled. If the next reader may finish
 * what is pending, add `timing: { class: 'liveness', due: ['reads'], timeoutMs: 100_000 }` to the result.
 *
 * `start` is called once per run and returns a watcher, which observes the machines that match `selector`. The watcher should
 * return an inconclusive verdict if it observed nothing.
 *
 * @example
 * import { atTheEnd, exposing, failed, inconclusive, passed } from 'skerry';
 *
 * const door = exposing<{ inside: number }>('inside');
 *
 * export const checks = [
 *   atTheEnd('room-empty', 'In the end, everybody has left.', door, () => {
 *     let inside: number | undefined;
 *     return {
 *       observe({ state }) {
 *         inside = state.inside;
 *       },
 *       judge() {
 *         if (inside === undefined) return inconclusive('there was no door');
 *         return inside === 0 ? passed : failed({ check: 'room-empty', message: `${inside} are inside`, about: {} });
 *       },
 *     };
 *   }),
 * ];
 */
export function atTheEnd<State>(
  name: string,
  about: string,
  selector: Selector<State>,
  start: StartFinal<State>,
): FinalInvariant;
/**
 * Creates a final invariant without a selector. The watcher observes every machine, even when it goes down. skerry does not
 * verify that the exposed state has the type `State`.
 */
export function atTheEnd<State = unknown>(
  name: string,
  about: string,
  start: StartFinal<State | undefined>,
): FinalInvariant;
export function atTheEnd(
  name: string,
  about: string,
  ...rest: [StartFinal<unknown>] | [Selector<unknown>, StartFinal<unknown>]
): FinalInvariant {
  const [selector, start] = rest.length === 1 ? [undefined, ...rest] : rest;
  return {
    name,
    about,
    kind: 'finally',
    start() {
      const watcher = start();
      const selection = new Selection(selector);
      let endUs = 0;
      return {
        observe(observation) {
          endUs = observation.atUs;
          const selected = selection.of(observation);
          if (selected !== undefined) watcher.observe(selected);
        },
        judge: (healed, ending = { nowUs: endUs, plannedEndUs: endUs }) =>
          watcher.judge(endUs, healed, ending),
        figures: () => watcher.figures?.(endUs) ?? {},
      };
    },
  };
}

/** Applies a selector to observations. It allocates nothing after the first one. */
class Selection {
  readonly #selector: Selector<unknown> | undefined;
  #derived: { -readonly [Field in keyof Observation]: Observation[Field] } | undefined;

  constructor(selector: Selector<unknown> | undefined) {
    this.#selector = selector;
  }

  /** The observation with the selected state; undefined if it is not selected. */
  of(observation: Observation): Observation | undefined {
    if (this.#selector === undefined) return observation;
    const state = observation.state === undefined ? undefined : this.#selector(observation.state);
    if (state === undefined) return undefined;
    if (state === observation.state) return observation;
    this.#derived ??= { ...observation };
    const derived = this.#derived;
    derived.seq = observation.seq;
    derived.atUs = observation.atUs;
    derived.host = observation.host;
    derived.incarnation = observation.incarnation;
    derived.up = observation.up;
    derived.stalled = observation.stalled;
    derived.state = state;
    return derived;
  }
}

/** Whether there is at least one item. */
export function hasAny(items: Iterable<unknown> | undefined): boolean {
  for (const _ of items ?? []) return true;
  return false;
}

/** One memory for each machine, created when the machine is first seen. */
export function perMachine<Memory>(fresh: () => Memory): (host: string) => Memory {
  const memories = new Map<string, Memory>();
  return (host) => getOrCreate(memories, host, fresh);
}

/**
 * A counter that changes whenever the exposed state does, within one incarnation, so that a watcher need not read a
 * state that it has seen; or a list that is replaced instead of changed. Undefined: the state may have changed.
 */
export type Revision = Selector<number | object>;

/** Whether a machine may expose another state than at the last call. Without a revision it always may. */
export function changes(revision: Revision | undefined): (observation: Observation) => boolean {
  if (revision === undefined) return () => true;
  const memoryOf = perMachine(() => ({ incarnation: -1, revision: undefined as ReturnType<Revision> }));
  return ({ host, incarnation, state }) => {
    const now = state === undefined ? undefined : revision(state);
    const memory = memoryOf(host);
    if (now !== undefined && memory.revision === now && memory.incarnation === incarnation) return false;
    memory.incarnation = incarnation;
    memory.revision = now;
    return true;
  };
}
