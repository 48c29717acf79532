/**
 * Judges a lock by what a lease can guarantee (Gray and Cheriton, *Leases*, SOSP 1989). It cannot guarantee a single holder, because one that
 * is paused or cut off for long enough goes on although its time is over (Kleppmann, *How to do distributed locking*, 2016). It can guarantee
 * that nothing else leads to two holders, that the former holder finds out and leaves its successor alone, and that fencing tokens rise
 * (the sequencers of Burrows, *The Chubby lock service*, OSDI 2006, §2.4).
 */
import { answerOf } from '../answers.ts';
import type { Cause } from '../cause.ts';
import type { History, Operation } from '../history.ts';
import { mutualExclusion } from '../invariants/exclusion.ts';
import { linearizable } from '../linearizable/linearizable.ts';
import { risingIds } from '../models/ids.ts';
import { show, showUs } from '../plain.ts';
import { failed, inconclusive, passed, type Verdict, type Violation } from '../verdict.ts';
import { LeaseExemptions } from './exemptions.ts';
import { type ClockDeviation, endsLease, type Hindrance, type LockHold, type LockLog } from './holds.ts';
import { isGoingOn } from './overtime.ts';

const check = 'lease';

const causeNames = {
  'two holders': 'two holders of a lock, which no fault explains',
  'slow grant': 'two holders of a lock, because its lease is counted from the grant',
  'stale release': 'release of a lock that belongs to another holder',
  'unnoticed loss': 'holder that is not told that it has lost its lock',
  'stale token': 'fencing token that does not rise',
  'lost lease': 'two holders of a lock, because a fault has cost one its lease',
} as const;

/** Two clients held one lock at once. */
interface Overlap {
  readonly atUs: number;
  readonly loser: LockHold;
  readonly winner: LockHold;
  /** Undefined if no fault explains it. */
  readonly exemption: Hindrance | undefined;
  /** False if the winner may just as well be the one that had lost the lock. */
  readonly isCertain: boolean;
}

/**
 * Fails if there are two holders and no fault explains it, if a holder is not told of its loss in time, or if fencing tokens do not rise.
 * Two holders that a fault does explain are a violation of their own kind, unless the terms give the length of the lease. That violation
 * comes last, and is only a warning if the lock lives in a store or tells its holders of a loss.
 */
export function leasesKept(log: LockLog, history: History, endUs: number): Verdict {
  if (log.holds.length === 0) return inconclusive('no client was granted a lock');
  if (log.holds.some(({ token }) => Number.isNaN(token)))
    return {
      ...inconclusive(
        'the fencingToken that acquire returns must be a number, a bigint or a string of digits',
      ),
      mayHideViolation: true,
    };
  const judge = new Judge(log, history, endUs);
  const errors = [judge.unexplainedOverlap(), judge.slowGrant(), judge.unnoticedLoss(), judge.staleToken()]
    .filter((violation) => violation !== undefined)
    .sort((left, right) => left.atUs! - right.atUs!);
  const violations = [...errors, judge.lostLease() ?? []].flat();
  if (violations.length > 0) return failed(...violations);
  const waiting = log.holds.find(isGoingOn);
  return waiting === undefined
    ? passed
    : inconclusive(
        `${waiting.client} has not been told of its loss, but was never left alone for long enough`,
      );
}

/** A fault has given a lock two holders. */
interface LostLease {
  /** Such as `a pause of worker1`. */
  readonly fault: string;
  /** Whether the fault can end a lease at any age, as a store that forgets it does. */
  readonly isBreakdown: boolean;
  /** Whether the lease was counted from before its grant. */
  readonly isOfSession: boolean;
}

/** The leases of a run that faults have cost their holders, in order. */
export const lostLeases = (log: LockLog, history: History, endUs: number): LostLease[] =>
  new Judge(log, history, endUs).losses();

class Judge {
  readonly #explained: readonly Overlap[];
  readonly #overlaps: readonly Overlap[];
  readonly #log: LockLog;
  readonly #history: History;
  readonly #endUs: number;
  readonly #exemptions: LeaseExemptions;

  constructor(log: LockLog, history: History, endUs: number) {
    this.#log = log;
    this.#history = history;
    this.#endUs = endUs;
    this.#exemptions = new LeaseExemptions(log);
    this.#overlaps = this.#findOverlaps();
    this.#explained = this.#overlaps.filter(({ exemption }) => exemption !== undefined);
  }

