/**
 * Isolation levels, defined by the anomalies that they forbid. The levels and the phenomena G0 to G2 are Adya's
 * (*Weak Consistency: A Generalized Theory and Optimistic Implementations for Distributed Transactions*, MIT 1999,
 * chapters 3 and 4). Snapshot isolation is the generalized one, which may read from any past snapshot; it forbids
 * every cycle without two adjacent anti-dependencies (Cerone & Gotsman, *Analysing Snapshot Isolation*, PODC 2016,
 * theorem 9). The session and real-time variants are those of Daudjee & Salem (VLDB 2006) and of Elle (Kingsbury &
 * Alvaro, *Elle: Inferring Isolation Anomalies from Experimental Observations*, VLDB 2020, §6).
 */
import { withSuggestion } from '../names/nearest.ts';

/** From weak to strong. They form a lattice; see `weaker`. */
export const isolationLevels = [
  'read-uncommitted',
  'read-committed',
  'repeatable-read',
  'snapshot-isolation',
  'serializable',
  'strong-session-snapshot-isolation',
  'strong-session-serializable',
  'strong-snapshot-isolation',
  'strict-serializable',
] as const;

export type IsolationLevel = (typeof isolationLevels)[number];

type Suffix = '' | '-process' | '-realtime';

/**
 * A cycle of dependencies, by its kinds of edges. The suffix says that it needs the order of processes, or real time.
 * - `G0`: write cycle: transactions overwrite each other in opposite orders (Adya 4.2.1)
 * - `G1c`: circular information flow: a cycle of writes and reads (Adya 4.2.2)
 * - `G-single`: read skew: a cycle with exactly one anti-dependency (Adya 4.4.1)
 * - `G-nonadjacent`: a cycle with several anti-dependencies, no two of them adjacent (Cerone & Gotsman 2016, theorem 9)
 * - `G2-item`: write skew: a cycle with anti-dependencies on items (Adya 4.2.3)
 */
export type CycleAnomalyName = `${'G0' | 'G1c' | 'G-single' | 'G-nonadjacent' | 'G2-item'}${Suffix}`;

export type PlainAnomalyName =
  /** Aborted read: a committed transaction read what an aborted one wrote (Adya 4.2.2). */
  | 'G1a'
  /** Intermediate read: a transaction read a version that its writer overwrote before committing (Adya 4.2.2). */
  | 'G1b'
  /** A read contradicts an earlier read or write of the same transaction (Cerone et al. 2015, axiom INT). */
  | 'internal'
  /** A transaction read a value that it wrote only later. */
  | 'future-read'
  /** A committed write builds on an aborted one (Elle 6.1). */
  | 'dirty-update'
  /** Two transactions read the same version and both replaced it (Adya 4.4.1). */
  | 'lost-update'
  /** An element was appended once but occurs twice in a list (Elle 6.1). */
  | 'duplicate-elements'
  /** Two reads of a list, neither of which is a prefix of the other (Elle 6.1). */
  | 'incompatible-order'
  /** The inferred order of the versions of a key has a cycle (Elle 6.1). */
  | 'cyclic-versions'
  /** A read returned a value that was never written (Elle 6.1). */
  | 'garbage-read'
  /** No cycle is certain, but every order of the versions leads to one. */
  | 'no-schedule';

export type AnomalyName = CycleAnomalyName | PlainAnomalyName;

/** The levels directly below each level: whatever satisfies a level satisfies them too. */
const weaker: Readonly<Record<IsolationLevel, readonly IsolationLevel[]>> = {
  'read-uncommitted': [],
  'read-committed': ['read-uncommitted'],
  'repeatable-read': ['read-committed'],
  'snapshot-isolation': ['read-committed'],
  serializable: ['repeatable-read', 'snapshot-isolation'],
  'strong-session-snapshot-isolation': ['snapshot-isolation'],
  'strong-session-serializable': ['serializable', 'strong-session-snapshot-isolation'],
  'strong-snapshot-isolation': ['strong-session-snapshot-isolation'],
  'strict-serializable': ['strong-session-serializable', 'strong-snapshot-isolation'],
};

