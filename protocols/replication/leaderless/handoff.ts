import { answerOf } from '../../building-blocks/calls.ts';
import type { HostId } from '../../host.ts';
import { repeat, type ServerContext } from './context.ts';

/** Hinted handoff (*Dynamo*, §4.6): delivers states stored on behalf of other servers as soon as these accept them. */
export function deliverHints(node: ServerContext): void {
  const { host, table, options } = node;
  repeat(host, options.handoffInterval, 'handoff', async () => {
    await Promise.all([...table.hints.keys()].map((target) => deliverTo(target, node)));
  });
}

/** Only members are asked before a tombstone is forgotten, so the hint of another server could bring a deleted value back. */
export const mayKeepHints = ({ host, placement }: ServerContext): boolean =>
  placement.nodes.includes(host.id);

/** Delivers one state after another, until the target does not answer. */
async function deliverTo(target: HostId, node: ServerContext): Promise<void> {
  const { table, placement, statistics, call } = node;
  for (const [key, state] of [...(table.hints.get(target) ?? [])]) {
    const replicas = placement.replicasOf(key);
    // If the target is no longer a replica, the others must get what may have been written to no other server.
    for (const replica of replicas.includes(target) ? [target] : replicas) {
      // The members may have changed during the last call.
      if (!mayKeepHints(node) || !table.hints.get(target)?.has(key)) return;
      if ((await answerOf(call(replica, 'store', { key, state }))) === undefined) return;
    }
    await table.dropHint(target, key, state);
    statistics.handoffs++;
  }
}
