/** What is particular to a primary and its secondaries. The invariants of their log are in ../contracts/log.ts. */

import { defineInvariant, defineSometimes, shownByStates } from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { entriesStay } from '../building-blocks/entries-stay.ts';
import { primaryOrSecondary } from '../building-blocks/log-servers.ts';
import { madeFor } from '../general/made-for.ts';

const replicatedStays = entriesStay(
  'replicated-stays',
  'A server has the entries that it has acknowledged to the primary that it follows. Asynchronous failovers may lose others.',
  false,
);

/** Clients only notice a violated lease if a whole failover, a write and a read fit into the rest of it. */
const leaseRespected = defineInvariant(
  'lease-respected',
  'While a primary answers reads alone, the secondaries on which its lease relies refuse a failover.',
  primaryOrSecondary,
  () => {
    const latest = new Map<string, { promised: number; hearsPrimary: boolean; sinceUs: number }>();
    return ({ host, state: view, atUs }) => {
      const { promised, leasedFrom, hearsPrimary } = view;
      const follows = view.follows ?? 0;
      latest.set(host, { promised, hearsPrimary, sinceUs: atUs });
      for (const id of leasedFrom ?? []) {
        const { sinceUs, ...shows } = latest.get(id)!;
        if (shows.hearsPrimary && shows.promised <= follows) continue;
        const why =
          shows.promised > follows ? `has promised epoch ${shows.promised}` : 'would agree to a failover';
        const states = [
          { host: id, sinceUs, shows },
          { host, sinceUs: atUs, shows: { epoch: follows, leasedFrom: id } },
        ];
        return {
          message: `the lease of ${host} in epoch ${follows} relies on ${id}, which ${why}`,
          ...shownByStates(states, { epoch: follows }),
        };
      }
      return undefined;
    };
  },
);

export const primaryChecks: readonly Check[] = madeFor(
  ['replication/primary-secondary'],
  leaseRespected,
  replicatedStays,
  defineSometimes(
    'tail-cut',
    'A server removes entries that a later primary does not have.',
    primaryOrSecondary,
    ({ state }) => state.statistics.entriesCut > 0,
  ),
  defineSometimes(
    'acknowledged-lost',
    'A server removes entries that had been acknowledged.',
    primaryOrSecondary,
    ({ state }) => state.statistics.acknowledgedCut > 0,
  ),
  defineSometimes(
    'read-at-secondary',
    'A secondary answers a read.',
    primaryOrSecondary,
    ({ state }) => state.role === 'secondary' && state.statistics.reads > 0,
  ),
);