const skews = ['G-single', 'G-nonadjacent'] as const;
const dirtyCycles = ['G0', 'G1c'] as const;

function withSuffix<Name extends string, End extends string>(names: readonly Name[], suffix: End) {
  return names.map((name): `${Name}${End}` => `${name}${suffix}`);
}

const dirty: readonly PlainAnomalyName[] = ['G1a', 'G1b', 'future-read', 'dirty-update'];

/** The anomalies that a level forbids and no weaker one does. */
const forbidden: Readonly<Record<IsolationLevel, readonly AnomalyName[]>> = {
  // PL-1. In Adya's histories, versions are totally ordered and every version has a writer.
  'read-uncommitted': ['G0', 'duplicate-elements', 'garbage-read'],
  // PL-2. A cycle of inferred versions reveals G1c, because every inference from reads assumes that there is none.
  'read-committed': [...dirty, 'G1c', 'incompatible-order', 'cyclic-versions'],
  // PL-2.99
  'repeatable-read': [...skews, 'G2-item', 'lost-update', 'internal'],
  'snapshot-isolation': [...skews, 'lost-update', 'internal'],
  // PL-3. Predicates are not known here, so it forbids no more than PL-2.99.
  serializable: ['G2-item'],
  'strong-session-snapshot-isolation': withSuffix([...dirtyCycles, ...skews], '-process'),
  'strong-session-serializable': ['G2-item-process'],
  'strong-snapshot-isolation': withSuffix([...dirtyCycles, ...skews], '-realtime'),
  // PL-SS
  'strict-serializable': ['G2-item-realtime'],
};

/** The levels that some anomalies rule out, and those that remain possible, from weak to strong. */
export interface IsolationLevels {
  readonly ruledOut: readonly IsolationLevel[];
  readonly possible: readonly IsolationLevel[];
}

export function levelsGiven(anomalies: Iterable<AnomalyName>): IsolationLevels {
  const found = new Set(anomalies);
  const ruledOut = new Set<IsolationLevel>();
  // From weak to strong: the weaker levels of each level have been decided.
  for (const level of isolationLevels) {
    const isForbidden = forbidden[level].some((name) => found.has(name));
    if (isForbidden || weaker[level].some((below) => ruledOut.has(below))) ruledOut.add(level);
  }
  return { ruledOut: [...ruledOut], possible: isolationLevels.filter((level) => !ruledOut.has(level)) };
}

/** A level, and all that are stronger. */
export const levelsFrom = (level: IsolationLevel): IsolationLevel[] =>
  isolationLevels.filter((other) => implies(other, level));

const implies = (level: IsolationLevel, other: IsolationLevel): boolean =>
  level === other || weaker[level].some((below) => implies(below, other));

/** How transactions may run: one after the other or on snapshots, and which order they respect. */
export interface ScheduleRules {
  readonly snapshots: boolean;
  readonly order: 'none' | 'session' | 'real-time';
}

/** The weakest levels have none: if their dependencies have no cycle, any order of versions that respects them will do. */
export const scheduleRules: Readonly<Partial<Record<IsolationLevel, ScheduleRules>>> = {
  'repeatable-read': { snapshots: false, order: 'none' },
  'snapshot-isolation': { snapshots: true, order: 'none' },
  serializable: { snapshots: false, order: 'none' },
  'strong-session-snapshot-isolation': { snapshots: true, order: 'session' },
  'strong-session-serializable': { snapshots: false, order: 'session' },
  'strong-snapshot-isolation': { snapshots: true, order: 'real-time' },
  'strict-serializable': { snapshots: false, order: 'real-time' },
};

/** @throws RangeError listing all levels if none has this name */
export function isolationLevelNamed(name: string): IsolationLevel {
  const level = isolationLevels.find((known) => known === name);
  if (level !== undefined) return level;
  throw new RangeError(
    `there is no isolation level ${withSuggestion(name, isolationLevels)}; the levels are ${isolationLevels.join(', ')}`,
  );
}
