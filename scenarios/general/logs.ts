/** Checks for protocols that compact their logs. */
import type { LogView } from '../../protocols/building-blocks/compacted-journal.ts';
import type { GossipView } from '../../protocols/gossip/main.ts';
import { integer } from '../../protocols/options.ts';
import { always, exposing, select, shownByStates, sometimes } from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { withOptions } from '../../sim/engine/scenario/catalogue/with-options.ts';

/** Many programs expose their log in this way. */
const exposedLog = select(
  select(exposing<Pick<GossipView, 'log'>>('log'), ({ log }) => log),
  exposing<LogView>('records'),
);

const bounded = withOptions(
  {
    records: integer(1000, 'The maximum number of records that a log may have.'),
  },
  ({ records }) =>
    always(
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

const rewritten = sometimes(
  'log-rewritten',
  'A log is compacted.',
  exposedLog,
  ({ state }) => state.rewritten > 0,
);

export const logChecks: readonly Check[] = [bounded, rewritten];
