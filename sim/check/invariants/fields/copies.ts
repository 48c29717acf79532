/** The copies that machines keep of a field: what they hold now, and what they have held. */
import { addTo } from '../../collections.ts';
import type { Observation } from '../invariant.ts';
import type { Sighting, StateField } from './field.ts';
import { type Tracker, trackersOf } from './tracker.ts';

/** The values of one machine, by subject. */
export interface Copy {
  readonly host: string;
  readonly values: ReadonlyMap<string, Sighting>;
}

export class Copies {
  readonly field: StateField;
  /** By subject: its changes on all machines, in the order of time. */
  readonly changes = new Map<string, Sighting[]>();
  /** The machines that have ever had the field. */
  readonly holders = new Set<string>();
  readonly #trackerOf: (observation: Observation) => Tracker;
  /** For the machines that have the field now. */
  readonly #trackers = new Map<string, Tracker>();

  constructor(field: StateField) {
    this.field = field;
    this.#trackerOf = trackersOf(field);
  }

  observe(observation: Observation): void {
    const { host, state } = observation;
    const tracker = this.#trackerOf(observation);
    for (const change of tracker.update(observation)) addTo(this.changes, change.subject, change);
    if (state === undefined || !tracker.isExposed) this.#trackers.delete(host);
    else {
      this.#trackers.set(host, tracker);
      this.holders.add(host);
    }
  }

  /** The copies of the machines that are up, in the order of their names. */
  now(healed?: ReadonlySet<string>): Copy[] {
    const hosts = [...this.#trackers.keys()].filter((host) => healed?.has(host) !== false).sort();
    return hosts.map((host) => {
      const sightings = this.#trackers.get(host)!.sightings();
      return { host, values: new Map(sightings.map((sighting) => [sighting.subject, sighting])) };
    });
  }
}

/** A field whose copies have the same values. */
export interface AgreedField {
  readonly copies: Copies;
  /** The machines that agree; at least one. Other holders are down or cut off. */
  readonly hosts: readonly string[];
  /** The values on which they agree. */
  readonly values: Copy['values'];
}

/** Null is the same as no value. */
export const isPresent = (value: unknown): boolean => value !== undefined && value !== null;

/** Whether a subject such as `entries.a.value` has a key among its steps. */
export const namesKey = (subject: string, key: string): boolean => `.${subject}.`.includes(`.${key}.`);
