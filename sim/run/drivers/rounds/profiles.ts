/** What a run has learnt about each kind of operation: what it reads and writes, and what must come before it for it to succeed. */
import { changedBy, intersect, readBy } from '../../../check/index.ts';
import type { RandomStream } from '../../../kernel/choices.ts';
import type { Action, Variables } from '../../../scenario/rounds.ts';
import type { Access } from '../../../world/accesses.ts';
import type { Played } from './actor.ts';

export interface Profile {
  readonly f: string;
  readonly action: Action;
  /** Whether it is meant as a read, and (below) whether it was never seen to write either. */
  readonly isRead: boolean;
  isPure: boolean;
  /** The accesses of the execution that has done the most. */
  footprint: readonly Access[];
  /** The actions that give it fresh data, in order. */
  recipe: readonly Action[];
  /** In how many rounds it has had no success since the last one, and with which variables. */
  refusals: number;
  refused: Variables[];
}

/** An operation that has had no success in so many rounds has used up its data. */
const refusalsMax = 6;
const recipeLengthMax = 6;

export class Profiles {
  readonly byName = new Map<string, Profile>();
  /** Changes whenever a footprint does. */
  version = 0;
  readonly #actions: readonly Action[];
  readonly #random: RandomStream;

  constructor(actions: readonly Action[], random: RandomStream) {
    this.#actions = actions;
    this.#random = random;
  }

  get all(): Profile[] {
    return [...this.byName.values()];
  }

  /** Notes what an operation has accessed. */
  observe({ f, action: name, isRead }: Played, footprint: readonly Access[]): void {
    const known = this.byName.get(f);
    const sizeOf = (accesses: readonly Access[]) => 1000 * changedBy(accesses).length + accesses.length;
    if (known !== undefined && sizeOf(footprint) <= sizeOf(known.footprint)) return;
    const action = this.#actions.find((other) => other.name === name)!;
    const isPure = isRead && footprint.every(({ writes }) => writes.length === 0);
    const profile = known ?? {
      f,
      action,
      isRead,
      recipe: this.producersFor(action),
      refusals: 0,
      refused: [],
    };
    this.byName.set(f, Object.assign(profile, { isPure, footprint }));
    this.version += 1;
  }

  /** Notes how an operation has fared in a round that has begun with these actions. */
  rate(profile: Profile, played: readonly Played[], preparation: readonly Action[]): void {
    const own = played.filter(({ f }) => f === profile.f);
    if (own.some(({ result }) => result === 'success')) {
      if (profile.refusals > 0 && preparation.length > 0) profile.recipe = preparation;
      profile.refusals = 0;
      profile.refused = [];
    } else {
      profile.refusals += 1;
      profile.refused.push(...own.map(({ variables }) => variables));
    }
  }

  isUsedUp({ refusals }: Profile): boolean {
    return refusals >= refusalsMax;
  }

  /** The actions that capture what an action needs, and those that they need in turn. */
  producersFor(action: Action, consumers: readonly Action[] = []): Action[] {
    const chain = [...consumers, action];
    const producers: Action[] = [];
    for (const name of action.needs) {
      if (producers.some(({ gives }) => gives.includes(name))) continue;
      const all = this.#actions.filter(
        (other) => other.weight > 0 && other.gives.includes(name) && !chain.includes(other),
      );
      const fresh = all.filter(({ isRead, needs }) => !isRead && !needs.includes(name));
      const producer = all.length === 0 ? undefined : this.#random.pick(fresh.length > 0 ? fresh : all);
      if (producer !== undefined) producers.push(...this.producersFor(producer, chain), producer);
    }
    return [...new Set(producers)];
  }

  /**
   * The actions to perform before an operation. While it succeeds, it gets old data as often as fresh. When its recipe no longer helps,
   * other writes are tried in turn: an order may have to be paid before it can be refunded.
   */
  preparationFor(profile: Profile): readonly Action[] {
    const { refusals, recipe, action, footprint } = profile;
    if (refusals === 0) return this.#random.below(2) === 0 ? recipe : [];
    const writes = this.all.filter(
      (other) => !other.isPure && other.action !== action && other.action.weight > 0 && !this.isUsedUp(other),
    );
    const producers = this.producersFor(action);
    const related = writes.filter(
      (other) =>
        !producers.includes(other.action) && intersect(changedBy(other.footprint), readBy(footprint)),
    );
    if ((refusals === 1 && recipe.length > 0) || writes.length === 0) return recipe;
    const candidates = related.length > 0 ? related : writes;
    const helper = candidates[(refusals + this.version) % candidates.length]!;
    const steps = [...producers, ...helper.recipe, helper.action].filter((step) => step !== action);
    return [...new Set(steps)].slice(0, recipeLengthMax);
  }
}
