/** Clients that find an instance of a service, and send it a request. */

import { viewKind } from '../../protocols/building-blocks/view-kind.ts';
import { serviceName } from '../../protocols/discovery/instance.ts';
import { discoveryClients } from '../../protocols/discovery/main.ts';
import { Refused } from '../../protocols/host.ts';
import { defineWorkload } from '../../sim/engine/scenario/catalogue/workload.ts';
import { repeatedly } from '../general/workload.ts';

/** The state that a client exposes. */
export interface CallerView {
  readonly role: 'caller';
  /** The machines that it would send a request to. */
  readonly found: readonly string[];
  /** The number of its latest request, and where it was sent. */
  readonly latest: { readonly number: number; readonly to: string };
}

export const callerView = viewKind<CallerView>('caller');

export const requests = defineWorkload({
  name: 'requests',
  about: 'requests to a random instance of a service that the client watches',
  needs: discoveryClients,
  calls: ['registry.watch', 'registry.discover', 'request'],
  operations: ['request', 'discover'],
  checks: ['dead-not-called', 'healthy-found', 'progress'],
  handlers({ client: { registry, request }, operate, host }) {
    const watch = registry.watch(serviceName);
    let latest: CallerView['latest'] = { number: 0, to: '' };
    host.expose(() =>
      callerView.mark({
        role: 'caller',
        found: watch.instances().map(({ address }) => address),
        latest,
      }),
    );
    return {
      request: ({ f, value }) =>
        operate({ f, value }, async () => {
          const instances = watch.instances();
          if (instances.length === 0) throw new Refused('no healthy instance is known');
          const instance = instances[host.random.below(instances.length, 'instance')]!;
          latest = { number: latest.number + 1, to: instance.address };
          await request(instance, value as number);
          return { value: instance.address };
        }),
      discover: ({ f }) =>
        operate({ f }, async () => {
          const found = await registry.discover(serviceName);
          return { value: found.map(({ address }) => address) };
        }),
    };
  },
  generate: repeatedly(({ fresh }) => ({ f: 'request', value: fresh() })),
});
