/** Decides whether a fault can have cost a given holder its lock, and for how long nothing has kept it from learning so. */
import type { PeriodUs } from '../availability.ts';
import { getOrCreate } from '../collections.ts';
import type { Hindrance, LeaseTerms, LockHold, LockLog } from './holds.ts';

/** Between the grant of a lock and the return of `acquire`, there may be so many messages that are on time. */
const messagesAfterGrant = 5;
/** A lease may seem this much shorter than it is, since stores round times and clocks differ. */
const leaseShareMin = 0.9;

const stops = ({ kind }: Hindrance) => ['stall', 'delay', 'wait', 'disk', 'dns'].includes(kind);
/** Whether it can end a lock at once, however long its lease is. */
export const isBreakdown = ({ kind }: Hindrance): boolean => kind === 'crash' || kind === 'reset';
const touches = (period: PeriodUs, fromUs: number, toUs: number) =>
  period.fromUs <= toUs && period.toUs >= fromUs;

export class Excuses {
  readonly #terms: LeaseTerms;
  readonly #holds: readonly LockHold[];
  readonly #hindrances: readonly Hindrance[];
  readonly #waits: readonly Hindrance[];
  readonly #grantsUs = new Map<LockHold, number>();

  constructor(log: LockLog) {
    this.#terms = log.terms;
    this.#holds = log.holds;
    const all = log.hindrances();
    this.#hindrances = all.filter(({ kind }) => kind !== 'wait');
    this.#waits = all.filter(({ kind }) => kind === 'wait');
  }

  /**
   * The earliest time at which the lock can have been granted. An `acquire` that waits for the lock may have begun long before, and what
   * happened while it waited is no excuse. But its answer may have been held up.
   */
  grantedUs(hold: LockHold): number {
    return getOrCreate(this.#grantsUs, hold, () => this.#earliestGrantUs(hold));
  }

  #earliestGrantUs(hold: LockHold): number {
    const periods = this.#of(hold).filter((each) => stops(each) && touches(each, hold.askedUs, hold.fromUs));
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
    const grantedUs = this.grantedUs(hold);
    // What the holder has survived by more than a lease no longer matters. The refusal may be due to a successor that nobody has seen yet.
    const fromUs = Math.max(grantedUs, leaseUs === undefined ? 0 : refusedUs - 2 * leaseUs);
    const hindrances = this.#of(hold).filter((each) => touches(each, fromUs, atUs));

    // A store may forget a lock at any age, and some locks end with their connection.
    // A refusal does not show that the lock has survived that, since `acquire` may refuse whenever it fails.
    const breakdown = this.#of(hold).find(
      (each) => isBreakdown(each) && each.fromUs >= grantedUs && each.fromUs <= atUs,
    );
    if (breakdown !== undefined) return breakdown;

    const clock = this.#worstClock(hold, fromUs, atUs);
    const errorUs = clock?.errorUs ?? 0;
    if (leaseUs !== undefined && atUs - grantedUs + errorUs < leaseShareMin * leaseUs) return undefined;

    const periods = hindrances.filter(stops);
    const stoppedUs = hold.doneUs ?? hold.untilUs ?? Number.POSITIVE_INFINITY;
    const lostUs = (toUs: number) => coveredUs(periods, fromUs, toUs) + errorUs;
    // Even a short hindrance is to blame if the holder would have stopped in time without it.
    const isExplained =
      lostUs(atUs) >= marginUs || (Number.isFinite(stoppedUs) && lostUs(stoppedUs) >= stoppedUs - atUs);
    if (!isExplained) return undefined;
    const weightOf = (each: Hindrance) => each.errorUs ?? coveredUs([each], fromUs, atUs);
    const [worst] = [...periods, ...(clock ? [clock] : [])].sort(
      (left, right) => weightOf(right) - weightOf(left),
    );
    return worst;
  }

  /** The longest part of a period in which nothing hindered a holder. */
  calmest(hold: LockHold, { fromUs, toUs }: PeriodUs): PeriodUs {
    const periods = this.#of(hold).filter((each) => each.kind !== 'skew' && touches(each, fromUs, toUs));
    let [longest, sinceUs] = [{ fromUs, toUs: fromUs }, fromUs];
    for (const period of [...periods.toSorted(byStart), { fromUs: toUs, toUs }]) {
      if (period.fromUs - sinceUs > longest.toUs - longest.fromUs)
        longest = { fromUs: sinceUs, toUs: period.fromUs };
      sinceUs = Math.max(sinceUs, period.toUs);
    }
    return longest;
  }

  isHindered(hold: LockHold, atUs: number): boolean {
    return this.#of(hold).some((each) => each.kind !== 'skew' && touches(each, atUs, atUs));
  }

  /** A renewal may have to wait for a row that a hindered rival has locked. */
  #of({ machine, client, fromUs }: LockHold): Hindrance[] {
    const isOfHolder = (each: Hindrance) => each.machine === machine || each.machine === client;
    const blocked = this.#waits
      .filter((wait) => isOfHolder(wait) && wait.fromUs > fromUs)
      .flatMap((wait) =>
        this.#hindrances
          .filter((other) => stops(other) && !isOfHolder(other) && touches(other, wait.fromUs, wait.toUs))
          .map((other) => ({
            ...wait,
            fromUs: Math.max(wait.fromUs, other.fromUs),
            toUs: Math.min(wait.toUs, other.toUs),
          })),
      );
    return [...this.#hindrances.filter(isOfHolder), ...blocked];
  }

  /** Some locks expire by the clock of whoever asks for them, so the machines of the other holders count, too. */
  #worstClock(hold: LockHold, fromUs: number, toUs: number): Hindrance | undefined {
    const rivals = new Set(this.#holds.flatMap(({ key, machine }) => (key === hold.key ? [machine] : [])));
    return this.#hindrances
      .filter(
        (each) =>
          each.errorUs !== undefined &&
          touches(each, fromUs, toUs) &&
          (each.machine === hold.machine || (rivals.has(each.machine) && each.peer === undefined)),
      )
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
    return this.#holds.some(
      (other) =>
        other.key === hold.key &&
        other.fromUs < fromUs &&
        (other.untilUs ?? Number.POSITIVE_INFINITY) > fromUs + this.#terms.lateUs &&
        this.#worstClock(other, other.askedUs, fromUs) === undefined &&
        !this.#of(other).some((each) => touches(each, this.grantedUs(other) + 1, fromUs - 1)),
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
