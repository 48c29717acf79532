/** What a primary knows of a secondary. */

import { LagMeter } from '../../building-blocks/log/lag.ts';
import type { Log } from '../../building-blocks/log/log.ts';
import { backUpTo } from '../../building-blocks/log/replication.ts';
import type { HostId } from '../../host.ts';
import type { ReplicateReply, ReplicateRequest } from './messages.ts';

/**
 * Entries are sent repeatedly, from the first one that the secondary may lack, until it has stored them: a heartbeat makes up
 * for anything that was lost. `nextIndex` goes back if the logs differ, but not below what the secondary has stored. If that
 * turns out to be lost, it is sent again.
 */
export class Progress {
  readonly id: HostId;
  /** The first entry to send. */
  nextIndex: number;
  /** The last entry that the secondary is known to store. */
  storedTo = 0;
  /** `elapsed` time since which that is known. */
  #storedSince = Number.NEGATIVE_INFINITY;
  #needsSnapshot = false;
  /** Whether a snapshot is being sent. */
  installing = false;
  /** The last entry of the latest message with entries. */
  sentTo = 0;
  /** The latest `elapsed` time at which a message was sent that has been answered. */
  heardFrom = Number.NEGATIVE_INFINITY;
  /** Identifies the incarnation that replied last; null if none has. */
  incarnation: number | null = null;
  readonly lag = new LagMeter();
  /** The latest round of messages to which it has replied; see `ClientRequests`. */
  confirmedRound = 0;

  constructor(id: HostId, nextIndex: number) {
    this.id = id;
    this.nextIndex = nextIndex;
  }

  /** Whether it has stored all entries that were sent. If a message is lost, heartbeats send them again. */
  get isIdle(): boolean {
    return this.storedTo >= this.sentTo;
  }

  /** Whether the log no longer has the entries that the secondary lacks. */
  lacksSnapshot({ firstIndex }: Log): boolean {
    return this.#needsSnapshot || this.nextIndex < firstIndex;
  }

  /** Records that the secondary has stored a snapshot. */
  installed(lastIndex: number, now: number): void {
    this.#needsSnapshot = false;
    this.#stored(lastIndex, now);
  }

  /**
   * Records a reply that arrived at `now` to a request that was sent at `sentAt` in `round`. Returns whether there was a
   * conflict.
   */
  answered(
    request: ReplicateRequest,
    reply: ReplicateReply,
    log: Log,
    now: number,
    sentAt: number,
    round: number,
  ): boolean {
    if (sentAt >= this.heardFrom) this.incarnation = reply.incarnation;
    this.heardFrom = Math.max(this.heardFrom, sentAt);
    this.confirmedRound = Math.max(this.confirmedRound, round);
    if (reply.accepted) {
      this.#stored(request.prevIndex + request.entries.length, now);
      return false;
    }
    if (request.prevIndex <= this.storedTo) {
      // The secondary has stored that entry since; this reply is late.
      if (sentAt < this.#storedSince) return false;
      // It had stored the entry, and has lost it.
      this.storedTo = Math.max(0, request.prevIndex - 1);
    }
    if (reply.needsSnapshot) this.#needsSnapshot = true;
    else this.nextIndex = Math.max(this.storedTo + 1, Math.min(this.nextIndex, backUpTo(log, reply)));
    return true;
  }

  #stored(index: number, now: number): void {
    if (index > this.storedTo) this.#storedSince = now;
    this.storedTo = Math.max(this.storedTo, index);
    this.nextIndex = Math.max(this.nextIndex, this.storedTo + 1);
  }
}
