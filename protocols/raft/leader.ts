/** A server's work while it leads: replicating the log, committing entries and serving clients (§5.3, §8; thesis §6). */
import { inBackground } from '../building-blocks/background.ts';
import { answerOf } from '../building-blocks/calls.ts';
import { type ChangeReply, MemberChanges } from '../building-blocks/log/changes.ts';
import type { WriteRequest } from '../building-blocks/log/client.ts';
import { isQuorum, isRemoved, reachedByQuorum } from '../building-blocks/log/configuration.ts';
import type { Command, Entry, Query } from '../building-blocks/log/entry.ts';
import type { Lag } from '../building-blocks/log/lag.ts';
import type { Replica } from '../building-blocks/log/replica.ts';
import { backUpTo } from '../building-blocks/log/replication.ts';
import { ClientRequests } from '../building-blocks/log/requests.ts';
import type { Relayed } from '../building-blocks/log/route.ts';
import { sendSnapshot } from '../building-blocks/log/snapshot.ts';
import { WaitingQueries } from '../building-blocks/log/waiting.ts';
import type { Host, HostId, Message, RequestOf } from '../host.ts';
import { ClusterClock, type HeardTime, lastTimeMs } from './cluster-time.ts';
import type { AppendReply, AppendRequest, RaftWire } from './messages.ts';
import type { ServerOptions } from './options.ts';
import { Progress } from './progress.ts';
import type { Rules } from './rules.ts';

/** What a leader needs from its server. */
export interface LeaderContext {
  readonly host: Host<RaftWire>;
  readonly options: ServerOptions;
  readonly rules: Rules;
  readonly replica: Replica;
  readonly heardTime: HeardTime;
  /** The current leadership of this server, if it has one. */
  readonly leader: Leader | null;
  /** A reply arrived to a request of this server, perhaps from an earlier term. */
  onAppendReply(peer: HostId, request: AppendRequest, reply: AppendReply, round: number): void;
  /** Another server is in this term. */
  onTerm(term: number): void;
  stepDown(reason: string): void;
}

const noEntries: readonly Entry[] = Object.freeze([]);

/** The leadership of one term. */
export class Leader {
  readonly term: number;
  /** The progress of all other members, and of a joining server. */
  readonly followers = new Map<HostId, Progress>();
  /** How far each of them is behind. */
  lags: Readonly<Record<HostId, Lag>> = {};
  readonly #context: LeaderContext;
  readonly #sinceMs: number;
  readonly #requests: ClientRequests;
  readonly #waiting: WaitingQueries;
  readonly #callOptions: { readonly timeoutMs: number };
  readonly #changes: MemberChanges;
  /** Null if the state machine does not need the time. */
  readonly #time: ClusterClock | null;
  /** The index of the last entry that only advanced the time. */
  #timeIndex = 0;
  /** The last message without entries; most heartbeats are equal to the one before. */
  #heartbeat: AppendRequest | null = null;

