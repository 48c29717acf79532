/** Invariants about stores in which every server accepts writes. */

import type { MultiPrimaryView } from '../../protocols/replication/main.ts';
import { multiPrimaryView } from '../../protocols/replication/multi-primary/primary.ts';
import { defineSometimes, sometimesOver } from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { madeFor } from '../general/made-for.ts';
import { updatesKept } from './updates-kept.ts';

const primary = multiPrimaryView.of;

const did = (name: string, about: string, statistic: keyof MultiPrimaryView['statistics']): Check =>
  defineSometimes(name, about, primary, ({ state }) => state.statistics[statistic] > 0);

const replaced = sometimesOver(
  'members-replaced',
  'A server has left, and another one has taken its place.',
  () => {
    let first: readonly string[] | undefined;
    const lacks = (members: readonly string[], others: readonly string[]) =>
      others.some((id) => !members.includes(id));
    return ({ state }) => {
      const members = primary(state)?.members;
      first ??= members;
      return members !== undefined && lacks(members, first!) && lacks(first!, members);
    };
  },
);

export const multiPrimaryChecks: readonly Check[] = [
  updatesKept,
  ...madeFor(
    ['replication/multi-primary'],
    did('conflict-detected', 'A primary receives a version that is concurrent with its own.', 'conflicts'),
    did('primaries-exchanged', 'A comparison of primaries finds a missing write.', 'exchanged'),
    replaced,
    did('additions-summed', 'A primary replaces its additions to a counter by their sum.', 'summed'),
  ),
];
