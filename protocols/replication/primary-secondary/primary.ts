/** A server's work while it is primary: replicating the log, acknowledging writes and serving clients. */
import { inBackground } from '../../building-blocks/background.ts';
import { answerOf } from '../../building-blocks/calls.ts';
import { type ChangeReply, MemberChanges } from '../../building-blocks/log/changes.ts';
import type { WriteRequest } from '../../building-blocks/log/client.ts';
import { isRemoved } from '../../building-blocks/log/configuration.ts';
import type { Command } from '../../building-blocks/log/entry.ts';
import type { Lag } from '../../building-blocks/log/lag.ts';
import type { Replica } from '../../building-blocks/log/replica.ts';
import { committedIndex } from '../../building-blocks/log/replication.ts';
import { ClientRequests, type Unknown } from '../../building-blocks/log/requests.ts';
import type { Relayed } from '../../building-blocks/log/route.ts';
import { sendSnapshot } from '../../building-blocks/log/snapshot.ts';
import type { Registered, Written } from '../../building-blocks/log/state.ts';
import type { Value } from '../../clients.ts';
import type { Host, HostId, RequestOf } from '../../host.ts';
import type { PrimarySecondaryWire, ReplicateRequest } from './messages.ts';
import type { PrimarySecondaryOptions } from './options.ts';
import { Progress } from './progress.ts';
import { acknowledgedTo } from './quorums.ts';
import type { Rules } from './rules.ts';
import { LagAverage, type Statistics } from './statistics.ts';

/** What a primary needs from its server. */
export interface PrimaryContext {
  readonly host: Host<PrimarySecondaryWire>;
  readonly options: PrimarySecondaryOptions;
  readonly rules: Rules;
  readonly replica: Replica;
  readonly statistics: Statistics;
  /** The latest epoch that this server has promised. */
  readonly epoch: number;
  /** The current term of this server as primary, if it has one. */
  readonly primary: Primary | null;
  /** Another server has promised this epoch. */
  onEpoch(epoch: number): void;
  stepDown(reason: string): void;
}

/** How often a primary that hands over checks whether its successor has everything. */
const handoverPauseMs = 2;

/** The term of a primary, which lasts for one epoch. */
export class Primary {
  readonly epoch: number;
  readonly #context: PrimaryContext;
  readonly #requests: ClientRequests;
  /** The progress of all other members, and of a joining server. */
  readonly #secondaries = new Map<HostId, Progress>();
  readonly #changes: MemberChanges;
  readonly #callOptions: { readonly timeoutMs: number };
  readonly #sinceMs: number;
  /** How far each secondary is behind. */
  lags: Readonly<Record<HostId, Lag>> = {};
  readonly lagAverage = new LagAverage();
  /** Whether another server is about to take over, so that writes have to wait for it. */
  #isHandingOver = false;

