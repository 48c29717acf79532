/** Checks for protocols that compact their logs. */

import { journalView } from '../../protocols/building-blocks/compacted-journal.ts';
import { integer } from '../../protocols/options.ts';
import { defineInvariant, defineSometimes, shownByStates } from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { withOptions } from '../../sim/engine/scenario/catalogue/with-options.ts';
import { madeFor } from '../general/made-for.ts';

/** Programs that have a compacted journal expose its view as their `log`. */
const exposedLog = (exposed: unknown) =>
  journalView.of((exposed as { readonly log?: unknown } | undefined)?.log);

const bounded = withOptions(
  {
    records: integer(1000, 'The maximum number of records that a log may have.'),
  },
  ({ records }) =>
    defineInvariant(
      'log-bounded',
      'No log grows beyond a given number of records.',
      exposedLog,
      () =>
        ({ host, state: log, atUs }) => {
          if (log.records <= records) return undefined;
          const message = `the log of ${host} has ${log.records} records, more than ${records}`;
          return { message, ...shownByStates([{ host, sinceUs: atUs, shows: { ...log } }]) };
        },
    ),
);

const rewritten = defineSometimes(
  'log-rewritten',
  'A log is compacted.',
  exposedLog,
  ({ state }) => state.rewritten > 0,
);

export const journalChecks: readonly Check[] = madeFor(
  [
    'gossip/map',
    'placement/ring',
    'placement/rendezvous',
    'replication/leaderless',
    'replication/multi-primary',
    'transactions/two-phase-commit',
    'transactions/three-phase-commit',
    'transactions/tcc',
    'transactions/saga',
    'transactions/order',
    'transactions/order-2pc',
    'transactions/order-tcc',
    'transactions/shop',
  ],
  bounded,
  rewritten,
);
