/** Invariants about the events of machines with logical clocks. */

import { type HybridTimestamp, isLessHybrid } from '../../protocols/clocks/hybrid.ts';
import type { ClockEvent, ClockView } from '../../protocols/clocks/messages.ts';
import { clockView } from '../../protocols/clocks/messages.ts';
import { timestampText } from '../../protocols/clocks/timestamp-text.ts';
import { vectorClock } from '../../protocols/clocks/vector.ts';
import { duration } from '../../protocols/options.ts';
import {
  defineInvariant,
  defineSometimes,
  type HybridReading,
  hybridClockSound,
  type Observation,
  type StampedEvent,
  type Subject,
  type Violation,
  vectorClockProblem,
} from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { withOptions } from '../../sim/engine/scenario/catalogue/with-options.ts';
import { epochUs } from '../../sim/engine/world/machines/clock.ts';
import { madeFor } from '../general/made-for.ts';

/** The order of timestamps, by clock. A machine exposes the name of its clock together with its timestamps. */
const orders: Readonly<Record<string, { isLess(left: unknown, right: unknown): boolean }>> = {
  lamport: { isLess: (left: number, right: number) => left < right },
  vector: vectorClock,
  hybrid: { isLess: isLessHybrid },
};

const clockUser = clockView.of;
const hasEvents = ({ recent }: ClockView): boolean => recent.length > 0;

interface Unread {
  readonly events: readonly ClockEvent<unknown>[];
  /** Whether earlier events may have been missed: the machine has restarted, or there were too many at once. */
  readonly hasGap: boolean;
}

/** Returns each event of each machine once. */
class Reader {
  readonly #places = new Map<string, { life: number; count: number }>();

  read({ host, state: view }: Observation<ClockView>): Unread | undefined {
    let place = this.#places.get(host);
    const isNew = place === undefined || place.life !== view.life;
    if (place === undefined || isNew) {
      place = { life: view.life, count: 0 };
      this.#places.set(host, place);
    }
    const unread = view.count - place.count;
    if (unread === 0 && !isNew) return undefined;
    place.count = view.count;
    const events = view.recent.slice(Math.max(0, view.recent.length - unread));
    return { events, hasGap: isNew || unread > view.recent.length };
  }
}

/** `event 3 of n2, stamped "00:00:01.000250+4"`. */
function inWords({ name, timestamp }: Pick<ClockEvent<unknown>, 'name' | 'timestamp'>): string {
  const [host, , count] = name.split('/');
  return `event ${count} of ${host} (timestamp "${timestampText(timestamp)}")`;
}

const aboutEvents = (events: readonly Pick<ClockEvent<unknown>, 'name' | 'timestamp'>[]): Subject => ({
  hosts: [...new Set(events.map(({ name }) => name.split('/')[0]!))],
  ids: events.map(({ timestamp }) => timestampText(timestamp)),
});

const clockCondition = defineInvariant(
  'clock-condition',
  'If one event happened before another, its timestamp is smaller.',
  clockUser,
  () => {
    const reader = new Reader();
    const lastOf = new Map<string, ClockEvent<unknown>>();
    return (observation) => {
      const { host, state } = observation;
      const unread = reader.read(observation);
      if (unread === undefined) return undefined;
      const { isLess } = orders[state.clock]!;
      for (const event of unread.events) {
        const last = lastOf.get(host);
        lastOf.set(host, event);
        const befores = event.cause === undefined ? [last] : [event.cause, last];
        const before = befores.find(
          (candidate) => candidate !== undefined && !isLess(candidate.timestamp, event.timestamp),
        );
        if (before === undefined) continue;
        const how = before === last ? 'happened before' : 'sent the message that was received in';
        const message = `${inWords(before)} ${how} ${inWords(event)}, but its timestamp is not smaller`;
        return { message, about: aboutEvents([before, event]) };
      }
      return undefined;
    };
  },
  hasEvents,
);

/** Checking takes quadratic time, so it looks at a window of events, whenever there are enough new ones. */
const windowEvents = 30;
const newEvents = 20;

/**
 * Compares all events of a stretch, for which causality is known completely. A new stretch starts when a machine restarts,
 * because its first timestamp covers everything that it may have known before, and when a message comes from an event
 * that was missed.
 */
