/**
 * The near misses of a replicated log. Its safety rests on one invariant: every server that could win an election has all committed
 * entries (Ongaro & Ousterhout, *In Search of an Understandable Consensus Algorithm*, 2014, §5.4). Its reads rest on another: whoever
 * answers knows all that is committed (§8).
 */
import type { LogView, Observation } from '../../../sim/check/index.ts';
import type { NearMissRule } from '../../../sim/engine/index.ts';

/** What the rules for near misses need to know about a server. */
export interface LogServer {
  readonly term: number;
  readonly isLeader: boolean;
  readonly commitIndex: number;
  readonly log: LogView;
  /** Undefined if the members never change. */
  readonly configuration: { readonly index: number; readonly voters: readonly string[] } | undefined;
}

/** The servers as they were last seen, by name. One that is down does not lead. */
type Servers = ReadonlyMap<string, LogServer>;

/** A near miss that arises when a server is elected, or when a leader commits. */
const whenLeader = (
  step: 'is elected' | 'commits',
  name: string,
  about: string,
  isNearMiss: (leader: LogServer, other: LogServer, mayWin: () => boolean) => boolean,
): NearMissRule<{ readonly replica: LogServer | undefined }> => ({
  name,
  about,
  start() {
    const servers = new Map<string, LogServer>();
    return {
      enters({ host, up, state }: Observation<{ readonly replica: LogServer | undefined } | undefined>) {
        const [before, now] = [servers.get(host), state?.replica];
        if (now === undefined) {
          if (!up && before?.isLeader) servers.set(host, { ...before, isLeader: false });
          return false;
        }
        servers.set(host, now);
        if (!now.isLeader || before === undefined) return false;
        const isNew = !before.isLeader || before.term !== now.term;
        if (step === 'is elected' ? !isNew : now.commitIndex <= before.commitIndex) return false;
        for (const [id, other] of servers)
          if (id !== host && isNearMiss(now, other, () => mayWin(id, servers))) return true;
        return false;
      },
    };
  },
});

/** Whether the log of a server is at least as up to date as those of a majority of the voters that it knows (§5.4.1). */
function mayWin(id: string, servers: Servers): boolean {
  const { log, configuration } = servers.get(id)!;
  const voters = configuration?.voters ?? [...servers.keys()];
  const isNotAhead = (other: LogView) =>
    (log.termAt(log.lastIndex) - other.termAt(other.lastIndex) || log.lastIndex - other.lastIndex) >= 0;
  return (
    2 * voters.filter((voter) => servers.has(voter) && isNotAhead(servers.get(voter)!.log)).length >
    voters.length
  );
}

/** Whether `log` is known to lack the entry that `source` has at an index. */
const lacks = (log: LogView, source: LogView, index: number): boolean =>
  index >= Math.max(log.firstIndex, source.firstIndex - 1) &&
  (index > log.lastIndex || log.termAt(index) !== source.termAt(index));

/** The last entry that a leader has inherited. */
function lastInherited({ log, term }: LogServer): number {
  let index = log.lastIndex;
  while (index >= log.firstIndex && log.termAt(index) === term) index--;
  return index;
}

export const logNearMisses = [
  whenLeader(
    'commits',
    'commit-at-risk',
    'A leader commits an entry, although a server without it could still win an election.',
    (leader, other, mayWin) => lacks(other.log, leader.log, leader.commitIndex) && mayWin(),
  ),
  whenLeader(
    'commits',
    'two-leaders',
    'A leader commits an entry while another server still believes that it leads.',
    (_, other) => other.isLeader,
  ),
  whenLeader(
    'is elected',
    'leader-behind',
    'A new leader does not know yet that some of its entries are committed.',
    (leader, other) => other.commitIndex > leader.commitIndex,
  ),
  whenLeader(
    'is elected',
    'stranded-entry',
    'A new leader lacks an entry of a server that could still win an election.',
    (leader, { log }, mayWin) => lacks(leader.log, log, log.lastIndex) && mayWin(),
  ),
  whenLeader(
    'is elected',
    'diverged-logs',
    'A new leader and a server that could still win an election have each inherited an entry that the other lacks.',
    (leader, { log }, mayWin) =>
      lacks(leader.log, log, log.lastIndex) && lacks(log, leader.log, lastInherited(leader)) && mayWin(),
  ),
  whenLeader(
    'is elected',
    'stranded-configuration',
    'A new leader lacks the entry that names the voters of another server.',
    (leader, { log, configuration }) =>
      configuration !== undefined && lacks(leader.log, log, configuration.index),
  ),
];
