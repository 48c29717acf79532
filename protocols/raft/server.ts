/** A Raft server: elections, and the work of a follower. What a leader does is in `leader.ts`; decisions are in `rules.ts`. */

import { inBackground } from '../building-blocks/background.ts';
import { answerOf } from '../building-blocks/calls.ts';
import { DurableValue } from '../building-blocks/durable-value.ts';
import { isQuorum, mayCampaign } from '../building-blocks/log/configuration.ts';
import { keyValues } from '../building-blocks/log/kv.ts';
import type { Lag } from '../building-blocks/log/lag.ts';
import { LeaderWatch } from '../building-blocks/log/leader-watch.ts';
import { Replica } from '../building-blocks/log/replica.ts';
import { afterStart, type Conflict, conflictAt, noConflict } from '../building-blocks/log/replication.ts';
import { Redirection } from '../building-blocks/log/route.ts';
import { type Countdown, onSilence } from '../building-blocks/log/silence.ts';
import { IncomingSnapshot } from '../building-blocks/log/snapshot.ts';
import { Staleness } from '../building-blocks/log/staleness.ts';
import type { Service } from '../building-blocks/log/state.ts';
import { recovering } from '../building-blocks/recovering.ts';
import { logContract } from '../contracts/log.ts';
import type { Host, HostId, Program, ReplyOf, RequestOf, Sketch } from '../host.ts';
import { HeardTime } from './cluster-time.ts';
import { noVote, type Vote, type Voter } from './election.ts';
import { Leader, type LeaderContext } from './leader.ts';
import {
  type AppendReply,
  type AppendRequest,
  type InstallReply,
  type InstallRequest,
  type RaftWire,
  raftShapes,
  type VoteReply,
  type VoteRequest,
} from './messages.ts';
import type { ServerOptions } from './options.ts';
import type { Rules } from './rules.ts';
import { type RaftRole, type RaftStatus, Statistics } from './status.ts';
import { exposeView } from './view.ts';

type Request<K extends keyof RaftWire> = RequestOf<RaftWire, K>;
type Reply<K extends keyof RaftWire> = Promise<ReplyOf<RaftWire, K>>;

/** The program of a Raft server. By default it replicates a map. */
export function raftServer(
  options: ServerOptions,
  rules: Rules,
  service: Service = keyValues,
): Program<RaftWire> {
  return (host) => {
    host.accept(raftShapes(service.machine()));
    return recovering(host, () => Server.open(host, options, rules, service), {
      requestVote: (server, request, from) => server.onRequestVote(request, from),
      appendEntries: (server, request, from) => server.onAppendEntries(request, from),
      installSnapshot: (server, request, from) => server.onInstallSnapshot(request, from),
      register: (server, request) => server.onRegister(request),
      write: (server, request) => server.onWrite(request),
      read: (server, request) => server.onRead(request),
      change: (server, request) => server.onChange(request),
      successor: (server, request) => server.onSuccessor(request),
      status: (server) => server.status,
    });
  };
}

const noLags = Object.freeze({});

class Server implements LeaderContext {
  readonly host: Host<RaftWire>;
  readonly options: ServerOptions;
  readonly rules: Rules;
  readonly replica: Replica;
  role: RaftRole = 'follower';
  /** The leader of this term, as far as this server knows. */
  leaderId: HostId | null = null;
  /** Until it tries to replace the leader. */
  countdown: Countdown | undefined;
  leader: Leader | null = null;
  /** The votes in its latest election. */
  tally: Sketch['votes'] = null;
  readonly heardTime: HeardTime;
  readonly statistics = new Statistics();
  readonly #service: Service;
  readonly #vote: DurableValue<Vote>;
  readonly #redirection: Redirection<RaftWire>;
  readonly #snapshot = new IncomingSnapshot();
  readonly #staleness = new Staleness();
  readonly #leaderWatch = new LeaderWatch();
  /** `elapsed` time of the last message from a leader, or of anything else that postpones an election. */
  #quietSince: number;
  /** `elapsed` time of the last message from a leader, or of the start, since a crash must not end a leader's lease. */
  #leaseSince: number;
  /** The reply to most messages of a term. */
  #success: AppendReply = { term: 0, success: true, ...noConflict };

