/**
 * Leader completeness (Ongaro & Ousterhout, *In Search of an Understandable Consensus Algorithm*, figure 3 and
 * §5.4.3).
 */
import { shownByStates } from '../verdict.ts';
import { defineInvariant, type Invariant, type Observation, perMachine } from './invariant.ts';
import type { LogView, ReplicatedLog } from './logs.ts';

/** The longest prefix that was seen committed in a term. */
interface Commit {
  readonly term: number;
  readonly index: number;
  readonly hash: number;
  readonly host: string;
  readonly atUs: number;
}

/**
 * The log of a leader when it was first seen to lead. Entries that it appends later have its own term, so they
 * cannot be among those committed in a lower one.
 */
interface Leader {
  readonly host: string;
  readonly incarnation: number;
  readonly term: number;
  readonly sinceUs: number;
  /** Up to this index, the log was compared with all commits so far, or was compacted. */
  readonly base: number;
  /** Prefix hashes at `base + 1`, `base + 2` … */
  readonly hashes: readonly number[];
}

/**
 * An entry that is committed in a term is in the log of the leader of every higher term. Leaders are checked both against
 * what was committed before their time and against commits that become known later.
 *
 * An entry counts as committed in the term in which some replica was first seen to know so, or in its own term if
 * that is higher. The real commit may have been earlier, never later.
 */
export function leaderCompleteness<View>(
  name: string,
  about: string,
  replicated: ReplicatedLog<View>,
): Invariant {
  const start = () => {
    const watch = new Watch(replicated);
    return (observation: Observation<View>) => {
      const missing = watch.observe(observation);
      if (missing === undefined) return undefined;
      const { commit, leader } = missing;
      const entry = `one of the log entries up to index ${commit.index}`;
      const message =
        commit.atUs <= leader.sinceUs
          ? `${leader.host} became leader of term ${leader.term} without ${entry}, which ${commit.host} knew to be committed in term ${commit.term}`
          : `${leader.host} had become leader of term ${leader.term} without ${entry}, which ${commit.host} later took for committed in the older term ${commit.term}`;
      const states = [
        {
          host: commit.host,
          sinceUs: commit.atUs,
          shows: { committed: commit.index, term: commit.term },
        },
        {
          host: leader.host,
          sinceUs: leader.sinceUs,
          shows: { role: 'leader', term: leader.term },
        },
      ];
      return { message, ...shownByStates(states, { epoch: leader.term }) };
    };
  };
  return defineInvariant(name, about, replicated.view, start, replicated.leads);
}

interface Missing {
  readonly commit: Commit;
  readonly leader: Leader;
}

class Watch<View> {
  readonly #replicated: ReplicatedLog<View>;
  readonly #memoryOf = perMachine<{ term: number; commitIndex: number; leader: Leader | undefined }>(() => ({
    term: -1,
    commitIndex: -1,
    leader: undefined,
  }));
  readonly #commits = new Map<number, Commit>();
  readonly #leaders: Leader[] = [];
  #leaderTermMax = -1;

  constructor(replicated: ReplicatedLog<View>) {
    this.#replicated = replicated;
  }

  observe(observation: Observation<View>): Missing | undefined {
    const { state: view, host } = observation;
    const memory = this.#memoryOf(host);
    const log = this.#replicated.log(view);
    const term = this.#replicated.term(view);

    let missing: Missing | undefined;
    if (this.#replicated.leads(view)) {
      const { leader } = memory;
      if (leader === undefined || leader.term !== term || leader.incarnation !== observation.incarnation) {
        const commit = this.#committedBefore(term);
        memory.leader = this.#elected(observation, term, log, commit?.index ?? 0);
        if (commit !== undefined && !contains(log, commit)) missing = { commit, leader: memory.leader };
      }
    }

    // A log shorter than its commit index violates state machine safety, not this invariant.
    const commitIndex = Math.min(this.#replicated.commitIndex(view), log.lastIndex);
    if (commitIndex === memory.commitIndex && term === memory.term) return missing;
    memory.commitIndex = commitIndex;
    memory.term = term;
    return missing ?? this.#committed(observation, term, log, commitIndex);
  }

  #elected({ host, incarnation, atUs }: Observation, term: number, log: LogView, compared: number): Leader {
    const base = Math.min(Math.max(compared, log.firstIndex - 1), log.lastIndex);
    const hashes: number[] = [];
    for (let index = base + 1; index <= log.lastIndex; index++) hashes.push(log.prefixHashAt(index));
    const leader: Leader = { host, incarnation, term, sinceUs: atUs, base, hashes };
    this.#leaders.push(leader);
    if (term > this.#leaderTermMax) this.#leaderTermMax = term;
    return leader;
  }

  /** The longest prefix committed in a lower term. */
  #committedBefore(term: number): Commit | undefined {
    let longest: Commit | undefined;
    for (const commit of this.#commits.values()) {
      if (commit.term < term && commit.index > (longest?.index ?? 0)) longest = commit;
    }
    return longest;
  }

  #committed({ host, atUs }: Observation, seenIn: number, log: LogView, index: number): Missing | undefined {
    if (index < Math.max(1, log.firstIndex - 1)) return undefined;
    const term = Math.max(seenIn, log.termAt(index));
    const known = this.#commits.get(term);
    if (known !== undefined && known.index >= index) return undefined;
    const commit: Commit = { term, index, hash: log.prefixHashAt(index), host, atUs };
    this.#commits.set(term, commit);
    if (this.#leaderTermMax <= term) return undefined;
    const leader = this.#leaders.find((candidate) => candidate.term > term && !contained(candidate, commit));
    return leader === undefined ? undefined : { commit, leader };
  }
}

function contains(log: LogView, commit: Commit): boolean {
  if (commit.index < log.firstIndex - 1) return true;
  return commit.index <= log.lastIndex && log.prefixHashAt(commit.index) === commit.hash;
}

/** Whether the log of a former leader contained a commit, judging by the hashes that were kept. */
function contained(leader: Leader, commit: Commit): boolean {
  if (commit.index <= leader.base) return true;
  return leader.hashes[commit.index - leader.base - 1] === commit.hash;
}
