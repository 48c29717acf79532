/**
 * How well clients were served: for how much of the time operations succeeded quickly, how long they took, and for how long nothing
 * succeeded, with and without faults. Computed from operations and the times of faults alone, so it applies to histories
 * of any system.
 */
import { getOrCreate, maxBy } from './collections.ts';
import type { History, Operation } from './history.ts';
import { formatCaller } from './wording.ts';

/** A period of time in microseconds, on the clock of `Operation.callUs`. */
export interface PeriodUs {
  readonly fromUs: number;
  readonly toUs: number;
}

/** The time in which a fault was in force. */
export interface FaultPeriod extends PeriodUs {
  /**
   * The clients that were down or paused because of it. They could not receive an answer, so their operations during
   * that time are not counted.
   */
  readonly stopped?: readonly string[];
}

/** What is known about a run besides its operations. */
export interface FaultTimeline {
  /** Default: none. */
  readonly faults?: readonly FaultPeriod[];
  /** When the observation ended. Default: with the last call or return in the history. */
  readonly endUs?: number;
}

/** How clients were served in some part of a run. */
export interface AvailabilityLevel {
  /** The operations that count. One that was still open at the end counts only if it was late by then. */
  readonly operations: number;
  /** The number of operations that succeeded in time. A refusal is not a success. */
  readonly inTime: number;
  /** The time that the operations stand for, summed over their clients; see `servedUs`. */
  readonly observedUs: number;
  /**
   * The part of `observedUs` in which a client's latest operation was one that succeeded in time. Their ratio is the availability.
   * Counting operations would overlook an outage, because a blocked client sends no more (Tene's *coordinated omission*).
   */
  readonly servedUs: number;
  /** Latencies of successful operations, in microseconds (nearest rank); null if none succeeded. */
  readonly latencyUsP50: number | null;
  readonly latencyUsP99: number | null;
  readonly latencyUsMax: number | null;
  /**
   * The longest time without a success, and when it began. It starts with the first attempt after a success, so time in
   * which no client wanted anything does not count.
   */
  readonly gapUs: number;
  readonly gapFromUs: number;
}

/** Either part is absent if no operation belongs to it. */
export interface AvailabilityByPeriod {
  /** Operations and gaps during which no fault was known to be in force. */
  readonly faultFree?: AvailabilityLevel;
  /** Operations and gaps during which a fault was in force, if only for a part of their time. */
  readonly faults?: AvailabilityLevel;
}

export interface ClientAvailability extends AvailabilityByPeriod {
  /** `c1`, or `process 3` if clients have no names. */
  readonly client: string;
}

/** The longest time for which a client had no success. */
export interface ClientGap extends PeriodUs {
  readonly client: string;
}

export interface Availability {
  /** An operation is in time if it succeeds within this time. */
  readonly withinUs: number;
  /** All clients together. Its gaps are times in which no client had a success. */
  readonly overall: AvailabilityByPeriod;
  /** In the order of their first operations. */
  readonly clients: readonly ClientAvailability[];
  readonly longestGap: ClientGap;
}

/** An operation as its client experienced it. */
export interface ClientAttempt extends PeriodUs {
  readonly operation: Operation;
  /** `open`: it had no answer at the end, but was not late either. */
  readonly result: 'in time' | 'late' | 'open';
  /** Whether a fault was in force during any part of it. */
  readonly isDisturbed: boolean;
  /** How much of its client's time it stands for; at least 1. */
  weightUs: number;
}

export type During = 'all' | 'fault-free' | 'faults';

const withinUsDefault = 1_000_000;

/** Undefined if no operation in the history has a time. */
export function measureAvailability(
  history: History,
  faultTimeline?: FaultTimeline,
  withinUs: number = withinUsDefault,
): Availability | undefined {
  return availabilityIn(new Measurement(history, faultTimeline, withinUs));
}

export function availabilityIn(measured: Measurement): Availability | undefined {
  const byPeriod = (client?: string): AvailabilityByPeriod => {
    const [faultFree, faults] = [measured.level('fault-free', client), measured.level('faults', client)];
    if (faultFree === undefined) return faults === undefined ? {} : { faults };
    return faults === undefined ? { faultFree } : { faultFree, faults };
  };
  let longestGap: ClientGap | undefined;
  for (const client of measured.clients) {
    const gap = maxBy(measured.gaps('all', client), lengthOf);
    if (gap !== undefined && (longestGap === undefined || lengthOf(gap) > lengthOf(longestGap)))
      longestGap = { client, ...gap };
  }
  if (longestGap === undefined) return undefined;
  const clients = measured.clients.map((client) => ({ client, ...byPeriod(client) }));
  return { withinUs: measured.withinUs, overall: byPeriod(), clients, longestGap };
}

