/** A map on a primary and its secondaries, with automatic failover. */

import { membersClient } from '../../building-blocks/log/members.ts';
import { withReplaced } from '../../building-blocks/replaced-rules.ts';
import type { Host, HostId } from '../../host.ts';
import type { Protocol } from '../../protocol.ts';
import { primarySecondaryClient } from './client.ts';
import { primaryAssumptions, primaryConflict, primaryGuarantees } from './guarantees.ts';
import type { PrimarySecondaryWire } from './messages.ts';
import { effective, type PrimarySecondaryOptions, primarySecondaryOptions } from './options.ts';
import { type Rules, soundRules } from './rules.ts';
import { primarySecondaryServer } from './server.ts';

/** A primary and its secondaries with some of the rules replaced. */
export function primarySecondaryWith(replaced: Partial<Rules>) {
  const rules = withReplaced(soundRules, replaced);
  const connect = (
    host: Host<PrimarySecondaryWire>,
    servers: readonly HostId[],
    options: PrimarySecondaryOptions,
  ) => primarySecondaryClient(host, servers, options, rules);
  return {
    name: 'replication/primary-secondary',
    about:
      'A map on one primary, copied to secondaries before or after a write is acknowledged; the most up-to-date ' +
      'secondary takes over when enough of them lose contact with the primary.',
    guarantee:
      'At most one primary serves an epoch, and no server follows a primary from an earlier epoch than it has ' +
      'promised. In every mode but asynchronous, every acknowledged write is in the log of every later ' +
      'primary, or in the snapshot before it, as long as disks keep what was synced, and the map is linearizable ' +
      '(leased reads rely on driftPpm). If any server may answer reads (the causal level), the map is not ' +
      'linearizable, but each session reads its own writes, its reads never go back, and clients that see an effect ' +
      'see its causes. In asynchronous mode, a failover may lose acknowledged writes; once there are no more faults, ' +
      'the servers converge. Writes continue while enough servers are up and connected; a synchronous primary needs ' +
      'all of them. Servers can be added and removed, one at a time. Alsberg ' +
      'and Day, A Principle for Resilient Sharing of Distributed Resources (ICSE 1976); Oki and Liskov, Viewstamped ' +
      'Replication (PODC 1988); Liskov and Cowling, Viewstamped Replication Revisited (2012), §4 and §5; MySQL ' +
      'Reference Manual, Semisynchronous Replication; Redis Sentinel.',
    guarantees: primaryGuarantees,
    assumes: primaryAssumptions,
    validate: primaryConflict,
    options: primarySecondaryOptions,
    roles: {
      node: {
        prefix: 'n',
        count: 3,
        program: (options: PrimarySecondaryOptions) => primarySecondaryServer(effective(options), rules),
      },
    },
    clients: {
      kv: connect,
      versioned: connect,
      primary: connect,
      members: membersClient,
    },
  } satisfies Protocol;
}

/**
 * `replication/primary-secondary` is a map on one primary that is copied to secondaries, with automatic failover. With
 * reads at the primary, it is linearizable, unless replication is asynchronous: then a failover may lose acknowledged writes.
 *
 * Source: Liskov & Cowling, *Viewstamped Replication Revisited*, 2012, §4 and §5.
 */
export const primarySecondary = primarySecondaryWith({});
