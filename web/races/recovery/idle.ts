/** Observes a system that gets no requests, to learn its normal background activity, its queues, and which data belongs to libraries. */

import { distinctBy } from '../../../sim/check/collections.ts';
import type { CallingLine } from '../../../sim/engine/world/programs/accesses.ts';
import type { Change } from '../../../sim/engine/world/programs/store.ts';
import { type ClientMove, type Experiment, sequenceOf, unscheduled } from '../experiment.ts';
import type { Lab } from '../lab/lab.ts';
import { withValues } from '../moves.ts';
import type { WorkStep } from './steps.ts';
import { changedIn, generalPlace } from './steps.ts';
import type { Following, RecoveryExperiment, WorkSoFar } from './work.ts';
import { followWork, lullUs } from './work.ts';

export interface IdleSystem {
  /** The first step with each signature. */
  readonly steps: readonly WorkStep[];
  readonly changes: readonly Change[];
  /** The tables and keys in which programs look for work. */
  readonly polled: ReadonlySet<string>;
  /** The polled tables and keys that only npm packages access, with none of the user's code on the call stack. */
  readonly ofPackages: readonly string[];
  /** The names of those packages. */
  readonly packages: readonly string[];
}

const placesOf = ({ access }: WorkStep): string[] =>
  access === undefined
    ? []
    : [...access.reads, ...access.writes].map((place) => generalPlace(place, access.store));

export const callersOf = ({ access }: WorkStep): CallingLine[] => access?.remote?.callers?.() ?? [];
const isOfUser = (step: WorkStep): boolean => callersOf(step).some(({ quoted }) => !quoted);
/** The npm packages on a step's call stack. All packages in one scope count as one. */
const packagesBehind = (step: WorkStep): string[] =>
  callersOf(step).flatMap(({ file }) => /.*node_modules[\\/]([^\\/]+)/.exec(file)?.[1] ?? []);

/** How many steps with the same signature have their call stacks inspected. Doing that for all of them would be slow. */
const askedMax = 4;

/** Sends some requests after a fresh start, and notes whose code takes each step. */
function watch({ state, round }: Experiment, lab: Lab, forUs: number): Promise<WorkSoFar> {
  const experiment: RecoveryExperiment = { ...sequenceOf([...state, round]), kind: 'recovery', faults: [] };
  const wait: Following['wait'] = async ({ bench, look }) => {
    await bench.sleep(forUs);
    return look();
  };
  return lab.observeWith(
    (bench) => followWork(experiment, bench, { wait, notesCallers: true }),
    experiment,
    undefined,
    'cold',
  );
}

/** Watches a system from a fresh start. */
export const watchIdle = async (lab: Lab, forUs: number): Promise<IdleSystem> =>
  idleSystemOf(await watch(sequenceOf([]), lab, forUs + lullUs));

/** Finds out which of the data that some requests change belongs to libraries, and remembers that, since it takes fresh starts. */
export class KnownLibraries {
  #idle: IdleSystem | undefined;
  readonly #byRequests = new Map<string, (change: Change) => boolean>();

