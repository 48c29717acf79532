/** Decides whether a fault can have cost a given holder its lock, and for how long nothing has kept it from learning so. */
import type { PeriodUs } from '../availability.ts';
import { getOrCreate } from '../collections.ts';
import {
  endsLease,
  type Hindrance,
  type LeaseTerms,
  type LockHold,
  type LockLog,
  stops,
  touches,
} from './holds.ts';
import { quorumOf, survivable } from './quorum.ts';
import { Reach } from './reach.ts';
import { leaseStartUs } from './sessions.ts';

/** Between the grant of a lock and the return of `acquire`, there may be so many messages that are on time. */
const messagesAfterGrant = 5;
/** A lease may seem this much shorter than it is, since stores round times and clocks differ. */
const leaseShareMin = 0.9;

export class Excuses {
  readonly #terms: LeaseTerms;
  readonly #log: LockLog;
  readonly #reach: Reach;
  readonly #grantsUs = new Map<LockHold, number>();
  readonly #startsUs = new Map<LockHold, number>();
  #quorum: readonly string[] | undefined;

  constructor(log: LockLog) {
    this.#terms = log.terms;
    this.#log = log;
    this.#reach = new Reach(log);
  }

  /** The earliest time from which the lease of a hold may count. It is before the grant if the lease belongs to a session. */
  leaseStartUs(hold: LockHold): number {
    return getOrCreate(this.#startsUs, hold, () => leaseStartUs(hold, this.grantedUs(hold), this.#log));
  }

  /**
   * The earliest time at which the lock can have been granted. An `acquire` that waits for the lock may have begun long before, and what
   * happened while it waited is no excuse. But its answer may have been held up.
   */
  grantedUs(hold: LockHold): number {
    return getOrCreate(this.#grantsUs, hold, () => this.#earliestGrantUs(hold));
  }

  #earliestGrantUs(hold: LockHold): number {
    const periods = this.#reach
      .of(hold)
      .filter((each) => stops(each) && touches(each, hold.askedUs, hold.fromUs));
    let [atUs, spareUs] = [hold.fromUs, messagesAfterGrant * this.#terms.lateUs];
    for (const period of periods.toSorted((left, right) => right.toUs - left.toUs)) {
      const gapUs = Math.max(0, atUs - period.toUs);
      if (gapUs > spareUs) break;
      if (this.#wasTakenThroughout(period, hold, periods)) return Math.max(hold.askedUs, atUs - gapUs);
      spareUs -= gapUs;
      atUs = Math.min(atUs, period.fromUs);
    }
    return Math.max(hold.askedUs, atUs - spareUs);
  }

  /** Whether `later` was certainly granted the lock after `earlier`. */
  follows(later: LockHold, earlier: LockHold): boolean {
    return this.grantedUs(later) > earlier.fromUs;
  }

  /**
   * What explains that a holder had lost its lock by a given time, without having stopped. Undefined if nothing does.
   * @param refusedUs when a request for the lock was last made that was then refused
   */
  forLoss(hold: LockHold, atUs: number, refusedUs = 0): Hindrance | undefined {
    const { leaseUs, marginUs } = this.#terms;
    const startUs = this.leaseStartUs(hold);
    const { harmful } = this.duringLease(hold, atUs);

    // A store may forget a lock at any age, and some locks end with their connection.
    // A refusal does not show that the lock has survived that, since `acquire` may refuse whenever it fails.
    const breakdown = harmful.find((each) => endsLease(each) && each.fromUs >= startUs && each.toUs <= atUs);
    if (breakdown !== undefined) return breakdown;

    // What the holder has survived by more than a lease no longer matters. The refusal may be due to a successor that nobody has seen yet.
    const fromUs = Math.max(startUs, leaseUs === undefined ? 0 : refusedUs - 2 * leaseUs);
    const hindrances = harmful.filter((each) => touches(each, fromUs, atUs));
    const clock = this.#worstClock(hold, hindrances, fromUs, atUs);
    const errorUs = clock?.errorUs ?? 0;
    if (leaseUs !== undefined && atUs - startUs + errorUs < leaseShareMin * leaseUs) return undefined;

    const periods = hindrances.filter(stops);
    const stoppedUs = hold.doneUs ?? hold.untilUs ?? Number.POSITIVE_INFINITY;
    const lostUs = (toUs: number) => coveredUs(periods, fromUs, toUs) + errorUs;
    // Even a short hindrance is to blame if the holder would have stopped in time without it.
    const isExplained =
      lostUs(atUs) >= marginUs || (Number.isFinite(stoppedUs) && lostUs(stoppedUs) >= stoppedUs - atUs);
    // A holder may stop renewing its lock once its connection breaks, so even a short outage explains why the lease has run out.
    if (!isExplained) return harmful.find((each) => each.kind === 'outage' && each.fromUs >= startUs);
    const weightOf = (each: Hindrance) => each.errorUs ?? coveredUs([each], fromUs, atUs);
    const [worst] = [...periods, ...(clock ? [clock] : [])].sort(
      (left, right) => weightOf(right) - weightOf(left),
    );
    return worst;
  }

  /** The hindrances that have reached a lease by a given time: those that the lock must survive, and the others. */
  duringLease(hold: LockHold, atUs: number): { harmless: Hindrance[]; harmful: Hindrance[] } {
    const startUs = this.leaseStartUs(hold);
    const period = { fromUs: Math.min(startUs, hold.askedUs), toUs: atUs };
    this.#quorum ??= quorumOf(this.#log);
    const [{ layout }, stores] = [this.#log, this.#quorum];
    const isInvolved = (hindrance: Hindrance) => {
      const { kind, machine, peer } = hindrance;
      // What is stuck on the way to any peer may hold up a later request.
      if (peer === undefined || kind === 'delay' || stores.includes(peer)) return true;
      // A peer has no part in a lease unless it has heard of it, and an attempt to reconnect does not show that.
      const toUs =
        endsLease(hindrance) || kind === 'outage' ? Math.max(hold.fromUs, hindrance.fromUs - 1) : atUs;
      return layout.haveTalked(machine, peer, { fromUs: period.fromUs, toUs });
    };
    const reached = this.#reach
      .of(hold, period)
      .filter((each) => touches(each, startUs, atUs) && isInvolved(each));
    const harmless = survivable(reached, stores, hold, this.grantedUs(hold), this.#log);
    return { harmless, harmful: reached.filter((each) => !harmless.includes(each)) };
  }

  /** The longest part of a period in which nothing hindered a holder. */
  calmest(hold: LockHold, { fromUs, toUs }: PeriodUs): PeriodUs {
    const periods = this.#reach
      .of(hold)
      .filter((each) => each.kind !== 'skew' && touches(each, fromUs, toUs));
    let [longest, sinceUs] = [{ fromUs, toUs: fromUs }, fromUs];
    for (const period of [...periods.toSorted(byStart), { fromUs: toUs, toUs }]) {
      if (period.fromUs - sinceUs > longest.toUs - longest.fromUs)
        longest = { fromUs: sinceUs, toUs: period.fromUs };
      sinceUs = Math.max(sinceUs, period.toUs);
    }
    return longest;
  }

  isHindered(hold: LockHold, atUs: number): boolean {
    return this.#reach.of(hold).some((each) => each.kind !== 'skew' && touches(each, atUs, atUs));
  }

  #worstClock(
    hold: LockHold,
    hindrances: readonly Hindrance[],
    fromUs: number,
    toUs: number,
  ): Hindrance | undefined {
    return [...hindrances, ...this.#reach.clocksOfRivals(hold, { fromUs, toUs })]
      .filter((each) => each.errorUs !== undefined && touches(each, fromUs, toUs))
      .sort((left, right) => right.errorUs! - left.errorUs!)[0];
  }

  /**
   * Whether a client cannot have got a lock before the end of a stall: it neither sent nor received anything during it, and when it began, somebody else had
   * the lock and no reason to have lost it.
   */
  #wasTakenThroughout(period: Hindrance, hold: LockHold, all: readonly Hindrance[]): boolean {
    const { kind, fromUs, toUs, lastArrivalUs = fromUs } = period;
    // A server that queues its clients may grant the lock to one that is stalled.
    if (lastArrivalUs > fromUs + this.#terms.lateUs) return false;
    if (kind !== 'stall' || all.some((other) => other.kind !== 'stall' && touches(other, fromUs, toUs)))
      return false;
    return this.#log.holds.some(
      (other) =>
        other.key === hold.key &&
        other.fromUs < fromUs &&
        (other.untilUs ?? Number.POSITIVE_INFINITY) > fromUs + this.#terms.lateUs &&
        this.#worstClock(other, this.#reach.of(other), other.askedUs, fromUs) === undefined &&
        !this.#reach.of(other).some((each) => touches(each, this.grantedUs(other) + 1, fromUs - 1)),
    );
  }
}

const byStart = (left: PeriodUs, right: PeriodUs) => left.fromUs - right.fromUs;

/** How much of the time from `fromUs` to `toUs` lies in at least one of the periods. */
function coveredUs(periods: readonly PeriodUs[], fromUs: number, toUs: number): number {
  let [sumUs, sinceUs] = [0, fromUs];
  for (const period of periods.toSorted(byStart)) {
    const endUs = Math.min(period.toUs, toUs);
    sumUs += Math.max(0, endUs - Math.max(period.fromUs, sinceUs));
    sinceUs = Math.max(sinceUs, endUs);
  }
  return sumUs;
}
