/**
 * A replica of PBFT (Castro & Liskov, *Practical Byzantine Fault Tolerance*, OSDI 1999; *Practical Byzantine Fault Tolerance and
 * Proactive Recovery*, ACM TOCS 20(4), 2002, §4). Section numbers are those of the second paper.
 */

import { inBackground } from '../building-blocks/background.ts';
import { answerOf } from '../building-blocks/calls.ts';
import { parseSnapshot, type Snapshot } from '../building-blocks/log/snapshot.ts';
import type { Service } from '../building-blocks/log/state.ts';
import { recovering } from '../building-blocks/recovering.ts';
import { logContract } from '../contracts/log.ts';
import { type Host, type HostId, Refused } from '../host.ts';
import { Execution, requestText } from './execution.ts';
import {
  type Answer,
  type PbftStatus,
  type PbftWire,
  type Status,
  shapesFor,
  type Vote,
} from './messages.ts';
import type { Plan } from './new-view.ts';
import type { PbftOptions } from './options.ts';
import { Pending } from './pending.ts';
import { faultsOf, reachedBy } from './quorums.ts';
import type { Rules } from './rules.ts';
import { Store } from './store.ts';
import type { PbftView } from './view.ts';
import { pbftView } from './view.ts';
import { Views } from './views.ts';

/** The agreement on one number in the current view. */
interface Slot {
  /** What the primary proposed. */
  offered?: string;
  /** What this replica accepted, or proposed itself. */
  accepted?: string;
  isPrepared: boolean;
  /** The proposal counts as the vote of the primary. */
  readonly prepares: Map<HostId, string>;
  readonly commits: Map<HostId, string>;
}

class Replica {
  readonly views: Views;
  readonly #host: Host<PbftWire>;
  readonly #options: PbftOptions;
  readonly #rules: Rules;
  readonly #store: Store;
  readonly #execution: Execution;
  readonly #pending: Pending;
  readonly #others: readonly HostId[];
  /** The most faulty replicas. */
  readonly #faults: number;
  readonly #quorum: number;
  /** How far requests in progress are from the last stable checkpoint, at most. */
  readonly #window: number;
  readonly #slots = new Map<number, Slot>();
  /** The latest status of each other replica. */
  readonly #statuses = new Map<HostId, Status>();
  /** The last number that the primary has assigned. */
  #assigned = 0;
  /** The latest checkpoint that is durable. */
  #checkpoint: number;
  /** The checkpoint from which the view started, which this replica may lack. */
  #start = 0;
  /** When a quorum had reached the view; infinite before. */
  #viewSinceMs = Number.POSITIVE_INFINITY;
  #viewTimeoutMs: number;
  #executedBefore = 0;
  readonly #statistics = { executed: 0, viewChanges: 0 };

