/**
 * A worker that leases its number and stores nothing. After a restart it gets another number, or the same one with a
 * higher floor.
 */

import { nothing } from '../building-blocks/shape.ts';
import { viewKind } from '../building-blocks/view-kind.ts';
import { type Host, type HostId, isCallError, Refused } from '../host.ts';
import type { AllocatorWire } from './allocator.ts';
import type { trustedUntil } from './lease-table.ts';
import type { LeasedIdOptions } from './options.ts';
import { type lastSlot, nextSlot, type Slot, timeText } from './snowflake.ts';
import { type IdWire, idOrRefusal, idTimeOf, slotText } from './worker.ts';

type Wire = IdWire & AllocatorWire;

/** The rules that make ids unique. */
export interface LeasedRules {
  readonly trustedUntil: typeof trustedUntil;
  /** Where a worker starts with a number that others may have used. */
  readonly lastSlot: typeof lastSlot;
}

/** The exposed state. */
export interface LeasedIdView {
  readonly role: 'worker';
  /** Null without a valid lease. */
  readonly number: number | null;
  /** How long the worker may still rely on its lease, by its own clock. */
  readonly remainingMs: number;
  /** The last time that its ids may use; -1 without a lease. */
  readonly bound: number;
  /** Ids generated since the last boot. */
  readonly generated: number;
}

export const leasedIdView = viewKind<LeasedIdView>('leased-id');

interface Lease {
  readonly holder: string;
  readonly number: number;
  /** By the monotonic clock. */
  untilMs: number;
  /** The last time that ids may use. */
  bound: number;
  last: Slot;
}

export const isWorker = (id: HostId): boolean => id.startsWith('n');

export const leasedWorker =
  (options: LeasedIdOptions, rules: LeasedRules) =>
  async (host: Host<Wire>): Promise<void> => {
    const worker = new LeasedWorker(host, options, rules);
    host.accept({ generate: nothing });
    host.on('generate', async (_, client) => ({ id: await worker.generate(client) }));
    await worker.run();
  };

class LeasedWorker {
  readonly #host: Host<Wire>;
  readonly #allocator: HostId;
  readonly #options: LeasedIdOptions;
  readonly #rules: LeasedRules;
  #lease: Lease | undefined;
  /** The renewal in progress, which everyone shares. */
  #renewal: Promise<void> | undefined;
  #leases = 0;
  #generated = 0;

  constructor(host: Host<Wire>, options: LeasedIdOptions, rules: LeasedRules) {
    this.#host = host;
    this.#allocator = host.peers.find((id) => !isWorker(id))!;
    this.#options = options;
    this.#rules = rules;
    host.expose((): LeasedIdView => {
      const remainingMs = this.#remainingMs;
      const number = remainingMs > 0 ? this.#lease!.number : null;
      const bound = this.#lease?.bound ?? -1;
      return leasedIdView.mark({ role: 'worker', number, remainingMs, bound, generated: this.#generated });
    });
  }

  /** @throws Refused there is no valid lease, or the id does not fit */
  async generate(client: HostId): Promise<string> {
    for (;;) {
      // No `await` between checking the lease and using it.
      const lease = this.#lease;
      if (lease === undefined || this.#remainingMs <= 0) throw new Refused('this worker has no number');
      const slot = nextSlot(lease.last, idTimeOf(this.#host), this.#options);
      if (slot.time > lease.bound) {
        await this.#renew(lease, slot.time);
        continue;
      }
      const id = idOrRefusal(slot, lease.number, this.#options);
      lease.last = slot;
      this.#generated += 1;
      this.#host.log('id generated', { id, ...slotText(slot, lease.number), for: client });
      return id;
    }
  }

  /** Obtains a lease, renews it, and obtains another one if it is lost. */
  async run(): Promise<void> {
    const { clock } = this.#host;
    const pauseMs = this.#options.lease / 3;
    for (;;) {
      const lease = this.#lease;
      if (lease === undefined || this.#remainingMs <= 0) {
        this.#lease = undefined;
        await this.#obtain();
        await clock.sleep(pauseMs);
        continue;
      }
      const askedAt = clock.elapsed();
      await this.#renew(lease, idTimeOf(this.#host)).catch(() => {});
      if (this.#lease === undefined) continue;
      const isRenewed = lease.untilMs > askedAt + pauseMs;
      await clock.sleep(isRenewed ? pauseMs : pauseMs / 4);
    }
  }

  /**
   * Asks until it gets a number. All attempts use one holder name, so that a lost reply does not cost another number.
   */
  async #obtain(): Promise<void> {
    const { clock, random, id } = this.#host;
    this.#leases += 1;
    const holder = `${id}-${random.below(2 ** 32, 'life').toString(36)}-${this.#leases}`;
    for (;;) {
      const askedAt = clock.elapsed();
      try {
        const request = { holder, time: idTimeOf(this.#host) };
        const timeoutMs = this.#options.callTimeout;
        const { number, floor, bound } = await this.#host.call(this.#allocator, 'lease', request, {
          timeoutMs,
        });
        const last = this.#rules.lastSlot(floor, this.#options);
        this.#lease = { holder, number, bound, last, untilMs: this.#trustedUntil(askedAt) };
        this.#host.log('number leased', {
          number,
          'ids after': timeText(last.time),
          'up to': timeText(bound),
          'valid for': `${Math.round(this.#remainingMs)} ms`,
          'requested before': `${Math.round(clock.elapsed() - askedAt)} ms`,
        });
        return;
      } catch (error) {
        if (!isCallError(error)) throw error;
        const leftMs = askedAt + this.#options.callTimeout - clock.elapsed();
        if (leftMs > 0) await clock.sleep(leftMs);
      }
    }
  }

  /** @throws Refused the lease was not renewed */
  #renew(lease: Lease, time: number): Promise<void> {
    this.#renewal ??= this.#requestRenewal(lease, time).finally(() => {
      this.#renewal = undefined;
    });
    return this.#renewal;
  }

  async #requestRenewal(lease: Lease, time: number): Promise<void> {
    const askedAt = this.#host.clock.elapsed();
    const { holder, number } = lease;
    const timeoutMs = this.#options.callTimeout;
    const { bound } = await this.#host
      .call(this.#allocator, 'renew', { holder, number, time }, { timeoutMs })
      .catch(() => {
        throw new Refused(`number ${number} could not be renewed`);
      });
    if (bound === null) {
      if (this.#lease === lease) this.#lease = undefined;
      this.#host.log('number lost', { number });
      throw new Refused(`number ${number} belongs to another worker now`);
    }
    lease.bound = Math.max(lease.bound, bound);
    lease.untilMs = Math.max(lease.untilMs, this.#trustedUntil(askedAt));
  }

  #trustedUntil(askedAt: number): number {
    const times = { askedAt, answeredAt: this.#host.clock.elapsed() };
    return this.#rules.trustedUntil(times, this.#options.lease, this.#options.driftPpm);
  }

  get #remainingMs(): number {
    return this.#lease === undefined ? 0 : Math.max(0, this.#lease.untilMs - this.#host.clock.elapsed());
  }
}
