/** What the checks of all contracts need in order to read facts. */
import type { Fact, FactKind, FactTable } from '../../protocols/building-blocks/fact.ts';
import { flag } from '../../protocols/options.ts';
import { getOrCreate } from '../../sim/check/collections.ts';
import {
  type Invariant,
  type Observation,
  perMachine,
  type Selector,
  type SometimesAssertion,
  type Watcher,
} from '../../sim/check/index.ts';
import type { Check, FactReader, NearMissRule, ReportedFact } from '../../sim/engine/index.ts';

/** A reader with the selector for what it makes of a turn. */
export interface Reading<State> extends FactReader<State> {
  readonly state: Selector<State>;
}

export const reading = <State>(reader: FactReader<State>): Reading<State> => ({
  ...reader,
  // Checks get no other states than those of their reader.
  state: (state) => state as State | undefined,
});

/** Reads the facts of a turn as they are. */
export const factsOf = <F extends Fact>(
  contracts: readonly Pick<FactTable, 'facts'>[],
  nearMisses: readonly NearMissRule<readonly F[]>[] = [],
): Reading<readonly F[]> =>
  reading({
    kinds: contracts.flatMap(({ facts }) => Object.values(facts)),
    nearMisses,
    start: () => (reports) => reports.map(({ fact }) => fact as F),
  });

type Mounts<State = unknown> = readonly (readonly [mount: string, state: State])[];

/** Lets the checks of a reader skip the turns in which a machine has reported nothing new. */
export const skippingRepeats = <State>(reader: Reading<State>): Reading<State> => ({
  ...reader,
  skipsRepeats: true,
});

/** Reads the facts of each mount separately, since each has an instance of the protocol of its own. */
export const byMount = <F extends Fact, State>(
  kinds: readonly FactKind[],
  nearMisses: readonly NearMissRule<State>[],
  start: () => (facts: readonly F[], host: string) => State,
): Reading<Mounts<State>> =>
  reading({
    kinds,
    nearMisses: nearMisses.map(inSomeMount),
    start() {
      const readers = new Map<string, ReturnType<typeof start>>();
      const read = (mount: string, reports: readonly ReportedFact[], host: string) => {
        const facts = reports.map(({ fact }) => fact as F);
        return [mount, getOrCreate(readers, mount, start)(facts, host)] as const;
      };
      return (reports, { host }) => {
        const first = reports[0]?.mount;
        if (first === undefined) return [];
        // Nearly all machines have only one mount, and grouping takes longer than most checks.
        if (reports.every(({ mount }) => mount === first)) return [read(first, reports, host)];
        return [...Map.groupBy(reports, ({ mount }) => mount)].map(([mount, some]) =>
          read(mount, some, host),
        );
      };
    },
  });

/** Watches each mount for a near miss. All of them see that their machine is down. */
const inSomeMount = <State>(nearMiss: NearMissRule<State>): NearMissRule<Mounts<State>> => ({
  ...nearMiss,
  start() {
    const watchers = new Map<string, ReturnType<NearMissRule<State>['start']>>();
    return {
      enters(observation) {
        let hasEntered = false;
        if (!observation.up)
          for (const watcher of watchers.values()) watcher.enters(withState(observation, undefined));
        for (const mounted of observation.state ?? [])
          if (getOrCreate(watchers, mounted[0], nearMiss.start).enters(withState(observation, mounted[1])))
            hasEntered = true;
        return hasEntered;
      },
    };
  },
});

/**
 * For facts that say how things are now. Returns a function for one run, which gives what each mount of a machine has last reported of
 * each kind. A restart forgets it.
 * @param keep copies what is needed of a fact
 */
export function latestFacts<F extends Fact, Kept>(
  keep: (fact: F, atUs: number) => Kept,
): ReturnType<FactReader<Kept[]>['start']> {
  const machineOf = perMachine(() => ({ incarnation: 0, latest: new Map<string, Kept>() }));
  return (reports, { host, incarnation, atUs }) => {
    const machine = machineOf(host);
    if (machine.incarnation !== incarnation) machine.latest.clear();
    machine.incarnation = incarnation;
    for (const { kind, mount, fact } of reports) machine.latest.set(mount + kind.type, keep(fact as F, atUs));
    return [...machine.latest.values()];
  };
}

/** The fields of an observation may be inherited, so spreading it would lose them. */
function withState<State>(
  { seq, atUs, host, incarnation, up }: Observation,
  state: State,
): Observation<State> {
  return {
    seq,
    atUs,
    host,
    incarnation,
    up,
    state,
  };
}

/** Watches each mount of a `byMount` reader with all of these invariants, which have the same name. */
export function onEachMount(...rules: readonly [Invariant, ...Invariant[]]): Invariant {
  return {
    ...rules[0],
    reads: (mounts) =>
      (mounts as Mounts).some(([, state]) => rules.some((rule) => rule.reads?.(state) ?? true)),
    start() {
      const watchers = new Map<string, Watcher[]>();
      const create = () => rules.map((rule) => rule.start());
      return {
        observe(observation) {
          for (const mounted of (observation.state ?? []) as Mounts) {
            const part = withState(observation, mounted[1]);
            for (const watcher of getOrCreate(watchers, mounted[0], create)) {
              const violation = watcher.observe(part);
              if (violation !== undefined) return violation;
            }
          }
          return undefined;
        },
      };
    },
  };
}

/** A sometimes assertion that one mount of a `byMount` reader must reach by itself. */
export const onSomeMount = (point: SometimesAssertion): SometimesAssertion => ({
  ...point,
  start() {
    const watchers = new Map<string, ReturnType<SometimesAssertion['start']>>();
    let isTrue = false;
    return {
      observe(observation) {
        for (const [mount, state] of (observation.state ?? []) as Mounts)
          isTrue ||= getOrCreate(watchers, mount, point.start).observe(withState(observation, state));
        return isTrue;
      },
    };
  },
});

/** The facts of one type. */
export const ofType = <F extends Fact, Type extends F['type']>(facts: readonly F[], type: Type) =>
  facts.filter((fact): fact is Extract<F, { readonly type: Type }> => fact.type === type);

export function lastOfType<F extends Fact, Type extends F['type']>(facts: readonly F[], type: Type) {
  for (let at = facts.length - 1; at >= 0; at--)
    if (facts[at]!.type === type) return facts[at] as Extract<F, { readonly type: Type }>;
  return undefined;
}

const optional = flag(
  false,
  'Leaves the check out if its facts are not reported, instead of making the result inconclusive. Default checks have this option.',
);

/**
 * Makes a check observe what a reader makes of the facts.
 * @param needs alternatives: it needs all facts of any one list
 */
export const fromFacts = (check: Check, reader: FactReader, ...needs: readonly FactKind[][]): Check => ({
  ...check,
  options: { ...check.options, optional },
  facts: { reader, needs },
});

/** Lets a sweep pass although a check that it has by default never had anything to judge. */
export const mayBeIdle = (check: Check): Check => ({ ...check, facts: { ...check.facts!, mayBeIdle: true } });

/** Makes the findings of a check say so if no machine has reported this fact. */
export const exoneratedBy = (exonerating: FactKind, check: Check): Check => ({
  ...check,
  facts: { ...check.facts!, exonerating },
});
