import { inBackground } from '../../building-blocks/background.ts';
import { nothing } from '../../building-blocks/shape.ts';
import { type Host, type HostId, type Program, Refused } from '../../host.ts';
import { createDetector, type Detector } from './detection.ts';
import type { CapView, CapWire, Mode } from './messages.ts';
import { capView } from './messages.ts';
import type { CapOptions } from './options.ts';
import { createStore, membersOn, type Store } from './stores.ts';

export const capServer =
  (options: CapOptions): Program<CapWire> =>
  (host) => {
    host.accept({ heartbeat: nothing, status: nothing });
    const store = createStore(options);
    new Server(host, options, store).start();
    return store.program(host.mount('store'));
  };

class Server {
  readonly #host: Host<CapWire>;
  readonly #store: Store;
  readonly #options: CapOptions;
  #members: readonly HostId[];
  readonly #detector: Detector;
  /** When each other server was last known to be up, by the monotonic clock. */
  readonly #upMs = new Map<HostId, number>();
  /** Servers whose writes this one may lack, and since when. After a start, that is all of them. */
  readonly #behindMs = new Map<HostId, number>();
  readonly #unreachable = new Set<HostId>();
  readonly #catchingUp = new Set<HostId>();
  #mode: Mode = 'recovering';

  constructor(host: Host<CapWire>, options: CapOptions, store: Store) {
    this.#host = host;
    this.#store = store;
    this.#options = options;
    this.#members = host.peers;
    const heard = (other: HostId, agoMs: number) => {
      const upMs = host.clock.elapsed() - agoMs;
      const beforeMs = this.#upMs.get(other) ?? Number.POSITIVE_INFINITY;
      if (upMs <= beforeMs) return;
      this.#upMs.set(other, upMs);
      // Writes may have been lost together with a heartbeat, even if the others do not count as unreachable.
      const wasSilent = upMs - beforeMs > 2 * options.heartbeatInterval;
      if (wasSilent && !this.#behindMs.has(other)) this.#behindMs.set(other, beforeMs);
    };
    this.#detector = createDetector(host, options, () => this.#others, heard);
    const nowMs = host.clock.elapsed();
    for (const other of this.#others) {
      this.#upMs.set(other, nowMs);
      // It does not know how long it was down.
      this.#behindMs.set(other, Number.NEGATIVE_INFINITY);
    }
  }

  start(): void {
    const host = this.#host;
    host.on('status', () => {
      if (!this.#members.includes(host.id)) throw new Refused(`${host.id} is not a member`);
      return this.#status();
    });
    host.expose(() => capView.mark(this.#status()));
    this.#beat();
  }

  get #others(): readonly HostId[] {
    return this.#members.filter((server) => server !== this.#host.id);
  }

  get #available(): number {
    return this.#others.length + 1 - this.#unreachable.size;
  }

  #status(): CapView {
    const availableMin = this.#options.availableMin || this.#store.availableMin(this.#members.length);
    const ageMs = Math.max(0, this.#host.clock.elapsed() - Math.min(...this.#behindMs.values()));
    return {
      mode: this.#mode,
      available: this.#available,
      isEnough: this.#available >= availableMin,
      ageMs: ageMs === Number.POSITIVE_INFINITY ? null : ageMs,
    };
  }

  #beat(): void {
    const { clock } = this.#host;
    inBackground(clock, this.#followMembers());
    this.#detector.probe();
    this.#judge();
    clock.after(this.#options.heartbeatInterval, () => this.#beat());
  }

  async #followMembers(): Promise<void> {
    const members = await membersOn(this.#host as unknown as Host<never>, this.#options.attemptTimeout);
    if (members === undefined || members.join() === this.#members.join()) return;
    this.#members = members;
    for (const other of this.#others) {
      if (!this.#upMs.has(other)) this.#upMs.set(other, this.#host.clock.elapsed());
    }
    for (const former of [...this.#upMs.keys()].filter((server) => !members.includes(server))) {
      this.#upMs.delete(former);
      this.#behindMs.delete(former);
      this.#unreachable.delete(former);
    }
  }

  /** Compares the times at which the others were up with the threshold. */
  #judge(): void {
    const { clock } = this.#host;
    const sinceMs = clock.elapsed() - this.#detector.noticedMs();
    for (const [server, upMs] of this.#upMs) {
      const isMissing = upMs < sinceMs;
      if (isMissing && !this.#unreachable.has(server)) {
        this.#unreachable.add(server);
        if (!this.#behindMs.has(server)) this.#behindMs.set(server, upMs);
        this.#host.log('server unreachable', { server });
      } else if (!isMissing && this.#unreachable.delete(server)) {
        this.#host.log('server reachable again', { server });
      }
      if (!isMissing && this.#behindMs.has(server)) inBackground(clock, this.#catchUp(server));
    }
    this.#updateMode();
  }

  async #catchUp(server: HostId): Promise<void> {
    if (this.#catchingUp.has(server)) return;
    this.#catchingUp.add(server);
    const sinceMs = this.#behindMs.get(server);
    const isDone = await this.#store.catchUp(this.#host as unknown as Host<never>, server);
    this.#catchingUp.delete(server);
    // The other one may have been silent again in the meantime.
    const isSame = this.#behindMs.get(server) === sinceMs;
    if (isDone && isSame && !this.#unreachable.has(server)) this.#behindMs.delete(server);
    this.#updateMode();
  }

  #updateMode(): void {
    const mode = this.#unreachable.size > 0 ? 'degraded' : this.#behindMs.size > 0 ? 'recovering' : 'normal';
    if (mode === this.#mode) return;
    this.#mode = mode;
    this.#host.log(`${mode} mode`, { available: this.#available });
  }
}