  losses(): LostLease[] {
    return this.#explained.map(({ loser, exemption }) => ({
      fault: this.#log.faultBehind(exemption!) ?? `a delay of ${exemption!.machine}`,
      isBreakdown: endsLease(exemption!),
      isOfSession: this.#exemptions.leaseStartUs(loser) < this.#exemptions.grantedUs(loser),
    }));
  }

  unexplainedOverlap(): Violation | undefined {
    const overlap = this.#overlaps.find(({ exemption }) => exemption === undefined);
    if (overlap === undefined) return undefined;
    const { atUs, loser, winner } = overlap;
    const suspects = this.#log.holds.filter((hold) => this.#mayBeStaleRelease(hold, overlap));
    if (suspects.length > 0) return this.#staleRelease(suspects, overlap);
    const { leaseUs } = this.#log.terms;
    const ageUs = atUs - this.#exemptions.leaseStartUs(loser);
    const [fault] = this.#exemptions
      .duringLease(loser, atUs)
      .harmless.flatMap((each) => this.#log.faultBehind(each) ?? []);
    const minority =
      fault === undefined
        ? ''
        : `; ${fault} gives no exemption, since a majority of the stores was unaffected`;
    const although =
      leaseUs !== undefined && ageUs < leaseUs
        ? `its lease of ${moment(leaseUs)} cannot have run out`
        : 'no fault had kept it from renewing the lock or stopping in time';
    const message = `${winner.client} got ${show(loser.key)} at ${moment(atUs)}, although ${loser.client} had held it since ${moment(loser.fromUs)} and ${although}${minority}`;
    return this.#violation('two holders', message, atUs, [loser, winner]);
  }

  /** A release that began before the loser had the lock may just as well be the one that has let the loser in. */
  #staleRelease(suspects: readonly LockHold[], { atUs, loser, winner }: Overlap): Violation {
    const late = suspects.filter(({ release }) => release!.fromUs >= loser.fromUs);
    const intruders = late.length > 0 ? late : suspects;
    const who = [...new Set(intruders.map(({ client }) => client))].join(' or ');
    const release =
      late.length > 0
        ? `${who} released ${show(loser.key)}`
        : `a release of ${show(loser.key)} by ${who} may have arrived`;
    const message = `${release} when it already belonged to ${loser.client}, and ${winner.client} then got it at ${moment(atUs)}, while ${loser.client} still held it`;
    return this.#violation('stale release', message, atUs, [...intruders, loser, winner]);
  }

  /**
   * A lock that tells its holders of a loss, and has no token, offers them nothing else to rely on. It can allow for a slow grant by counting
   * its lease from the request.
   */
  #isSlowGrant({ loser, atUs, isCertain }: Overlap): boolean {
    const { leaseUs, hasSession } = this.#log.terms;
    if (leaseUs !== undefined || hasSession || !isCertain) return false;
    return loser.canBeTold && loser.token === undefined && this.#exemptions.wasOnlyGrantedLate(loser, atUs);
  }

  slowGrant(): Violation | undefined {
    const overlap = this.#explained.find((each) => this.#isSlowGrant(each));
    if (overlap === undefined) return undefined;
    const { atUs, loser, winner } = overlap;
    const message = `${loser.client} and ${winner.client} both held ${show(loser.key)} at ${moment(atUs)}, because ${loser.client} had asked for it at ${moment(loser.askedUs)} and only got it at ${moment(loser.fromUs)}`;
    return this.#violation('slow grant', message, atUs, [loser, winner]);
  }

  unnoticedLoss(): Violation | undefined {
    const { noticeUs } = this.#log.terms;
    for (const { atUs, loser, winner, isCertain } of this.#explained) {
      if (!isCertain || !loser.canBeTold) continue;
      const calm = this.#exemptions.calmest(loser, { fromUs: atUs, toUs: loser.untilUs ?? this.#endUs });
      if (calm.toUs - calm.fromUs < noticeUs) continue;
      const dueUs = calm.fromUs + noticeUs;
      const message = `${loser.client} lost ${show(loser.key)} to ${winner.client} at ${moment(atUs)}, and had still not been told at ${moment(dueUs)}, although nothing had hindered it for ${moment(noticeUs)}`;
      return this.#violation('unnoticed loss', message, dueUs, [loser, winner]);
    }
    return undefined;
  }

  staleToken(): Violation | undefined {
    const [earlier, later] = this.#tokensOutOfOrder() ?? [];
    if (earlier === undefined || later === undefined) return undefined;
    const crash = this.#log
      .hindrances()
      .findLast(({ kind, fromUs }) => kind === 'crash' && fromUs > earlier.askedUs && fromUs < later.fromUs);
    const since = crash === undefined ? '' : `; ${crash.peer} had gone down in between`;
    const message = `${later.client} was granted ${show(later.key)} after ${earlier.client}, but its fencing token ${later.token} is not greater than ${earlier.token}${since}`;
    return this.#violation('stale token', message, Math.max(earlier.fromUs, later.fromUs), [earlier, later]);
  }

  lostLease(): Violation | undefined {
    const first = this.#explained.find((each) => !this.#isSlowGrant(each));
    if (first === undefined || this.#log.terms.leaseUs !== undefined) return undefined;
    const { atUs, loser, winner, exemption } = first;
    const fault = this.#log.faultBehind(exemption!);
    const message = `${loser.client} and ${winner.client} both held ${show(loser.key)} at ${moment(atUs)}, because ${fault === undefined ? '' : `of ${fault}: `}${exemptionText(exemption!, atUs)}`;
    // Nothing suggests that any other lock is a lease. It may well guarantee a single holder, whatever happens.
    const isLease = this.#log.hasStore || loser.canBeTold;
    return this.#violation('lost lease', message, atUs, [loser, winner], isLease ? 'warning' : 'data');
  }

  /** A holder that has lost its lock no longer counts, so that later overlaps are judged by themselves. */
  #findOverlaps(): Overlap[] {
    const exclusion = mutualExclusion(check, '', (hold) => [{ resource: (hold as LockHold).key }]).start();
    const current = new Map<string, LockHold | undefined>();
    /** Returns a hold that conflicts with the new state of the client. */
    const change = (host: string, atUs: number, state?: LockHold) => {
      current.set(host, state);
      const [other] =
        exclusion.observe({ seq: 0, incarnation: 1, up: true, host, atUs, state })?.about.hosts ?? [];
      return other === undefined ? undefined : current.get(other);
    };
    const changes = this.#log.holds
      .filter(({ fromUs, untilUs }) => fromUs !== untilUs)
      .flatMap((hold) => [
        { hold, atUs: hold.fromUs, begins: true },
        { hold, atUs: hold.untilUs ?? Number.POSITIVE_INFINITY, begins: false },
      ])
      .sort((left, right) => left.atUs - right.atUs || Number(left.begins) - Number(right.begins));
    const overlaps: Overlap[] = [];
    for (const { hold, atUs, begins } of changes) {
      const other = change(hold.client, atUs, begins ? hold : undefined);
      if (other === undefined) continue;
      const overlap = this.#overlapOf(other, hold);
      // A lock need not last for longer than the work.
      const isOverdue = overlap.exemption === undefined && (overlap.loser.doneUs ?? atUs) < atUs;
      if (!isOverdue) overlaps.push(overlap);
      change(overlap.loser.client, atUs);
    }
    return overlaps;
  }

  /** Usually the first has lost the lock. But the second may have been granted it earlier, and have learnt so too late. */
  #overlapOf(first: LockHold, second: LockHold): Overlap {
    const atUs = second.fromUs;
    const refusal = this.#history.findLast(
      (operation) =>
        operation.key === first.key && answerOf(operation) === 'busy' && operation.returnUs! < atUs,
    );
    const exemption = this.#exemptions.forLoss(first, atUs, refusal?.callUs);
    const ofSecond = this.#exemptions.follows(second, first)
      ? undefined
      : this.#exemptions.forLoss(second, atUs);
    return exemption === undefined && ofSecond !== undefined
      ? { atUs, loser: second, winner: first, exemption: ofSecond, isCertain: true }
      : { atUs, loser: first, winner: second, exemption, isCertain: ofSecond === undefined };
  }

  /** Whether a client that no longer had the lock may have been releasing it during the hold that was then overtaken. */
  #mayBeStaleRelease(hold: LockHold, { atUs, loser, winner }: Overlap): boolean {
    if (hold.key !== loser.key || hold === loser || hold === winner || hold.release === undefined)
      return false;
    const { fromUs, toUs: endedUs = this.#endUs } = hold.release;
    // A release that has timed out may still be under way, because TCP goes on sending it.
    const toUs = this.#log
      .hindrances()
      .filter((late) => late.kind === 'delay' && late.machine === hold.machine)
      .filter((late) => late.fromUs <= endedUs && late.toUs > fromUs)
      .reduce((latestUs, late) => Math.max(latestUs, late.toUs), endedUs);
    if (fromUs >= atUs || toUs <= this.#exemptions.grantedUs(loser)) return false;
    return (
      hold.wasTold === true ||
      this.#exemptions.forLoss(hold, fromUs) !== undefined ||
      this.#overlaps.some((overlap) => overlap.loser === hold) ||
      toUs - fromUs >= this.#log.terms.marginUs
    );
  }

  /** Two holds of which the second was granted later, but has no greater token. */
  #tokensOutOfOrder(): readonly LockHold[] | undefined {
    const overtaken = this.#explained.find(
      ({ loser, winner, isCertain }) => isCertain && loser.token! >= winner.token!,
    );
    if (overtaken !== undefined) return [overtaken.loser, overtaken.winner];
    const holds = this.#log.holds.filter(({ token }) => token !== undefined);
    // Ranks take the place of the tokens, which may be too large for numbers.
    const sorted = holds.map(({ token }) => token!).sort((left, right) => (left < right ? -1 : 1));
    const grants = holds.map(
      (hold, process): Operation => ({
        process,
        f: 'generate',
        key: hold.key,
        type: 'ok',
        output: sorted.findIndex((token) => token >= hold.token!),
        call: this.#exemptions.grantedUs(hold),
        return: hold.fromUs,
      }),
    );
    const verdict = linearizable(grants, risingIds);
    if (verdict.verdict !== 'failed') return undefined;
    const ofKey = holds.filter(({ key }) => key === verdict.violations[0]!.about.key);
    for (const [at, later] of ofKey.entries()) {
      const earlier = ofKey
        .slice(0, at)
        .findLast(
          (other) =>
            other.token! >= later.token! &&
            (other.token! <= later.token! || this.#exemptions.follows(later, other)),
        );
      if (earlier !== undefined) return [earlier, later];
    }
    return undefined;
  }

  #violation(
    kind: keyof typeof causeNames,
    message: string,
    atUs: number,
    holds: readonly LockHold[],
    severity: Cause['severity'] = 'data',
  ): Violation {
    const about = {
      operations: this.#history.filter(({ client, returnUs }) =>
        holds.some((hold) => hold.client === client && hold.fromUs === returnUs),
      ),
      hosts: holds.map(({ client }) => client),
      key: holds[0]!.key,
      sinceUs: holds.map(({ fromUs }) => fromUs),
    };
    return {
      check,
      message,
      about,
      atUs,
      cause: { name: causeNames[kind], identity: { kind }, severity, kind },
    };
  }
}

