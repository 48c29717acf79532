/** Group membership and failure detection, as in SWIM. */
import { callAnyServer } from '../building-blocks/calls.ts';
import { withReplaced } from '../building-blocks/replaced-rules.ts';
import { clientKind, type MembersClient } from '../clients.ts';
import { exceeding, limitations } from '../guarantees.ts';
import type { Host, HostId } from '../host.ts';
import type { Protocol } from '../protocol.ts';
import { type Rules, type SwimWire, swimMember } from './member.ts';
import { type SwimOptions, swimOptions } from './options.ts';
import { probingRound } from './probing.ts';
import { joiningIncarnation, overrides } from './state.ts';

/** A client for a group whose members monitor each other. See `KvClient` for the errors that methods can reject with. */
export interface MembershipClient {
  /** Asks one member which members it believes are alive. The result includes members that are only suspected of having failed. */
  alive(): Promise<readonly HostId[]>;
}

/** The client kind for group membership. Use it with `sim.use` or in a workload to get a `MembershipClient`. */
export const membershipClients = clientKind<MembershipClient>('membership');

const soundRules: Rules = { overrides, joiningIncarnation, probingRound };

/** SWIM with some of its rules replaced, to show why they are needed. */
export function swimWith(rules: Partial<Rules>) {
  return {
    name: 'membership/swim',
    about: 'Group membership and failure detection: members probe each other, and gossip what they find out.',
    guarantee:
      'What a member knows about another one is never replaced by something older. Every member detects the failure of ' +
      'any other one within 2n periods and the suspicion timeout, plus a period for each further probe that the ' +
      'thresholds ask for, even if it is cut off. Members that respond are eventually considered alive, and all ' +
      'members learn who joins, leaves or returns. Servers that are gone are remembered and probed forever, so names ' +
      'should be reused. Das, Gupta & Motivala, SWIM, DSN 2002, §3-4.',
    guarantees: {
      checks: ['standing-never-goes-back', 'returns-newer', 'members-agree', 'progress'],
      notGuaranteed: limitations.lostDisks,
    },
    validate: (options: SwimOptions) =>
      exceeding(options, 'pingTimeout', 'period', 'no probe could end in time'),
    assumes: { allServers: true },
    options: swimOptions,
    roles: {
      node: {
        prefix: 'n',
        count: 5,
        program: (options: SwimOptions) => swimMember(options, withReplaced(soundRules, rules)),
      },
    },
    clients: {
      membership: (
        host: Host<SwimWire>,
        servers: readonly HostId[],
        options: SwimOptions,
      ): MembershipClient => ({
        alive: async () => (await callAnyServer(host, servers, 'members', null, options)).alive,
      }),
      members: (host: Host<SwimWire>, servers: readonly HostId[], options: SwimOptions): MembersClient => {
        const timeoutMs = options.requestTimeout;
        return {
          add: async (server) => {
            const contacts = servers.filter((id) => id !== server);
            await host.call(server, 'join', { contacts }, { timeoutMs });
          },
          remove: async (server) => {
            await host.call(server, 'leave', null, { timeoutMs });
          },
        };
      },
    },
  } satisfies Protocol;
}

/**
 * `membership/swim` provides group membership and failure detection by probes and gossip. Each of n members detects any failure
 * within 2n periods plus the suspicion timeout, and members that respond are eventually considered alive.
 *
 * Source: Das, Gupta & Motivala, *SWIM*, DSN 2002, §3 and §4.
 */
export const swim = swimWith({});
