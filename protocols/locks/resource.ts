/**
 * The resource that locks guard. It remembers the newest fencing token for each key and rejects older ones
 * (Kleppmann, *How to do distributed locking*, 2016, "Making the lock safe with fencing"). Writes without a token are
 * accepted until the first one with a token.
 */

import { AtomicFile } from '../building-blocks/atomic-file.ts';
import { decodeJson, encodeJson } from '../building-blocks/json.ts';
import { viewKind } from '../building-blocks/view-kind.ts';
import { lockContract } from '../contracts/lock.ts';
import { type Host, Refused } from '../host.ts';
import { type LockWire, resourceWrite, type Write } from './messages.ts';

/** Whether a write with this token is accepted after one with the token `newest`; null means no token. */
export function admits(newest: number | null, token: number | null): boolean {
  if (newest === null) return true;
  return token !== null && token >= newest;
}

/** What a resource exposes. */
export interface ResourceView {
  readonly role: 'resource';
  /** The last accepted write for each key, once it is durable. */
  readonly accepted: readonly Write[];
  /** Number of writes rejected since the resource started. */
  readonly refused: number;
}

export const resourceView = viewKind<ResourceView>('resource');

export function guardedResource(rules: { readonly admits: typeof admits }) {
  return async (host: Host<LockWire>): Promise<void> => {
    const file = new AtomicFile(host.disk, 'resource');
    const saved = await file.read();
    let accepted = saved === null ? [] : decodeJson<readonly Write[]>(saved);
    const last = new Map(accepted.map((write) => [write.key, write]));
    let refused = 0;
    host.expose(() => resourceView.mark({ role: 'resource', accepted, refused }));

    const report = ({ key, holder: owner, token }: Write) =>
      host.report(lockContract, { type: 'accepted', key, owner, token });
    // A crash may have come between storing a write and reporting it.
    for (const write of accepted) report(write);

    host.accept({ write: resourceWrite });
    host.on('write', async (write) => {
      const { key, holder, token } = write;
      const newest = last.get(key);
      if (newest !== undefined && !rules.admits(newest.token, token)) {
        refused += 1;
        host.log('write refused', { key, holder, token });
        throw new Refused(`token ${token} for ${JSON.stringify(key)} is older than ${newest.token}`);
      }
      last.set(key, write);
      const writes = [...last.values()];
      await file.write(encodeJson(writes));
      accepted = writes;
      report(write);
      return null;
    });
  };
}