  private constructor(
    host: Host<RaftWire>,
    options: ServerOptions,
    rules: Rules,
    service: Service,
    vote: DurableValue<Vote>,
    replica: Replica,
  ) {
    this.host = host;
    this.options = options;
    this.rules = rules;
    this.replica = replica;
    this.#service = service;
    this.#vote = vote;
    this.#redirection = new Redirection(host, options);
    this.heardTime = new HeardTime(host.clock);
    this.#quietSince = host.clock.elapsed();
    this.#leaseSince = this.#quietSince;
    exposeView(this);
    host.onStop(() => this.#stop());
    this.#awaitElection();
  }

  static async open(
    host: Host<RaftWire>,
    options: ServerOptions,
    rules: Rules,
    service: Service,
  ): Promise<Server> {
    const { clock, disk, peers } = host;
    const vote = await DurableValue.open(disk, 'vote', noVote, rules.persistVote);
    const onError = (error: unknown) => inBackground(clock, Promise.reject(error));
    const replica = await Replica.open(disk, peers, service, options, rules, onError);
    return new Server(host, options, rules, service, vote, replica);
  }

  get #term(): number {
    return this.#vote.latest.term;
  }

  get isTermDurable(): boolean {
    return this.durableVote.term === this.#term;
  }

  get durableVote(): Vote {
    return this.#vote.durable;
  }

  get lags(): Readonly<Record<HostId, Lag>> {
    return this.leader?.lags ?? noLags;
  }

