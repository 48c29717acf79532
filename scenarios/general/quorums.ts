/** Whether quorums overlap, for all protocols whose hosts expose them. */
import type { QuorumSizes } from '../../protocols/quorum.ts';
import {
  type Invariant,
  type NumberedConfiguration,
  quorumSizesMeet,
  successiveQuorumsMeet,
} from '../../sim/check/index.ts';
import type { Check } from '../../sim/index.ts';
import { configurationsOverlap } from '../raft/configurations.ts';

const name = 'quorums-intersect';
const about =
  'Quorums share a server: R + W > N, W > N/2, and each quorum of a configuration with those of the one before. Hosts ' +
  'expose quorums: { replicas, read, write }, or { number, groups } for a configuration.';

/** What a host exposes as `quorums`. */
const shownBy = (state: unknown) =>
  (state as { readonly quorums?: Partial<QuorumSizes & NumberedConfiguration> } | undefined)?.quorums;

const rules: readonly Invariant[] = [
  quorumSizesMeet(name, about, (state) => {
    const shown = shownBy(state);
    return shown?.replicas === undefined ? undefined : (shown as QuorumSizes);
  }),
  successiveQuorumsMeet(name, about, (state) => {
    const shown = shownBy(state);
    return shown?.groups === undefined ? undefined : (shown as NumberedConfiguration);
  }),
  configurationsOverlap,
];

const quorumsIntersect: Invariant = {
  name,
  about,
  kind: 'always',
  reads: (state) => rules.some((rule) => rule.reads?.(state)),
  start() {
    const folds = rules.map((rule) => rule.start());
    return {
      observe(observation) {
        for (const fold of folds) {
          const violation = fold.observe(observation);
          if (violation !== undefined) return violation;
        }
        return undefined;
      },
    };
  },
};

export const quorumChecks: readonly Check[] = [quorumsIntersect];
