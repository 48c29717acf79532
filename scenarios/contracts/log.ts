/**
 * What replicated logs guarantee. The first five checks are figure 3 of Ongaro & Ousterhout, *In Search of an Understandable Consensus
 * Algorithm* (extended version, 2014).
 */
import { type LogFact, type LogState, logContract } from '../../protocols/contracts/index.ts';
import {
  appliedAgree,
  commitsAgree,
  defineInvariant,
  electionSafety,
  LogMirror,
  leaderAppendOnly,
  leaderCompleteness,
  leaderReplaced,
  logMatching,
  Prefixes,
  perMachine,
  type ReplicatedLog,
  type Selector,
  select,
  shownByStates,
} from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { type LogServer, logNearMisses } from './near-misses/log.ts';
import {
  byMount,
  fromFacts,
  lastOfType,
  ofType,
  onEachMount,
  onSomeMount,
  skippingRepeats,
} from './reading.ts';

type Replica = LogServer & Pick<LogState, 'votedFor'>;

/** What a server has reported about one log in a turn. */
interface Turn {
  readonly facts: readonly LogFact[];
  readonly replica: Replica | undefined;
}

const { state, voted, applied, members } = logContract.facts;

const logs = skippingRepeats(
  byMount<LogFact, Turn>([state, voted, applied, members], logNearMisses, () => {
    const prefixes = new Prefixes();
    const mirrorOf = perMachine(() => new LogMirror(prefixes));
    return (facts, host) => {
      const last = lastOfType(facts, 'state');
      if (last === undefined) return { facts, replica: undefined };
      const log = mirrorOf(host);
      log.update(last.entries, last.snapshot);
      const { term, isLeader, commitIndex, votedFor } = last;
      return {
        facts,
        replica: { term, isLeader, commitIndex, votedFor, log, configuration: lastOfType(facts, 'members') },
      };
    };
  }),
);

const turn: Selector<Turn> = (observed) => observed as Turn;

const replicated: ReplicatedLog<Replica> = {
  view: select(turn, ({ replica }) => replica),
  leads: ({ isLeader }) => isLeader,
  term: ({ term }) => term,
  commitIndex: ({ commitIndex }) => commitIndex,
  log: ({ log }) => log,
};

interface Vote {
  readonly term: number;
  readonly candidate: string;
  readonly sinceUs: number;
}

/**
 * Two leaders of one term need a second vote, and that it decides the election. The vote alone is much more frequent,
 * and if a server reports whom it has voted for, it is enough that it forgets the first one.
 */
const oneVote = defineInvariant(
  'one-vote',
  'No server votes for two candidates in one term, not even after a restart.',
  turn,
  () => {
    const votesOf = perMachine(() => ({
      byTerm: new Map<number, Vote>(),
      latest: undefined as Vote | undefined,
    }));
    return ({ host, state: { facts, replica }, atUs }) => {
      const votes = votesOf(host);
      const against = (message: string, { sinceUs, ...before }: Vote, shows: Record<string, unknown>) => {
        const states = [
          { host, sinceUs, shows: before },
          { host, sinceUs: atUs, shows },
        ];
        return { message, ...shownByStates(states, { epoch: before.term }) };
      };
      for (const { term, candidate } of ofType(facts, 'voted')) {
        const before = votes.byTerm.get(term) ?? { term, candidate, sinceUs: atUs };
        votes.byTerm.set(term, before);
        if (term >= (votes.latest?.term ?? 0)) votes.latest = before;
        if (before.candidate === candidate) continue;
        const message = `in term ${term} ${host} voted for ${before.candidate}, and then for ${candidate}`;
        return against(message, before, { term, candidate });
      }
      const { latest } = votes;
      if (latest === undefined || replica?.votedFor === undefined) return undefined;
      const { term, votedFor } = replica;
      if (term > latest.term || (term === latest.term && votedFor === latest.candidate)) return undefined;
      const message = `${host} has forgotten that it voted for ${latest.candidate} in term ${latest.term}`;
      return against(message, latest, { term, votedFor });
    };
  },
  ({ facts }) => facts.some(({ type }) => type === 'voted'),
);

const safety = [
  'state-machine-safety',
  'No two servers commit different entries at an index, or have different states after applying the same ones.',
] as const;

const replaced = leaderReplaced(
  'leader-replaced',
  'A leader is followed by one of a higher term.',
  replicated,
);

export const logChecks: readonly Check[] = [
  ...[
    electionSafety('election-safety', 'At most one leader is elected in a term.', replicated),
    leaderAppendOnly(
      'leader-append-only',
      'A leader never overwrites or deletes entries of its log, it only appends.',
      replicated,
    ),
    logMatching(
      'log-matching',
      'Two logs that contain an entry with the same index and term are identical up to it.',
      replicated,
    ),
    leaderCompleteness(
      'leader-completeness',
      'An entry committed in a term is in the log of the leader of every higher term.',
      replicated,
    ),
  ].map((invariant) => fromFacts(onEachMount(invariant), logs, [state])),
  fromFacts(
    onEachMount(
      commitsAgree(...safety, replicated),
      appliedAgree(
        ...safety,
        select(turn, ({ facts }) => ofType(facts, 'applied')),
      ),
    ),
    logs,
    [state],
    [applied],
  ),
  fromFacts(onEachMount(oneVote), logs, [voted]),
  fromFacts(onSomeMount(replaced), logs, [state]),
];
