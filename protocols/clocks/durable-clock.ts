import { AtomicFile } from '../building-blocks/atomic-file.ts';
import { decodeJson, encodeJson } from '../building-blocks/json.ts';
import type { Disk, Message } from '../host.ts';
import type { LogicalClock, Reading } from './logical-clock.ts';

/**
 * A logical clock that does not go back after a restart, because it makes a bound durable before it uses a timestamp.
 */
export class DurableClock<Timestamp extends Message> {
  readonly #clock: LogicalClock<Timestamp>;
  readonly #atomicFile: AtomicFile;
  #last: Timestamp;
  /** Durable once `#written` resolves. */
  #bound: Timestamp | null;
  #written: Promise<void> = Promise.resolve();

  private constructor(clock: LogicalClock<Timestamp>, atomicFile: AtomicFile, bound: Timestamp | null) {
    this.#clock = clock;
    this.#atomicFile = atomicFile;
    this.#bound = bound;
    this.#last = clock.resumed(bound);
  }

  /** @throws DiskError */
  static async open<Timestamp extends Message>(
    disk: Disk,
    file: string,
    clock: LogicalClock<Timestamp>,
  ): Promise<DurableClock<Timestamp>> {
    const atomicFile = new AtomicFile(disk, file);
    const bytes = await atomicFile.read();
    return new DurableClock(clock, atomicFile, bytes && decodeJson<Timestamp>(bytes));
  }

  /** The last timestamp, or after a restart the last one that may have been used. */
  get last(): Timestamp {
    return this.#last;
  }

  /** The bound for timestamps; null if there was no event yet. */
  get bound(): Timestamp | null {
    return this.#bound;
  }

  /**
   * Resolves to the timestamp of an event when it is safe to use. Timestamps are assigned, and promises resolve, in the
   * order of the calls.
   * @param sent the timestamp of the message, if the event is its receipt
   * @throws DiskError after which the clock must not be used again
   */
  async event(now: Reading, sent?: Timestamp): Promise<Timestamp> {
    const clock = this.#clock;
    const timestamp =
      sent === undefined ? clock.next(this.#last, now) : clock.received(this.#last, sent, now);
    this.#last = timestamp;
    if (this.#bound === null || !clock.isCovered(timestamp, this.#bound)) {
      this.#bound = clock.bound(timestamp, now);
      this.#written = this.#atomicFile.write(encodeJson(this.#bound));
    }
    await this.#written;
    return timestamp;
  }
}