const moment = (us: number): string => showUs(1000 * Math.round(us / 1000));

function exemptionText({ kind, machine, peer, fromUs, toUs, error = {} }: Hindrance, atUs: number): string {
  const period = toUs > atUs ? `since ${moment(fromUs)}` : `from ${moment(fromUs)} to ${moment(toUs)}`;
  return {
    stall: `${machine} had been paused or too slow ${period}`,
    delay: `a message between ${machine} and ${peer} had been held up ${period}`,
    wait: `${peer} had kept ${machine} waiting ${period}, while another machine was hindered`,
    disk: `the disk of ${peer ?? machine} had been faulty ${period}`,
    dns: `${machine} had been unable to resolve names ${period}`,
    reset: `a connection between ${machine} and ${peer} had broken at ${moment(fromUs)}`,
    outage: `${machine} had lost its connection to ${peer} at ${moment(fromUs)}`,
    crash: `${peer} had gone down at ${moment(fromUs)}, and may have forgotten the lock`,
    clock: `the clock of ${peer ?? machine} had ${errorText(error)} ${period}`,
  }[kind];
}

function errorText({ jumpUs = 0, driftPpm = 0 }: ClockDeviation): string {
  if (jumpUs !== 0) return `been ${moment(Math.abs(jumpUs))} ${jumpUs > 0 ? 'ahead' : 'behind'}`;
  return driftPpm === -1_000_000 ? 'stood still' : `run ${driftPpm > 0 ? 'fast' : 'slow'}`;
}
