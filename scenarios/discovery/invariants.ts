/** Invariants about which instances of a service clients find, and which they call. */

import { instanceView } from '../../protocols/discovery/instance.ts';
import { duration } from '../../protocols/options.ts';
import {
  alwaysOver,
  atTheEnd,
  defineSometimes,
  failed,
  inconclusive,
  passed,
  shownByStates,
} from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { inTime, usualCheckTimings } from '../../sim/engine/scenario/catalogue/check-timing.ts';
import { withOptions } from '../../sim/engine/scenario/catalogue/with-options.ts';
import { madeFor } from '../general/made-for.ts';
import { callerView } from './workload.ts';

const callerIn = callerView.of;
const instanceIn = instanceView.of;

/** Watches which machines are down when a client calls them. */
const deadNotCalled = withOptions(
  {
    within: duration(2100, 'The ttl of a registration, and more if clocks are slow.'),
  },
  ({ within }) =>
    alwaysOver(
      'dead-not-called',
      'No client sends a request to an instance that has been down for longer than a bound.',
      (state) => (callerIn(state)?.latest.number ?? 0) > 0,
      () => {
        const downSinceUs = new Map<string, number>();
        const latest = new Map<string, string>();
        return ({ host, incarnation, up, state, atUs }) => {
          if (!up) {
            if (!downSinceUs.has(host)) downSinceUs.set(host, atUs);
            return undefined;
          }
          downSinceUs.delete(host);
          const call = callerIn(state)?.latest;
          if (call === undefined || call.number === 0) return undefined;
          const id = `${incarnation} ${call.number}`;
          if (latest.get(host) === id) return undefined;
          latest.set(host, id);
          const sinceUs = downSinceUs.get(call.to);
          if (sinceUs === undefined || atUs - sinceUs <= within * 1000) return undefined;
          const downMs = Math.round((atUs - sinceUs) / 1000);
          const message = `${host} sent a request to ${call.to}, which had been down for ${downMs} ms`;
          const states = [
            { host: call.to, sinceUs, shows: { up: false } },
            { host, sinceUs: atUs, shows: { calls: call.to } },
          ];
          return { message, ...shownByStates(states) };
        };
      },
    ),
  inTime,
);

const healthyFound: Check = withOptions(
  {
    within: duration(
      1000,
      'A client may miss an instance for this long, because lost messages can outlast a registration.',
      { min: 0 },
    ),
  },
  ({ within }) =>
    atTheEnd('healthy-found', 'By the end of the run, all clients find all healthy instances.', () => {
      const healthy = new Set<string>();
      /** By client: the instances that it does not find, and since when. */
      const missing = new Map<string, Map<string, number>>();

      return {
        observe({ host, state, atUs }) {
          if (instanceIn(state)?.health === 'healthy') healthy.add(host);
          else if (healthy.delete(host)) for (const missed of missing.values()) missed.delete(host);
          const caller = callerIn(state);
          if (caller === undefined) {
            missing.delete(host);
            return;
          }
          const missedByHost = missing.get(host) ?? new Map<string, number>();
          missing.set(host, missedByHost);
          for (const instance of healthy) {
            if (caller.found.includes(instance)) missedByHost.delete(instance);
            else if (!missedByHost.has(instance)) missedByHost.set(instance, atUs);
          }
        },
        judge(lastUs) {
          if (healthy.size === 0 || missing.size === 0) {
            return inconclusive(
              'at the end there was no healthy instance, or no client that watched the service',
            );
          }
          for (const [client, instances] of missing) {
            for (const [instance, sinceUs] of instances) {
              if (lastUs - sinceUs <= within * 1000) continue;
              const message = `at the end, ${client} does not find ${instance}, which is healthy`;
              const states = [
                { host: instance, sinceUs, shows: { health: 'healthy' } },
                { host: client, sinceUs, shows: { found: false } },
              ];
              return failed({ check: healthyFound.name, message, atUs: lastUs, ...shownByStates(states) });
            }
          }
          return passed;
        },
      };
    }),
  { ...usualCheckTimings.finally, boundOption: 'within' },
);

const instanceUnhealthy = defineSometimes(
  'instance-unhealthy',
  'An instance fails its health checks.',
  instanceIn,
  ({ state }) => state.health === 'unhealthy',
);

export const discoveryChecks: readonly Check[] = [
  deadNotCalled,
  ...madeFor(['discovery/gossip', 'discovery/coordination'], healthyFound, instanceUnhealthy),
];
