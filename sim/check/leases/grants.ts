/** When a lock can have been granted: at any time after `acquire` was called, but not while another client certainly held it. */
import { getOrCreate } from '../collections.ts';
import { type LockHold, type LockLog, stops, touches } from './holds.ts';
import type { Reach } from './reach.ts';

/** Whether a fault can have cost a holder its lock by `atUs`, if the lock was granted at `grantedUs`. */
type MayHaveLost = (hold: LockHold, grantedUs: number, atUs: number) => boolean;

export class Grants {
  readonly #log: LockLog;
  readonly #reach: Reach;
  readonly #mayHaveLost: MayHaveLost;
  readonly #earliestUs = new Map<LockHold, number>();

  constructor(log: LockLog, reach: Reach, mayHaveLost: MayHaveLost) {
    this.#log = log;
    this.#reach = reach;
    this.#mayHaveLost = mayHaveLost;
  }

  earliestUs(hold: LockHold): number {
    return getOrCreate(this.#earliestUs, hold, () => this.#search(hold));
  }

  /** Goes through those who had the lock while the client was waiting for it. */
  #search(hold: LockHold): number {
    const others = this.#log.holds.filter(
      (other) => other.key === hold.key && other.fromUs < hold.fromUs && endOf(other) > hold.askedUs,
    );
    let atUs = hold.askedUs;
    for (const other of others) {
      // The client may have come first, and have lost the lock before it learnt of the grant.
      if (other.fromUs > atUs && this.#mayHaveLost(hold, atUs, other.fromUs)) break;
      const freeUs = this.#certainUntilUs(other, Math.min(endOf(other), hold.fromUs));
      atUs = Math.max(atUs, this.#afterStall(hold, freeUs));
    }
    return atUs;
  }

  /** The first time at which a holder may have been without its lock, or else `endUs`. */
  #certainUntilUs(hold: LockHold, endUs: number): number {
    // Most holders are left alone, which saves asking when they were granted the lock in turn.
    if (!this.#mayHaveLost(hold, hold.askedUs, endUs)) return endUs;
    const grantedUs = this.earliestUs(hold);
    if (!this.#mayHaveLost(hold, grantedUs, endUs)) return endUs;
    let [keptUs, lostUs] = [grantedUs, endUs];
    while (lostUs - keptUs > 1000) {
      const middleUs = Math.floor((keptUs + lostUs) / 2);
      if (this.#mayHaveLost(hold, grantedUs, middleUs)) lostUs = middleUs;
      else keptUs = middleUs;
    }
    return lostUs;
  }

  /** A lock that becomes free does not go to a client that is stalled, and has neither a request nor an answer under way. */
  #afterStall(hold: LockHold, freeUs: number): number {
    const { lateUs } = this.#log.terms;
    const periods = this.#reach.of(hold).filter(stops);
    const stall = periods.find(
      ({ kind, machine, fromUs, toUs, lastArrivalUs = fromUs }) =>
        kind === 'stall' &&
        machine === hold.machine &&
        freeUs > fromUs + lateUs &&
        freeUs < toUs &&
        // A server that queues its clients may grant the lock to one that is stalled.
        lastArrivalUs <= fromUs + lateUs &&
        !periods.some((other) => other.kind !== 'stall' && touches(other, fromUs, toUs)),
    );
    return Math.min(stall?.toUs ?? freeUs, hold.fromUs);
  }
}

/** A lock need not last for longer than the work. */
const endOf = ({ doneUs, untilUs }: LockHold): number => doneUs ?? untilUs ?? Infinity;