  get status(): RaftStatus {
    const { role, leaderId: leader, replica, lags, statistics } = this;
    const { commitIndex, log, configuration } = replica;
    const ends = { commitIndex, lastIndex: log.lastIndex };
    const members = configuration.voters;
    return { role, term: this.#term, leader, members, ...ends, lags, statistics: { ...statistics } };
  }

  // Elections

  #awaitElection(): void {
    const { clock, random } = this.host;
    const { electionTimeout } = this.options;
    const timeoutMs =
      electionTimeout + random.below(Math.ceil(electionTimeout * 1000), 'election timeout') / 1000;
    const heardAt = () => (this.role === 'leader' ? clock.elapsed() : this.#quietSince);
    this.countdown = onSilence(clock, timeoutMs, heardAt, () => {
      this.#quietSince = clock.elapsed();
      this.#awaitElection();
      inBackground(clock, this.#campaign());
    });
  }

  /** Asks whether this server could win, and then for votes. Gives up if another server gets ahead. */
  async #campaign(): Promise<void> {
    const { host, replica, rules } = this;
    // Even if it may not campaign: its vote may be needed, and a leader that it no longer hears must not prevent that.
    this.leaderId = null;
    if (!mayCampaign(host.id, replica)) return;
    // With a slow disk it would never finish an election, and its requests would keep the others from starting theirs.
    if (this.role === 'candidate' && !this.#vote.isSettled) return;
    const term = this.#term + 1;
    if (rules.asksFirst(this.options) && !(await this.#poll(this.#voteRequest(term, true)))) return;
    if (this.#term !== term - 1 || this.leaderId !== null || this.role === 'leader') return;
    this.role = 'candidate';
    host.log('election started', { term });
    this.#promise({ term, votedFor: host.id });
    const isCandidate = () => this.role === 'candidate' && this.#term === term;
    // The others save their votes at the same time as this server. It must not lead before its own is durable: after a crash, it
    // could win the same term again, with other entries.
    const [isElected] = await Promise.all([
      this.#poll(this.#voteRequest(term, false)),
      this.#vote.settled().then(() => {
        if (isCandidate()) host.report(logContract, { type: 'voted', term, candidate: host.id });
      }),
    ]);
    if (!isElected || !isCandidate()) return;
    this.role = 'leader';
    this.leaderId = host.id;
    const leader = new Leader(this, term);
    this.leader = leader;
    host.log('leader elected', { term });
    this.statistics.elections++;
    this.#leaderWatch.heard(term, host.id);
    leader.begin();
    this.#service.led?.(() => this.leader === leader);
  }

  #voteRequest(term: number, preVote: boolean): VoteRequest {
    const { lastIndex, lastTerm } = this.replica.log;
    return { term, lastIndex, lastTerm, preVote };
  }

  /** Resolves to whether a quorum grants its votes, including this server's. */
  #poll(request: VoteRequest): Promise<boolean> {
    const { host, options, replica } = this;
    const { configuration } = replica;
    const tally = { voters: configuration.voters, granted: [host.id], refused: [] as HostId[] };
    if (!request.preVote) this.tally = tally;
    // A candidate that its latest configuration excludes does not count its own vote (thesis §4.2.2).
    const hasWon = () => isQuorum(configuration, (voter) => tally.granted.includes(voter));
    // Every vote counts until the next election, which starts at most this much later.
    const callOptions = { timeoutMs: 2 * options.electionTimeout };
    return new Promise((resolve, reject) => {
      const ask = async (voter: HostId) => {
        const reply = await answerOf(host.call(voter, 'requestVote', request, callOptions));
        if (reply === undefined) return;
        this.onTerm(reply.term);
        tally[reply.granted ? 'granted' : 'refused'].push(voter);
        if (hasWon()) resolve(true);
      };
      if (hasWon()) resolve(true);
      const others = configuration.voters.filter((voter) => voter !== host.id);
      Promise.all(others.map(ask)).then(() => resolve(false), reject);
    });
  }

  async onRequestVote(request: VoteRequest, from: HostId): Promise<VoteReply> {
    const { host, replica, rules, options } = this;
    const { clock } = host;
    const hearsLeader =
      this.leaderId !== null && clock.elapsed() - this.#quietSince < options.electionTimeout;
    // A leader may rely on this even if this server has since learnt of a later term.
    const isBoundByLease =
      options.reads === 'leased' && clock.elapsed() - this.#leaseSince < options.electionTimeout;
    const voter: Voter = {
      log: replica.log,
      ...this.#vote.latest,
      hasLeader:
        isBoundByLease ||
        ((options.checkQuorum || request.preVote) && (this.role === 'leader' || hearsLeader)),
    };
    const { granted, term, votedFor } = rules.decideVote(voter, from, request);
    if (request.preVote) return { term, granted };
    if (term > this.#term) this.#enterTerm({ term, votedFor });
    else this.#promise({ term, votedFor });
    if (granted) {
      this.#quietSince = clock.elapsed();
      host.log('vote granted', { term, to: from });
    }
    await this.#vote.settled();
    const isGranted = granted && this.#term === request.term;
    if (isGranted) this.host.report(logContract, { type: 'voted', term, candidate: from });
    return { term: this.#term, granted: isGranted };
  }

  #promise(vote: Vote): void {
    const { term, votedFor } = this.#vote.latest;
    if (vote.term !== term || vote.votedFor !== votedFor) this.#vote.set(vote);
  }

  onTerm(term: number): void {
    if (term > this.#term) this.#enterTerm({ term, votedFor: null });
  }

  /** Enters a later term, in which this server is a follower (§5.1). */
  #enterTerm(vote: Vote): void {
    this.#promise(vote);
    this.#follow(null, 'later term');
    inBackground(this.host.clock, this.#vote.settled());
  }

  #follow(leaderId: HostId | null, reason: string): void {
    this.leaderId = leaderId;
    this.role = 'follower';
    const { leader } = this;
    if (leader === null) return;
    this.leader = null;
    this.#redirection.deposed();
    this.#quietSince = this.host.clock.elapsed();
    this.host.log('stepped down', { term: leader.term, reason });
    leader.end();
  }

  // Following

  async onInstallSnapshot(request: InstallRequest, from: HostId): Promise<InstallReply> {
    const { host, replica, rules } = this;
    const nothing = () => ({ term: this.#term, received: 0 });
    if (!this.#hears(from, request.term)) return nothing();
    await this.#vote.settled();
    if (request.term !== this.#term) return nothing();
    if (rules.supersedes(request, replica)) {
      const text = this.#snapshot.add(request.term, request);
      if (text.length < request.length) return { term: this.#term, received: text.length };
      replica.install(text);
      host.log('snapshot installed', { index: request.lastIndex });
    }
    // If the snapshot was not needed, the log contains all of its entries.
    replica.commitTo(request.lastIndex);
    await replica.save();
    return request.term === this.#term ? { term: request.term, received: request.length } : nothing();
  }

  onAppendEntries(request: AppendRequest, from: HostId): AppendReply | Promise<AppendReply> {
    if (!this.#hears(from, request.term)) return this.#failure(noConflict);
    if (request.timeMs !== undefined) this.heardTime.hear(request.term, request.timeMs);
    return this.#vote.isSettled ? this.#accept(request) : this.#acceptWhenSettled(request);
  }

  /**
   * A leader has sent a message; false if its term is over. Even one that will be rejected postpones the next election: a follower
   * whose log lags behind needs no other leader. With pre-votes, which it would lose, that only saves messages.
   */
  #hears(leader: HostId, term: number): boolean {
    if (term < this.#term) return false;
    this.onTerm(term);
    this.heardTime.hear(term);
    if (this.role !== 'follower' || this.leaderId !== leader) {
      this.#follow(leader, 'another leader');
      this.#leaderWatch.heard(term, leader);
    }
    this.#quietSince = this.host.clock.elapsed();
    this.#leaseSince = this.#quietSince;
    return true;
  }

  /** The log must never contain an entry of a term that a crash could undo. */
  async #acceptWhenSettled(request: AppendRequest): Promise<AppendReply> {
    await this.#vote.settled();
    return request.term === this.#term ? this.#accept(request) : this.#failure(noConflict);
  }

  #accept(request: AppendRequest): AppendReply | Promise<AppendReply> {
    const { replica, rules } = this;
    const { log } = replica;
    const { prevIndex, prevTerm, entries } = afterStart(log, request);
    const conflict = conflictAt(log, prevIndex, prevTerm);
    if (conflict !== null) return this.#failure(conflict);
    const kept = rules.keptTo(log, prevIndex, entries);
    const truncates = kept < log.lastIndex;
    if (truncates) {
      this.host.log('log truncated', { after: kept });
      replica.truncateAfter(kept);
    }
    const lastNew = prevIndex + entries.length;
    while (log.lastIndex < lastNew) replica.append(entries[log.lastIndex - prevIndex]!);
    replica.commitTo(rules.followerCommit(request.commitIndex, lastNew, log.lastIndex));
    if (lastNew <= replica.savedTo && !truncates) return this.#successOf(request.term);
    return this.#acceptWhenSaved(request.term);
  }

  async #acceptWhenSaved(term: number): Promise<AppendReply> {
    await this.replica.save();
    // Otherwise a later leader may have removed what was saved.
    return term === this.#term ? this.#successOf(term) : this.#failure(noConflict);
  }

  #successOf(term: number): AppendReply {
    if (this.#success.term !== term) this.#success = { term, success: true, ...noConflict };
    return this.#success;
  }

  #failure(conflict: Conflict): AppendReply {
    return { term: this.#term, success: false, ...conflict };
  }

  // Leading

  onAppendReply(peer: HostId, request: AppendRequest, reply: AppendReply, round: number): void {
    if (reply.term > this.#term) this.onTerm(reply.term);
    else if (this.leader !== null && this.rules.countsReply(request.term, this.leader.term)) {
      this.leader.take(peer, request, reply, round);
    }
  }

  stepDown(reason: string): void {
    this.#follow(null, reason);
  }

  onRegister(request: Request<'register'>): Reply<'register'> {
    return this.leader?.register(request) ?? this.#redirect('register', request);
  }

  onWrite(request: Request<'write'>): Reply<'write'> {
    if (this.leader === null) return this.#redirect('write', request);
    if (this.#redirection.hasRefused(request)) return Promise.resolve({ status: 'unknown' });
    this.statistics.writes++;
    return this.leader.write(request);
  }

  async onRead(request: Request<'read'>): Reply<'read'> {
    const { lastApplied, state } = this.replica;
    const { seenTo, maxAgeMs, ...strong } = request;
    const now = this.host.clock.elapsed();
    if (seenTo !== undefined && this.#staleness.includes(now - (maxAgeMs ?? Infinity), lastApplied)) {
      if (lastApplied < seenTo) return { status: 'behind' };
      this.statistics.reads++;
      return { status: 'value', value: state.machine.read(request, state.timeMs), index: lastApplied };
    }
    const value = await this.leader?.read(strong);
    if (value !== undefined) {
      this.statistics.reads++;
      return { status: 'value', value, index: this.replica.lastApplied };
    }
    if (maxAgeMs === undefined) return this.#redirect('read', request);
    // The reply of the leader is current, and says when this server will be.
    const reply = await this.#redirect('read', { ...strong, relay: true });
    const since = this.rules.currentSince(now, this.host.clock.elapsed());
    if (reply.status === 'value') this.#staleness.learn(reply.index, since);
    return reply;
  }

  async onChange(request: Request<'change'>): Reply<'change'> {
    return (await this.leader?.change(request)) ?? this.#redirect('change', request);
  }

  onSuccessor({ epoch }: Request<'successor'>): Reply<'successor'> {
    return this.#leaderWatch.after(epoch, this.host.clock, this.options.attemptTimeout / 2);
  }

  #redirect<K extends 'register' | 'write' | 'read' | 'change'>(kind: K, request: Request<K>) {
    return this.#redirection.reply(kind, request, this.leaderId);
  }

  async #stop(): Promise<void> {
    this.#follow(null, 'stopped');
    await this.#vote.settled();
    await this.replica.save();
  }
}
