import { membersClient } from '../../building-blocks/log/members.ts';
import { withReplaced } from '../../building-blocks/replaced-rules.ts';
import { statusOf } from '../../building-blocks/status.ts';
import type { Host, HostId } from '../../host.ts';
import { settled } from '../../options.ts';
import type { Protocol } from '../../protocol.ts';
import type { Resolution } from '../conflicts/resolution.ts';
import { siblingsBy } from '../conflicts/siblings.ts';
import { firstWriteWins, lastWriteWins } from '../conflicts/stamped.ts';
import { siblingsClient, valuesClient } from './client.ts';
import { leaderlessConflict, leaderlessGuarantees } from './guarantees.ts';
import type { LeaderlessWire } from './messages.ts';
import { type LeaderlessOptions, leaderlessOptions } from './options.ts';
import { type Rules, soundRules } from './rules.ts';
import { leaderlessServer } from './server.ts';

/**
 * A leaderless store with a conflict resolution of the application, or with some rules replaced.
 * @param resolution replaces the option `conflict`, for example by `mergingWith(…)`; must be the same on all machines
 * @param rules for tests and known-bad protocols
 */
export function leaderlessWith({
  rules: replaced,
  resolution,
}: {
  readonly rules?: Partial<Rules>;
  readonly resolution?: Resolution;
}) {
  const rules = withReplaced(soundRules, replaced);
  const resolutionOf = ({ conflict }: LeaderlessOptions): Resolution => {
    if (resolution !== undefined) return resolution;
    switch (conflict) {
      case 'siblings':
        return siblingsBy(rules.seen);
      case 'first-write-wins':
        return firstWriteWins;
      default:
        return lastWriteWins;
    }
  };
  const connect = (host: Host<LeaderlessWire>, servers: readonly HostId[], given: LeaderlessOptions) => {
    const options = settled(given, leaderlessOptions);
    return siblingsClient(host, servers, options, resolutionOf(options));
  };
  const connectToValues = (
    host: Host<LeaderlessWire>,
    servers: readonly HostId[],
    options: LeaderlessOptions,
  ) => ({
    ...valuesClient(connect(host, servers, options)),
    status: () => statusOf(host, servers, options.attemptTimeout),
  });
  return {
    name: 'replication/leaderless',
    about:
      'A key-value store without a leader: each key has N replicas; reads ask R of them, and writes need W.',
    guarantee:
      'With the default options, each key is a linearizable register (get, put, delete) while a majority of its ' +
      'replicas is up, independent of wall clocks. The same holds for all levels with R + W > N. With lower levels, ' +
      'replicas converge once writes have stopped and the replicas can reach each other. The consistency option ' +
      'explains what weaker levels guarantee. With siblings, an acknowledged write is only lost when a write that has ' +
      'seen it overwrites it. Compare-and-set is refused. Synced data survives crashes. Servers can be added and ' +
      'removed, one at a time, while a majority of the old and of the new replicas of each key is up. DeCandia et al., ' +
      'Dynamo (SOSP 2007); Attiya, Bar-Noy & Dolev, Sharing Memory Robustly in Message-Passing Systems (JACM 1995); ' +
      'Lynch & Shvartsman (FTCS 1997), and RAMBO (DISC 2002); Apache Cassandra.',
    guarantees: leaderlessGuarantees,
    validate: leaderlessConflict,
    assumes: { allServers: true },
    options: leaderlessOptions,
    roles: {
      node: {
        prefix: 'n',
        count: 5,
        program: (given: LeaderlessOptions) => {
          const options = settled(given, leaderlessOptions);
          return leaderlessServer(options, rules, resolutionOf(options));
        },
      },
    },
    clients: {
      kv: connectToValues,
      versioned: connectToValues,
      siblings: connect,
      members: membersClient,
    },
  } satisfies Protocol;
}

/**
 * `replication/leaderless` is a key-value store in which each key has N replicas. Reads wait for R of them, and writes for W.
 * With the default options, each key is a linearizable register while a majority of its replicas is up. `cas` rejects with
 * `Refused`.
 *
 * Source: DeCandia et al., *Dynamo*, SOSP 2007; Attiya, Bar-Noy & Dolev, *Sharing Memory Robustly in Message-Passing Systems*,
 * JACM 1995.
 */
export const leaderless = leaderlessWith({});
