/**
 * A transactional outbox (Richardson, *Microservices Patterns*, §3.3.7). A service that changed its data and then published an
 * event could crash in between, and the two would disagree for ever. So it stores the event in the record of the change, and
 * the outbox publishes what has been stored.
 */
import { inBackground } from '../building-blocks/background.ts';
import { answerOf, retryPauseMs } from '../building-blocks/calls.ts';
import { DurableValue, writeJson } from '../building-blocks/durable-value.ts';
import type { Host } from '../host.ts';
import type { EventClient } from './client.ts';
import type { Addressed } from './machine.ts';

type Progress = {
  /** The name under which the log knows this outbox. */
  readonly source: string;
  /** The number of the last event that the log has acknowledged. */
  readonly published: number;
};

const batchMax = 100;

/** A transactional outbox, which publishes events in order and exactly once, even across crashes. */
export class Outbox {
  readonly #clock: Host['clock'];
  readonly #events: EventClient;
  readonly #progress: DurableValue<Progress>;
  /** Events with the numbers from `#first` on. */
  readonly #pending: Addressed[] = [];
  #first: number;
  /** The number of the last event that may be published. */
  #released = 0;
  #isPublishing = false;

  private constructor(host: Pick<Host, 'clock'>, events: EventClient, progress: DurableValue<Progress>) {
    this.#clock = host.clock;
    this.#events = events;
    this.#progress = progress;
    this.#first = progress.latest.published + 1;
  }

  /**
   * Opens the outbox and restores its progress from disk.
   *
   * @throws DiskError if a file operation fails.
   * @throws CorruptFile if the stored progress is damaged.
   */
  static async open(
    host: Pick<Host, 'id' | 'clock' | 'disk' | 'random'>,
    events: EventClient,
  ): Promise<Outbox> {
    // Random, because a service that has lost its disk numbers its events from 1 again.
    const source = `${host.id} ${host.random.below(2 ** 32, 'outbox')}`;
    const progress = await DurableValue.open<Progress>(
      host.disk,
      'outbox',
      { source, published: 0 },
      writeJson,
    );
    if (progress.latest.source === source) {
      progress.set({ source, published: 0 });
      await progress.settled();
    }
    return new Outbox(host, events, progress);
  }

  /** The number of the next event. It must be stored with the event. */
  get next(): number {
    return this.#first + this.#pending.length;
  }

  /**
   * The number of unpublished events. You must keep their records in your journal, but can remove the records of published
   * events.
   */
  get pending(): number {
    return this.#pending.length;
  }

  /**
   * Adds an event that you are storing, or that you recovered from your journal after a restart. Add events in numerical order.
   * Events that have already been published are ignored.
   */
  add(number: number, event: Addressed): void {
    if (number === this.next) this.#pending.push(event);
  }

  /** Publishes the events up to and including number `last`. Call this once they are durable. */
  release(last: number): void {
    this.#released = Math.max(this.#released, last);
    if (this.#isPublishing) return;
    this.#isPublishing = true;
    inBackground(this.#clock, this.#publish());
  }

  async #publish(): Promise<void> {
    while (this.#first <= this.#released) {
      const { source } = this.#progress.latest;
      const batch = this.#pending.slice(0, Math.min(batchMax, this.#released - this.#first + 1));
      const sending = this.#events.sendFrom({ name: source, first: this.#first }, batch).then(() => true);
      if ((await answerOf(sending)) === undefined) {
        await this.#clock.sleep(retryPauseMs);
        continue;
      }
      this.#progress.set({ source, published: this.#first + batch.length - 1 });
      await this.#progress.settled();
      this.#pending.splice(0, batch.length);
      this.#first += batch.length;
    }
    this.#isPublishing = false;
  }
}