  /** Resolves with a function that says whether a library was seen to write the data of a change, given the same state and values. */
  async behind(experiment: Experiment, lab: Lab): Promise<(change: Change) => boolean> {
    if (this.#idle === undefined) {
      this.#idle = await watchIdle(lab, 0);
      lab.noteLastingEffects();
    }
    if (this.#idle.ofPackages.length === 0) return () => false;
    const textOf = (move: ClientMove) => JSON.stringify(withValues(move, { label: '', uuid: '' }));
    const round = distinctBy(experiment.round.map(unscheduled), textOf);
    const key = JSON.stringify([experiment.state, round.map(textOf).sort(), experiment.settleUs]);
    if (!this.#byRequests.has(key)) {
      const usual = await watch({ ...experiment, round }, lab, experiment.settleUs);
      lab.noteLastingEffects();
      this.#byRequests.set(key, writtenByLibraries(this.#idle, usual));
    }
    return this.#byRequests.get(key)!;
  }
}

export function idleSystemOf({ steps, changes }: Pick<WorkSoFar, 'steps' | 'changes'>): IdleSystem {
  const groups = [...Map.groupBy(steps, ({ signature }) => signature).values()];
  const asked = groups.flatMap((group) =>
    group.filter(({ access }) => access?.remote?.callers).slice(0, askedMax),
  );
  const ofUser = asked.filter(isOfUser).flatMap(placesOf);
  const firsts = groups.map(([first]) => first!);
  return {
    steps: firsts,
    changes,
    polled: new Set(firsts.filter(({ kind }) => kind !== 'call').flatMap(placesOf)),
    ofPackages: distinctBy(asked.flatMap(placesOf)).filter((place) => !ofUser.includes(place)),
    packages: distinctBy(asked.filter((step) => !isOfUser(step)).flatMap(packagesBehind)),
  };
}

/**
 * Returns a function that gives the table, key or key pattern of a change if it belongs to a library, and otherwise undefined. A library
 * owns what only its package polls or writes, and anything with the same schema or prefix as what it polls, unless the user's code changes
 * that directly.
 * @param usual a run of the work without a fault
 */
export function librariesIn(
  { ofPackages, packages }: IdleSystem,
  usual: WorkSoFar,
): (change: Change) => string | undefined {
  const isOfLibrary = (step: WorkStep) => packagesBehind(step).some((name) => packages.includes(name));
  const writes = usual.steps.filter((step) => step.changes && callersOf(step).length > 0);
  const ofUser = writes
    .filter((step) => isOfUser(step) && !isOfLibrary(step))
    .flatMap(({ access }) => changedIn(access!));
  const isOnlyOfPackages = (place: string) => {
    const steps = writes.filter(({ access }) => changedIn(access!).includes(place));
    return steps.length > 0 && steps.every((step) => !isOfUser(step) && isOfLibrary(step));
  };
  const libraryPlaces = [
    ...ofPackages,
    ...distinctBy(writes.flatMap(({ access }) => changedIn(access!))).filter(isOnlyOfPackages),
  ];
  const schemaOf = ({ place, schema }: Change) => schema && `${place.split('/')[0]}/${schema}`;
  const schemas = usual.changes.flatMap(
    (change) => (ofPackages.includes(change.place) && schemaOf(change)) || [],
  );
  const prefixes = ofPackages.flatMap((key) => key.slice(0, key.lastIndexOf(':') + 1) || []);
  return (change) => {
    const place = generalPlace(change.place, change.store);
    if (ofUser.includes(place) && !ofPackages.includes(place)) return undefined;
    const prefix = prefixes.find((start) => place.startsWith(start));
    if (prefix !== undefined) return `${prefix}*`;
    return libraryPlaces.includes(place) || schemas.includes(schemaOf(change) ?? '') ? place : undefined;
  };
}

/** Narrows `librariesIn` to the data that was seen to be written, since a shared prefix or schema does not prove who owns the rest. */
function writtenByLibraries(idle: IdleSystem, usual: WorkSoFar): (change: Change) => boolean {
  const libraryOf = librariesIn(idle, usual);
  const written = [...idle.steps, ...usual.steps].flatMap((step) =>
    callersOf(step).length > 0 ? changedIn(step.access!) : [],
  );
  return (change) =>
    libraryOf(change) !== undefined && written.includes(generalPlace(change.place, change.store));
}

const unitsUs = { minute: 60e6, hour: 3_600e6 };
/** The longest interval that is treated as a job's lease. Longer ones are usually retention periods for finished jobs. */
const leaseUsMax = 6 * unitsUs.hour;

/**
 * Guesses a job's lease from the longest interval, such as `'5 minutes'`, in the queries that poll these tables. The guess is only used to
 * lengthen a wait.
 */
export function leaseUsOn(places: readonly string[], { steps }: IdleSystem): number {
  const intervalsUs = steps
    .filter((step) => placesOf(step).some((place) => places.includes(place)))
    .flatMap(({ access }) => [...(access!.remote?.summary ?? '').matchAll(/'(\d+) *(minute|hour)s?'/gi)])
    .map(([, count, unit]) => Number(count) * unitsUs[unit!.toLowerCase() as keyof typeof unitsUs]);
  return Math.max(0, ...intervalsUs.filter((us) => us <= leaseUsMax));
}
