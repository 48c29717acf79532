/** Finds out which values of a field change on a machine. */
import { idOf, isObject } from '../../plain.ts';
import type { Observation } from '../invariant.ts';
import { keysOf, type Sighting, type StateField } from './field.ts';
import { matches, snapshotOf } from './snapshot.ts';

/** What was last seen at a place of the state. */
class Place {
  readonly path: string;
  /** The last update that has reached it. */
  update = 0;
  children: Map<unknown, Place> | undefined;
  sighting: Sighting | undefined;
  per: unknown;

  constructor(path: string) {
    this.path = path;
  }

  child(key: unknown): Place {
    this.children ??= new Map();
    let child = this.children.get(key);
    if (child === undefined) {
      child = new Place(this.path === '' ? idOf(key) : `${this.path}.${idOf(key)}`);
      this.children.set(key, child);
    }
    return child;
  }

  *sightings(): Iterable<Sighting> {
    if (this.sighting !== undefined) yield this.sighting;
    for (const child of this.children?.values() ?? []) yield* child.sightings();
  }
}

const nothing: readonly Sighting[] = [];

/** The values of a field in one incarnation of a machine. */
export class Tracker {
  readonly #field: StateField;
  readonly #host: string;
  readonly #root = new Place('');
  /** How many steps come before the first wildcard. */
  readonly #fixedSteps: number;
  #updates = 0;
  #atUs = 0;
  #changes: Sighting[] | undefined;
  readonly incarnation: number;
  /** Whether the machine has the field, even if that is an empty collection. */
  isExposed = false;
  /** Whether it has the field, and its disk has been idle since. Until then, a program may expose what it has before it reads its files. */
  isLoaded = false;

  constructor(field: StateField, host: string, incarnation: number) {
    this.#field = field;
    this.#host = host;
    this.incarnation = incarnation;
    this.#fixedSteps = field.steps.includes('*') ? field.steps.indexOf('*') : field.steps.length;
  }

  /** Returns the values that are new, other than before, or gone. */
  update({ state, atUs }: Pick<Observation, 'state' | 'atUs'>): readonly Sighting[] {
    if (state === undefined) return nothing;
    this.#updates += 1;
    this.#atUs = atUs;
    this.#changes = undefined;
    this.isExposed = false;
    this.#visit(this.#root, state, undefined, 0);
    return this.#changes ?? nothing;
  }

  /** To be called after the update at the end of a turn. Returns true the first time that the machine has loaded its data. */
  finishesLoading({ activity, state }: Observation): boolean {
    if (this.isLoaded || !this.isExposed || state === undefined) return false;
    this.isLoaded = isAtRest(activity);
    return this.isLoaded;
  }

  sightings(): Sighting[] {
    return [...this.#root.sightings()];
  }

  #visit(place: Place, value: unknown, parent: unknown, depth: number): void {
    const field = this.#field;
    const step = field.steps[depth];
    place.update = this.#updates;
    if (depth === this.#fixedSteps && value !== undefined) this.isExposed = true;
    if (step === undefined) {
      this.#visitEnd(place, value, parent);
      return;
    }
    if (value === undefined || value === null) field.emptyAt(depth);
    let reached = 0;
    if (step === '*' && isObject(value)) {
      for (const key of keysOf(value)) {
        reached += 1;
        this.#visit(place.child(key), partOf(value, key), value, depth + 1);
      }
      if (reached === 0) field.emptyAt(depth);
    } else if (has(value, step)) {
      reached = 1;
      this.#visit(place.child(step), partOf(value, step), value, depth + 1);
    } else field.endedAt(depth, step, value);
    if (reached < (place.children?.size ?? 0)) this.#removeUnreached(place);
  }

  #visitEnd(place: Place, value: unknown, parent: unknown): void {
    const field = this.#field;
    const { path, sighting: before } = place;
    if (field.per !== undefined && !has(parent, field.per)) {
      field.endedAt(field.steps.length - 1, field.per, parent);
      return;
    }
    if (value === undefined || value === null) field.emptyAt(field.steps.length);
    const per = field.per === undefined ? undefined : partOf(parent, field.per);
    if (matches(value, before?.value) && matches(per, place.per)) return;
    field.hasValue ||= value !== undefined && value !== null;
    place.per = snapshotOf(per);
    const subject = field.per === undefined ? path : `${path} for ${field.per} ${idOf(place.per)}`;
    const sighting = { host: this.#host, sinceUs: this.#atUs, path, subject, value: snapshotOf(value) };
    place.sighting = sighting.value === undefined ? undefined : sighting;
    this.#report(sighting);
  }

  #removeUnreached({ children }: Place): void {
    for (const [key, child] of children!) {
      if (child.update === this.#updates) continue;
      children!.delete(key);
      for (const gone of child.sightings()) this.#report({ ...gone, sinceUs: this.#atUs, value: undefined });
    }
  }

  #report(change: Sighting): void {
    this.#changes ??= [];
    this.#changes.push(change);
  }
}

/** Whether a turn has ended with nothing left for the disk to do. */
export const isAtRest = (activity: Observation['activity']): boolean =>
  activity === undefined || (activity.alive && activity.diskOperationsBegun === activity.diskOperationsEnded);

/** The tracker of the incarnation that an observation shows. */
export function trackersOf(field: StateField): (observation: Observation) => Tracker {
  const trackers = new Map<string, Tracker>();
  return ({ host, incarnation }) => {
    const known = trackers.get(host);
    if (known?.incarnation === incarnation) return known;
    const tracker = new Tracker(field, host, incarnation);
    trackers.set(host, tracker);
    return tracker;
  };
}

/** The changes of a field on any machine. Those of an incarnation begin with all that it has loaded. */
export function changesOf(field: StateField): (observation: Observation) => readonly Sighting[] {
  const trackerOf = trackersOf(field);
  return (observation) => {
    const tracker = trackerOf(observation);
    const changes = tracker.update(observation);
    if (tracker.finishesLoading(observation)) return tracker.sightings();
    return tracker.isLoaded ? changes : nothing;
  };
}

/** A name may also be the key of a `Map` as a number, or a property such as `length`. */
function partOf(parent: unknown, key: unknown): unknown {
  if (!(parent instanceof Map)) return (parent as Readonly<Record<string, unknown>>)[key as string];
  if (parent.has(key)) return parent.get(key);
  return key === 'size' ? parent.size : parent.get(Number(key));
}

const has = (parent: unknown, name: string): boolean =>
  parent instanceof Map
    ? name === 'size' || parent.has(name) || parent.has(Number(name))
    : isObject(parent) && name in parent;
