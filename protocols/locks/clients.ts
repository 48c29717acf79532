import type { Host, HostId } from '../host.ts';
import type { Backend } from './backend.ts';
import { LeaseClient } from './client.ts';
import type { LockClients } from './lock.ts';
import type { LockWire } from './messages.ts';
import type { ClientOptions } from './options.ts';
import type { LockRules } from './rules.ts';

/** The client library of every lock protocol with a guarded resource. */
export function createLockClients(
  host: Host<LockWire>,
  resource: HostId,
  backend: Backend,
  options: ClientOptions,
  rules: LockRules,
): LockClients {
  return {
    locks: new LeaseClient(host, backend, options, rules),
    resource: {
      async write({ key, owner, token }, value, { signal } = {}) {
        const write = { key, holder: owner, token, value };
        await host.call(resource, 'write', write, { timeoutMs: options.callTimeout, signal });
      },
    },
  };
}
