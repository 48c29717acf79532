import { isSameState, type State } from '../conflicts/resolution.ts';
import { repeat, type ServerContext } from './context.ts';
import type { Versioned } from './messages.ts';
import { poll } from './poll.ts';

interface Tombstone {
  readonly state: State;
  /** When this server learned of the deletion, by its monotonic clock. */
  readonly sinceMs: number;
}

/**
 * Forgets tombstones when no older state can come back: all replicas have the tombstone, no server has a hint for the
 * key, and `tombstoneGrace` has passed, so older messages should have arrived. A replica that is down for a long time therefore
 * delays this. (Cassandra forgets tombstones after `gc_grace_seconds` in any case, so that deleted data may
 * reappear.)
 */
export class Tombstones {
  readonly #node: ServerContext;
  readonly #byKey = new Map<string, Tombstone>();

  constructor(node: ServerContext) {
    this.#node = node;
  }

  /** Must be called when the state of a key has changed; undefined if it was forgotten. */
  changed(key: string, state: State | undefined): void {
    const { host, resolution } = this.#node;
    if (state === undefined || !resolution.isTombstone(state)) this.#byKey.delete(key);
    else this.#byKey.set(key, { state, sinceMs: host.clock.elapsed() });
  }

  /** The first replica of a key is responsible for its tombstone. */
  startForgetting(): void {
    const { host, placement, options } = this.#node;
    repeat(host, options.tombstoneGrace / 2, 'forgetting', async () => {
      for (const [key, { state, sinceMs }] of [...this.#byKey]) {
        if (placement.replicasOf(key)[0] !== host.id) continue;
        if (host.clock.elapsed() - sinceMs >= options.tombstoneGrace) await this.#forget({ key, state });
      }
    });
  }

  async #forget(tombstone: Versioned): Promise<void> {
    const { host, table, placement, rules, statistics, call, send } = this.#node;
    const { nodes } = placement;
    const answers = await poll([{ nodes, needed: nodes.length }], async (node) =>
      node === host.id ? mayForget(this.#node, tombstone) : (await call(node, 'mayForget', tombstone)).yes,
    ).all;
    if (!rules.mayForget([...answers.values()], nodes.length)) return;
    for (const replica of placement.replicasOf(tombstone.key)) {
      if (replica !== host.id) send(replica, 'forget', tombstone);
    }
    await table.forget(tombstone.key, tombstone.state);
    statistics.forgotten++;
  }
}

/** Whether this server has nothing that could bring the deleted value back. */
export function mayForget({ host, table, placement }: ServerContext, { key, state }: Versioned): boolean {
  for (const hints of table.hints.values()) if (hints.has(key)) return false;
  if (!placement.replicasOf(key).includes(host.id)) return true;
  const known = table.states.get(key);
  return known !== undefined && isSameState(known, state);
}
