/**
 * Monitors the primary and promotes a replica when the primary has been silent for too long or has stepped down.
 * Modelled on Redis Sentinel (*High availability with Redis Sentinel*, "Replica selection and priority"), but with a
 * single sentinel instead of several that vote: promotions never conflict, and there are none while the sentinel is
 * down.
 */

import { AtomicFile } from '../../building-blocks/atomic-file.ts';
import { answerOf } from '../../building-blocks/calls.ts';
import { decodeJson, encodeJson } from '../../building-blocks/json.ts';
import type { Host, HostId } from '../../host.ts';
import { isNode, isSentinel, type ReplicatedOptions } from '../options.ts';
import { nextPrimary } from './failover.ts';
import type { ReplicatedWire, Status } from './messages.ts';

/** What the sentinel exposes. */
export interface SentinelView {
  readonly role: 'sentinel';
  /** The epoch of the last failover, successful or not. */
  readonly epoch: number;
  readonly primary: HostId | null;
}

export function sentinel({ pingInterval, downAfter, callTimeout: timeoutMs }: ReplicatedOptions) {
  return async (host: Host<ReplicatedWire>): Promise<void> => {
    const { clock } = host;
    const nodes = host.peers.filter(isNode);
    const other = host.peers.find((peer) => isSentinel(peer) && peer !== host.id);
    if (other !== undefined)
      throw new RangeError(`there must be only one sentinel, not ${host.id} and ${other}`);
    const file = new AtomicFile(host.disk, 'epoch');
    const saved = await file.read();
    let epoch = saved === null ? 0 : decodeJson<number>(saved);
    let primary: HostId | null = null;
    /** The last epoch that each server was to lead, as far as this incarnation knows. */
    const triedIn = new Map<HostId, number>();
    // After a restart, an existing primary gets the usual time to answer.
    let heardMs = epoch === 0 ? Number.NEGATIVE_INFINITY : clock.elapsed();
    host.expose((): SentinelView => ({ role: 'sentinel', epoch, primary }));

    const statuses = async (ask: (node: HostId) => Promise<Status>) => {
      const all = await Promise.all(
        nodes.map(async (id) => {
          const status = await answerOf(ask(id));
          return status && { ...status, id, triedIn: triedIn.get(id) ?? 0 };
        }),
      );
      return all.filter((status) => status !== undefined);
    };
    const failOver = async () => {
      // Saved first, and never reused: no epoch has two primaries.
      epoch += 1;
      primary = null;
      await file.write(encodeJson(epoch));
      const stopped = await statuses((node) => host.call(node, 'stop', { epoch }, { timeoutMs }));
      const id = nextPrimary(stopped, nodes.length);
      if (id === null) return;
      triedIn.set(id, epoch);
      host.log('replica promoted', { epoch, primary: id });
      await answerOf(host.call(id, 'lead', { epoch }, { timeoutMs }));
    };

    for (;;) {
      const all = await statuses((node) => host.call(node, 'status', null, { timeoutMs }));
      const current = all.find(({ isPrimary, promised }) => isPrimary && promised === epoch);
      if (current !== undefined) {
        primary = current.id;
        heardMs = clock.elapsed();
      } else if (clock.elapsed() - heardMs >= downAfter) {
        await failOver();
        heardMs = clock.elapsed();
      }
      await clock.sleep(pingInterval);
    }
  };
}