/** Everything below takes the name of a client, or concerns all clients together. */
export class Measurement {
  readonly withinUs: number;
  readonly #attempts: readonly ClientAttempt[];
  readonly #byClient: ReadonlyMap<string, readonly ClientAttempt[]>;
  readonly #faults: readonly FaultPeriod[];
  readonly #gaps = new Map<string | undefined, readonly PeriodUs[]>();

  constructor(history: History, { faults = [], endUs }: FaultTimeline = {}, withinUs = withinUsDefault) {
    this.withinUs = withinUs;
    this.#faults = faults;
    const lastUs = endUs ?? lastUsOf(history);
    this.#attempts = history
      .map((operation) => this.#attempt(operation, lastUs, withinUs))
      .filter((attempt) => attempt !== undefined)
      .sort((left, right) => left.fromUs - right.fromUs || left.toUs - right.toUs);
    this.#byClient = Map.groupBy(this.#attempts, ({ operation }) => formatCaller(operation));
    for (const [client, attempts] of this.#byClient)
      for (const life of livesOf(attempts, this.#stopsUs(client))) weigh(life);
  }

  /** In the order of their first operations. */
  get clients(): readonly string[] {
    return [...this.#byClient.keys()];
  }

  /** Operations by call, for example for a chart. Those of a client that was stopped meanwhile are left out. */
  attempts(during: During, client?: string): readonly ClientAttempt[] {
    const attempts = client === undefined ? this.#attempts : (this.#byClient.get(client) ?? []);
    return during === 'all'
      ? attempts
      : attempts.filter(({ isDisturbed }) => isDisturbed === (during === 'faults'));
  }

  /**
   * The times without a success. Each begins with the first attempt after a success, or at once if another client is
   * waiting already, and ends with the next success or the last attempt.
   */
  gaps(during: During, client?: string): readonly PeriodUs[] {
    const gaps = getOrCreate(this.#gaps, client, () => {
      const lives = livesOf(this.attempts('all', client), this.#stopsUs(client));
      return lives.length === 1 ? gapsOf(lives[0]!) : lives.flatMap(gapsOf);
    });
    return during === 'all' ? gaps : gaps.filter((gap) => this.#isDisturbed(gap) === (during === 'faults'));
  }

  /** Undefined if no operation belongs to that time. */
  level(during: During, client?: string): AvailabilityLevel | undefined {
    const judged = this.attempts(during, client).filter(({ result }) => result !== 'open');
    const [first] = judged;
    if (first === undefined) return undefined;
    const latenciesUs = judged.filter(isSuccess).map(lengthOf);
    latenciesUs.sort((left, right) => left - right);
    const rank = (percent: number): number | null =>
      latenciesUs[Math.ceil((latenciesUs.length * percent) / 100) - 1] ?? null;
    const gap = maxBy(this.gaps(during, client), lengthOf) ?? { fromUs: first.fromUs, toUs: first.fromUs };
    const inTime = judged.filter(({ result }) => result === 'in time');
    return {
      operations: judged.length,
      inTime: inTime.length,
      observedUs: weightUsOf(judged),
      servedUs: weightUsOf(inTime),
      latencyUsP50: rank(50),
      latencyUsP99: rank(99),
      latencyUsMax: rank(100),
      gapUs: lengthOf(gap),
      gapFromUs: gap.fromUs,
    };
  }

  #attempt(operation: Operation, lastUs: number, withinUs: number): ClientAttempt | undefined {
    const { callUs: fromUs, returnUs, type } = operation;
    if (fromUs === undefined) return undefined;
    const toUs = returnUs ?? Math.max(fromUs, lastUs);
    const client = formatCaller(operation);
    const period = { fromUs, toUs };
    if (this.#faults.some((fault) => meet(fault, period) && stops(fault, client))) return undefined;
    const isLate = type !== 'ok' || toUs - fromUs > withinUs;
    const isOpen = typeof returnUs !== 'number' && toUs - fromUs <= withinUs;
    return {
      operation,
      fromUs,
      toUs,
      result: isOpen ? 'open' : isLate ? 'late' : 'in time',
      isDisturbed: this.#isDisturbed(period),
      weightUs: 1,
    };
  }

  #isDisturbed(period: PeriodUs): boolean {
    return this.#faults.some((fault) => meet(fault, period));
  }

  /** When a client could continue after it had been stopped. */
  #stopsUs(client: string | undefined): number[] {
    if (client === undefined) return [];
    return this.#faults.filter((fault) => stops(fault, client)).map(({ toUs }) => toUs);
  }
}

function lastUsOf(history: History): number {
  let last = 0;
  for (const { callUs = 0, returnUs } of history) last = Math.max(last, callUs, returnUs ?? 0);
  return last;
}

const isSuccess = ({ operation }: ClientAttempt): boolean => operation.type === 'ok';

const stops = ({ stopped }: FaultPeriod, client: string): boolean => stopped?.includes(client) === true;

export const meet = (fault: PeriodUs, { fromUs, toUs }: PeriodUs): boolean =>
  fault.fromUs <= toUs && fromUs < fault.toUs;

/** Separates attempts where the client was stopped, so that no gap extends over such a time. */
function livesOf(
  attempts: readonly ClientAttempt[],
  stopsUs: readonly number[],
): (readonly ClientAttempt[])[] {
  if (stopsUs.length === 0) return [attempts];
  const lives = Map.groupBy(attempts, ({ fromUs }) => stopsUs.filter((us) => us <= fromUs).length);
  return [...lives.values()];
}

/**
 * Divides a client's time among its operations. Each gets the time until the next one is called. Those that come in a burst share the pause
 * after it, or else a write that fails would count for nothing if a read always followed it at once.
 * @param attempts sorted by call
 */
function weigh(attempts: readonly ClientAttempt[]): void {
  let pauseUs = 0;
  for (const [at, attempt] of attempts.entries()) {
    const { fromUs, toUs } = attempt;
    // The last operation is taken to have the same pause as the one before it.
    const nextUs = attempts[at + 1]?.fromUs ?? toUs + pauseUs;
    attempt.weightUs = Math.max(1, Math.min(toUs, nextUs) - fromUs);
    pauseUs = Math.max(0, nextUs - toUs);
    let first = at;
    for (; first > 0; first--) {
      const earlier = attempts[first - 1]!;
      if (earlier.toUs < attempts[first]!.fromUs || fromUs - earlier.fromUs >= pauseUs) break;
    }
    const partUs = Math.round(pauseUs / (at + 1 - first));
    for (; first <= at; first++) attempts[first]!.weightUs += partUs;
  }
}

export const weightUsOf = (attempts: readonly ClientAttempt[]): number =>
  attempts.reduce((sumUs, { weightUs }) => sumUs + weightUs, 0);

/** The share of the time in which clients were served, from 0 to 1. */
export const servedShare = ({ servedUs, observedUs }: AvailabilityLevel): number => servedUs / observedUs;

/** @param attempts sorted by call */
function gapsOf(attempts: readonly ClientAttempt[]): PeriodUs[] {
  if (attempts.length === 0) return [];
  const successesUs = attempts.filter(isSuccess).map(({ toUs }) => toUs);
  successesUs.sort((left, right) => left - right);
  const lastUs = attempts.reduce((last, { toUs }) => Math.max(last, toUs), Number.NEGATIVE_INFINITY);
  const gaps: PeriodUs[] = [];
  let sinceUs = Number.NEGATIVE_INFINITY;
  /** The first attempt after `sinceUs`, and the end of all attempts before it. */
  let next = 0;
  let busyUntilUs = Number.NEGATIVE_INFINITY;
  for (const toUs of [...successesUs, lastUs]) {
    for (; next < attempts.length && attempts[next]!.fromUs <= sinceUs; next += 1) {
      busyUntilUs = Math.max(busyUntilUs, attempts[next]!.toUs);
    }
    const fromUs = busyUntilUs > sinceUs ? sinceUs : (attempts[next]?.fromUs ?? toUs);
    gaps.push({ fromUs, toUs });
    sinceUs = toUs;
  }
  return gaps;
}

const lengthOf = ({ fromUs, toUs }: PeriodUs): number => toUs - fromUs;
