/** A server: failovers, and which role it plays. Decisions are in `rules.ts`. */

import { inBackground } from '../../building-blocks/background.ts';
import { DurableValue } from '../../building-blocks/durable-value.ts';
import { mayCampaign } from '../../building-blocks/log/configuration.ts';
import { keyValues } from '../../building-blocks/log/kv.ts';
import type { Lag } from '../../building-blocks/log/lag.ts';
import { type LeaderTerm, LeaderWatch } from '../../building-blocks/log/leader-watch.ts';
import { Replica } from '../../building-blocks/log/replica.ts';
import { Redirection } from '../../building-blocks/log/route.ts';
import { type Countdown, onSilence } from '../../building-blocks/log/silence.ts';
import type { QuorumSizes } from '../../building-blocks/quorum.ts';
import { recovering } from '../../building-blocks/recovering.ts';
import type { Value } from '../../clients.ts';
import { logContract } from '../../contracts/log.ts';
import type { Host, HostId, Program, ReplyOf, RequestOf } from '../../host.ts';
import { compressing } from '../compression.ts';
import { type Candidate, takeOver } from './appointment.ts';
import { endOf, failOver } from './coordinator.ts';
import {
  agreesToFailover,
  failoverTimeoutAfter,
  mayBecomePrimary,
  noPledge,
  type Pledge,
  promised,
  type ServerState,
} from './failover.ts';
import {
  type InstallReply,
  type InstallRequest,
  type PrimarySecondaryWire,
  type PromiseReply,
  primarySecondaryShapes,
  type ReplicateReply,
  type ReplicateRequest,
} from './messages.ts';
import type { PrimarySecondaryOptions } from './options.ts';
import { Primary } from './primary.ts';
import type { Rules } from './rules.ts';
import { type Post, Secondary } from './secondary.ts';
import { LagAverage, type ServerStatus, Statistics } from './statistics.ts';
import { exposeView, type ServerRole } from './view.ts';

type Request<K extends keyof PrimarySecondaryWire> = RequestOf<PrimarySecondaryWire, K>;
type Reply<K extends keyof PrimarySecondaryWire> = Promise<ReplyOf<PrimarySecondaryWire, K>>;

const noLags = {};

/** The program of one server. */
export function primarySecondaryServer(
  options: PrimarySecondaryOptions,
  rules: Rules,
): Program<PrimarySecondaryWire> {
  return (given) => {
    const host = options.compress ? compressing(given, ['replicate', 'install']) : given;
    host.accept(primarySecondaryShapes);
    return recovering(host, () => Server.open(host, options, rules), {
      suspect: (server, { epoch, ended }) => server.onSuspect(epoch, ended),
      promise: (server, { epoch, ended }, from) => server.onPromise(epoch, from, ended),
      promote: async (server, { epoch }, from) => ({ accepted: await server.onPromote(epoch, from) }),
      replicate: (server, request, from) => server.onReplicate(request, from),
      install: (server, request, from) => server.onInstall(request, from),
      register: (server, request) => server.onRegister(request),
      write: (server, request) => server.onWrite(request),
      handOver: (server, _, from) => server.onHandOver(from),
      appoint: (server) => takeOver(server).then(() => null),
      successor: (server, { epoch }) => server.onSuccessor(epoch),
      status: (server) => server.status,
      change: (server, request) => server.onChange(request),
      read: (server, request) => server.onRead(request),
    });
  };
}

