/** Invariants about stores in which every server accepts writes. */
import type { MultiPrimaryView } from '../../protocols/replication/index.ts';
import { sameUpdatesSameState, sometimes } from '../../sim/check/index.ts';
import type { Check } from '../../sim/index.ts';
import { updatesKept } from './updates-kept.ts';

const viewOf = (state: unknown): MultiPrimaryView | undefined =>
  (state as Partial<MultiPrimaryView> | undefined)?.received === undefined
    ? undefined
    : (state as MultiPrimaryView);

const did = (name: string, about: string, statistic: keyof MultiPrimaryView['statistics']): Check =>
  sometimes(name, about, ({ state }) => (viewOf(state)?.statistics[statistic] ?? 0) > 0);

const replaced: Check = {
  name: 'members-replaced',
  about: 'A server has left, and another one has taken its place.',
  kind: 'sometimes',
  start() {
    let first: readonly string[] | undefined;
    const lacks = (members: readonly string[], others: readonly string[]) =>
      others.some((id) => !members.includes(id));
    return {
      observe({ state }) {
        const members = viewOf(state)?.members;
        first ??= members;
        return members !== undefined && lacks(members, first!) && lacks(first!, members);
      },
    };
  },
};

export const multiPrimaryChecks: readonly Check[] = [
  updatesKept,
  sameUpdatesSameState(
    'same-writes-same-state',
    'Primaries that have received the same writes, in any order, have the same state.',
    (state) => {
      const view = viewOf(state);
      return view && { delivered: String(view.received), state: String(view.content) };
    },
  ),
  did('conflict-detected', 'A primary receives a version that is concurrent with its own.', 'conflicts'),
  did('primaries-exchanged', 'A comparison of primaries finds a missing write.', 'exchanged'),
  replaced,
  did('additions-summed', 'A primary replaces its additions to a counter by their sum.', 'summed'),
];
