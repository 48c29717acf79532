/** How a check reads the facts that machines report to a contract, and which of those facts it needs. */
import type { FactKind } from '../../../../protocols/building-blocks/fact.ts';
import type { Observation } from '../../../check/index.ts';
import type { ReportedFact } from '../../world/machines/reports.ts';

/** Turns the facts of each turn into the state that checks observe. Checks that have the same reader share its work. */
export interface FactReader<State = unknown> {
  readonly kinds: readonly FactKind[];
  /**
   * Whether the reader and its checks may skip a turn in which a machine has reported nothing new. Leave it unset if they depend on the
   * time.
   */
  readonly skipsRepeats?: boolean;
  /** The near misses that these facts can reveal, at which the search aims further faults. */
  readonly nearMisses?: readonly NearMissRule<State>[];
  /**
   * Returns a function for one run. From the first fact on, that is called after every turn of every machine that is up, with the
   * machine's exposed state.
   */
  start(): (reports: readonly ReportedFact[], observation: Observation) => State;
}

/**
 * A state from which one more fault could break the guarantee of a contract. It follows from the invariant that makes the guarantee hold,
 * and describes no particular bug. The search returns to such moments, and injects a fault there.
 */
export interface NearMissRule<State = unknown> {
  /** Lower-case words with hyphens. */
  readonly name: string;
  /** One sentence that describes the state. */
  readonly about: string;
  /** The names of the contracts whose facts can show this state. Default: the contract of the first entry in the reader's `kinds`. */
  readonly contracts?: readonly string[];
  /** Returns a watcher for one run, which tells whether a turn has just led to the state. It sees no state while a machine is down. */
  start(): { enters(observation: Observation<State | undefined>): boolean };
}

export interface FactUse {
  readonly reader: FactReader;
  /** Alternatives: the check needs all facts of any one list. */
  readonly needs: readonly (readonly FactKind[])[];
  /**
   * Whether the check may have nothing to judge in a whole sweep although the facts are reported correctly, as with a lock that has no
   * tokens.
   */
  readonly mayBeIdle?: boolean;
  /**
   * A kind of fact that the check does not require, but whose absence can look like a violation, such as a saga's report of a compensation.
   * If no machine has reported it, the report of a violation says so.
   */
  readonly exonerating?: FactKind;
}

/** A fact as messages describe it. */
export type FactDescription = Pick<
  FactKind,
  'id' | 'contract' | 'exportName' | 'type' | 'about' | 'signature' | 'example' | 'isState'
>;

export const described = ({
  id,
  contract,
  exportName,
  type,
  about,
  signature,
  example,
  isState = false,
}: FactKind): FactDescription => ({ id, contract, exportName, type, about, signature, example, isState });

/** What a check still needs. */
export interface Lack {
  readonly facts: readonly FactDescription[];
  /** Whether some of what it needs was reported, so that somebody seems to want the check. */
  readonly isPartial: boolean;
}

/**
 * The facts that a check still needs; undefined if one of the lists in `needs` has been reported in full. They are taken from the first
 * list that has been reported in part, or else from the first list.
 * @param reported the ids of the kinds of facts that were reported
 * @param preferred the contract whose list is used if none has been reported in part
 */
export function lackOf(
  { needs }: FactUse,
  reported: ReadonlySet<string>,
  preferred?: string,
): Lack | undefined {
  const isThere = ({ id }: FactKind) => reported.has(id);
  if (needs.some((kinds) => kinds.every(isThere))) return undefined;
  const begun = needs.find((kinds) => kinds.some(isThere));
  const first = needs.find(([kind]) => kind!.contract === preferred) ?? needs[0]!;
  const facts = (begun ?? first).filter((kind) => !isThere(kind)).map(described);
  return { facts, isPartial: begun !== undefined };
}

/** The reports on which a violation rests. */
export interface Reliance {
  readonly contract: string;
  /** The type of a fact that could have averted the violation, and that no machine has reported in the whole run. */
  readonly unreported?: string;
}

/** @param reported the ids of the kinds of facts that were reported */
export const relianceOn = ({ needs, exonerating }: FactUse, reported: readonly string[]): Reliance => ({
  contract: (needs.flat().find(({ id }) => reported.includes(id)) ?? needs[0]![0]!).contract,
  ...(exonerating !== undefined && !reported.includes(exonerating.id) && { unreported: exonerating.type }),
});
