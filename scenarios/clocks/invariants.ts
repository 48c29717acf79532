/** Invariants about the events of hosts with logical clocks. */
import {
  type ClockEvent,
  type ClockView,
  type HybridTimestamp,
  isLessHybrid,
  timestampText,
  type VectorTimestamp,
  vectorClock,
} from '../../protocols/clocks/index.ts';
import {
  type HybridReading,
  hasAny,
  hybridClockSound,
  type Invariant,
  type Observation,
  type StampedEvent,
  type Subject,
  sometimes,
  type Violation,
  vectorClockProblem,
} from '../../sim/check/index.ts';
import type { Check } from '../../sim/index.ts';
import { epochUs } from '../../sim/world/clock.ts';

/** The order of timestamps, by clock. */
const orders: Readonly<Record<string, (left: unknown, right: unknown) => boolean>> = {
  lamport: (left, right) => (left as number) < (right as number),
  vector: (left, right) => vectorClock.isLess(left as VectorTimestamp, right as VectorTimestamp),
  hybrid: (left, right) => isLessHybrid(left as HybridTimestamp, right as HybridTimestamp),
};

const hasEvents = (state: unknown): boolean => hasAny((state as Partial<ClockView>).recent);

interface Unread {
  readonly events: readonly ClockEvent<unknown>[];
  /** Whether earlier events may have been missed: the host has restarted, or there were too many at once. */
  readonly hasGap: boolean;
}

/** Returns each event of each host once. */
class Reader {
  readonly #places = new Map<string, { life: number; count: number }>();

  read({ host, state }: Observation): Unread | undefined {
    const view = state as ClockView | undefined;
    if (view?.recent === undefined) return undefined;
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
  return `event ${count} of ${host}, stamped "${timestampText(timestamp)}"`;
}

const aboutEvents = (events: readonly Pick<ClockEvent<unknown>, 'name' | 'timestamp'>[]): Subject => ({
  hosts: [...new Set(events.map(({ name }) => name.split('/')[0]!))],
  ids: events.map(({ timestamp }) => timestampText(timestamp)),
});

const clockCondition: Invariant = {
  name: 'clock-condition',
  about: 'If one event happened before another, its timestamp is less.',
  kind: 'always',
  reads: hasEvents,
  start() {
    const reader = new Reader();
    const lastOf = new Map<string, ClockEvent<unknown>>();
    return {
      observe(observation) {
        const { host, state, atUs } = observation;
        const unread = reader.read(observation);
        if (unread === undefined) return undefined;
        const isLess = orders[(state as ClockView).clock]!;
        for (const event of unread.events) {
          const last = lastOf.get(host);
          lastOf.set(host, event);
          const befores = event.cause === undefined ? [last] : [event.cause, last];
          const before = befores.find((one) => one !== undefined && !isLess(one.timestamp, event.timestamp));
          if (before === undefined) continue;
          const how = before === last ? 'was before' : 'sent the message received in';
          const message = `${inWords(before)}, ${how} ${inWords(event)}: of these stamps the former must be less`;
          return {
            check: 'clock-condition',
            message,
            about: aboutEvents([before, event]),
            atUs,
          };
        }
        return undefined;
      },
    };
  },
};

/** Checking takes quadratic time, so it looks at a window of events, whenever there are enough new ones. */
const windowEvents = 30;
const newEvents = 20;

/**
 * Compares all events of a stretch, for which causality is known completely. A new stretch starts when a host restarts,
 * because its first timestamp covers everything that it may have known before, and when a message comes from an event
 * that was missed.
 */
const strongClockCondition: Invariant = {
  name: 'strong-clock-condition',
  about: 'One event happened before another if and only if its timestamp is less.',
  kind: 'always',
  reads: hasEvents,
  start() {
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
      const found = vectorClockProblem(events, orders[clock]!, known);
      if (found === undefined) return undefined;
      return { message: found.message, about: aboutEvents(found.events.map((at) => stretch[at]!.event)) };
    };
    return {
      observe(observation) {
        const { host, state, atUs } = observation;
        const unread = reader.read(observation);
        if (unread === undefined) return undefined;
        const { clock } = state as ClockView;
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
        return found === undefined ? undefined : { check: 'strong-clock-condition', atUs, ...found };
      },
    };
  },
};

const reading = (event: unknown): HybridReading => {
  const { physicalUs, logical } = (event as ClockEvent<HybridTimestamp>).timestamp;
  return { physicalUs: physicalUs - epochUs, logical };
};

const readingInWords = ({ physicalUs, logical }: HybridReading): string =>
  timestampText({ physicalUs: physicalUs + epochUs, logical });

/**
 * Once the wall clock of a host has been more than `own` ahead, the bound no longer applies to that host: a hybrid
 * clock never goes back.
 */
const hybridSound: Check = {
  name: 'hybrid-clock-sound',
  about: 'Hybrid clocks never go back, and are not far ahead unless their own wall clocks were.',
  kind: 'always',
  reads: (state) => hasEvents(state) && (state as ClockView).clock === 'hybrid',
  options: {
    ahead: {
      type: 'duration',
      default: 600,
      min: 0,
      about: 'How far a clock may be ahead of the time of the run.',
    },
    own: {
      type: 'duration',
      default: 100,
      min: 0,
      about: 'A clock may be further ahead if the wall clock of its host was ever more than this ahead.',
    },
  },
  start({ ahead, own }) {
    const { name, about } = hybridSound;
    const soundWithin = (aheadUsMax: number) =>
      hybridClockSound(name, about, aheadUsMax, reading, readingInWords).start();
    const reader = new Reader();
    const bounded = soundWithin(Number(ahead) * 1000);
    const monotone = soundWithin(Number.POSITIVE_INFINITY);
    const exempt = new Set<string>();
    return {
      observe(observation) {
        const { host, state, atUs } = observation;
        const ownUs = (state as ClockView | undefined)?.physicalUsMax ?? 0;
        if (ownUs - epochUs - atUs > Number(own) * 1000) exempt.add(host);
        for (const event of reader.read(observation)?.events ?? []) {
          const shown = { ...observation, state: event };
          const violation =
            monotone.observe(shown) ?? (exempt.has(host) ? undefined : bounded.observe(shown));
          if (violation !== undefined) return violation;
        }
        return undefined;
      },
    };
  },
};

const resumed = sometimes(
  'clock-resumed',
  'A host uses its clock after a restart.',
  ({ incarnation, state }) => incarnation > 1 && ((state as ClockView | undefined)?.count ?? 0) > 0,
);

export const clockChecks: readonly Check[] = [clockCondition, strongClockCondition, hybridSound, resumed];
