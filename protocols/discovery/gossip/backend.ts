import { callAnyServer, retryUntilAnswered } from '../../building-blocks/calls.ts';
import type { Host, HostId } from '../../host.ts';
import type { Backend } from '../backend.ts';
import type { GossipDiscoveryOptions } from '../options.ts';
import type { GossipRegistryWire, Stamp } from './messages.ts';

/** @param nodes those of the registry */
export function gossipBackend(
  host: Host<GossipRegistryWire>,
  nodes: readonly HostId[],
  options: GossipDiscoveryOptions,
): Backend {
  /** Where this machine renews its registrations, until that server fails. */
  let home = host.random.below(nodes.length, 'home node');
  let stamp: Stamp | null = null;
  return {
    async publish(entry) {
      const renew = async (timeoutMs: number) => {
        try {
          const answer = await host.call(nodes[home]!, 'renew', { entry, stamp }, { timeoutMs });
          stamp = answer.stamp;
          return answer.isStored;
        } catch (error) {
          home = (home + 1) % nodes.length;
          throw error;
        }
      };
      const ask = () => retryUntilAnswered(host.clock, options, renew, 'no node of the registry answered');
      while (!(await ask()));
    },
    list: async (service) => (await callAnyServer(host, nodes, 'list', { service }, options)).leases,
  };
}