const strongClockCondition = defineInvariant(
  'strong-clock-condition',
  'One event happened before another if and only if its timestamp is smaller.',
  clockUser,
  () => {
    const reader = new Reader();
    let stretch: { from: string; event: ClockEvent<unknown> }[] = [];
    let unjudged = 0;
    const seen = new Set<string>();
    const problem = (clock: string): Pick<Violation, 'message' | 'about'> | undefined => {
      const known = stretch.length - unjudged;
      unjudged = 0;
      const places = new Map(stretch.map(({ event }, at) => [event.name, at]));
      const events = stretch.map(({ from, event }): StampedEvent<unknown> => {
        const sentAt = event.cause && places.get(event.cause.name);
        return {
          host: from,
          stamp: event.timestamp,
          get inWords() {
            return inWords(event);
          },
          ...(sentAt !== undefined && { sentAt }),
        };
      });
      const found = vectorClockProblem(events, orders[clock]!.isLess, known);
      if (found === undefined) return undefined;
      return { message: found.message, about: aboutEvents(found.events.map((at) => stretch[at]!.event)) };
    };
    return (observation) => {
      const { host, state } = observation;
      const unread = reader.read(observation);
      if (unread === undefined) return undefined;
      const { clock } = state;
      let found: ReturnType<typeof problem>;
      if (unread.hasGap) {
        found = problem(clock);
        stretch = [];
      }
      for (const event of unread.events) {
        if (event.cause !== undefined && !seen.has(event.cause.name)) {
          found ??= problem(clock);
          stretch = [];
        }
        seen.add(event.name);
        stretch.push({ from: host, event });
        unjudged++;
      }
      if (unjudged >= newEvents) {
        found ??= problem(clock);
        stretch = stretch.slice(-windowEvents);
      }
      return found;
    };
  },
  hasEvents,
);

function reading(event: unknown): HybridReading {
  const { physicalUs, logical } = (event as ClockEvent<HybridTimestamp>).timestamp;
  return { physicalUs: physicalUs - epochUs, logical };
}

const readingInWords = ({ physicalUs, logical }: HybridReading): string =>
  timestampText({ physicalUs: physicalUs + epochUs, logical });

/**
 * Once the wall clock of a machine has been more than `own` ahead, the bound no longer applies to that machine: a hybrid
 * clock never goes back.
 */
const hybridSound: Check = withOptions(
  {
    ahead: duration(600, 'How far a clock may be ahead of the time of the run.', { min: 0 }),
    own: duration(
      100,
      'A clock may be further ahead if the wall clock of its machine was ever more than this ahead.',
      { min: 0 },
    ),
  },
  ({ ahead, own: ownAhead }) =>
    defineInvariant(
      'hybrid-clock-sound',
      'Hybrid clocks never go back, and are not far ahead unless their own wall clocks were.',
      clockUser,
      () => {
        const { name, about } = hybridSound;
        const soundWithin = (aheadUsMax: number) =>
          hybridClockSound(name, about, aheadUsMax, reading, readingInWords).start();
        const reader = new Reader();
        const bounded = soundWithin(ahead * 1000);
        const monotone = soundWithin(Number.POSITIVE_INFINITY);
        const exempt = new Set<string>();
        return (observation) => {
          const { host, state, atUs } = observation;
          if (state.physicalUsMax - epochUs - atUs > ownAhead * 1000) exempt.add(host);
          for (const event of reader.read(observation)?.events ?? []) {
            const shown = { ...observation, state: event };
            const violation =
              monotone.observe(shown) ?? (exempt.has(host) ? undefined : bounded.observe(shown));
            if (violation !== undefined) return violation;
          }
          return undefined;
        };
      },
      (state) => hasEvents(state) && state.clock === 'hybrid',
    ),
);

const resumed = defineSometimes(
  'clock-resumed',
  'A machine uses its clock after a restart.',
  clockView.of,
  ({ incarnation, state }) => incarnation > 1 && state.count > 0,
);

export const clockChecks: readonly Check[] = [
  ...madeFor(['clocks/lamport', 'clocks/vector', 'clocks/hybrid'], clockCondition, resumed),
  ...madeFor(['clocks/vector'], strongClockCondition),
  ...madeFor(['clocks/hybrid'], hybridSound),
];
