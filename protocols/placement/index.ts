/** A key-value store whose keys are shared among servers by hashing, and move when servers join or leave. */

import { withReplaced } from '../building-blocks/replaced-rules.ts';
import { limitations } from '../guarantees.ts';
import type { Host, HostId } from '../host.ts';
import type { OptionTable } from '../options.ts';
import type { Protocol } from '../protocol.ts';
import { placementClient } from './client.ts';
import { directory, directoryMembers } from './directory.ts';
import type { PlacementWire } from './messages.ts';
import {
  directoryPrefix,
  isDirectory,
  isServer,
  type PlacementOptions,
  placementOptions,
  type RingOptions,
  ringOptions,
  serverPrefix,
} from './options.ts';
import { rendezvous } from './rendezvous.ts';
import { ring } from './ring.ts';
import { type PlacementRules, placementServer, soundRules } from './server.ts';
import { type PlacementScheme, weightsFor } from './view.ts';

const guarantee =
  'Linearizable and durable, as long as disks keep what was synced. A key has one owner at a time, even if servers ' +
  'and clients have different views, and moves only to a server that joins or from one that leaves. There are no ' +
  'replicas: a key is available while its owner is up and, just after it has moved, the previous owner too. ' +
  'Servers can join and leave while the directory is up; one that leaves must stay up until it has handed over its ' +
  'keys. ';

interface Kind<Options extends PlacementOptions> {
  readonly name: string;
  readonly about: string;
  readonly source: string;
  readonly options: OptionTable;
  scheme(options: Options): PlacementScheme;
}

const createProtocol = <Options extends PlacementOptions>(kind: Kind<Options>, rules: PlacementRules) =>
  ({
    name: kind.name,
    about: kind.about,
    guarantee: guarantee + kind.source,
    guarantees: {
      checks: ['linearizable', 'one-owner', 'moves-only-where-needed', 'progress'],
      notGuaranteed: limitations.outages,
    },
    options: kind.options,
    roles: {
      server: {
        prefix: serverPrefix,
        count: 3,
        program: (options: Options) => placementServer(options, kind.scheme(options), rules),
      },
      directory: {
        prefix: directoryPrefix,
        count: 1,
        program: (options: Options) => (host: Host) =>
          directory(host, host.peers.filter(isServer), weightsFor(options.shares)),
      },
    },
    clients: {
      kv: (host: Host<PlacementWire>, servers: readonly HostId[], options: Options) =>
        placementClient(host, servers.find(isDirectory)!, kind.scheme(options), options),
      members: (host: Host, servers: readonly HostId[], options: Options) =>
        directoryMembers(host, servers.find(isDirectory)!, options.callTimeout, weightsFor(options.shares)),
    },
  }) satisfies Protocol;

/** Placement by consistent hashing, with some of its rules replaced to show why they are needed. */
export const ringPlacementWith = (
  replaced: Partial<PlacementRules & { readonly scheme: PlacementScheme }>,
): Protocol =>
  createProtocol<RingOptions>(
    {
      name: 'placement/ring',
      about: 'A key-value store that assigns each key to a server by consistent hashing.',
      source: 'Karger et al., Consistent Hashing and Random Trees, STOC 1997, §4.',
      options: ringOptions,
      scheme: ({ points }) => replaced.scheme ?? ring(points),
    },
    withReplaced(soundRules, replaced),
  );

/**
 * `placement/ring` is a key-value store that assigns keys to servers by consistent hashing. It is linearizable, and a key moves
 * only to a server that joins or from one that leaves. There are no replicas: a key is unavailable while its owner is down.
 *
 * Source: Karger et al., *Consistent Hashing and Random Trees*, STOC 1997, §4.
 */
export const ringPlacement: Protocol = ringPlacementWith({});

/**
 * `placement/rendezvous` is a key-value store that assigns keys to servers by rendezvous hashing. It is linearizable, and a key
 * moves only to a server that joins or from one that leaves. There are no replicas: a key is unavailable while its owner is down.
 *
 * Source: Thaler & Ravishankar, *Using Name-Based Mappings to Increase Hit Rates*, IEEE/ACM Transactions on Networking, 1998.
 */
export const rendezvousPlacement: Protocol = createProtocol<PlacementOptions>(
  {
    name: 'placement/rendezvous',
    about: 'A key-value store that assigns each key to a server by rendezvous hashing.',
    source:
      'Thaler & Ravishankar, Using Name-Based Mappings to Increase Hit Rates, IEEE/ACM Transactions on Networking, 1998.',
    options: placementOptions,
    scheme: () => rendezvous,
  },
  soundRules,
);
