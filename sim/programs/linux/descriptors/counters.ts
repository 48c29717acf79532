/** The descriptors from which a program reads a number: eventfd(2) and timerfd_create(2). */
import { fail } from '../abi/errors.ts';
import { POLLIN, POLLOUT } from '../abi/flags.ts';
import type { KernelClock } from '../scheduling/clock.ts';
import { IntervalTimer } from '../scheduling/interval-timer.ts';
import { OpenFile } from './open-file.ts';

const countMax = 2n ** 64n - 2n;
const encoded = (count: bigint) => new Uint8Array(BigUint64Array.of(count).buffer);

export class EventCounter extends OpenFile {
  #count: bigint;
  readonly #isSemaphore: boolean;

  constructor(count: number, isSemaphore: boolean) {
    super();
    this.#count = BigInt(count);
    this.#isSemaphore = isSemaphore;
  }

  get name(): string {
    return 'anon_inode:[eventfd]';
  }

  override readiness(): number {
    return (this.#count > 0n ? POLLIN : 0) | (this.#count < countMax ? POLLOUT : 0);
  }

  override read(length: number): Uint8Array | undefined {
    if (length < 8) fail('EINVAL');
    if (this.#count === 0n) return undefined;
    const taken = this.#isSemaphore ? 1n : this.#count;
    this.#count -= taken;
    this.changes.notify(POLLOUT);
    return encoded(taken);
  }

  override write(bytes: Buffer): number | undefined {
    const added = bytes.length === 8 ? bytes.readBigUInt64LE() : undefined;
    if (added === undefined || added > countMax) fail('EINVAL');
    if (this.#count + added > countMax) return undefined;
    this.#count += added;
    this.changes.notify(POLLIN);
    return 8;
  }
}

export class TimerFile extends OpenFile {
  readonly timer: IntervalTimer;
  readonly isByWallClock: boolean;
  /** Since it was last read or set. */
  expirations = 0;

  constructor(clock: KernelClock, isByWallClock: boolean) {
    super();
    this.isByWallClock = isByWallClock;
    this.timer = new IntervalTimer(clock, (count) => {
      this.expirations += count;
      this.changes.notify(POLLIN);
    });
  }

  get name(): string {
    return 'anon_inode:[timerfd]';
  }

  override readiness(): number {
    return this.expirations > 0 ? POLLIN : 0;
  }

  override read(length: number): Uint8Array | undefined {
    if (length < 8) fail('EINVAL');
    const { expirations } = this;
    this.expirations = 0;
    return expirations === 0 ? undefined : encoded(BigInt(expirations));
  }

  protected override close(): void {
    this.timer.stop();
  }
}
