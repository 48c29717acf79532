/** Clients that find an instance of a service, and send it a request. */
import { type DiscoveryClients, discoveryClients, serviceName } from '../../protocols/discovery/index.ts';
import { type Host, Refused } from '../../protocols/host.ts';
import type { Question, Reply, Workload, WorkloadContext } from '../../sim/index.ts';

/** The state that a client exposes. */
export interface CallerView {
  readonly role: 'caller';
  /** The machines that it would send a request to. */
  readonly found: readonly string[];
  /** The number of its latest request, and where it was sent. */
  readonly latest: { readonly number: number; readonly to: string };
}

export const requests: Workload<DiscoveryClients> = {
  name: 'requests',
  about: 'requests to a random instance of a service that the client watches',
  needs: discoveryClients,
  options: {},
  operations: ['request', 'discover'],
  checks: ['dead-not-called', 'healthy-found', 'progress'],
  program: (context) => async (host: Host<never>) => {
    const perform = performer(context, host);
    for (;;) {
      await host.clock.sleep(host.random.below(2 * context.thinkUs + 1, 'think') / 1000);
      await perform({ f: 'request', value: context.fresh() });
    }
  },
  performer,
};

function performer(context: WorkloadContext<DiscoveryClients>, host: Host<never>) {
  const { registry, request } = context.connect(host);
  const session = context.session(host);
  const watch = registry.watch(serviceName);
  let latest: CallerView['latest'] = { number: 0, to: '' };
  host.expose(
    (): CallerView => ({
      role: 'caller',
      found: watch.instances().map(({ address }) => address),
      latest,
    }),
  );
  return ({ f, value }: Question): Promise<Reply | undefined> => {
    switch (f) {
      case 'request':
        return session.operate({ f, value }, async () => {
          const instances = watch.instances();
          if (instances.length === 0) throw new Refused('no healthy instance is known');
          const instance = instances[host.random.below(instances.length, 'instance')]!;
          latest = { number: latest.number + 1, to: instance.address };
          await request(instance, value as number);
          return { value: instance.address };
        });
      case 'discover':
        return session.operate({ f }, async () => {
          const found = await registry.discover(serviceName);
          return { value: found.map(({ address }) => address) };
        });
      default:
        throw new TypeError(`a client of a service can request and discover, not "${f}"`);
    }
  };
}