  constructor(context: LeaderContext, term: number) {
    const { host, options, replica, rules } = context;
    this.#context = context;
    this.term = term;
    this.#sinceMs = host.clock.elapsed();
    // Long, because heartbeats notice a lost message earlier, and a slow link must not look like one.
    this.#callOptions = { timeoutMs: 4 * options.electionTimeout };
    this.#requests = new ClientRequests(replica, term, rules, {
      confirmedRound: () => this.#confirmedRound(),
      announce: () => this.#announce(),
    });
    this.#changes = new MemberChanges({
      replica,
      term,
      clock: host.clock,
      mayChange: rules.mayChange,
      quickMs: options.electionTimeout,
      roundMsMax: options.requestTimeout,
      settledTo: () => replica.commitIndex,
      isOver: () => context.leader !== this,
      follow: () => {
        this.#followConfiguration();
        const { joining } = this.#changes;
        if (joining !== null) this.#send(this.followers.get(joining)!);
      },
      storedTo: (server) => this.followers.get(server)!.matchIndex,
      confirmed: () => this.#requests.confirmed(),
      propose: (voters, learners) => {
        const members = { voters, ...(learners !== undefined && { learners }) };
        host.log('configuration changed', members);
        return this.propose({ kind: 'configuration', ...members });
      },
    });
    this.#waiting = new WaitingQueries(host.clock);
    this.#time =
      replica.state.machine.time === undefined
        ? null
        : new ClusterClock(
            host.clock,
            Math.max(lastTimeMs(replica), context.heardTime.now()),
            rules.clusterTime,
          );
    this.#followConfiguration();
  }

  get reads(): { readonly round: number } {
    return this.#requests;
  }

  /** Appends a no-op, which lets the leader commit all earlier entries (§8), and announces the leader. */
  begin(): void {
    this.#context.replica.append({ term: this.term, command: { kind: 'noop' } });
    this.#save();
    this.#beat();
  }

  end(): void {
    if (this.#time !== null) this.#context.heardTime.hear(this.term, this.#time.now());
    this.#requests.end();
    this.#waiting.end();
    this.#changes.end();
  }

  /** Appends a command to the log. Resolves when it is applied, or to `unknown` if this leadership ends first. */
  propose<C extends Command>(command: C) {
    const outcome = this.#requests.append(command);
    if (command.kind === 'configuration') this.#followConfiguration();
    this.#save();
    for (const progress of this.followers.values()) this.#replicate(progress);
    return outcome;
  }

  register(request: Relayed) {
    return this.#requests.once(request, () => this.propose({ kind: 'register' }));
  }

  write(request: WriteRequest) {
    const { session, seq, operation } = request;
    const command = { kind: 'write', session, seq, operation } as const;
    return this.#requests.once(request, () =>
      this.propose(this.#time === null ? command : Object.assign(command, { at: this.#time.now() })),
    );
  }

  /** The reply of the state machine at some moment during this call; undefined if the leadership ends first. */
  async read(query: Query): Promise<Message | undefined> {
    if (!this.isLeased && !(await this.#requests.confirmed())) return undefined;
    const { machine } = this.#context.replica.state;
    const waitMs = machine.waitMs?.(query) ?? 0;
    if (waitMs > 0) await this.#waiting.wait(query, waitMs);
    return machine.read(query, this.#time?.now() ?? 0);
  }

  /** Undefined if the leadership ends before the change starts. */
  change(request: RequestOf<RaftWire, 'change'>): Promise<ChangeReply | undefined> {
    return this.#changes.change(request);
  }

  /** Takes in a follower's reply to a request that was sent in `round`. */
  take(peer: HostId, request: AppendRequest, reply: AppendReply, round: number): void {
    const { host, replica, rules } = this.#context;
    const progress = this.followers.get(peer);
    if (progress === undefined) return;
    if (request.term === this.term && round > progress.confirmedRound) progress.confirmedRound = round;
    if (reply.success) {
      this.#accepted(progress, request.prevIndex + request.entries.length);
      return;
    }
    progress.rejected(request.prevIndex, backUpTo(replica.log, reply));
    if (rules.needsSnapshot(replica.log, progress.nextIndex)) {
      inBackground(host.clock, this.#sendSnapshot(progress));
    }
    this.#proceed(progress);
  }

  /** A follower has stored the log up to `index`. */
  #accepted(progress: Progress, index: number): void {
    progress.accepted(index);
    if (progress.matchIndex > this.#context.replica.commitIndex) this.#commit();
    if (this.#context.leader === this) this.#proceed(progress);
  }

  #proceed(progress: Progress): void {
    this.#changes.check();
    this.#requests.serveReads();
    this.#replicate(progress);
  }

  /** Sends heartbeats, and steps down if a quorum does not reply any more. */
  #beat(): void {
    const { host, options, replica, rules } = this.#context;
    if (this.#context.leader !== this) return;
    const since = host.clock.elapsed() - 2 * options.electionTimeout;
    const heardFrom = (voter: HostId) => voter === host.id || this.followers.get(voter)!.heardAt >= since;
    if (options.checkQuorum && !rules.staysLeader(replica.configuration, heardFrom)) {
      this.#context.stepDown('no quorum');
      return;
    }
    this.#measureLags();
    this.#changes.check();
    this.#advanceTime();
    this.#announce();
    // Like a busy leader: late, but not so late that followers start an election.
    const beats = host.buggify('late heartbeat') ? 2 : 1;
    // With longer intervals, followers would start elections although all is well.
    const interval = Math.min(options.heartbeatInterval, options.electionTimeout / 3);
    host.clock.after(beats * interval, () => this.#beat());
  }

  #measureLags(): void {
    const now = this.#context.host.clock.elapsed();
    const { lastIndex } = this.#context.replica.log;
    const lags: Record<HostId, Lag> = {};
    for (const { id, lag, matchIndex } of this.followers.values()) {
      lags[id] = lag.measure(matchIndex, lastIndex, now, this.#sinceMs);
    }
    this.lags = lags;
  }

  /** Appends the time to the log if something in the state machine has expired. */
  #advanceTime(): void {
    const { state, lastApplied, log } = this.#context.replica;
    const dueMs = state.machine.time?.dueMs ?? null;
    if (this.#time === null || dueMs === null || this.#timeIndex > lastApplied) return;
    const at = this.#time.now();
    if (at < dueMs) return;
    void this.propose({ kind: 'time', at });
    this.#timeIndex = log.lastIndex;
  }

  // Replication

  #announce(): void {
    for (const progress of this.followers.values()) this.#send(progress);
  }

  /** Sends all entries that a follower lacks, as far as they may be sent ahead of replies. */
  #replicate(progress: Progress): void {
    while (this.#maySendEntries(progress)) this.#send(progress);
  }

  #maySendEntries(progress: Progress): boolean {
    const { replica, rules, options } = this.#context;
    const { nextIndex } = progress;
    return (
      nextIndex <= replica.log.lastIndex &&
      progress.mayCarry(options.inflightMax) &&
      !rules.needsSnapshot(replica.log, nextIndex)
    );
  }

  /** Sends one message, with entries if possible. */
  #send(progress: Progress): void {
    const { host, replica, options } = this.#context;
    const { log } = replica;
    // A follower that needs earlier entries must reject the start of the log before it is sent a snapshot: it may have them.
    const prevIndex = Math.max(progress.nextIndex, log.firstIndex) - 1;
    if (!this.#maySendEntries(progress)) {
      inBackground(host.clock, this.#exchange(progress, this.#heartbeatAfter(prevIndex)));
      return;
    }
    const entriesMax = host.buggify('batch of one') ? 1 : options.batchEntriesMax;
    const entries = log.slice(progress.nextIndex, entriesMax, options.batchCharactersMax);
    progress.sent(prevIndex + entries.length);
    inBackground(host.clock, this.#exchange(progress, this.#requestAfter(prevIndex, entries)));
  }

  async #exchange(progress: Progress, request: AppendRequest): Promise<void> {
    const { flight } = progress;
    const { round } = this.#requests;
    const carries = request.entries.length > 0;
    const { host } = this.#context;
    const sentAt = host.clock.elapsed();
    const reply = await answerOf(host.call(progress.id, 'appendEntries', request, this.#callOptions));
    if (reply === undefined) {
      // The next heartbeat sends the entries again, so that an unreachable follower costs little.
      if (carries) progress.lost(flight, request.prevIndex);
      return;
    }
    if (carries) progress.landed(flight);
    // Not when the reply arrived: a leader whose links take too long must step down, too.
    if (sentAt > progress.answeredFrom) progress.answeredFrom = sentAt;
    this.#context.onAppendReply(progress.id, request, reply, round);
  }

  /** Sends the latest snapshot to a follower that needs entries which the log no longer has (§7). */
  async #sendSnapshot(progress: Progress): Promise<void> {
    if (progress.installing) return;
    progress.installing = true;
    const { host, options, replica } = this.#context;
    const { snapshot } = replica;
    const isStored = await sendSnapshot(snapshot, options.batchCharactersMax, async (part) => {
      // If the follower was dropped and is added again, two transfers would keep making each other start over.
      if (this.followers.get(progress.id) !== progress) return null;
      const request = { ...part, term: this.term };
      const reply = await answerOf(host.call(progress.id, 'installSnapshot', request, this.#callOptions));
      if (reply === undefined) return null;
      this.#context.onTerm(reply.term);
      return this.#context.leader === this ? reply.received : null;
    });
    progress.installing = false;
    if (isStored) this.#accepted(progress, snapshot.lastIndex);
  }

  #heartbeatAfter(prevIndex: number): AppendRequest {
    const last = this.#time === null ? this.#heartbeat : null;
    const { commitIndex } = this.#context.replica;
    if (last?.prevIndex === prevIndex && last.commitIndex === commitIndex) return last;
    this.#heartbeat = this.#requestAfter(prevIndex, noEntries);
    return this.#heartbeat;
  }

  #requestAfter(prevIndex: number, entries: readonly Entry[]): AppendRequest {
    const { log, commitIndex } = this.#context.replica;
    const request = { term: this.term, prevIndex, prevTerm: log.termAt(prevIndex), entries, commitIndex };
    return this.#time === null ? request : Object.assign(request, { timeMs: this.#time.now() });
  }

  /** Stores the log while it is being sent; the leader's own copy counts once it is durable (thesis §10.2.1). */
  #save(): void {
    const { host, replica } = this.#context;
    const saved = replica.save().then(() => {
      if (this.#context.leader !== this) return;
      this.#commit();
      this.#requests.serveReads();
    });
    inBackground(host.clock, saved);
  }

  #commit(): void {
    const { host, rules, replica } = this.#context;
    const replicated = rules.storedByQuorum(replica.configuration, (voter) =>
      voter === host.id ? replica.savedTo : this.followers.get(voter)!.matchIndex,
    );
    this.#requests.commitTo(rules.committedIndex(replica.commitIndex, replicated, replica.log, this.term));
    this.#waiting.changed(replica.state.machine);
    // A leader that is removed keeps leading until that is committed (thesis §4.2.2).
    if (isRemoved(host.id, replica) && this.#context.leader === this) this.#context.stepDown('removed');
  }

  /** The latest round of messages to which a quorum, including this server, has replied. */
  #confirmedRound(): number {
    const { host, replica } = this.#context;
    return reachedByQuorum(replica.configuration, (voter) =>
      voter === host.id ? this.#requests.round : this.followers.get(voter)!.confirmedRound,
    );
  }

  /** Whether there can be no other leader yet, and this one knows what earlier leaders have committed (thesis §6.4.1). */
  get isLeased(): boolean {
    const { host, options, replica, rules } = this.#context;
    if (options.reads !== 'leased') return false;
    const { commitIndex, configuration, log } = replica;
    if (rules.readIndex(commitIndex, log.termAt(commitIndex), this.term) === null) return false;
    const since = host.clock.elapsed() - rules.leaseMs(options.electionTimeout, options.driftPpm ?? 0);
    return isQuorum(
      configuration,
      (voter) => voter === host.id || this.followers.get(voter)!.answeredFrom > since,
    );
  }

  // Membership

  /** Replicates to all other members and to a joining server. */
  #followConfiguration(): void {
    const { host, replica } = this.#context;
    const { voters, learners = [] } = replica.configuration;
    const members = new Set([...voters, ...learners]);
    const { joining } = this.#changes;
    if (joining !== null) members.add(joining);
    members.delete(host.id);
    const now = host.clock.elapsed();
    for (const id of this.followers.keys()) if (!members.has(id)) this.followers.delete(id);
    for (const id of members) {
      if (!this.followers.has(id)) this.followers.set(id, new Progress(id, replica.log.lastIndex + 1, now));
    }
  }
}
