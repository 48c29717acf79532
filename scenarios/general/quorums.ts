/** Whether quorums overlap, for all protocols whose machines expose them. */
import type { QuorumSizes } from '../../protocols/building-blocks/quorum.ts';
import type { LeaderlessView, PrimarySecondaryView } from '../../protocols/replication/main.ts';
import {
  exposing,
  type Invariant,
  type NumberedConfiguration,
  quorumSizesMeet,
  select,
  successiveQuorumsMeet,
} from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { configurationsOverlap } from './configurations.ts';

const name = 'quorums-intersect';
const about =
  'Quorums overlap: R + W > N, W > N/2, and each quorum of a configuration overlaps each quorum of the previous ' +
  'one. Machines expose quorums: { replicas, read, write }, or { number, groups } for a configuration.';

const quorums = select(exposing<LeaderlessView | PrimarySecondaryView>('quorums'), (view) => view.quorums);

const rules: readonly Invariant[] = [
  quorumSizesMeet(name, about, select(quorums, exposing<QuorumSizes>('replicas'))),
  successiveQuorumsMeet(name, about, select(quorums, exposing<NumberedConfiguration>('groups'))),
  configurationsOverlap,
];

const quorumsIntersect: Invariant = {
  name,
  about,
  kind: 'always',
  reads: (state) => rules.some((rule) => rule.reads?.(state)),
  start() {
    const watchers = rules.map((rule) => rule.start());
    return {
      observe(observation) {
        for (const watcher of watchers) {
          const violation = watcher.observe(observation);
          if (violation !== undefined) return violation;
        }
        return undefined;
      },
    };
  },
};

export const quorumChecks: readonly Check[] = [quorumsIntersect];
