/** Numbered views of the members, and the owners of keys that follow from them. */
import type { HostId } from '../host.ts';

export type Member = {
  readonly id: HostId;
  /** Its share of the keys relative to other members: an integer from 1 to 1,000. */
  readonly weight: number;
};

export type View = {
  /** 1, 2, 3 … without gaps. */
  readonly version: number;
  /** Sorted by id, in the order of UTF-16 code units. */
  readonly members: readonly Member[];
};

export interface Placement {
  /**
   * The first `n` owners of a key, all different; fewer if there are fewer members. If a key has one owner, it is the
   * first one.
   */
  owners(key: string, n: number): readonly HostId[];
  /** If it is a ring: the owners of this many arcs of equal length, as far as their beginnings tell. */
  arcs?(count: number): readonly HostId[];
}

/** Assigns keys to members, for example by a hash ring. The result must not depend on the order of the members. */
export type PlacementScheme = (members: readonly Member[]) => Placement;

export type Change = {
  readonly change: 'add' | 'remove';
  readonly server: HostId;
  /** The weight of an added server. */
  readonly weight: number;
};

export type WeightOf = (server: HostId) => number;

export const weightMax = 1000;

/** `equal`: every server has the same share. `numbered`: n2 has twice the share of n1, n3 three times. */
export const weightsFor =
  (shares: string): WeightOf =>
  (server) =>
    shares === 'equal' ? 1 : Math.min(weightMax, Math.max(1, Number(/\d+$/.exec(server)?.[0] ?? 1)));

export function firstView(servers: readonly HostId[], weightOf: WeightOf): View {
  return { version: 1, members: sorted(servers.map((id) => ({ id, weight: weightOf(id) }))) };
}

/** The view after a change: the same one if nothing changes, null if no member would be left. */
export function nextView(view: View, { change, server, weight }: Change): View | null {
  const isMember = view.members.some(({ id }) => id === server);
  if (isMember === (change === 'add')) return view;
  const members =
    change === 'add'
      ? sorted([...view.members, { id: server, weight }])
      : view.members.filter(({ id }) => id !== server);
  return members.length === 0 ? null : { version: view.version + 1, members };
}

const sorted = (members: readonly Member[]): Member[] =>
  [...members].sort((left, right) => (left.id < right.id ? -1 : 1));

/** Consecutive views in which the same server owns a key. */
export interface Term {
  /** The version of the first of these views. */
  readonly since: number;
  /** The owner in the view before; null if there is none. */
  readonly previous: HostId | null;
}

/**
 * How many placements are cached. The first question about the term of a key looks at every view, so beyond this
 * number placements are computed again for each such key.
 */
const placementsMax = 256;

/** The owners of a key in the views up to `known`. */
interface Ownership {
  known: number;
  /** The first view of each term, in order. */
  readonly terms: { readonly since: number; readonly owner: HostId | undefined }[];
}

/** All views that a machine knows, from the first one on without gaps. */
export class ViewHistory {
  readonly #scheme: PlacementScheme;
  readonly #views: View[] = [];
  /** By version. */
  readonly #placements = new Map<number, Placement>();
  /** By key. A new view does not change earlier terms, so each view is looked at only once per key. */
  readonly #ownerships = new Map<string, Ownership>();

  constructor(scheme: PlacementScheme) {
    this.#scheme = scheme;
  }

  /** The version of the latest view; 0 if no view is known. */
  get version(): number {
    return this.#views.length;
  }

  get latest(): View | undefined {
    return this.#views.at(-1);
  }

  /** Appends the views that are next in order, and ignores all others. Returns whether there were any. */
  append(views: readonly View[]): boolean {
    const before = this.version;
    for (const view of views) if (view.version === this.version + 1) this.#views.push(view);
    return this.version > before;
  }

  after(version: number): readonly View[] {
    return this.#views.slice(version);
  }

  /** The owner of a key in a view, by default the latest one; undefined if that view is not known. */
  owner(key: string, version = this.version): HostId | undefined {
    return this.owners(key, 1, version)[0];
  }

  /** The first `n` owners of a key in a view; none if that view is not known. */
  owners(key: string, n: number, version = this.version): readonly HostId[] {
    return this.#placement(version)?.owners(key, n) ?? [];
  }

  /** See `Placement.arcs`; of the latest view. */
  arcs(count: number): readonly HostId[] | undefined {
    return this.#placement(this.version)?.arcs?.(count);
  }

  /** The term that includes a known view. */
  term(key: string, version: number): Term {
    const { terms } = this.#ownership(key, version);
    // Usually it is the last one.
    let at = terms.length - 1;
    while (at > 0 && terms[at]!.since > version) at -= 1;
    return { since: terms[at]?.since ?? 1, previous: terms[at - 1]?.owner ?? null };
  }

  #ownership(key: string, version: number): Ownership {
    let ownership = this.#ownerships.get(key);
    if (ownership === undefined) {
      ownership = { known: 0, terms: [] };
      this.#ownerships.set(key, ownership);
    }
    const { terms } = ownership;
    while (ownership.known < Math.min(version, this.version)) {
      ownership.known += 1;
      const owner = this.owner(key, ownership.known);
      if (terms.at(-1)?.owner !== owner) terms.push({ since: ownership.known, owner });
    }
    return ownership;
  }

  #placement(version: number): Placement | undefined {
    const view = this.#views[version - 1];
    if (view === undefined) return undefined;
    let placement = this.#placements.get(version);
    if (placement === undefined) {
      placement = this.#scheme(view.members);
      this.#placements.set(version, placement);
      const [oldest] = this.#placements.keys();
      if (this.#placements.size > placementsMax) this.#placements.delete(oldest!);
    }
    return placement;
  }
}
