/**
 * A server of a replicated lock. The primary serves all requests; the others store copies of its whole table, which is
 * small because few keys are locked at a time.
 */

import { AtomicFile } from '../../building-blocks/atomic-file.ts';
import { inBackground } from '../../building-blocks/background.ts';
import { answerOf } from '../../building-blocks/calls.ts';
import { decodeJson, encodeJson } from '../../building-blocks/json.ts';
import { majority } from '../../building-blocks/quorum.ts';
import { viewKind } from '../../building-blocks/view-kind.ts';
import { storeContract } from '../../contracts/store.ts';
import { type Host, type HostId, isRefused, Refused, type ReplyOf, TimedOut } from '../../host.ts';
import { coalesced } from '../coalesced.ts';
import type { LockRequests } from '../messages.ts';
import { isNode, type ReplicatedOptions } from '../options.ts';
import type { LockRules } from '../rules.ts';
import { serveLocks } from '../service.ts';
import { LockTable, lockTableView, type TableState } from '../table.ts';
import { isAhead, mustStepDown, type Position, quorumsOf } from './failover.ts';
import { type Copy, type Relayed, type ReplicatedWire, replicatedShapes, type Status } from './messages.ts';

/** What a server exposes: its locks only if it is the primary, as far as it knows. */
export type ReplicatedView = {
  readonly epoch: number;
  /** How many servers there are. */
  readonly nodes: number;
  /** The last change on its disk, and the latest epoch there. */
  readonly stored: Position & { readonly promised: number };
  /** The last change that it has reported as done since the boot, if any. */
  readonly reported: Position | null;
} & (({ readonly role: 'primary' } & TableState) | { readonly role: 'replica' });

export const replicatedView = viewKind<ReplicatedView>('replicated-lock');

/** What a server keeps on disk. */
interface NodeState {
  /** The latest epoch that the server knows. It accepts nothing from earlier ones. */
  readonly promised: number;
  /** The last epoch that the server has led, or was about to lead. */
  readonly led: number;
  readonly position: Position;
  /** The table at `position`. */
  readonly table: TableState;
}

export function replicatedServer(options: ReplicatedOptions, rules: LockRules) {
  return async (host: Host<ReplicatedWire>): Promise<void> => {
    const file = new AtomicFile(host.disk, 'locks');
    const saved = await file.read();
    new ReplicatedServer(host, options, rules, file, saved && decodeJson<NodeState>(saved));
  };
}

class ReplicatedServer {
  readonly #host: Host<ReplicatedWire>;
  readonly #options: ReplicatedOptions;
  readonly #rules: LockRules;
  readonly #others: readonly HostId[];
  readonly #table: LockTable;
  readonly #scheduleExpiry: () => void;
  /** Resolves once the current state is durable. */
  readonly #save: () => Promise<void>;
  #state: NodeState;
  #isPrimary = false;
  #reported: Position | null = null;
  /** The primary of the promised epoch, if this server has heard from it. */
  #primary: HostId | null = null;
  /** As primary: when it sent the last request that a majority has confirmed. */
  #confirmedMs = 0;
  /** As primary: its changes that no majority has stored yet, the oldest first. */
  #unconfirmed: readonly { readonly offset: number; readonly atMs: number }[] = [];