class Server implements Candidate, Post {
  readonly host: Host<PrimarySecondaryWire>;
  readonly options: PrimarySecondaryOptions;
  readonly rules: Rules;
  readonly replica: Replica;
  readonly statistics = new Statistics();
  readonly incarnation: number;
  role: ServerRole = 'secondary';
  primary: Primary | null = null;
  /** The current primary, as far as this server knows, and its epoch. */
  primaryId: HostId | null = null;
  promised = 0;
  follows = 0;
  /** Until it tries to replace the primary. */
  countdown: Countdown | undefined;
  /** The primaries of this epoch and of earlier ones have handed over. */
  ended = 0;
  readonly #leaderWatch = new LeaderWatch();
  readonly #pledge: DurableValue<Pledge>;
  readonly #redirection: Redirection<PrimarySecondaryWire>;
  readonly #secondary = new Secondary(this);
  /** `elapsed` time of the last message from a primary; at first the time of the boot, for it may have heard one before. */
  #heardAt: number;
  /** `elapsed` time of that, or of anything else that postpones a failover. */
  #quietSince: number;
  /** Failovers that it has started since it last heard a primary, or was one. */
  #failedAttempts = 0;

  private constructor(
    host: Host<PrimarySecondaryWire>,
    options: PrimarySecondaryOptions,
    rules: Rules,
    pledge: DurableValue<Pledge>,
    replica: Replica,
  ) {
    this.host = host;
    this.options = options;
    this.rules = rules;
    this.replica = replica;
    this.incarnation = host.random.below(2 ** 32, 'incarnation');
    this.#pledge = pledge;
    this.#redirection = new Redirection(host, options);
    this.#heardAt = host.clock.elapsed();
    this.#quietSince = this.#heardAt;
    exposeView(this);
    host.onStop(() => this.#stop());
    this.#awaitFailover();
  }

  static async open(
    host: Host<PrimarySecondaryWire>,
    options: PrimarySecondaryOptions,
    rules: Rules,
  ): Promise<Server> {
    const { clock, disk, peers } = host;
    const pledge = await DurableValue.open(disk, 'pledge', noPledge, rules.persistPledge);
    const onError = (error: unknown) => inBackground(clock, Promise.reject(error));
    const replica = await Replica.open(disk, peers, keyValues, options, rules, onError);
    return new Server(host, options, rules, pledge, replica);
  }

  get epoch(): number {
    return this.#pledge.latest.epoch;
  }

  get durableEpoch(): number {
    return this.#pledge.durable.epoch;
  }

  get lag(): number {
    if (this.primary !== null) return this.primary.lag;
    return Math.max(0, this.#secondary.knownCommit - this.replica.lastApplied);
  }

  get lags(): Readonly<Record<HostId, Lag>> {
    return this.primary?.lags ?? noLags;
  }

  get status(): ServerStatus {
    const { role, follows, primaryId, replica, lags, statistics } = this;
    const { commitIndex, log, configuration } = replica;
    const ends = { commitIndex, lastIndex: log.lastIndex };
    return {
      role,
      epoch: follows,
      primary: primaryId,
      members: configuration.voters,
      ...ends,
      secondaries: lags,
      statistics: { ...statistics, ...(this.primary?.lagAverage ?? new LagAverage()).value },
    };
  }

  #notePromise(epoch: number, candidate: HostId): void {
    this.promised = epoch;
    this.host.report(logContract, { type: 'voted', term: epoch, candidate });
  }

  quorumSizes(): QuorumSizes {
    const { length } = this.replica.configuration.voters;
    const { acknowledgements, promises, confirmations } = this.rules.quorums(this.options, length);
    // In that mode, a primary does not wait for silent secondaries.
    const read = this.options.mode === 'in-sync' ? confirmations : acknowledgements + 1;
    return { replicas: length, read, write: promises };
  }

  // Failover

  /** A reply takes two messages and a disk, and the other servers wait as long. */
  get replyTimeoutMs(): number {
    return 2 * this.#failoverTimeoutMs;
  }

  get #failoverTimeoutMs(): number {
    return failoverTimeoutAfter(this.options.failoverTimeout, this.#failedAttempts);
  }

  #awaitFailover(): void {
    const { clock, random } = this.host;
    const least = this.#failoverTimeoutMs;
    const timeoutMs = least + random.below(Math.ceil(least * 1000), 'failover timeout') / 1000;
    const heardAt = () => (this.role === 'primary' ? clock.elapsed() : this.#quietSince);
    this.countdown = onSilence(clock, timeoutMs, heardAt, () => inBackground(clock, this.#attemptFailover()));
  }

  async #attemptFailover(): Promise<void> {
    const mayCoordinate =
      mayCampaign(this.host.id, this.replica) && !this.hearsPrimary && this.#mayActAlone();
    if (mayCoordinate && (await failOver(this))) this.#failedAttempts++;
    this.#quietSince = this.host.clock.elapsed();
    this.#awaitFailover();
  }

  /** Whether this server may start a failover without an operator. */
  #mayActAlone(): boolean {
    if (this.options.failover === 'automatic' || this.epoch === 0) return true;
    // An operator has removed the primary.
    if (this.primaryId !== null && !this.replica.configuration.voters.includes(this.primaryId)) return true;
    // It was primary when it was stopped.
    return this.#pledge.latest.taken && this.follows === 0;
  }

  get hearsPrimary(): boolean {
    const quietMs = this.host.clock.elapsed() - this.#heardAt;
    const isOver = this.follows > 0 && this.follows <= this.ended;
    return this.role === 'primary' || (quietMs < this.options.failoverTimeout && !isOver);
  }

  #state(): ServerState {
    return { pledge: this.#pledge.latest, hearsPrimary: this.hearsPrimary };
  }

  get heardPrimary(): HostId | null {
    return this.hearsPrimary ? this.primaryId : null;
  }

  onEnded(epoch: number): void {
    this.ended = Math.max(this.ended, epoch);
  }

  isVacant(epoch: number): boolean {
    const { pledge, hearsPrimary } = this.#state();
    return !hearsPrimary && pledge.epoch === epoch;
  }

  async promiseItself(epoch: number): Promise<void> {
    // Taken, because no other server can name it: it becomes primary in this incarnation or never.
    this.#pledge.set({ epoch, coordinator: this.host.id, taken: true });
    await this.#pledge.settled();
    this.#notePromise(epoch, this.host.id);
  }

  onSuspect(epoch: number, ended = 0): ReplyOf<PrimarySecondaryWire, 'suspect'> {
    this.onEnded(ended);
    return { agrees: agreesToFailover(this.#state(), epoch), epoch: this.epoch };
  }

  async onPromise(epoch: number, from: HostId, ended = 0): Promise<PromiseReply> {
    this.onEnded(ended);
    const pledge = promised(this.#state(), from, epoch);
    if (pledge !== null) {
      this.#pledge.set(pledge);
      this.#quietSince = this.host.clock.elapsed();
    }
    // The coordinator chooses by the end of the log, so that must survive a crash.
    await Promise.all([this.#pledge.settled(), this.replica.save()]);
    const granted = pledge !== null && this.epoch === epoch;
    if (granted) this.#notePromise(epoch, from);
    return { granted, epoch: this.epoch, end: endOf(this.replica) };
  }

  async onHandOver(successor: HostId): Reply<'handOver'> {
    const { primary } = this;
    const isOver = primary !== null && (await primary.handOver(successor));
    return { ended: isOver ? primary.epoch : 0 };
  }

  async onPromote(epoch: number, coordinator: HostId): Promise<boolean> {
    return mayBecomePrimary(this.#pledge.latest, coordinator, epoch) && (await this.becomePrimary(epoch));
  }

  async becomePrimary(epoch: number): Promise<boolean> {
    const { latest } = this.#pledge;
    if (!latest.taken) this.#pledge.set({ ...latest, taken: true });
    await this.#pledge.settled();
    if (this.epoch !== epoch) return false;
    this.role = 'primary';
    this.primaryId = this.host.id;
    this.follows = epoch;
    this.primary = new Primary(this, epoch);
    this.#failedAttempts = 0;
    this.#leaderWatch.heard(epoch, this.host.id);
    this.host.log('primary elected', { epoch });
    this.primary.begin();
    return true;
  }

  onEpoch(epoch: number): void {
    if (epoch <= this.epoch) return;
    this.#pledge.set({ epoch, coordinator: null, taken: false });
    this.stepDown('later epoch');
    inBackground(this.host.clock, this.#pledge.settled());
  }

  stepDown(reason: string): void {
    const { primary } = this;
    if (primary === null) return;
    this.primary = null;
    this.primaryId = null;
    this.role = 'secondary';
    this.#redirection.deposed();
    this.#quietSince = this.host.clock.elapsed();
    this.host.log('stepped down', { epoch: primary.epoch, reason });
    primary.end();
  }

  // Following

  onReplicate(request: ReplicateRequest, from: HostId): ReplicateReply | Promise<ReplicateReply> {
    if (!this.#hears(from, request.epoch)) return this.#secondary.refuse();
    return this.#pledge.isSettled ? this.#secondary.accept(request) : this.#acceptWhenSettled(request);
  }

  /** The log must never contain an entry of an epoch that a crash could undo. */
  async #acceptWhenSettled(request: ReplicateRequest): Promise<ReplicateReply> {
    await this.#pledge.settled();
    if (this.rules.isStale(request.epoch, this.epoch)) return this.#secondary.refuse();
    return this.#secondary.accept(request);
  }

  async onInstall(request: InstallRequest, from: HostId): Promise<InstallReply> {
    const refusal = () => ({ epoch: this.epoch, received: null });
    if (!this.#hears(from, request.epoch)) return refusal();
    await this.#pledge.settled();
    return this.rules.isStale(request.epoch, this.epoch) ? refusal() : this.#secondary.install(request);
  }

  /** A primary has sent a message; false if this server has promised to ignore it. */
  #hears(primary: HostId, epoch: number): boolean {
    if (this.rules.isStale(epoch, this.epoch)) return false;
    this.onEpoch(epoch);
    this.stepDown('another primary');
    this.primaryId = primary;
    this.#leaderWatch.heard(epoch, primary);
    this.#heardAt = this.host.clock.elapsed();
    this.#quietSince = this.#heardAt;
    this.#failedAttempts = 0;
    return true;
  }

  // Clients

  onRegister(request: Request<'register'>): Reply<'register'> {
    return this.primary?.register(request) ?? this.#redirect('register', request);
  }

  async onWrite(request: Request<'write'>): Reply<'write'> {
    if (this.primary !== null && this.#redirection.hasRefused(request)) return { status: 'unknown' };
    const outcome = await this.primary?.write(request);
    if (outcome === undefined) return this.#redirect('write', request);
    if (outcome.status !== 'unknown') this.statistics.writes++;
    return outcome;
  }

  async onRead(request: Request<'read'>): Reply<'read'> {
    const { key, seenTo } = request;
    const { lastApplied: index, state } = this.replica;
    if (seenTo !== undefined) {
      if (index < seenTo) return { status: 'behind' };
      this.statistics.reads++;
      return { status: 'value', value: state.machine.read({ key }, 0) as Value, index };
    }
    const read = (await this.primary?.read(key)) ?? null;
    if (read === null) return this.#redirect('read', request);
    this.statistics.reads++;
    return { status: 'value', ...read };
  }

  async onChange(request: Request<'change'>): Reply<'change'> {
    return (await this.primary?.change(request)) ?? this.#redirect('change', request);
  }

  #redirect<K extends 'register' | 'write' | 'read' | 'change'>(kind: K, request: Request<K>) {
    return this.#redirection.reply(kind, request, this.primaryId);
  }

  onSuccessor(epoch: number): Promise<LeaderTerm> {
    // Less than the time after which the client gives up.
    return this.#leaderWatch.after(epoch, this.host.clock, this.options.attemptTimeout / 2);
  }

  async #stop(): Promise<void> {
    this.stepDown('stopped');
    await this.#pledge.settled();
    await this.replica.save();
  }
}
