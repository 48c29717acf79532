/** What machines must agree on at the end of a run. */

import type { ShownState } from '../evidence.ts';
import { canonical, show, showUs } from '../plain.ts';
import { failed, inconclusive, passed, shownByStates, type Verdict } from '../verdict.ts';
import { atTheEnd, changes, type FinalInvariant, type Revision } from './invariant.ts';
import type { Selector } from './selector.ts';

interface FinalView<View> {
  /** Undefined: the machine shows no view now, and its last one counts. Null: it has none any more. */
  readonly view: Selector<View | null>;
  /** Whether the last view of a machine that is down counts. */
  readonly countsDown: boolean;
  readonly revision?: Revision;
  judge(views: ReadonlyMap<string, View>, atUs: number): Verdict;
}

/** An invariant about the last view of each machine. */
function ofLastViews<View>(name: string, about: string, final: FinalView<View>): FinalInvariant {
  return atTheEnd(name, about, () => {
    const views = new Map<string, View>();
    const hasChanged = changes(final.revision);
    return {
      observe(observation) {
        const { host, up, state } = observation;
        if (up && !hasChanged(observation)) return;
        const view = up && state !== undefined ? final.view(state) : undefined;
        if (view === null) views.delete(host);
        else if (view !== undefined) views.set(host, view);
        else if (!up && !final.countsDown) views.delete(host);
      },
      judge: (endUs) => final.judge(views, endUs),
    };
  });
}

/**
 * At the end, all machines that are up and expose a view expose the same. Inconclusive if fewer than two do.
 * @param noun what the view is called: `list of members`
 * @param view plain data; `undefined` if the state has no such view, `null` if the machine no longer has one
 */
export function viewsConverge(
  name: string,
  about: string,
  noun: string,
  view: Selector<unknown>,
  revision?: Revision,
): FinalInvariant {
  return ofLastViews<string>(name, about, {
    view(state) {
      const shown = view(state);
      return shown === undefined || shown === null ? shown : canonical(shown);
    },
    countsDown: false,
    revision,
    judge(views, atUs) {
      const [first, ...others] = views;
      const other = others.find(([, text]) => text !== first?.[1]);
      if (first === undefined || others.length === 0) {
        return inconclusive(`fewer than two machines exposed a ${noun} at the end`);
      }
      if (other === undefined) return passed;
      const states = [first, other].map(([host, text]): ShownState => {
        return { host, sinceUs: atUs, shows: { [noun]: JSON.parse(text) } };
      });
      const shown = states.map(({ host, shows }) => `${host} has ${show(shows[noun])}`).join(', and ');
      const message = `the machines do not agree on the ${noun} at the end, at ${showUs(atUs)}: ${shown}`;
      return failed({ check: name, message, ...shownByStates(states), atUs });
    },
  });
}

/** The contents of a store, or of a cache in front of it. A machine may expose both. */
export interface CacheView {
  readonly stored?: Iterable<readonly [key: string, value: unknown]>;
  readonly cached?: Iterable<readonly [key: string, value: unknown]>;
}

/** At the end, every cached value equals the stored one. Inconclusive if nothing is cached, or no machine exposes a store. */
export function cacheCoherent(name: string, about: string, view: Selector<CacheView>): FinalInvariant {
  type Contents = { stored: Map<string, unknown> | undefined; cached: Map<string, unknown> };
  return ofLastViews<Contents>(name, about, {
    view(state) {
      const shown = view(state);
      if (shown === undefined) return undefined;
      return { stored: shown.stored && new Map(shown.stored), cached: new Map(shown.cached) };
    },
    countsDown: false,
    judge(contents, atUs) {
      const stores = [...contents].flatMap(([host, { stored }]) => (stored ? [{ host, stored }] : []));
      const [anyStore] = stores;
      let compared = 0;
      for (const [host, { cached }] of contents) {
        for (const [key, value] of cached) {
          const store = stores.find(({ stored }) => stored.has(key)) ?? anyStore;
          if (store === undefined) continue;
          compared++;
          const stored = store.stored.get(key);
          if (canonical(stored) === canonical(value)) continue;
          const message =
            `${host} still caches ${show(value)} for ${show(key)} at the end, at ${showUs(atUs)}, but ` +
            `${store.host} stores ${show(stored)}`;
          const states = [
            { host: store.host, sinceUs: atUs, shows: { stored: stored ?? null } },
            { host, sinceUs: atUs, shows: { cached: value } },
          ];
          return failed({ check: name, message, ...shownByStates(states, { key }), atUs });
        }
      }
      return compared > 0 ? passed : inconclusive('at the end there was no store, or nothing was cached');
    },
  });
}

/**
 * At the end, the amounts of all machines add up to `expected`. Amounts are whole numbers. A machine that is down counts
 * with the amount that it exposed last. Inconclusive if no machine exposes an amount.
 */
export function sumConserved(
  name: string,
  about: string,
  noun: string,
  expected: number,
  amount: Selector<number>,
): FinalInvariant {
  return ofLastViews<number>(name, about, {
    view: amount,
    countsDown: true,
    judge(amounts, atUs) {
      if (amounts.size === 0) return inconclusive(`no machine exposed its ${noun}`);
      let sum = 0;
      for (const share of amounts.values()) sum += share;
      if (sum === expected) return passed;
      const parts = [...amounts].map(([host, share]) => `${host} has ${share}`).join(', ');
      const message = `the ${noun} adds up to ${sum} instead of ${expected} at the end, at ${showUs(atUs)}: ${parts}`;
      const states = [...amounts].map(([host, share]) => ({ host, sinceUs: atUs, shows: { [noun]: share } }));
      return failed({ check: name, message, ...shownByStates(states), atUs });
    },
  });
}
