/** A machine that provides a service, for simulations: it registers itself, and answers requests. */

import type { RetryOptions } from '../building-blocks/calls.ts';
import { count, object } from '../building-blocks/shape.ts';
import { viewKind } from '../building-blocks/view-kind.ts';
import { type Host, isDiskError } from '../host.ts';
import type { DiscoveryClients, Health, Registry } from './registry.ts';

export type InstanceWire = {
  request(request: { readonly value: number }): { readonly value: number };
};

/** The exposed state. */
export interface InstanceView {
  readonly role: 'instance';
  readonly service: string;
  readonly health: Health;
}

export const instanceView = viewKind<InstanceView>('instance');

export const serviceName = 'shop';

/** It is healthy as long as it can write to its disk. */
export function serviceInstance(host: Host<InstanceWire>, registry: Registry): void {
  const registration = registry.register(
    { service: serviceName, address: host.id, port: 80, version: '1.0.0', metadata: {} },
    {
      check: async () => {
        try {
          await host.disk.write('check', 0, Uint8Array.of(1));
          await host.disk.sync('check');
          return true;
        } catch (error) {
          if (isDiskError(error)) return false;
          throw error;
        }
      },
    },
  );
  host.onStop(() => registration.deregister());
  host.accept({ request: object({ value: count }) });
  host.on('request', ({ value }) => ({ value: value + 1 }));
  host.expose(() =>
    instanceView.mark({ role: 'instance', service: serviceName, health: registration.health }),
  );
}

/** Sends requests to instances. */
export const requestTo =
  (host: Host<InstanceWire>, { attemptTimeout: timeoutMs }: RetryOptions): DiscoveryClients['request'] =>
  async ({ address }, value) =>
    (await host.call(address, 'request', { value }, { timeoutMs })).value;
