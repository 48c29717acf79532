/**
 * Leader election by majority votes: that of Raft, without a log (Ongaro & Ousterhout, *In Search of an Understandable
 * Consensus Algorithm*, extended version, 2014, §5.2).
 */

import { answerOf, callAnyServer, retryOptions } from '../building-blocks/calls.ts';
import { DurableValue, writeJson } from '../building-blocks/durable-value.ts';
import { majority } from '../building-blocks/quorum.ts';
import { withReplaced } from '../building-blocks/replaced-rules.ts';
import { count, nothing, object } from '../building-blocks/shape.ts';
import { viewKind } from '../building-blocks/view-kind.ts';
import { clientKind } from '../clients.ts';
import { logContract } from '../contracts/log.ts';
import { exceeding, limitations } from '../guarantees.ts';
import type { Host, HostId, Random } from '../host.ts';
import { duration, type OptionsOf, type OptionTable } from '../options.ts';
import type { Protocol } from '../protocol.ts';
import type { VoteView } from './vote.ts';

/** A client for leader election. See `KvClient` for the errors that methods can reject with. */
export interface ElectionClient {
  /** Asks one of the servers for the leader and its term. Resolves with `null` during an election. */
  leader(): Promise<{ readonly leader: HostId; readonly term: number } | null>;
}

/** The client kind for leader election. Use it with `sim.use` or in a workload to get an `ElectionClient`. */
export const electionClients = clientKind<ElectionClient>('election');

type ElectionWire = {
  requestVote(request: { readonly term: number }): { readonly isGranted: boolean };
  heartbeat(request: { readonly term: number }): void;
  leader(request: null): { readonly leader: HostId | null; readonly term: number };
};

/** The durable state: a server must not vote twice in a term, even after a restart. */
type Ballot = { readonly term: number; readonly votedFor: HostId | null };

interface ElectionRules {
  /** Whether a server votes for a candidate in the term of its ballot. */
  readonly grants: (ballot: Ballot, candidate: HostId, random: Random) => boolean;
  /** Whether a leader or candidate becomes a follower when it hears of another leader. */
  readonly yields: () => boolean;
}

const soundRules: ElectionRules = {
  grants: ({ votedFor }, candidate) => votedFor === null || votedFor === candidate,
  yields: () => true,
};

const electionOptions = {
  electionTimeout: duration(
    200,
    'A server that does not hear from a leader for a random time between one and two times this value starts an election.',
    { min: 2 },
  ),
  heartbeatInterval: duration(50, 'How often a leader sends heartbeats.'),
  ...retryOptions,
} as const satisfies OptionTable;

export type ElectionOptions = OptionsOf<typeof electionOptions>;

/** The state that an `election` server exposes. */
export interface ElectionView {
  readonly role: 'follower' | 'candidate' | 'leader';
  readonly term: number;
  /** The leader of this term, as far as the server knows. */
  readonly leader: HostId | null;
  /** The server's most recent vote since it booted, if any. */
  readonly voted: VoteView | null;
}

export const electionView = viewKind<ElectionView>('election');

