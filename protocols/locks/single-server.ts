import type { Host, HostId } from '../host.ts';
import type { Backend } from './backend.ts';
import type { AcquireRequest, LockWire, OwnedKey, RenewRequest } from './messages.ts';
import type { NodeOptions } from './options.ts';
import type { LockRules } from './rules.ts';

/** Locks on one server (*Distributed Locks with Redis*, "Correct implementation with a single instance"). */
export function singleServer(
  host: Host<LockWire>,
  node: HostId,
  { callTimeout: timeoutMs }: NodeOptions,
  rules: LockRules,
): Backend {
  const requests = requestsTo(host, node, timeoutMs);
  const abandon = ({ key, owner }: OwnedKey) => host.send(node, 'release', { key, owner });
  return {
    hasQueue: true,
    canShare: true,
    acquire: (ask) => rules.acquire(requests, ask),
    renew: (ask) => requests.renew(ask),
    release: (ask) => host.call(node, 'release', ask, { timeoutMs }),
    abandon,
    info: (key) => host.call(node, 'info', { key }, { timeoutMs }),
    forceUnlock: (key) => host.call(node, 'forceUnlock', { key }, { timeoutMs }),
  };
}

/** The requests to one server that `LockRules.acquire` may combine. */
export const requestsTo = (host: Host<LockWire>, node: HostId, timeoutMs: number) => ({
  acquire: (ask: AcquireRequest) => host.call(node, 'acquire', ask, { timeoutMs }),
  renew: (ask: RenewRequest) => host.call(node, 'renew', ask, { timeoutMs }),
});
