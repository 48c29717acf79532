/** One store, and a choice of what it gives up during a partition. */

import { withReplaced } from '../../building-blocks/replaced-rules.ts';
import type { Host, HostId } from '../../host.ts';
import { settled } from '../../options.ts';
import type { Protocol } from '../../protocol.ts';
import {
  type ClientRules,
  type Connect,
  capClient,
  capMembersClient,
  capObjectsClient,
  capSiblingsClient,
  soundClientRules,
} from './client.ts';
import { capAssumptions, capConflict, capGuarantees } from './guarantees.ts';
import type { CapWire } from './messages.ts';
import { type CapOptions, capOptions } from './options.ts';
import { capServer } from './server.ts';

/** The store with some rules of its clients replaced, for known-bad protocols. */
export function capWith(replaced: Partial<ClientRules>) {
  const rules = withReplaced(soundClientRules, replaced);
  const connecting =
    <T>(client: Connect<T>) =>
    (host: Host<CapWire>, servers: readonly HostId[], options: CapOptions) =>
      client(host, servers, options, rules);
  const connect = connecting(capClient);
  return {
    name: 'replication/cap',
    about:
      'A key-value store that is consistent or available during a partition, depending on the strategy option.',
    guarantee:
      'Servers detect partitions and report which mode they are in. With cp, the store is linearizable, and the ' +
      'majority side keeps serving. With ap, every running server keeps serving, and the copies converge afterwards. ' +
      'With ca, the store is linearizable, but any partition stops it. If tooFew allows stale data, get may return it, ' +
      'and read reports how old it may be. Gilbert and Lynch, Brewer’s Conjecture and the Feasibility of Consistent, ' +
      'Available, Partition-Tolerant Web Services (2002); Brewer, CAP Twelve Years Later (2012): detect the partition, ' +
      'limit operations, recover.',
    guarantees: capGuarantees,
    assumes: capAssumptions,
    validate: capConflict,
    options: capOptions,
    roles: {
      node: {
        prefix: 'n',
        count: 3,
        program: (options: CapOptions) => capServer(settled(options, capOptions)),
      },
    },
    clients: {
      kv: connect,
      versioned: connect,
      dated: connect,
      objects: connecting(capObjectsClient),
      siblings: connecting(capSiblingsClient),
      members: connecting(capMembersClient),
    },
  } satisfies Protocol;
}

/**
 * `replication/cap` is a key-value store whose `strategy` option determines what happens during a network partition:
 *
 * - `cp` is linearizable, and the side with a majority keeps working.
 * - `ap` keeps all servers working, and they converge afterwards.
 * - `ca` is linearizable, and stops working.
 *
 * Source: Gilbert & Lynch, *Brewer's Conjecture*, 2002; Brewer, *CAP Twelve Years Later*, 2012.
 */
export const cap = capWith({});
