import { answerOf } from '../../building-blocks/calls.ts';
import type { Host, HostId } from '../../host.ts';
import { RaftClient, type RaftOptions, type RaftWire } from '../../raft/index.ts';
import type { Backend } from '../backend.ts';
import type { Grant, OwnedKey } from '../messages.ts';
import type { HolderNow, LockOperation } from './machine.ts';

/** Locks on a Raft cluster. */
export function raftLocks(host: Host<RaftWire>, nodes: readonly HostId[], options: RaftOptions): Backend {
  const cluster = new RaftClient(host, nodes, options);
  const submit = (operation: LockOperation) => cluster.submit(operation);
  // If the release fails, the lock expires.
  const abandon = (held: OwnedKey) => void answerOf(submit({ kind: 'release', ...held }));
  return {
    hasQueue: true,
    canShare: true,
    acquire: async (ask) => (await submit({ kind: 'acquire', ...ask })) as Grant,
    renew: async ({ key, owner, ttlMs }) => (await submit({ kind: 'renew', key, owner, ttlMs })) === true,
    release: async ({ key, owner }) => (await submit({ kind: 'release', key, owner })) === true,
    abandon,
    async info(key) {
      const holder = (await cluster.read({ key })) as HolderNow | null;
      if (holder === null) return null;
      const { owner, token, heldMs, leftMs, metadata } = holder;
      const now = host.clock.now();
      const expiresAt = leftMs === null ? null : now + leftMs;
      return { key, owner, token, acquiredAt: now - heldMs, expiresAt, ttl: leftMs, metadata };
    },
    forceUnlock: async (key) => (await submit({ kind: 'forceUnlock', key })) === true,
  };
}
