/** What a leader knows of a follower. */

import { LagMeter } from '../building-blocks/log/lag.ts';
import type { HostId } from '../host.ts';

/**
 * A follower is *probed* with one message with entries at a time until the leader knows where the logs agree. Then entries are
 * *pipelined*: several messages are sent ahead of their replies. A conflict or a lost message leads back to probing.
 *
 * `matchIndex < nextIndex` always holds.
 */
export class Progress {
  readonly id: HostId;
  /** `elapsed` time from which it has been a follower of this leader. */
  readonly #since: number;
  /** The next entry to send. */
  nextIndex: number;
  /** The last entry that the follower is known to store. */
  matchIndex = 0;
  /** `elapsed` time at which the latest message that it has answered was sent. A lease counts from then. */
  answeredFrom = Number.NEGATIVE_INFINITY;
  /** The latest round of messages to which it has replied; see `ClientRequests`. */
  confirmedRound = 0;
  readonly lag = new LagMeter();
  probing = true;
  /** Whether a snapshot is being sent. */
  installing = false;
  /** Unanswered messages with entries, of the current flight. */
  inflight = 0;
  /** The number of the current flight. Replies to messages of an earlier one do not reduce `inflight`. */
  flight = 0;

  constructor(id: HostId, nextIndex: number, now: number) {
    this.id = id;
    this.nextIndex = nextIndex;
    this.#since = now;
  }

  /** A new follower gets time for its first reply. */
  get heardAt(): number {
    return Math.max(this.#since, this.answeredFrom);
  }

  /** What operators see: without what changes with every message. */
  toJSON(): object {
    const { nextIndex, matchIndex, probing, installing } = this;
    return { nextIndex, matchIndex, probing, installing };
  }

  /** Whether another message with entries may be sent now. */
  mayCarry(inflightMax: number): boolean {
    return this.inflight < (this.probing ? 1 : inflightMax);
  }

  /** Entries up to `lastIndex` have been sent. */
  sent(lastIndex: number): void {
    this.inflight++;
    if (!this.probing) this.nextIndex = lastIndex + 1;
  }

  /** The follower stores the same entries as the leader up to `index`. */
  accepted(index: number): void {
    if (index > this.matchIndex) this.matchIndex = index;
    if (this.nextIndex <= index) this.nextIndex = index + 1;
    if (!this.probing) return;
    // The probe itself may still be lost, so the new flight starts with the same entries.
    this.probing = false;
    this.#newFlight();
  }

  /** A message with entries of this flight was answered. */
  landed(flight: number): void {
    if (flight === this.flight && this.inflight > 0) this.inflight--;
  }

  /** The follower has no matching entry at `prevIndex`; the leader would continue from `nextIndex`. */
  rejected(prevIndex: number, nextIndex: number): void {
    // It has stored that entry since; this reply is late.
    if (prevIndex <= this.matchIndex) return;
    this.#probeFrom(Math.min(this.nextIndex, nextIndex));
  }

  /** A message with entries after `prevIndex` was lost, or the reply to it. */
  lost(flight: number, prevIndex: number): void {
    if (flight === this.flight) this.#probeFrom(Math.min(this.nextIndex, prevIndex + 1));
  }

  #probeFrom(index: number): void {
    this.nextIndex = Math.max(this.matchIndex + 1, index);
    this.probing = true;
    this.#newFlight();
  }

  #newFlight(): void {
    this.inflight = 0;
    this.flight++;
  }
}