  constructor(host: Host<PbftWire>, store: Store, service: Service, options: PbftOptions, rules: Rules) {
    const size = host.peers.length;
    const { checkpointInterval, sessionsMax } = options;
    this.#host = host;
    this.#options = options;
    this.#rules = rules;
    this.#store = store;
    this.#pending = new Pending(host.clock);
    this.#others = host.peers.filter((id) => id !== host.id);
    this.#faults = faultsOf(size);
    this.#quorum = rules.quorumOf(size);
    // Replicas learn at different times that a checkpoint is stable, so they accept more than a primary assigns.
    this.#window = 4 * checkpointInterval;
    this.views = new Views(host, store, rules, this.#window, (plan) => this.#begin(plan));
    if (this.views.isActive) this.#viewSinceMs = host.clock.elapsed();
    this.#viewTimeoutMs = options.viewTimeout;
    const fail = (error: unknown) => inBackground(host.clock, Promise.reject(error));
    this.#execution = new Execution(service, sessionsMax, 2 * checkpointInterval, rules, fail);
    const [checkpoint, saved] = [...store.checkpoints].at(-1)!;
    if (saved !== '') this.#execution.restore(saved);
    this.#checkpoint = checkpoint;
    this.#resume();
    host.expose(() => this.#view);
    host.report(logContract, () => {
      const { log, state, last } = this.#execution;
      return { type: 'applied', index: last, value: `${log.prefixHashAt(last)} ${state.hash}` };
    });
    this.#tick();
  }

  get #view(): PbftView {
    const { current: view, isActive, isLed } = this.views;
    const { log, state, last } = this.#execution;
    const role = isActive && isLed ? 'primary' : 'backup';
    const { stable } = this.#store;
    const statistics = this.#statistics;
    return pbftView.mark({
      role,
      view,
      isActive,
      executed: last,
      stable,
      stateHash: state.hash,
      statistics,
      log,
    });
  }

  get report(): PbftStatus {
    const { current: view, isActive } = this.views;
    return { view, isActive, executed: this.#execution.last, statistics: { ...this.#statistics } };
  }

  // Clients

  request({ id, command }: Parameters<PbftWire['request']>[0], client: HostId): Promise<Answer> | Answer {
    if (command.kind === 'write' && !command.session.endsWith(` ${client}`)) {
      throw new Refused('this session belongs to another client');
    }
    const request = requestText(client, id, command);
    const answer = this.#execution.answerTo(request);
    if (answer !== undefined) return answer;
    const later = this.#pending.wait(request);
    this.#propose();
    // A proposal may have come before the request.
    for (const [sequence, { offered }] of this.#slots) if (offered === request) this.#advance(sequence);
    return later;
  }

  // The three phases (§4.2)

  /** The primary gives each request a number. */
  #propose(): void {
    const { stable } = this.#store;
    if (!this.views.isActive || !this.views.isLed) return;
    const inProgress = new Set([...this.#slots.values()].map(({ accepted }) => accepted));
    for (const request of this.#pending.requests) {
      if (this.#assigned >= stable + 2 * this.#options.checkpointInterval) return;
      if (inProgress.has(request)) continue;
      this.#assigned++;
      this.#accept(this.#assigned, request);
    }
  }

  prePrepare(vote: Vote, from: HostId): void {
    if (from !== this.views.primary || !this.#isCurrent(vote)) return;
    const slot = this.#slotAt(vote.sequence);
    slot.offered ??= vote.request;
    if (!slot.prepares.has(from)) slot.prepares.set(from, vote.request);
    this.#advance(vote.sequence);
  }

  vote(phase: 'prepares' | 'commits', vote: Vote, from: HostId): void {
    if (!this.#others.includes(from) || !this.#isCurrent(vote)) return;
    const votes = this.#slotAt(vote.sequence)[phase];
    if (votes.has(from)) return;
    votes.set(from, vote.request);
    this.#advance(vote.sequence);
  }

  #isCurrent({ view, sequence }: Vote): boolean {
    const { stable } = this.#store;
    const isInWindow = sequence > stable && sequence <= stable + this.#window;
    return this.views.isActive && view === this.views.current && isInWindow;
  }

  #slotAt(sequence: number): Slot {
    let slot = this.#slots.get(sequence);
    if (slot === undefined) {
      slot = { isPrepared: false, prepares: new Map(), commits: new Map() };
      this.#slots.set(sequence, slot);
    }
    return slot;
  }

  #advance(sequence: number): void {
    const slot = this.#slotAt(sequence);
    const { offered, accepted, prepares } = slot;
    if (accepted === undefined) {
      if (offered !== undefined && this.#isAuthentic(offered, slot)) this.#accept(sequence, offered);
    } else if (!slot.isPrepared && this.#rules.votesFor(prepares, accepted) >= this.#quorum) {
      slot.isPrepared = true;
      const vote = { view: this.views.current, sequence, request: accepted };
      this.#store.prepare(vote);
      this.#cast('commit', vote);
    }
    this.#execute();
  }

  /**
   * Whether a client sent the request: to this replica, or to one of f + 1 others, not all of which can be faulty.
   *
   * Requests are not signed. If only the primary has one, such as a late copy that its client no longer repeats, the backups cannot
   * tell it from a forgery. Its number then blocks all later ones until the next view.
   */
  #isAuthentic(request: string, { prepares, commits }: Slot): boolean {
    if (request === '' || this.#pending.has(request)) return true;
    if (this.#execution.answerTo(request) !== undefined) return true;
    const voters = [...prepares, ...commits].filter(([, vote]) => vote === request).map(([voter]) => voter);
    return new Set(voters).size > this.#faults;
  }

  #accept(sequence: number, request: string): void {
    const vote = { view: this.views.current, sequence, request };
    this.#slotAt(sequence).accepted = request;
    this.#store.accept(vote);
    this.#cast(this.views.isLed ? 'prePrepare' : 'prepare', vote);
  }

  /** Votes once the vote is durable. */
  #cast(kind: 'prePrepare' | 'prepare' | 'commit', vote: Vote): void {
    this.#store.afterSync(() => {
      if (!this.#isCurrent(vote)) return;
      const slot = this.#slotAt(vote.sequence);
      (kind === 'commit' ? slot.commits : slot.prepares).set(this.#host.id, vote.request);
      for (const peer of this.#others) this.#host.send(peer, kind, vote);
      this.#advance(vote.sequence);
    });
  }

  /** Executes what a quorum has committed, in the order of the numbers. */
  #execute(): void {
    for (;;) {
      const sequence = this.#execution.last + 1;
      const votes = this.#slots.get(sequence)?.commits ?? new Map<HostId, string>();
      const request = [...votes.values()].find((vote) => this.#rules.votesFor(votes, vote) >= this.#quorum);
      if (request === undefined) return;
      this.#execution.execute(request);
      this.#statistics.executed++;
      const answer = this.#execution.answerTo(request);
      if (answer !== undefined) this.#pending.resolve(request, answer);
      this.#viewTimeoutMs = this.#options.viewTimeout;
      if (sequence % this.#options.checkpointInterval === 0) this.#takeCheckpoint(sequence);
    }
  }

  // Checkpoints (§4.3)

  #takeCheckpoint(sequence: number): void {
    this.#store.checkpoint(sequence, this.#execution.save());
    this.#store.afterSync(() => {
      this.#checkpoint = Math.max(this.#checkpoint, sequence);
      this.#report();
      this.#collect();
    });
  }

  /** Discards what a quorum no longer needs. */
  #collect(): void {
    const reached = [...this.#statuses.values()].map(({ checkpoint }) => checkpoint);
    const stable = reachedBy(this.#quorum, [this.#checkpoint, ...reached]);
    if (stable > this.#store.stable && this.#store.checkpoints.has(stable)) this.#startAfter(stable);
  }

  #startAfter(stable: number): void {
    this.#store.collect(stable);
    for (const sequence of this.#slots.keys()) if (sequence <= stable) this.#slots.delete(sequence);
    this.#execution.log.compactTo(Math.min(stable, this.#execution.last));
    this.#propose();
  }

  /** Copies a checkpoint from the others, which no longer have the requests before it. */
  #fetch(sequence: number): void {
    const copies = new Map<HostId, string>();
    const needed = this.#rules.copiesOf(this.#host.peers.length);
    const timeoutMs = this.#options.attemptTimeout;
    for (const peer of this.#others) {
      const answer = answerOf(this.#host.call(peer, 'fetch', { sequence }, { timeoutMs }));
      const install = answer.then((snapshot) => {
        if (snapshot === undefined || snapshot === null || this.#execution.last >= sequence) return;
        const copy = JSON.stringify(snapshot);
        copies.set(peer, copy);
        if (this.#rules.votesFor(copies, copy) < needed) return;
        this.#execution.restore(copy);
        this.#host.log('checkpoint installed', { sequence });
        this.#store.checkpoint(sequence, copy);
        this.#startAfter(sequence);
        this.#store.afterSync(() => {
          this.#checkpoint = Math.max(this.#checkpoint, sequence);
        });
      });
      inBackground(this.#host.clock, install);
    }
  }

  fetch({ sequence }: { readonly sequence: number }): Snapshot | null {
    const saved = this.#store.checkpoints.get(sequence) ?? '';
    return saved === '' ? null : parseSnapshot(saved);
  }

  // Views (§4.5)

  #leaveFor(view: number): void {
    this.#statistics.viewChanges++;
    this.#slots.clear();
    this.#viewSinceMs = Number.POSITIVE_INFINITY;
    this.#viewTimeoutMs = Math.min(2 * this.#viewTimeoutMs, this.#options.viewTimeoutMax);
    this.views.leaveFor(view);
    this.#report();
  }

  /** A new view begins with requests of earlier ones. */
  #begin({ start, requests }: Plan): void {
    this.#start = start;
    this.#assigned = start + requests.length;
    this.#viewSinceMs = this.#host.clock.elapsed();
    for (const [index, request] of requests.entries()) {
      if (start + index + 1 > this.#store.stable) this.#accept(start + index + 1, request);
    }
    this.#store.afterSync(() => {
      this.#report();
      this.#propose();
    });
  }

  // Progress

  #tick(): void {
    const { last } = this.#execution;
    // If requests were forgotten before the view's timeout, nobody would ever ask for another primary.
    this.#pending.expire(Math.max(this.#options.requestTimeout, 1.5 * this.#viewTimeoutMs));
    this.#report();
    if (last === this.#executedBefore) {
      const reached = [...this.#statuses.values()].map(({ checkpoint }) => checkpoint);
      const sequence = Math.max(this.#start, reachedBy(this.#faults + 1, reached));
      if (sequence > last) this.#fetch(sequence);
    }
    this.#executedBefore = last;
    this.#considerView();
    this.#propose();
    this.#host.clock.after(this.#options.statusInterval, () => this.#tick());
  }

  #report(): void {
    const { current: view, isActive } = this.views;
    const [isImpatient, settled, checkpoint] = [this.#isImpatient, this.#settled, this.#checkpoint];
    const status = { view, isActive, isImpatient, settled, checkpoint };
    for (const peer of this.#others) this.#host.send(peer, 'status', status);
  }

  /** Messages may be lost, so each replica sends again what another one lacks. */
  status(status: Status, from: HostId): void {
    if (!this.#others.includes(from)) return;
    this.#statuses.set(from, status);
    const { current: view, isActive } = this.views;
    if (status.view === view) {
      if (!status.isActive) this.views.sendTo(from);
      else if (isActive) this.#sendVotes(from, status.settled);
    }
    this.#collect();
    this.#considerView();
  }

  /**
   * The last number up to which this replica has executed the requests and committed them in this view. What it executed in an earlier
   * view it must commit again, for those that have not executed it.
   */
  get #settled(): number {
    let last = Math.max(this.#start, this.#store.stable);
    while (last < this.#execution.last && this.#slots.get(last + 1)?.commits.has(this.#host.id)) last++;
    return last;
  }

  #sendVotes(to: HostId, settled: number): void {
    const { id } = this.#host;
    const { current: view } = this.views;
    for (const [sequence, { prepares, commits }] of this.#slots) {
      if (sequence <= settled) continue;
      const [prepare, commit] = [prepares.get(id), commits.get(id)];
      const kind = this.views.isLed ? 'prePrepare' : 'prepare';
      if (prepare !== undefined) this.#host.send(to, kind, { view, sequence, request: prepare });
      if (commit !== undefined) this.#host.send(to, 'commit', { view, sequence, request: commit });
    }
  }

  get #isImpatient(): boolean {
    const { isActive } = this.views;
    const sinceMs = Math.max(this.#viewSinceMs, isActive ? this.#pending.sinceMs : 0);
    return this.#host.clock.elapsed() - sinceMs > this.#viewTimeoutMs;
  }

  /**
   * Follows f + 1 others to a later view. Leaves this one if f + 1 replicas want to or have left, so that no faulty one can end a view
   * alone (Kotla et al., *Zyzzyva*, SOSP 2007, §3.3).
   */
  #considerView(): void {
    const { current: view } = this.views;
    const others = [...this.#statuses.values()];
    const reachedViews = others.map((other) => other.view);
    const reached = reachedBy(this.#faults + 1, reachedViews);
    // Only a primary that could have begun the view is to blame. Otherwise, the timeout would double as long as there is no quorum.
    if (reachedBy(this.#quorum, [view, ...reachedViews]) >= view) {
      this.#viewSinceMs = Math.min(this.#viewSinceMs, this.#host.clock.elapsed());
    }
    const impatient = others.filter((other) =>
      other.view === view ? other.isImpatient : other.view > view,
    ).length;
    if (reached > view) this.#leaveFor(reached);
    else if (impatient + (this.#isImpatient ? 1 : 0) > this.#faults) this.#leaveFor(view + 1);
  }

  /** Continues where the previous incarnation stopped. */
  #resume(): void {
    if (!this.views.isActive) return;
    const { plan } = this.views;
    // A crash may have lost the requests with which the view began, but not the view changes from which they follow.
    if (plan !== undefined) this.#begin(plan);
    const { stable, accepted, prepared } = this.#store;
    const { id } = this.#host;
    this.#assigned = Math.max(this.#assigned, stable);
    const isCurrent = ({ view, sequence }: Vote) => view === this.views.current && sequence > stable;
    for (const { sequence, request } of accepted.filter(isCurrent)) {
      const slot = this.#slotAt(sequence);
      slot.accepted = request;
      slot.prepares.set(id, request);
      this.#assigned = Math.max(this.#assigned, sequence);
    }
    for (const { sequence, request } of prepared.filter(isCurrent)) {
      const slot = this.#slotAt(sequence);
      slot.isPrepared = true;
      slot.commits.set(id, request);
    }
  }
}

/** The program of a replica. */
export const pbftReplica =
  (service: Service, options: PbftOptions, rules: Rules) =>
  (host: Host<PbftWire>): Promise<void> => {
    host.accept(shapesFor(service.machine()));
    const open = async () => new Replica(host, await Store.open(host), service, options, rules);
    return recovering(host, open, {
      request: (replica, request, from) => replica.request(request, from),
      prePrepare: (replica, vote, from) => replica.prePrepare(vote, from),
      prepare: (replica, vote, from) => replica.vote('prepares', vote, from),
      commit: (replica, vote, from) => replica.vote('commits', vote, from),
      viewChange: (replica, changes, from) => replica.views.viewChange(changes, from),
      newView: (replica, changes, from) => replica.views.newView(changes, from),
      status(replica, status, from) {
        if (status !== null) replica.status(status, from);
        return replica.report;
      },
      fetch: (replica, request) => replica.fetch(request),
    });
  };
