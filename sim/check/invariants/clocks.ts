/** Logical clocks: how timestamps must follow the happened-before relation. */

import { show, showUs } from '../plain.ts';
import { shownByStates } from '../verdict.ts';
import { defineInvariant, type Invariant, perMachine } from './invariant.ts';
import type { Selector } from './selector.ts';

/** An event with its timestamp. */
export interface StampedEvent<Stamp> {
  readonly host: string;
  readonly stamp: Stamp;
  /** For the receipt of a message: the index of the event that sent it. */
  readonly sentAt?: number;
  /** The name of the event in messages, with its stamp. Default: its index. */
  readonly inWords?: string;
}

/** Two events whose timestamps contradict the happened-before relation. */
export interface ClockProblem {
  readonly message: string;
  /** The indexes of the events; first the one whose stamp is less, or should be. */
  readonly events: readonly [number, number];
}

/**
 * The strong clock condition of vector clocks (Fidge 1988, Mattern 1989): a happened before b if and only if the
 * stamp of a is less. Takes quadratic time.
 * @param events in the order of each machine, every send before its receipt
 * @param known the number of leading events that are known to satisfy the condition among themselves
 * @throws RangeError if a receipt comes before its send
 */
export function vectorClockProblem<Stamp>(
  events: readonly StampedEvent<Stamp>[],
  isLess: (left: Stamp, right: Stamp) => boolean,
  known = 0,
): ClockProblem | undefined {
  /** For each event, a 1 for every event that happened before it. */
  const pasts: Uint8Array[] = [];
  const lastOf = new Map<string, number>();
  for (const [at, event] of events.entries()) {
    const past = new Uint8Array(events.length);
    for (const [before] of predecessors(events, at, lastOf)) {
      past[before] = 1;
      pasts[before]?.forEach((isPast, earlier) => {
        if (isPast === 1) past[earlier] = 1;
      });
    }
    pasts.push(past);
    lastOf.set(event.host, at);
    if (at < known) continue;
    for (const [before, earlier] of events.entries()) {
      if (before === at) break;
      const happenedBefore = past[before] === 1;
      const isStampLess = isLess(earlier.stamp, event.stamp);
      if (isStampLess === happenedBefore && (happenedBefore || !isLess(event.stamp, earlier.stamp))) continue;
      const [left, right] = [inWords(earlier, before), inWords(event, at)];
      if (happenedBefore) {
        return {
          message: `${left} happened before ${right}, but its timestamp is not smaller`,
          events: [before, at],
        };
      }
      if (isStampLess) {
        const message = `${left} and ${right} are concurrent, but the first has a smaller timestamp`;
        return { message, events: [before, at] };
      }
      return {
        message: `${right} did not happen before ${left}, but its timestamp is smaller`,
        events: [at, before],
      };
    }
  }
  return undefined;
}

function predecessors<Stamp>(
  events: readonly StampedEvent<Stamp>[],
  at: number,
  lastOf: ReadonlyMap<string, number>,
): [at: number, event: StampedEvent<Stamp>][] {
  const { host = '', sentAt } = events[at] ?? {};
  if (sentAt !== undefined && sentAt >= at) {
    throw new RangeError(
      `event ${at} receives a message that event ${sentAt} sends: a send comes before its receipt`,
    );
  }
  return [lastOf.get(host), sentAt].flatMap((before) => {
    const event = before === undefined ? undefined : events[before];
    return before === undefined || event === undefined ? [] : [[before, event]];
  });
}

const inWords = <Stamp>({ host, stamp, inWords: words }: StampedEvent<Stamp>, at: number): string =>
  words ?? `event ${at} of ${host} (${show(stamp)})`;

/** A reading of a hybrid logical clock. */
export interface HybridReading {
  readonly physicalUs: number;
  readonly logical: number;
}

const showReading = ({ physicalUs, logical }: HybridReading): string => `${showUs(physicalUs)}+${logical}`;

/**
 * Hybrid logical clocks (Kulkarni et al., *Logical Physical Clocks*, OPODIS 2014, §3): the readings of a machine never
 * go back, not even after a restart, and are at most `aheadUsMax` ahead of virtual time. Physical time counts from
 * the start of the run.
 * @param inWords how messages and logs write a reading
 */
export function hybridClockSound(
  name: string,
  about: string,
  aheadUsMax: number,
  reading: Selector<HybridReading>,
  inWords: (reading: HybridReading) => string = showReading,
): Invariant {
  return defineInvariant(name, about, reading, () => {
    const lastOf = perMachine(() => ({ physicalUs: Number.NEGATIVE_INFINITY, logical: 0, sinceUs: 0 }));
    return ({ host, state: now, atUs }) => {
      const last = lastOf(host);
      const { physicalUs, logical } = now;
      if (physicalUs === last.physicalUs && logical === last.logical) return undefined;
      const before = { ...last };
      Object.assign(last, { physicalUs, logical, sinceUs: atUs });
      const shown = { host, sinceUs: atUs, shows: { physicalUs, logical } };
      const wentBack =
        physicalUs < before.physicalUs || (physicalUs === before.physicalUs && logical < before.logical);
      if (wentBack) {
        const { sinceUs, ...shows } = before;
        const message =
          `the clock of ${host} went back from ${inWords(before)}, read at ${showUs(sinceUs)}, to ` +
          `${inWords(now)} at ${showUs(atUs)}`;
        const ids = [inWords(before), inWords(now)];
        return { message, ...shownByStates([{ host, sinceUs, shows }, shown], { ids }) };
      }
      if (physicalUs - atUs <= aheadUsMax) return undefined;
      const message =
        `the clock of ${host} reads ${inWords(now)} at ${showUs(atUs)}: it is ` +
        `${showUs(physicalUs - atUs)} ahead, more than the ${showUs(aheadUsMax)} allowed`;
      return { message, ...shownByStates([shown], { ids: [inWords(now)] }) };
    };
  });
}
