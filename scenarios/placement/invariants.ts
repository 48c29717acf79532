/** Invariants about the owners of keys. */

import { placementView } from '../../protocols/placement/server.ts';
import {
  defineInvariant,
  defineSometimes,
  type Invariant,
  mutualExclusion,
  needlessMove,
  type SometimesAssertion,
  select,
  shownByStates,
} from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { madeFor } from '../general/made-for.ts';

const keysOf = select(placementView.of, ({ keys }) => keys);

const exclusive: Invariant = mutualExclusion(
  'one-owner',
  'No two servers serve the same key at the same time, whichever views they know.',
  (state) => keysOf(state)?.map((resource) => ({ resource })),
);

/** Skips observations with the same list of keys, which servers reuse until it changes. */
const oneOwner: Invariant = {
  ...exclusive,
  start() {
    const watcher = exclusive.start();
    const seen = new Map<string, unknown>();
    return {
      observe(observation) {
        const keys = keysOf(observation.state);
        if (seen.get(observation.host) === keys) return undefined;
        seen.set(observation.host, keys);
        return watcher.observe(observation);
      },
    };
  },
};

/** The owners of keys in one view, as far as servers have exposed them. */
interface Placed {
  readonly members: readonly string[];
  readonly owners: Map<string, string>;
}

/** Monotonicity (Karger et al., STOC 1997, §4), from each view to the next one. */
export const movesOnlyWhereNeeded = defineInvariant(
  'moves-only-where-needed',
  'A key has one owner in each view, and moves only to a server that joined or from one that left.',
  placementView.of,
  () => {
    const views = new Map<number, Placed>();
    const seen = new Map<string, unknown>();
    const problem = (version: number, key: string): string | undefined => {
      const [before, after] = [views.get(version), views.get(version + 1)];
      const [from, to] = [before?.owners.get(key), after?.owners.get(key)];
      if (from === undefined || to === undefined) return undefined;
      const members = { before: before!.members, after: after!.members };
      return needlessMove(new Map([[key, from]]), new Map([[key, to]]), members);
    };
    const take = (placed: Placed, version: number, key: string, owner: string): string | undefined => {
      const known = placed.owners.get(key);
      if (known === owner) return undefined;
      placed.owners.set(key, owner);
      if (known !== undefined) return `"${key}" belongs to ${known} and to ${owner}`;
      return problem(version - 1, key) ?? problem(version, key);
    };
    return ({ host, state, atUs }) => {
      const { owners, members, version } = state;
      if (seen.get(host) === owners) return undefined;
      seen.set(host, owners);
      const placed = views.get(version) ?? { members, owners: new Map() };
      views.set(version, placed);
      for (const [key, owner] of owners) {
        const found = take(placed, version, key, owner);
        if (found === undefined) continue;
        const message = `in view ${version}, as ${host} knows it, ${found}`;
        return {
          message,
          ...shownByStates([{ host, sinceUs: atUs, shows: { version, owner } }], {
            hosts: [owner],
            key,
            epoch: version,
          }),
        };
      }
      return undefined;
    };
  },
  ({ owners }) => owners.length > 0,
);

const keyMoved: SometimesAssertion = defineSometimes(
  'key-moved',
  'A server receives a key from its previous owner.',
  placementView.of,
  ({ state }) => state.received > 0,
);

export const placementChecks: readonly Check[] = madeFor(
  ['placement/ring', 'placement/rendezvous'],
  oneOwner,
  movesOnlyWhereNeeded,
  keyMoved,
);
