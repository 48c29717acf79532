/** Carries out the moves that the shard map orders. */
import { answerOf } from '../building-blocks/calls.ts';
import type { Move, ShardMap } from './map.ts';
import type { GroupOperation } from './messages.ts';
import type { SavedShard } from './shard.ts';

/**
 * Runs on the leader of the map's group, so that another server continues if it fails. Each step may be repeated, and by several servers
 * at a time.
 *
 * @param timeoutMs how long a former leader may take to notice that it should stop
 */
export async function moveShards(map: ShardMap, isLeader: () => boolean, timeoutMs: number): Promise<void> {
  while (isLeader()) {
    if ((await answerOf(map.refresh().then(() => true))) === undefined) continue;
    if (map.moves.length === 0) await map.changed(timeoutMs);
    else await Promise.all(map.moves.map((move) => answerOf(carryOut(move, map))));
  }
}

async function carryOut(move: Move, map: ShardMap): Promise<void> {
  const { shard, from, to, number } = move;
  if (from !== to) {
    const ask = (group: number, operation: GroupOperation) => map.groups[group]!.submit(operation);
    const released = (await ask(from, { kind: 'release', shard, move: number })) as SavedShard | null;
    if (released !== null) {
      await ask(to, { kind: 'adopt', shard, move: number, contents: released });
      await ask(from, { kind: 'forget', shard, move: number });
    }
  }
  await map.complete(move);
}
