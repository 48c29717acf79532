/** A short notation for states of Raft servers, and the violations that invariants find in them. */

import { expect } from 'vitest';
import type { LogFact } from '../../protocols/contracts/index.ts';
import type { RaftView } from '../../protocols/raft/index.ts';
import { Progress } from '../../protocols/raft/progress.ts';
import { Statistics } from '../../protocols/raft/status.ts';
import { raftView } from '../../protocols/raft/view.ts';
import { replicaChecks } from '../../scenarios/building-blocks/replicas.ts';
import { logChecks } from '../../scenarios/contracts/log.ts';
import { raftChecks } from '../../scenarios/raft/invariants.ts';
import type { Check, Observation, Violation } from '../../sim/engine/index.ts';
import { takingFacts } from './reported.ts';

type Invariant = Extract<Check, { kind: 'always' }>;

export const checks = takingFacts([...logChecks, ...replicaChecks, ...raftChecks]);

export function invariantNamed(name: string): Invariant {
  const invariant = checks.find((check) => check.name === name);
  if (invariant?.kind !== 'always') throw new Error(`no invariant ${name}`);
  return invariant;
}

export interface Shown {
  host: string;
  role?: RaftView['role'];
  term?: number;
  /** Entries as their terms, `2` or `2b` for another entry of the same term: `1 1 2b`. */
  log?: string;
  /** The number of compacted entries. */
  compacted?: number;
  /** The term that the snapshot claims for its last entry, if that is wrong. */
  snapshotTerm?: number;
  commit?: number;
  applied?: number;
  state?: number;
  incarnation?: number;
  /** On a leader, how far each follower has stored the log. */
  matched?: Readonly<Record<string, number>>;
  leader?: string;
  voters?: readonly string[];
  /** On a leader, the latest round of reads, and the latest one that its followers have confirmed. */
  round?: number;
  confirmedRound?: number;
  isLeased?: boolean;
}

const entriesOf = ({ log = '' }: Shown) => log.split(' ').filter((entry) => entry !== '');

export function factsOf(shown: Shown): LogFact[] {
  const { role, term = 1, commit: commitIndex = 0, compacted = 0, applied = 0, state = 0 } = shown;
  const all = entriesOf(shown).map((command) => ({ term: Number.parseInt(command, 10), command }));
  const snapshot = { index: compacted, term: shown.snapshotTerm ?? all[compacted - 1]?.term ?? 0 };
  return [
    {
      type: 'state',
      term,
      isLeader: role === 'leader',
      commitIndex,
      entries: all.slice(compacted),
      snapshot,
    },
    { type: 'applied', index: applied, value: state },
  ];
}

function viewOf(shown: Shown): RaftView {
  const entries = entriesOf(shown);
  const firstIndex = (shown.compacted ?? 0) + 1;
  const valid = (index: number): void => {
    if (index < firstIndex - 1 || index > entries.length) throw new RangeError(`there is no entry ${index}`);
  };
  const log = {
    firstIndex,
    lastIndex: entries.length,
    termAt(index: number) {
      valid(index);
      return index === 0 ? 0 : Number.parseInt(entries[index - 1]!, 10);
    },
    prefixHashAt(index: number) {
      valid(index);
      return [...entries.slice(0, index).join(' ')].reduce(
        (hash, letter) => (hash * 131 + letter.charCodeAt(0)) % 2 ** 40,
        7,
      );
    },
  };
  return raftView.mark({
    role: shown.role ?? 'follower',
    term: shown.term ?? 1,
    leader: shown.leader ?? null,
    reads: { round: shown.round ?? 0 },
    isLeased: shown.isLeased ?? false,
    durableVote: { term: shown.term ?? 1, votedFor: null },
    commitIndex: shown.commit ?? 0,
    savedTo: entries.length,
    lastApplied: shown.applied ?? 0,
    stateHash: shown.state ?? 0,
    configuration: { index: 0, term: 0, voters: shown.voters ?? [] },
    log,
    snapshots: { taken: 0, installed: 0 },
    lags: {},
    statistics: new Statistics(),
    followers:
      shown.matched === undefined
        ? null
        : new Map(Object.entries(shown.matched).map((entry) => progressOf(entry, shown))),
  });
}

function progressOf([id, matchIndex]: [string, number], { confirmedRound = 0 }: Shown): [string, Progress] {
  const progress = new Progress(id, 1, 0);
  progress.accepted(matchIndex);
  progress.confirmedRound = confirmedRound;
  return [id, progress];
}

export const down = (host: string, incarnation = 1): Shown & { up: false } => ({
  host,
  incarnation,
  up: false,
});
export const booting = (host: string, incarnation: number): Shown & { booting: true } => ({
  host,
  incarnation,
  booting: true,
});

/** Passes one observation after another to the invariant, reusing one object, as a run does. */
function watched(invariant: Invariant, shown: readonly Shown[]): Violation[] {
  const fold = invariant.start({});
  const violations: Violation[] = [];
  const observation: { -readonly [K in keyof Observation]: Observation[K] } = {
    seq: 0,
    atUs: 0,
    host: '',
    incarnation: 1,
    up: true,
    state: undefined,
  };
  shown.forEach((entry, at) => {
    observation.seq = at;
    observation.atUs = at * 1_000_000;
    observation.host = entry.host;
    observation.incarnation = entry.incarnation ?? 1;
    observation.up = !('up' in entry);
    const stateOf = invariant.facts === undefined ? viewOf : factsOf;
    observation.state = 'up' in entry || 'booting' in entry ? undefined : stateOf(entry);
    const violation = fold.observe(observation);
    if (violation !== undefined) violations.push(violation);
  });
  return violations;
}

export const holds = (invariant: Invariant, ...shown: Shown[]): void => {
  expect(watched(invariant, shown)).toEqual([]);
  expect(watched(invariant, shown), 'a second run knows nothing of the first').toEqual([]);
};

/** @param hosts those that the violation names, sorted: `n1 n2` */
export const breaks = (invariant: Invariant, hosts: string, ...shown: Shown[]): void => {
  const violations = watched(invariant, shown);
  expect(violations.map(({ about }) => about.hosts?.toSorted().join(' '))).toEqual([hosts]);
  expect(violations[0]).toMatchObject({ check: invariant.name, atUs: (shown.length - 1) * 1_000_000 });
  expect(JSON.parse(JSON.stringify(violations))).toEqual(violations);
  expect(watched(invariant, shown.slice(0, -1))).toEqual([]);
};

export const lead = (host: string, term: number, log = '', more: Partial<Shown> = {}): Shown => ({
  host,
  role: 'leader',
  term,
  log,
  ...more,
});
