/** The options of service discovery, the same on all machines, and the roles of machines. */
import { retryOptions } from '../building-blocks/calls.ts';
import { coordinationOptions } from '../coordination/options.ts';
import type { HostId } from '../host.ts';
import { duration, integer, type OptionsOf, type OptionTable } from '../options.ts';

/** A machine's role follows from the prefix of its name. */
export const nodePrefix = 'n';
export const instancePrefix = 'i';

export const isNode = (id: HostId): boolean => id.startsWith(nodePrefix);

const common = {
  ttl: duration(
    2000,
    'Time after which a registration expires unless it is renewed. Instances renew it four times within this period.',
    { min: 10 },
  ),
  refreshInterval: duration(300, 'How often a client that watches a service asks for its instances.'),
  checkInterval: duration(300, 'Time between two health checks.'),
  checkTimeout: duration(200, 'Time after which a health check counts as failed.'),
  healthyAfter: integer(2, 'An instance is healthy after this many successful checks in a row.'),
  unhealthyAfter: integer(3, 'An instance is unhealthy after this many failed checks in a row.'),
  ...retryOptions,
} as const satisfies OptionTable;

export const gossipDiscoveryOptions = {
  ...common,
  interval: duration(100, 'Length of a round, in which each server asks others once for what they know.'),
  fanout: integer(2, 'How many random servers a server asks per round.'),
} as const satisfies OptionTable;

export const coordinationDiscoveryOptions = {
  ...common,
  ...coordinationOptions,
} as const satisfies OptionTable;

export type RegistryOptions = OptionsOf<typeof common>;
export type GossipDiscoveryOptions = OptionsOf<typeof gossipDiscoveryOptions>;
export type CoordinationDiscoveryOptions = OptionsOf<typeof coordinationDiscoveryOptions>;
