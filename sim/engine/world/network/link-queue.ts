/** The queue in front of a link with limited bandwidth: first in, first out; what does not fit is dropped. */
import { invariant } from '../../kernel/invariant.ts';
import type { Bandwidth } from '../spec.ts';

/** The size of a packet without its message. */
const headerBytes = 64;

/**
 * The queue of one direction of a link. It stores no packets, only how much of them is not sent yet. This is counted in
 * millionths of a byte, because a link of one byte per second sends one of them per microsecond: so all times are
 * exact.
 */
export class LinkQueue {
  /** The rate, in millionths of a byte per microsecond. */
  readonly #rate: number;
  readonly #unsentMax: number;
  #unsent = 0;
  /** When `#unsent` was up to date. */
  #updatedUs = 0;

  constructor({ bytesPerSecond, queueBytes }: Bandwidth) {
    this.#rate = bytesPerSecond;
    this.#unsentMax = queueBytes * 1_000_000;
  }

  /**
   * Adds a packet.
   *
   * @param bytes the size of its message
   * @param atUs when it arrives at the queue
   * @param canOverflow whether it is dropped if the queue is full
   * @returns the microseconds until the packet has been sent; -1 if it is dropped
   */
  add(bytes: number, atUs: number, canOverflow: boolean): number {
    invariant(this.#rate > 0, 'a link has some bandwidth');
    const size = (bytes + headerBytes) * 1_000_000;
    const passedUs = Math.max(0, atUs - this.#updatedUs);
    const unsent = Math.max(0, this.#unsent - passedUs * this.#rate);
    // An idle link accepts a packet of any size.
    if (canOverflow && unsent > 0 && unsent + size > this.#unsentMax) return -1;
    this.#unsent = unsent + size;
    this.#updatedUs += passedUs;
    return Math.ceil(this.#unsent / this.#rate);
  }
}

/** The queues of a network, created when the first packet needs them. */
export class LinkQueues {
  readonly #queues = new Map<number, LinkQueue>();

  /** @param direction see `Links.direction` */
  of(direction: number, bandwidth: Bandwidth): LinkQueue {
    let queue = this.#queues.get(direction);
    if (queue === undefined) {
      queue = new LinkQueue(bandwidth);
      this.#queues.set(direction, queue);
    }
    return queue;
  }
}