async function electionServer(
  host: Host<ElectionWire>,
  { electionTimeout, heartbeatInterval }: ElectionOptions,
  rules: ElectionRules,
): Promise<void> {
  const { clock, random } = host;
  const others = host.peers.filter((id) => id !== host.id);
  const first: Ballot = { term: 0, votedFor: null };
  const ballot = await DurableValue.open(host.disk, 'ballot', first, writeJson);
  let role: ElectionView['role'] = 'follower';
  let leader: HostId | null = null;
  let voted: VoteView | null = null;
  let timer = clock.after(0, () => {});

  const vote = (next: Ballot): Promise<void> => {
    ballot.set(next);
    return ballot.settled();
  };
  /** Votes that become durable together are reported in any order. */
  const hasVoted = (term: number, candidate: HostId) => {
    host.report(logContract, { type: 'voted', term, candidate });
    if (voted === null || term >= voted.term) voted = { term, candidate };
  };
  const waitForLeader = () => {
    timer.cancel();
    timer = clock.after(
      electionTimeout + random.below(Math.ceil(electionTimeout), 'election timeout'),
      () => {
        void runForLeader();
      },
    );
  };
  /** A later term makes everyone a follower. */
  const enter = async (term: number) => {
    if (term <= ballot.latest.term) return;
    if (role === 'follower' || rules.yields()) {
      role = 'follower';
      leader = null;
    }
    await vote({ term, votedFor: null });
  };
  const lead = (term: number) => {
    if (role !== 'leader' || (ballot.latest.term !== term && rules.yields())) return;
    for (const other of others) host.send(other, 'heartbeat', { term: ballot.latest.term });
    clock.after(heartbeatInterval, () => lead(term));
  };
  const runForLeader = async () => {
    waitForLeader();
    if (role === 'leader') return;
    role = 'candidate';
    leader = null;
    const term = ballot.latest.term + 1;
    await vote({ term, votedFor: host.id });
    hasVoted(term, host.id);
    let votes = 0;
    const count = (isGranted: boolean) => {
      if (isGranted) votes += 1;
      if (votes < majority(host.peers.length) || role !== 'candidate' || ballot.latest.term !== term) return;
      role = 'leader';
      leader = host.id;
      host.log('leader elected', { term, votes });
      lead(term);
    };
    count(true);
    for (const other of others) {
      const answer = host.call(other, 'requestVote', { term }, { timeoutMs: electionTimeout });
      void answerOf(answer).then((given) => count(given?.isGranted === true));
    }
  };

  host.expose(() => electionView.mark({ role, term: ballot.latest.term, leader, voted }));
  // There is no log, only the election of its leader.
  host.report(logContract, () => ({
    type: 'state',
    term: ballot.latest.term,
    isLeader: role === 'leader',
    commitIndex: 0,
    entries: [],
  }));
  host.accept({ requestVote: object({ term: count }), heartbeat: object({ term: count }), leader: nothing });
  host.on('requestVote', async ({ term }, candidate) => {
    const entered = enter(term);
    if (term < ballot.latest.term || !rules.grants(ballot.latest, candidate, random))
      return { isGranted: false };
    waitForLeader();
    await Promise.all([entered, vote({ term, votedFor: candidate })]);
    hasVoted(term, candidate);
    return { isGranted: true };
  });
  host.on('heartbeat', async ({ term }, from) => {
    const entered = enter(term);
    if (term < ballot.latest.term) return;
    if (role === 'candidate') role = 'follower';
    if (role === 'follower') leader = from;
    waitForLeader();
    await entered;
  });
  host.on('leader', () => ({ leader, term: ballot.latest.term }));
  waitForLeader();
}

/** Leader election with some of its rules replaced, to show why they are needed. */
export function electionWith(replaced: Partial<ElectionRules>) {
  const rules = withReplaced(soundRules, replaced);
  return {
    name: 'election',
    about: 'Leader election by majority votes, without a log.',
    guarantee:
      'There is at most one leader in each term. A leader does not know at once that a later one has been elected, so ' +
      'others must reject what it does in its old term. Once a majority of the servers is up and connected, there will ' +
      'be a leader. Ongaro & Ousterhout, In Search of an Understandable Consensus Algorithm (extended version, 2014), ' +
      '§5.2.',
    validate: (options: ElectionOptions) =>
      exceeding(options, 'heartbeatInterval', 'electionTimeout', 'no leader could stay in office'),
    guarantees: {
      checks: ['election-safety', 'one-vote', 'votes-count', 'progress'],
      notGuaranteed: limitations.outages,
    },
    options: electionOptions,
    roles: {
      node: {
        prefix: 'n',
        count: 5,
        program: (options: ElectionOptions) => (host: Host<ElectionWire>) =>
          electionServer(host, options, rules),
      },
    },
    clients: {
      election: (
        host: Host<ElectionWire>,
        servers: readonly HostId[],
        options: ElectionOptions,
      ): ElectionClient => ({
        leader: async () => {
          const { leader, term } = await callAnyServer(host, servers, 'leader', null, options);
          return leader === null ? null : { leader, term };
        },
      }),
    },
  } satisfies Protocol;
}

/**
 * `election` provides leader election by majority votes, without a log. There is at most one leader in each term. A leader does
 * not learn at once that it has been replaced, so others must reject what it does in its old term.
 *
 * Source: Ongaro & Ousterhout, *In Search of an Understandable Consensus Algorithm* (extended version), 2014, §5.2.
 */
export const election = electionWith({});
