/** Combines the outcomes of a search's many simulation runs (*worlds*) into the outcome of one seed. */

import { distinctBy } from '../../sim/check/collections.ts';
import { Fingerprint } from '../../sim/engine/kernel/fingerprint.ts';
import type { KindCounts, Outcome } from '../../sim/engine/run/outcome.ts';
import type { Interruption } from '../../sim/engine/scenario/interruption.ts';
import { heldIn } from '../../sim/engine/search/check-totals.ts';
import { sumOfCounts } from '../../sim/engine/search/unproven.ts';
import { amended, type Policy, undecidedEntry } from '../../sim/engine/verdict/results.ts';
import { guessRoute } from '../../sim/programs/requests.ts';
import { serialEquivalenceCheck } from '../evidence.ts';
import type { CoverageShare, Omission, RaceResults } from './results.ts';
import type { TestedSystem } from './system.ts';

/** Makes a run inconclusive, unless it has failed. */
export const undecided = (outcome: Outcome, text: string, policy: Policy): Outcome =>
  amended(outcome, [undecidedEntry(serialEquivalenceCheck, text)], policy);

/** Lists everything that was not compared: the given omissions, plus ignored paths, reads that may be stale, and unrecorded data. */
export const notComparedIn = (
  { scenario, support }: TestedSystem,
  omissions: readonly Omission[],
): Omission[] =>
  distinctBy([
    ...(scenario.workload.ignore ?? []).map((path): Omission => ({ reason: 'ignored', path: [path] })),
    ...support.requests.flatMap(({ name, staleUs }): Omission[] =>
      staleUs === undefined ? [] : [{ reason: 'stale', path: [name] }],
    ),
    ...omissions,
    ...support.unrecorded.map((name): Omission => ({ reason: 'unrecorded', path: [name] })),
  ]);

/** Keeps only the counts of the requests that `isWanted` accepts, so that the others are not required to have succeeded. */
export function onlyKinds(outcome: Outcome, isWanted: (f: string) => boolean): Outcome {
  const kinds = Object.entries(outcome.exercised?.kinds ?? {}).filter(([f]) => isWanted(f));
  return { ...outcome, exercised: { ...outcome.exercised, kinds: Object.fromEntries(kinds) } };
}

function sumOf<Counts extends object>(all: readonly Counts[]): Counts {
  const sums: Record<string, number> = {};
  for (const [name, count] of all.flatMap(Object.entries)) sums[name] = (sums[name] ?? 0) + count;
  return sums as Counts;
}

/**
 * A passed outcome with the totals of some worlds.
 * @param earlier worlds whose work another seed counts. They only show which requests succeed
 */
export function totalOf(seed: string, worlds: readonly Outcome[], earlier: readonly Outcome[] = []): Outcome {
  const fingerprint = new Fingerprint();
  const kinds: Record<string, KindCounts> = {};
  for (const world of [...earlier, ...worlds]) {
    fingerprint.addText(world.fingerprint);
    for (const [f, counts] of Object.entries(world.exercised?.kinds ?? {}))
      kinds[f] = sumOfCounts({ ...counts, afterFaults: 0, succeededAfterFaults: 0 }, kinds[f]);
  }
  const missingFeatures = distinctBy(worlds.flatMap((world) => world.missingFeatures ?? []));
  const replicas = distinctBy(worlds.flatMap(({ exercised }) => exercised?.replicas ?? []));
  const received = distinctBy(
    [...earlier, ...worlds].flatMap(({ exercised }) => exercised?.received ?? []),
    ({ entry, method, path }) => [entry, guessRoute({ name: `${method} ${path}` })],
  );
  const { unhealthy } = worlds[0] ?? {};
  const reached = worlds
    .flatMap(({ sometimes }) => Object.entries(sometimes))
    .sort(([, left], [, right]) => Number(left) - Number(right));
  return {
    seed,
    verdict: 'passed',
    violations: [],
    reasons: [],
    checks: heldIn(worlds),
    fingerprint: fingerprint.hex(),
    ...sumOf(
      worlds.map(({ events, virtualUs, wallMs, processes }) => ({
        events,
        virtualUs,
        wallMs,
        ...(processes && { processes }),
      })),
    ),
    faults: sumOf(worlds.map(({ faults }) => faults)),
    messages: sumOf(worlds.map(({ messages }) => messages)),
    operations: sumOf(worlds.map(({ operations }) => operations)),
    sometimes: Object.fromEntries(reached),
    exercised: { kinds, ...(replicas.length > 0 && { replicas }), ...(received.length > 0 && { received }) },
    ...(missingFeatures.length > 0 && { missingFeatures }),
    ...(unhealthy && { unhealthy }),
  };
}

/** Merges partial coverage. Counts are added and lists are joined; for other facts about the same request, the last value wins. */
export function totalTally(all: readonly Partial<CoverageShare>[]): CoverageShare {
  const valuesFor = <Key extends keyof CoverageShare>(key: Key) =>
    all.flatMap((each) => (key in each ? [each[key] as CoverageShare[Key]] : []));
  const injected = Map.groupBy(
    valuesFor('injected').flatMap(Object.entries<readonly Interruption[]>),
    ([f]) => f,
  );
  return {
    collided: distinctBy(valuesFor('collided').flat()),
    collisions: valuesFor('collisions').reduce((sum, count) => sum + count, 0),
    faults: valuesFor('faults').reduce((sum, count) => sum + count, 0),
    injected: Object.fromEntries(
      [...injected].map(([f, entries]) => [f, distinctBy(entries.flatMap(([, faults]) => faults))]),
    ),
    compared: distinctBy(valuesFor('compared').flat()),
    caches: Object.assign({}, ...valuesFor('caches')),
    bursts: Object.assign({}, ...valuesFor('bursts')),
    metWorkers: distinctBy(valuesFor('metWorkers').flat()),
    limited: valuesFor('limited').flat(),
    unlimited: Object.assign({}, ...valuesFor('unlimited')),
    startUps: sumOf(valuesFor('startUps')),
  };
}

export const countsOf = (omissions: readonly Omission[]): RaceResults['exempt'] =>
  sumOf(omissions.map(({ reason }) => ({ [reason]: 1 })));
