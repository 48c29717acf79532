/**
 * Fields that are durable once they were sent.
 *
 * Nothing says which values a message depends on, and a correct program may well answer one request while it still writes for
 * another. So a value counts as sent when its machine
 * 1. answers the request whose arrival changed it;
 * 2. sends anything but an answer in the turn that changed it, unless the disk began that turn, which may continue several tasks; or
 * 3. sends anything in a turn after which its disk has nothing to do, unless the answer of the first case is still to come.
 *
 * After a restart, the machine must have the last value that it sent, or one that it had later.
 */
import { same, show, showUs } from '../../plain.ts';
import type { Contradiction, Observation, Watcher } from '../invariant.ts';
import type { Sighting, StateField } from './field.ts';
import { isLess, isOrdered } from './order.ts';
import { isAtRest, Tracker } from './tracker.ts';
import { type FieldWatcher, shownBySightings, watchFields } from './watcher.ts';

/** A value that a restart may find. */
interface Version {
  readonly sighting: Sighting;
  readonly turn: number;
  /** The request whose arrival changed it. */
  readonly request: object | undefined;
}

/** The versions of one subject. */
class Versions {
  /** The last one that was sent, and when. */
  sent: { readonly sighting: Sighting; readonly atUs: number } | undefined;
  later: Version[] = [];
  /** A number that only grows may also be greater after a restart: some programs skip ahead. */
  #hasFallen = false;

  add(version: Version): void {
    const last = (this.later.at(-1) ?? this.sent)?.sighting.value;
    const { value } = version.sighting;
    this.#hasFallen ||= isOrdered(last) && isOrdered(value) && isLess(value, last);
    this.later.push(version);
  }

  markSent(isSent: (version: Version) => boolean, atUs: number): void {
    const at = this.later.findLastIndex(isSent);
    if (at < 0) return;
    this.sent = { sighting: this.later[at]!.sighting, atUs };
    this.later = this.later.slice(at + 1);
  }

  /** Whether a restart may leave this value. Zero, null and the like are the same as none. */
  allows(value: unknown): boolean {
    const { sent, later } = this;
    if (sent === undefined) return true;
    const had = [sent, ...later].map(({ sighting }) => sighting.value);
    if (had.some((earlier) => same(earlier, value) || (!earlier && value === undefined))) return true;
    return !this.#hasFallen && isOrdered(had[0]) && isOrdered(value) && isLess(had[0], value);
  }
}

/** One field on one machine. */
class Durability {
  readonly #field: StateField;
  readonly #versions = new Map<string, Versions>();
  /** The entries of `#versions` that have a version that was not sent. */
  readonly #unsent = new Set<Versions>();
  #tracker: Tracker | undefined;
  /** While the machine loads its data: the subjects that it has yet to restore. */
  readonly #awaited = new Set<string>();
  #turn = 0;
  #diskOperationsEnded = 0;
  /** What the machine has received in this turn. */
  request: object | undefined;
  /** The values that it had when it sent something in this turn. */
  #carried: Set<Version> | undefined;
  /** Whether it has restarted with something to restore. */
  wasTested = false;

  constructor(field: StateField) {
    this.#field = field;
  }