  constructor(
    host: Host<ReplicatedWire>,
    options: ReplicatedOptions,
    rules: LockRules,
    file: AtomicFile,
    saved: NodeState | null,
  ) {
    this.#host = host;
    this.#options = options;
    this.#rules = rules;
    this.#others = host.peers.filter((peer) => isNode(peer) && peer !== host.id);
    this.#table = new LockTable(rules);
    const position = { epoch: 0, offset: 0 };
    this.#state = saved ?? { promised: 0, led: 0, position, table: this.#table.state };
    let durable = this.#state;
    this.#save = coalesced(async () => {
      const state = this.#state;
      if (state === durable) return;
      await file.write(encodeJson(state));
      durable = state;
    });

    const quorums = quorumsOf(rules.isAcknowledged, this.#others.length + 1);
    host.report(storeContract, { type: 'sizes', ...quorums });
    host.expose((): ReplicatedView => {
      const view = {
        epoch: this.#state.promised,
        nodes: quorums.replicas,
        stored: { ...durable.position, promised: durable.promised },
        reported: this.#reported,
      };
      return replicatedView.mark(
        this.#isPrimary
          ? lockTableView.mark({ role: 'primary', ...view, ...this.#table.state })
          : { role: 'replica', ...view },
      );
    });
    host.accept(replicatedShapes);
    host.on('status', () => this.#status());
    host.on('stop', ({ epoch }) => this.#stop(epoch));
    host.on('lead', ({ epoch }) => this.#lead(epoch));
    host.on('copy', (copy, sender) => this.#store(copy, sender));
    host.on('relay', (request) => this.#relay(request));
    this.#scheduleExpiry = serveLocks(host, {
      table: this.#table,
      now: () => host.clock.elapsed(),
      ttlMax: options.ttlMax,
      assertServing: () => {
        if (!this.#isPrimary) throw new Refused(`${host.id} is not the primary`);
      },
      commit: () => this.#commit(),
      confirm: () => this.#confirm(),
    });
  }

  #status(): Status {
    const { position, promised } = this.#state;
    return { ...position, isPrimary: this.#isPrimary, promised };
  }

  #promise(epoch: number): void {
    if (epoch <= this.#state.promised) return;
    if (this.#isPrimary) this.#stepDown();
    this.#primary = null;
    this.#state = { ...this.#state, promised: epoch };
  }

  #stepDown(): void {
    this.#host.log('stepped down', { epoch: this.#state.promised });
    this.#isPrimary = false;
    this.#unconfirmed = [];
  }

  async #stop(epoch: number): Promise<Status> {
    const { promised } = this.#state;
    if (epoch < promised) throw new Refused(`${this.#host.id} has promised epoch ${promised}`);
    this.#promise(epoch);
    await this.#save();
    return this.#status();
  }

  async #store({ table, epoch, offset }: Copy, sender: HostId): Promise<boolean> {
    if (epoch < this.#state.promised) return false;
    this.#promise(epoch);
    this.#primary = sender;
    const position = { epoch, offset };
    if (isAhead(position, this.#state.position)) this.#state = { ...this.#state, position, table };
    await this.#save();
    return epoch === this.#state.promised;
  }

  async #relay({ kind, ask }: Relayed): Promise<ReplyOf<LockRequests, keyof LockRequests>> {
    if (this.#primary === null) throw new Refused(`${this.#host.id} does not know the primary`);
    try {
      return await this.#host.call(this.#primary, kind, ask as never, {
        timeoutMs: this.#options.callTimeout,
      });
    } catch (error) {
      // A `Refused` that is merely passed on would reach the client as `TimedOut`.
      throw isRefused(error) ? new Refused(error.message) : error;
    }
  }

  async #lead(epoch: number): Promise<boolean> {
    if (epoch !== this.#state.promised || this.#state.led >= epoch) return false;
    this.#state = { ...this.#state, led: epoch };
    await this.#save();
    if (epoch !== this.#state.promised) return false;
    const { clock } = this.#host;
    this.#table.resume(this.#state.table, clock.elapsed());
    this.#scheduleExpiry();
    this.#isPrimary = true;
    this.#confirmedMs = clock.elapsed();
    inBackground(clock, this.#keepMajority(epoch));
    await this.#commit();
    return true;
  }

  /** Resolves once a majority has stored the table as it is now. */
  #commit(): Promise<void> {
    const { promised: epoch, position } = this.#state;
    const offset = position.offset + 1;
    this.#state = { ...this.#state, position: { epoch, offset }, table: this.#table.state };
    this.#unconfirmed = [...this.#unconfirmed, { offset, atMs: this.#host.clock.elapsed() }];
    return this.#confirm();
  }

  /**
   * Resolves once a majority has stored this primary's state, and thereby confirmed that there is no later primary.
   * @throws TimedOut no majority has, or this server is no longer the primary
   */
  #confirm(): Promise<void> {
    const { position, table } = this.#state;
    const copy: Copy = { ...position, table };
    const sentMs = this.#host.clock.elapsed();
    const size = this.#others.length + 1;
    return new Promise((resolve, reject) => {
      let copies = 0;
      let outstanding = size;
      const count = (isStored: boolean | undefined) => {
        if (isStored === true) copies += 1;
        outstanding -= 1;
        const isStillPrimary = this.#isPrimary && this.#state.promised === copy.epoch;
        if (isStillPrimary && copies >= majority(size)) {
          this.#confirmedMs = Math.max(this.#confirmedMs, sentMs);
          this.#unconfirmed = this.#unconfirmed.filter(({ offset }) => offset > copy.offset);
        }
        if (isStored === true && isStillPrimary && this.#rules.isAcknowledged(copies, size)) {
          if (this.#reported === null || isAhead(position, this.#reported)) this.#reported = position;
          resolve();
        } else if (outstanding === 0) reject(new TimedOut('too few nodes have stored the change'));
      };
      this.#save().then(() => count(true), reject);
      // An answer may take longer than clients wait, and still shows that the server follows.
      const timeoutMs = this.#options.downAfter;
      for (const node of this.#others) {
        answerOf(this.#host.call(node, 'copy', copy, { timeoutMs })).then(count, reject);
      }
    });
  }

  /** Steps down when no majority follows. The repeated copies also reach replicas that have missed a change. */
  async #keepMajority(epoch: number): Promise<void> {
    const { clock } = this.#host;
    for (;;) {
      await clock.sleep(this.#options.pingInterval);
      if (!this.#isPrimary || this.#state.promised !== epoch) return;
      const confirmedMs = Math.min(this.#confirmedMs, this.#unconfirmed[0]?.atMs ?? Infinity);
      if (mustStepDown(clock.elapsed(), confirmedMs, this.#options.downAfter)) return this.#stepDown();
      inBackground(clock, answerOf(this.#confirm()));
    }
  }
}
