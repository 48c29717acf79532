/** The options of service discovery, the same on all machines, and the roles of machines. */
import { retryOptions } from '../calls.ts';
import { coordinationOptions } from '../coordination/options.ts';
import type { HostId } from '../host.ts';
import type { OptionsOf, OptionTable } from '../options.ts';

/** A machine's role follows from the prefix of its name. */
export const nodePrefix = 'n';
export const instancePrefix = 'i';

export const isNode = (id: HostId): boolean => id.startsWith(nodePrefix);

const common = {
  ttl: {
    type: 'duration',
    default: 2000,
    min: 10,
    about:
      'Time after which a registration expires unless it is renewed. Instances renew it four times as often.',
  },
  refreshInterval: {
    type: 'duration',
    default: 300,
    min: 1,
    about: 'How often a client that watches a service asks for its instances.',
  },
  checkInterval: { type: 'duration', default: 300, min: 1, about: 'Time between two health checks.' },
  checkTimeout: {
    type: 'duration',
    default: 200,
    min: 1,
    about: 'Time after which a health check counts as failed.',
  },
  healthyAfter: {
    type: 'integer',
    default: 2,
    min: 1,
    about: 'An instance is healthy after this many successful checks in a row.',
  },
  unhealthyAfter: {
    type: 'integer',
    default: 3,
    min: 1,
    about: 'An instance is unhealthy after this many failed checks in a row.',
  },
  ...retryOptions,
} as const satisfies OptionTable;

export const gossipDiscoveryOptions = {
  ...common,
  interval: {
    type: 'duration',
    default: 100,
    min: 1,
    about: 'Length of a round, in which each server asks others once for what they know.',
  },
  fanout: { type: 'integer', default: 2, min: 1, about: 'How many random servers a server asks per round.' },
} as const satisfies OptionTable;

export const coordinationDiscoveryOptions = {
  ...common,
  ...coordinationOptions,
} as const satisfies OptionTable;

export type RegistryOptions = OptionsOf<typeof common>;
export type GossipDiscoveryOptions = OptionsOf<typeof gossipDiscoveryOptions>;
export type CoordinationDiscoveryOptions = OptionsOf<typeof coordinationDiscoveryOptions>;
