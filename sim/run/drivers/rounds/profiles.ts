/** What a run has learnt about each kind of operation: what it reads and writes, and what must come before it for it to succeed. */
import { changedBy, intersect, kindOfData, readBy } from '../../../check/index.ts';
import type { RandomStream } from '../../../kernel/choices.ts';
import type { ClientAction, VariableValues } from '../../../scenario/rounds.ts';
import type { Access } from '../../../world/programs/accesses.ts';
import type { Played } from './actor.ts';

export interface Profile {
  readonly f: string;
  readonly action: ClientAction;
  /** Whether the operation is meant as a read. */
  readonly isRead: boolean;
  /** Whether it is a read that has never been seen to write. */
  isPure: boolean;
  /** The accesses of the execution that has done the most, with the `kindOfData` in place of each name. */
  footprint: readonly Access[];
  /** The actions that give it fresh data, in order. */
  recipe: readonly ClientAction[];
  hasSucceeded: boolean;
  /** In how many rounds it has had no success since the last one, and with which variables. */
  refusals: number;
  refused: VariableValues[];
}

/** An operation that has had no success in so many rounds has used up its data. */
const refusalsMax = 6;

export class Profiles {
  readonly byName = new Map<string, Profile>();
  /** Changes whenever a footprint does. */
  version = 0;
  readonly #actions: readonly ClientAction[];
  readonly #random: RandomStream;

  constructor(actions: readonly ClientAction[], random: RandomStream) {
    this.#actions = actions;
    this.#random = random;
  }

  /** Those that rounds may choose, and that have not used up their data. */
  get usable(): Profile[] {
    return [...this.byName.values()].filter(
      ({ action, refusals }) => action.weight > 0 && refusals < refusalsMax,
    );
  }

  /** Those of the operations that an action has performed so far. */
  of(action: ClientAction): Profile[] {
    return [...this.byName.values()].filter((profile) => profile.action === action);
  }

  /** Notes what an operation has accessed. */
  observe({ f, action: name, isRead }: Played, footprint: readonly Access[]): void {
    const known = this.byName.get(f);
    const sizeOf = (accesses: readonly Access[]) =>
      1000 * accesses.filter(({ committedUs }) => committedUs !== undefined).length + accesses.length;
    if (known !== undefined && sizeOf(footprint) <= sizeOf(known.footprint)) return;
    const action = this.#actions.find((other) => other.name === name)!;
    const isPure = isRead && footprint.every(({ writes }) => writes.length === 0);
    const profile = known ?? {
      f,
      action,
      isRead,
      recipe: this.producersFor(action),
      hasSucceeded: false,
      refusals: 0,
      refused: [],
    };
    const general = footprint.map((access) => ({
      ...access,
      reads: access.reads.map(kindOfData),
      writes: access.writes.map(kindOfData),
    }));
    this.byName.set(f, Object.assign(profile, { isPure, footprint: general }));
    this.version += 1;
  }

  /** Notes how an operation has fared in a round that has begun with these actions. */
  rate(
    profile: Profile,
    { played, collided }: Record<'played' | 'collided', readonly Played[]>,
    preparation: readonly ClientAction[],
  ): void {
    const attempts = played.filter(({ f }) => f === profile.f);
    const isSuccess = ({ result }: Played) => result === 'success';
    if (attempts.some(isSuccess)) {
      if ((profile.refusals > 0 || !profile.hasSucceeded) && preparation.length > 0)
        profile.recipe = preparation;
      profile.hasSucceeded = true;
      profile.refusals = 0;
      profile.refused = [];
    } else if (!collided.some((other) => isSuccess(other) && !other.isRead)) {
      // To lose against another write says nothing about the data.
      profile.refusals += 1;
      profile.refused.push(...attempts.map(({ variables }) => variables));
    }
  }

  /** The actions that capture what an action needs, and those that they need in turn. */
  producersFor(action: ClientAction, consumers: readonly ClientAction[] = []): ClientAction[] {
    const chain = [...consumers, action];
    const producers: ClientAction[] = [];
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

  /** The actions to perform before an operation: mostly its recipe, sometimes none, and others if the recipe no longer helps. */
  preparationFor(profile: Profile): readonly ClientAction[] {
    const { refusals, recipe, hasSucceeded } = profile;
    if (hasSucceeded && refusals === 0) return this.#random.below(recipe.length + 2) === 0 ? [] : recipe;
    const helpers = this.helpersFor(profile);
    const isRecipeDue = hasSucceeded && refusals % 2 === 1 && recipe.length > 0;
    return isRecipeDue || helpers.length === 0 ? recipe : this.#random.pick(helpers);
  }

  /**
   * The ways in which other writes may let a refused operation succeed. People list the steps of a process in their order, so the writes
   * just before it come first.
   */
  helpersFor({ action, footprint }: Profile): ClientAction[][] {
    const actions = this.#actions;
    const producers = this.producersFor(action);
    const read = readBy(footprint);
    const distanceOf = (other: Profile) =>
      (actions.indexOf(action) - actions.indexOf(other.action) + actions.length) % actions.length;
    return this.usable
      .filter(
        (other) => other.hasSucceeded && !other.isPure && ![action, ...producers].includes(other.action),
      )
      .filter(
        (other) =>
          read.length === 0 || other.footprint.length === 0 || intersect(changedBy(other.footprint), read),
      )
      .sort((left, right) => distanceOf(left) - distanceOf(right))
      .map((helper) =>
        [...new Set([...producers, ...helper.recipe, helper.action])].filter((step) => step !== action),
      );
  }
}
