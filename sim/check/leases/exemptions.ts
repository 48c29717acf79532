/** Decides whether a fault can have cost a given holder its lock, and for how long nothing has kept it from learning so. */
import type { PeriodUs } from '../availability.ts';
import { getOrCreate } from '../collections.ts';
import { clockCost, gainUs, type LeaseClocks } from './clocks.ts';
import { Grants } from './grants.ts';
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
import { leaseStartUs, type SessionRenewals, sessionsOf } from './sessions.ts';

/** A lease may seem this much shorter than it is, since stores round times and clocks differ. */
const leaseShareMin = 0.9;

export class LeaseExemptions {
  readonly #terms: LeaseTerms;
  readonly #log: LockLog;
  readonly #reach: Reach;
  readonly #grants: Grants;
  readonly #sessions = new Map<string, SessionRenewals[]>();
  #quorum: readonly string[] | undefined;

  constructor(log: LockLog) {
    this.#terms = log.terms;
    this.#log = log;
    this.#reach = new Reach(log);
    this.#grants = new Grants(
      log,
      this.#reach,
      (hold, grantedUs, atUs) => this.#forLoss(hold, grantedUs, atUs) !== undefined,
    );
  }

  /** The earliest time from which the lease of a hold may count. It is before the grant if the lease belongs to a session. */
  leaseStartUs(hold: LockHold, grantedUs = this.grantedUs(hold)): number {
    const sessions = getOrCreate(this.#sessions, hold.machine, () => sessionsOf(hold.machine, this.#log));
    return leaseStartUs(grantedUs, sessions, this.#terms);
  }

  /** The earliest time at which the lock can have been granted. */
  grantedUs(hold: LockHold): number {
    return this.#grants.earliestUs(hold);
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
    return this.#forLoss(hold, this.grantedUs(hold), atUs, refusedUs);
  }

  #forLoss(hold: LockHold, grantedUs: number, atUs: number, refusedUs = 0): Hindrance | undefined {
    const { leaseUs, marginUs } = this.#terms;
    const startUs = this.leaseStartUs(hold, grantedUs);
    const { harmful } = this.duringLease(hold, atUs, grantedUs);

    // A store may forget a lock at any age, and some locks end with their connection.
    // A refusal does not show that the lock has survived that, since `acquire` may refuse whenever it fails.
    const breakdown = harmful.find((each) => endsLease(each) && each.fromUs >= startUs && each.toUs <= atUs);
    if (breakdown !== undefined) return breakdown;

    // What the holder has survived by more than a lease no longer matters. The refusal may be due to a successor that nobody has seen yet.
    const fromUs = Math.max(startUs, leaseUs === undefined ? 0 : refusedUs - 2 * leaseUs);
    const hindrances = harmful.filter((each) => touches(each, fromUs, atUs));
    const period = { fromUs, toUs: atUs };
    const clocks = this.#clocksOf(hold, hindrances, period);
    const cost = clockCost(clocks, period, leaseUs);
    if (leaseUs !== undefined && atUs - startUs + cost.earlyUs < leaseShareMin * leaseUs) return undefined;

    const periods = hindrances.filter(stops);
    const stoppedUs = hold.doneUs ?? hold.untilUs ?? Number.POSITIVE_INFINITY;
    const lostUs = (toUs: number) => coveredUs(periods, fromUs, toUs) + cost.lostUs;
    // Even a short hindrance is to blame if the holder would have stopped in time without it.
    const isExplained =
      lostUs(atUs) >= marginUs || (Number.isFinite(stoppedUs) && lostUs(stoppedUs) >= stoppedUs - atUs);
    // A holder may stop renewing its lock once its connection breaks, so even a short outage explains why the lease has run out.
    if (!isExplained) return harmful.find((each) => each.kind === 'outage' && each.fromUs >= startUs);
    const weightOf = (each: Hindrance) =>
      stops(each) ? coveredUs([each], fromUs, atUs) : clockCost(only(each, clocks), period, leaseUs).lostUs;
    const [worst] = [...periods, ...clocks.holder, ...clocks.rivals, ...clocks.servers]
      .filter((each) => stops(each) || weightOf(each) > 0)
      .sort((left, right) => weightOf(right) - weightOf(left));
    return worst;
  }

  /** Whether nothing has hindered a holder by a given time but what has delayed its grant, and was over when that arrived. */
  wasOnlyGrantedLate(hold: LockHold, atUs: number): boolean {
    const grantedUs = this.grantedUs(hold);
    const { harmful } = this.duringLease(hold, atUs, grantedUs);
    const { holder, rivals } = this.#clocksOf(hold, harmful, { fromUs: grantedUs, toUs: atUs });
    return (
      this.leaseStartUs(hold, grantedUs) === grantedUs &&
      holder.length + rivals.length === 0 &&
      harmful.every((each) => stops(each) && each.toUs <= hold.fromUs)
    );
  }

  /** The hindrances that have reached a lease by a given time: those that the lock must survive, and the others. */
  duringLease(
    hold: LockHold,
    atUs: number,
    grantedUs = this.grantedUs(hold),
  ): { harmless: Hindrance[]; harmful: Hindrance[] } {
    const startUs = this.leaseStartUs(hold, grantedUs);
    const period = { fromUs: Math.min(startUs, hold.askedUs), toUs: atUs };
    this.#quorum ??= quorumOf(this.#log);
    const [{ layout }, stores] = [this.#log, this.#quorum];
    const isInvolved = (hindrance: Hindrance) => {
      const { kind, machine, peer } = hindrance;
      // The clock of a server only ends a lease early by gaining time during it.
      if (kind === 'clock' && gainUs([hindrance], { fromUs: startUs, toUs: atUs }) === 0) return false;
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
    const harmless = survivable(reached, stores, hold, grantedUs, this.#log);
    return { harmless, harmful: reached.filter((each) => !harmless.includes(each)) };
  }

  /** The longest part of a period in which nothing hindered a holder. */
  calmest(hold: LockHold, { fromUs, toUs }: PeriodUs): PeriodUs {
    const periods = this.#reach.of(hold).filter((each) => delaysNews(each) && touches(each, fromUs, toUs));
    let [longest, sinceUs] = [{ fromUs, toUs: fromUs }, fromUs];
    for (const period of [...periods.toSorted(byStart), { fromUs: toUs, toUs }]) {
      if (period.fromUs - sinceUs > longest.toUs - longest.fromUs)
        longest = { fromUs: sinceUs, toUs: period.fromUs };
      sinceUs = Math.max(sinceUs, period.toUs);
    }
    return longest;
  }

  isHindered(hold: LockHold, atUs: number): boolean {
    return this.#reach.of(hold).some((each) => delaysNews(each) && touches(each, atUs, atUs));
  }

  /** @param hindrances those that have reached the lease in the period, and that the lock need not survive */
  #clocksOf(hold: LockHold, hindrances: readonly Hindrance[], period: PeriodUs): LeaseClocks {
    const isOwn = ({ kind, peer }: Hindrance) => kind === 'clock' && peer === undefined;
    return {
      holder: this.#reach
        .of(hold, { fromUs: Math.min(period.fromUs, hold.askedUs), toUs: period.toUs })
        .filter(isOwn),
      rivals: this.#reach.clocksOfRivals(hold, period),
      servers: hindrances.filter((each) => each.kind === 'clock' && !isOwn(each)),
    };
  }
}

const only = (fault: Hindrance, { holder, rivals, servers }: LeaseClocks): LeaseClocks => {
  const among = (faults: readonly Hindrance[]) => faults.filter((each) => each === fault);
  return { holder: among(holder), rivals: among(rivals), servers: among(servers) };
};

/** Whether a hindrance can keep a holder from learning of its loss. A clock only does so if it is slow, or is its own and was set back. */
const delaysNews = ({ error, peer }: Hindrance): boolean =>
  error === undefined || (error.driftPpm ?? 0) < 0 || (peer === undefined && (error.jumpUs ?? 0) < 0);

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