  constructor(context: PrimaryContext, epoch: number) {
    const { host, options, replica, rules } = context;
    this.#context = context;
    this.epoch = epoch;
    this.#requests = new ClientRequests(replica, epoch, rules, {
      confirmedRound: () => this.#confirmedRound(),
      announce: () => this.#announce(),
    });
    // Long, because heartbeats repeat what was lost, and a slow link must not look like a lost message.
    this.#callOptions = { timeoutMs: 4 * options.failoverTimeout };
    this.#sinceMs = host.clock.elapsed();
    this.#changes = new MemberChanges({
      replica,
      term: epoch,
      clock: host.clock,
      mayChange: rules.mayChange,
      quickMs: options.failoverTimeout,
      roundMsMax: options.requestTimeout,
      // An asynchronous primary commits entries that it alone has.
      settledTo: () => Math.min(replica.commitIndex, this.#storedByEnough()),
      isOver: () => context.primary !== this,
      follow: () => {
        this.#followMembers();
        const { joining } = this.#changes;
        if (joining !== null) this.#send(this.#secondaries.get(joining)!);
      },
      storedTo: (server) => this.#secondaries.get(server)!.storedTo,
      confirmed: () => this.#requests.confirmed(),
      propose: (voters) => {
        host.log('members changed', { voters });
        return this.#append({ kind: 'configuration', voters });
      },
    });
    this.#followMembers();
  }

  /**
   * Appends a no-op. Entries of earlier epochs are acknowledged with it and not before, because another server might still
   * replace them, however many have stored them.
   */
  begin(): void {
    this.#context.replica.append({ term: this.epoch, command: { kind: 'noop' } });
    this.#save();
    this.#beat();
  }

  end(): void {
    this.#requests.end();
    this.#changes.end();
  }

  get secondaries(): ReadonlyMap<HostId, Pick<Progress, 'storedTo'>> {
    return this.#secondaries;
  }

  /** The greatest number of entries that a secondary lacks. */
  get lag(): number {
    const { log } = this.#context.replica;
    let lag = 0;
    for (const { storedTo } of this.#secondaries.values()) lag = Math.max(lag, log.lastIndex - storedTo);
    return lag;
  }

  /** Steps down once a secondary has stored everything. Returns false if that would take too long. */
  async handOver(successor: HostId): Promise<boolean> {
    const { host, options, replica } = this.#context;
    const deadlineMs = host.clock.elapsed() + options.failoverTimeout;
    while (this.#context.primary === this && host.clock.elapsed() < deadlineMs) {
      const missing = replica.log.lastIndex - (this.#secondaries.get(successor)?.storedTo ?? 0);
      if (missing === 0) {
        this.#context.stepDown('handed over');
        return true;
      }
      this.#isHandingOver = missing <= options.batchEntriesMax;
      await host.clock.sleep(handoverPauseMs);
    }
    this.#isHandingOver = false;
    return false;
  }

  async register(request: Relayed): Promise<Registered | Unknown> {
    if (this.#isHandingOver) return { status: 'unknown' };
    return this.#requests.once(request, () => this.#append({ kind: 'register' }));
  }

  /** Resolves when a write is acknowledged and applied. */
  async write(request: WriteRequest): Promise<Written | Unknown> {
    if (this.#isHandingOver) return { status: 'unknown' };
    const { session, seq, operation } = request;
    return this.#requests.once(request, () => this.#append({ kind: 'write', session, seq, operation }));
  }

  /** The value of a key at some moment during this call; null if the term ends first. */
  async read(key: string): Promise<{ readonly value: Value; readonly index: number } | null> {
    if (!this.#isLeased() && !(await this.#requests.confirmed())) return null;
    const { state, lastApplied } = this.#context.replica;
    return { value: state.machine.read({ key }, 0) as Value, index: lastApplied };
  }

  /** Adds or removes a server. Undefined if the term ends before the change starts. */
  change(request: RequestOf<PrimarySecondaryWire, 'change'>): Promise<ChangeReply | undefined> {
    return this.#changes.change(request);
  }

  #append<C extends Command>(command: C) {
    const outcome = this.#requests.append(command);
    if (command.kind === 'configuration') this.#followMembers();
    this.#save();
    for (const progress of this.#secondaries.values()) if (progress.isIdle) this.#send(progress);
    return outcome;
  }

  /** Sends heartbeats, and steps down if too few secondaries reply. */
  #beat(): void {
    const { host, options } = this.#context;
    if (this.#context.primary !== this) return;
    const now = host.clock.elapsed();
    const silenceMsMax = 2 * options.failoverTimeout;
    const isReplaceable = options.failover === 'automatic';
    if (isReplaceable && now - this.#sinceMs > silenceMsMax && !this.#isHeardSince(now - silenceMsMax)) {
      this.#context.stepDown('not heard');
      return;
    }
    const { log } = this.#context.replica;
    const lags = [...this.#secondaries].map(
      ([id, secondary]) =>
        [id, secondary.lag.measure(secondary.storedTo, log.lastIndex, now, this.#sinceMs)] as const,
    );
    this.lags = Object.fromEntries(lags);
    for (const [, lag] of lags) this.lagAverage.add(lag);
    this.#changes.check();
    // A secondary that has become silent may be the only one that lacks an entry.
    this.#acknowledge();
    if (this.#context.primary !== this) return;
    this.#announce();
    // Like a busy primary: late, but not so late that secondaries start a failover.
    const beats = host.buggify('late heartbeat') ? 2 : 1;
    host.clock.after(beats * options.heartbeatInterval, () => this.#beat());
  }

  /** Whether enough servers, including this one, have answered a message that was sent at `sentAt` or later. */
  #isHeardSince(sentAt: number): boolean {
    return this.#reachedByEnough(Number.POSITIVE_INFINITY, ({ heardFrom }) => heardFrom) >= sentAt;
  }

  /**
   * The largest value that enough servers have reached for no other primary to exist, in each configuration that may be in force.
   *
   * @param reachedByPrimary the value of this server
   */
  #reachedByEnough(reachedByPrimary: number, reachedBy: (secondary: Progress) => number): number {
    const { host, replica, options, rules } = this.#context;
    const reached = this.#context.rules.inForce(replica).map(({ voters }) => {
      const { confirmations } = rules.quorums(options, voters.length);
      const values = this.#others(voters).map(reachedBy);
      return acknowledgedTo(
        reachedByPrimary,
        values,
        voters.includes(host.id) ? confirmations - 1 : confirmations,
      );
    });
    return Math.min(...reached);
  }

  #others(voters: readonly HostId[]): Progress[] {
    return voters.flatMap((id) => this.#secondaries.get(id) ?? []);
  }

  /** Replicates to the members of every configuration that may be in force, and to a joining server. */
  #followMembers(): void {
    const { host, replica } = this.#context;
    const members = new Set(this.#context.rules.inForce(replica).flatMap(({ voters }) => voters));
    const { joining } = this.#changes;
    if (joining !== null) members.add(joining);
    members.delete(host.id);
    for (const id of this.#secondaries.keys()) if (!members.has(id)) this.#secondaries.delete(id);
    for (const id of members) {
      if (!this.#secondaries.has(id)) this.#secondaries.set(id, new Progress(id, replica.log.lastIndex + 1));
    }
  }

  // Replication

  #announce(): void {
    for (const progress of this.#secondaries.values()) this.#send(progress);
  }

  /** Sends the entries that a secondary may lack. If the log does not have them, sends a snapshot and a heartbeat. */
  #send(progress: Progress): void {
    const { host, replica, options } = this.#context;
    const { log, commitIndex } = replica;
    const lacksSnapshot = progress.lacksSnapshot(log);
    if (lacksSnapshot && progress.incarnation !== null) {
      inBackground(host.clock, this.#sendSnapshot(progress, progress.incarnation));
    }
    const nextIndex = lacksSnapshot ? log.firstIndex : progress.nextIndex;
    const prevIndex = nextIndex - 1;
    const entriesMax = host.buggify('batch of one') ? 1 : options.batchEntriesMax;
    const entries = lacksSnapshot ? [] : log.slice(nextIndex, entriesMax, options.batchCharactersMax);
    const request = { epoch: this.epoch, prevIndex, prevTerm: log.termAt(prevIndex), entries, commitIndex };
    inBackground(host.clock, this.#exchange(progress, request));
  }

  async #exchange(progress: Progress, request: ReplicateRequest): Promise<void> {
    const { host, statistics } = this.#context;
    const { round } = this.#requests;
    const sentAt = host.clock.elapsed();
    if (request.entries.length > 0) progress.sentTo = request.prevIndex + request.entries.length;
    const reply = await answerOf(host.call(progress.id, 'replicate', request, this.#callOptions));
    this.#count(reply);
    if (reply === undefined || !this.#isStillPrimary(reply.epoch)) return;
    const before = progress.storedTo;
    const { log } = this.#context.replica;
    if (progress.answered(request, reply, log, host.clock.elapsed(), sentAt, round)) {
      // While a snapshot is being sent, the difference is known.
      if (!progress.installing) {
        statistics.conflicts++;
        this.#send(progress);
      }
    } else if (progress.storedTo > before) {
      this.#stored(progress);
    }
    this.#changes.check();
    this.#requests.serveReads();
  }

  async #sendSnapshot(progress: Progress, incarnation: number): Promise<void> {
    if (progress.installing) return;
    progress.installing = true;
    const { host, options, replica } = this.#context;
    // Its own snapshot has entries that a failover has lost. One that ends before them would not replace it.
    if (progress.storedTo >= replica.snapshot.lastIndex) replica.takeSnapshot();
    const { snapshot } = replica;
    const isStored = await sendSnapshot(snapshot, options.batchCharactersMax, async (part) => {
      // If the secondary was dropped and is added again, two transfers would keep making each other start over.
      if (this.#secondaries.get(progress.id) !== progress) return null;
      const request = { ...part, epoch: this.epoch, incarnation };
      const send = (timeoutMs: number) => answerOf(host.call(progress.id, 'install', request, { timeoutMs }));
      // Unlike entries, a lost part is not sent again with the next heartbeat.
      const reply = (await send(options.failoverTimeout)) ?? (await send(this.#callOptions.timeoutMs));
      this.#count(reply);
      return reply === undefined || !this.#isStillPrimary(reply.epoch) ? null : reply.received;
    });
    progress.installing = false;
    if (!isStored) return;
    progress.installed(snapshot.lastIndex, host.clock.elapsed());
    this.#stored(progress);
    this.#requests.serveReads();
  }

  #count(reply: object | undefined): void {
    const { statistics } = this.#context;
    if (reply === undefined) statistics.replicationsFailed++;
    else statistics.replicationsSucceeded++;
  }

  /** Whether this term continues, given that another server has promised `epoch`. */
  #isStillPrimary(epoch: number): boolean {
    if (this.#context.primary === this && this.#context.rules.isStale(this.epoch, epoch)) {
      this.#context.onEpoch(epoch);
    }
    return this.#context.primary === this;
  }

  /** A secondary has stored more entries. */
  #stored(progress: Progress): void {
    this.#acknowledge();
    const { lastIndex } = this.#context.replica.log;
    if (progress.isIdle && progress.nextIndex <= lastIndex) this.#send(progress);
  }

  /** Stores the log while it is being sent; the primary's own copy counts once it is durable. */
  #save(): void {
    const { host, replica } = this.#context;
    const saved = replica.save().then(() => {
      if (this.#context.primary !== this) return;
      this.#acknowledge();
      this.#requests.serveReads();
    });
    inBackground(host.clock, saved);
  }

  #storedByEnough(): number {
    return this.#reachedByEnough(this.#context.replica.savedTo, ({ storedTo }) => storedTo);
  }

  /**
   * Acknowledges what enough members have stored. While a configuration is not committed, a failover may start from the one before,
   * so entries must also be where such a failover finds them.
   */
  #acknowledge(): void {
    const { host, replica, options, rules } = this.#context;
    const { voters } = replica.configuration;
    const others = this.#others(voters);
    const { acknowledgements, confirmations } = rules.quorums(options, voters.length);
    const awaited = options.mode === 'in-sync' ? this.#inSync(others) : others;
    const stored = awaited.map(({ storedTo }) => storedTo);
    // The copy of a primary that is removed does not count.
    const ownVote = voters.includes(host.id) ? 1 : 0;
    const least =
      options.mode === 'in-sync'
        ? Math.max(confirmations - ownVote, stored.length)
        : acknowledgements + 1 - ownVote;
    let reached = acknowledgedTo(replica.savedTo, stored, least);
    const isChanging = replica.configuration.index > replica.commitIndex;
    if (isChanging) {
      reached = Math.min(reached, this.#storedByEnough());
    }
    this.#requests.commitTo(committedIndex(replica.commitIndex, reached, replica.log, this.epoch));
    if (isChanging && replica.configuration.index <= replica.commitIndex) this.#followMembers();
    // As in Raft, a primary that is removed remains primary until that is committed (thesis §4.2.2).
    const isSettled = replica.log.termAt(replica.commitIndex) === this.epoch;
    if (isSettled && isRemoved(host.id, replica) && this.#context.primary === this)
      this.#context.stepDown('removed');
  }

  /** The secondaries that a primary waits for in the mode `in-sync`: not those that are silent, or are still catching up. */
  #inSync(secondaries: readonly Progress[]): Progress[] {
    const { host, replica, options } = this.#context;
    const since = host.clock.elapsed() - options.failoverTimeout;
    if (this.#sinceMs > since) return [...secondaries];
    return secondaries.filter(
      ({ heardFrom, storedTo }) => heardFrom >= since && storedTo >= replica.commitIndex,
    );
  }

  // Reads

  /** Whether there can be no other primary yet, and this one knows what earlier primaries acknowledged. */
  #isLeased(): boolean {
    const { options, replica, rules } = this.#context;
    const { commitIndex, log } = replica;
    if (options.reads !== 'leased') return false;
    if (rules.readIndex(commitIndex, log.termAt(commitIndex), this.epoch) === null) return false;
    return this.#isHeardSince(this.#leaseStart());
  }

  /** Replies to messages that were sent at this time or later count for the lease. */
  #leaseStart(): number {
    const { host, options, rules } = this.#context;
    return host.clock.elapsed() - rules.leaseMs(options.failoverTimeout, options.driftPpm);
  }

  /** The secondaries on which its lease relies; null if it has no lease. */
  get leasedFrom(): HostId[] | null {
    if (!this.#isLeased()) return null;
    const start = this.#leaseStart();
    return [...this.#secondaries.values()].filter(({ heardFrom }) => heardFrom >= start).map(({ id }) => id);
  }

  /** The latest round of messages to which enough servers, including this one, have replied. */
  #confirmedRound(): number {
    return this.#reachedByEnough(this.#requests.round, ({ confirmedRound }) => confirmedRound);
  }
}