  sending(observation: Observation, answered: object | undefined): void {
    if (!this.#update(observation).isLoaded || this.#unsent.size === 0) return;
    const isDiskTurn = (observation.activity?.diskOperationsEnded ?? 0) !== this.#diskOperationsEnded;
    const isSent = ({ request, turn }: Version) => {
      const isNew = turn === this.#turn;
      if (answered === undefined) return isNew && !isDiskTurn;
      // If the request has just arrived again, this is the answer to its duplicate.
      return request === answered && (isNew || this.request !== answered);
    };
    this.#markSent(isSent, observation.atUs);
    this.#carried = new Set([...this.#unsent].map(({ later }) => later.at(-1)!));
  }

  endTurn(observation: Observation): Contradiction | undefined {
    const { activity, atUs } = observation;
    const tracker = this.#update(observation);
    const carried = this.#carried;
    if (carried !== undefined && isAtRest(activity))
      this.#markSent((version) => carried.has(version) && version.request === undefined, atUs);
    const loss = tracker.finishesLoading(observation) ? this.#judgeRestart(tracker, atUs) : undefined;
    this.#turn += 1;
    this.#diskOperationsEnded = activity?.diskOperationsEnded ?? 0;
    this.request = undefined;
    this.#carried = undefined;
    return loss;
  }

  #update(observation: Observation): Tracker {
    const { host, incarnation } = observation;
    const tracker =
      this.#tracker?.incarnation === incarnation ? this.#tracker : this.#boot(host, incarnation);
    for (const sighting of tracker.update(observation)) {
      const { subject, value } = sighting;
      if (tracker.isLoaded) this.#add(sighting, this.request);
      else if (this.#versions.get(subject)?.allows(value)) this.#awaited.delete(subject);
    }
    return tracker;
  }

  #boot(host: string, incarnation: number): Tracker {
    this.#tracker = new Tracker(this.#field, host, incarnation);
    for (const [subject, { sent }] of this.#versions) if (sent !== undefined) this.#awaited.add(subject);
    this.wasTested ||= this.#awaited.size > 0;
    return this.#tracker;
  }

  #judgeRestart(tracker: Tracker, atUs: number): Contradiction | undefined {
    const loaded = new Map(tracker.sightings().map((sighting) => [sighting.subject, sighting]));
    for (const [subject, versions] of this.#versions) {
      const { sighting: last } = versions.later.at(-1) ?? versions.sent!;
      const now = loaded.get(subject) ?? { ...last, sinceUs: atUs, value: undefined };
      // With `per`, a subject ends when the other field changes.
      const isOver = this.#field.per !== undefined && !loaded.has(subject);
      if (this.#awaited.has(subject) && !isOver && !versions.allows(now.value))
        return lossOf(versions.sent!, now);
      if (isOver) this.#forget(subject, versions);
      else if (now.value === undefined && last.value !== undefined) loaded.set(subject, now);
    }
    this.#awaited.clear();
    for (const sighting of loaded.values()) this.#add(sighting, undefined);
    return undefined;
  }

  #forget(subject: string, versions: Versions): void {
    this.#versions.delete(subject);
    this.#unsent.delete(versions);
  }

  #add(sighting: Sighting, request: object | undefined): void {
    const versions = this.#versions.get(sighting.subject) ?? new Versions();
    versions.add({ sighting, turn: this.#turn, request });
    this.#versions.set(sighting.subject, versions);
    this.#unsent.add(versions);
  }

  #markSent(isSent: (version: Version) => boolean, atUs: number): void {
    for (const versions of this.#unsent) {
      versions.markSent(isSent, atUs);
      if (versions.later.length === 0) this.#unsent.delete(versions);
    }
  }
}

function lossOf({ sighting, atUs }: NonNullable<Versions['sent']>, now: Sighting): Contradiction {
  const [had, has] = [sighting, now].map(({ value }) => (value === undefined ? 'missing' : show(value)));
  const message = `${now.subject} of ${now.host} was ${had} when it sent a message at ${showUs(atUs)}, but is ${has} after a restart`;
  return { message, ...shownBySightings(sighting, now) };
}

/** What a machine has sent of these fields survives its restarts. */
export function durable(check: string, fields: string): Watcher {
  return watchFields(check, fields, (field): FieldWatcher => {
    const machines = new Map<string, Durability>();
    const on = (host: string): Durability => {
      if (!machines.has(host)) machines.set(host, new Durability(field));
      return machines.get(host)!;
    };
    return {
      observe: (observation) => on(observation.host).endTurn(observation),
      received(host, request) {
        on(host).request = request;
      },
      sending: (observation, answered) => on(observation.host).sending(observation, answered),
      coverage: () => [
        `a machine restarts after it has sent ${field.text}`,
        [...machines.values()].some(({ wasTested }) => wasTested),
      ],
    };
  });
}
