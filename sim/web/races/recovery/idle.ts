/** What a system does without any work: the steps that do not disturb its rest, its queues, and the data that belongs to libraries. */

import { distinctBy, groupBy } from '../../../check/collections.ts';
import type { Change } from '../../../engine/world/programs/changes.ts';
import { sequenceOf } from '../experiment.ts';
import type { Lab } from '../lab/lab.ts';
import type { Step } from './steps.ts';
import { generalPlace } from './steps.ts';
import type { Following, Progress, Recovery } from './work.ts';
import { followWork, lullUs } from './work.ts';

export interface IdleSystem {
  /** The first step with each signature. */
  readonly steps: readonly Step[];
  readonly changes: readonly Change[];
  /** The tables and keys in which programs look for work. */
  readonly polled: ReadonlySet<string>;
  /** Those of them at which only packages look, without any line of the user's code having asked for it. */
  readonly ofPackages: readonly string[];
}

const placesOf = ({ access }: Step): string[] =>
  access === undefined
    ? []
    : [...access.reads, ...access.writes].map((place) => generalPlace(place, access.store));

/** Finding out who has asked for a statement is slow, so it is only done for the first few of a kind. */
const askedMax = 4;

/** Watches a system from a fresh start. */
export async function watchIdle(lab: Lab, restUs: number): Promise<IdleSystem> {
  const experiment: Recovery = { ...sequenceOf([]), kind: 'recovery', faults: [] };
  const wait: Following['wait'] = async ({ bench, look }) => {
    const { accesses } = bench.run.world.programs;
    accesses.notesCallers = true;
    await bench.sleep(2 * lullUs);
    accesses.notesCallers = false;
    await bench.sleep(Math.max(0, restUs - lullUs));
    return look();
  };
  return idleSystemOf(
    await lab.observeWith((bench) => followWork(experiment, bench, { wait }), experiment, undefined, 'cold'),
  );
}

export function idleSystemOf({ steps, changes }: Pick<Progress, 'steps' | 'changes'>): IdleSystem {
  const groups = [...groupBy(steps, ({ signature }) => signature).values()];
  const asked = groups.flatMap((group) =>
    group.filter(({ access }) => access?.remote?.callers).slice(0, askedMax),
  );
  const ofUser = asked
    .filter(({ access }) => access!.remote!.callers!().some(({ quoted }) => !quoted))
    .flatMap(placesOf);
  const firsts = groups.map(([first]) => first!);
  return {
    steps: firsts,
    changes,
    polled: new Set(firsts.filter(({ kind }) => kind !== 'call').flatMap(placesOf)),
    ofPackages: distinctBy(asked.flatMap(placesOf)).filter((place) => !ofUser.includes(place)),
  };
}

/**
 * If a change is the bookkeeping of a library: the name of that data. It is a table that only a package polls, another one in the schema of such
 * a table, or a key that begins as a polled one does.
 * @param known changes from which to learn the schemas of tables
 */
export function libraryOf(
  { store, place, schema }: Change,
  { ofPackages }: IdleSystem,
  known: readonly Change[],
): string | undefined {
  const general = generalPlace(place, store);
  if (store === 'redis') {
    const prefix = ofPackages
      .map((key) => key.replace(/(?<=:)[^:]*$/, ''))
      .find((start) => start.endsWith(':') && general.startsWith(start));
    if (prefix !== undefined) return `${prefix}*`;
  }
  const isInSchema =
    schema !== undefined &&
    known.some((other) => other.schema === schema && ofPackages.includes(other.place));
  return isInSchema || ofPackages.includes(general) ? general : undefined;
}

const unitsUs = { minute: 60e6, hour: 3_600e6 };
/** Longer times are mostly those for which finished work is kept. */
const leaseUsMax = 6 * unitsUs.hour;

/** The longest interval that a poll of some tables spells out. It may be a lease, so this guess only makes a wait longer. */
export function leaseUsOn(places: readonly string[], { steps }: IdleSystem): number {
  const intervalsUs = steps
    .filter((step) => placesOf(step).some((place) => places.includes(place)))
    .flatMap(({ access }) => [...(access!.remote?.summary ?? '').matchAll(/'(\d+) *(minute|hour)s?'/gi)])
    .map(([, count, unit]) => Number(count) * unitsUs[unit!.toLowerCase() as keyof typeof unitsUs]);
  return Math.max(0, ...intervalsUs.filter((us) => us <= leaseUsMax));
}
