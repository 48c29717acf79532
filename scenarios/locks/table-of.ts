/** The locks that a server knows, in the same form for all lock services. */

import type { StoreView } from '../../protocols/coordination/store.ts';
import { coordinationView } from '../../protocols/coordination/store.ts';
import { blockerOf, type QueueEntry, queueOf } from '../../protocols/locks/coordination/queue.ts';
import type { TableState } from '../../protocols/locks/table.ts';
import { lockTableView } from '../../protocols/locks/table.ts';
import type { Selector } from '../../sim/check/index.ts';
import { raftLeader } from '../building-blocks/log-servers.ts';

export interface LocksView {
  readonly locked: readonly Pick<
    TableState['locked'][number],
    'key' | 'owner' | 'ticket' | 'shared' | 'renewals' | 'untilMs'
  >[];
  readonly waiting: readonly Pick<TableState['waiting'][number], 'key' | 'owner' | 'ticket' | 'shared'>[];
}

/** The locks in a coordination service, and the hash of the state that they were read from. */
const known = new WeakMap<StoreView['items'], { readonly stateHash?: number; readonly locks: LocksView }>();

const coordinationStore = coordinationView.of;
export const lockTable = lockTableView.of;

/** The locks that a server exposes, or the leader of a cluster. The lists are the same as long as no lock changes. */
export const tableOf: Selector<LocksView> = (exposed) => {
  const server = raftLeader(exposed);
  if (server === undefined) return lockTable(exposed);
  const { machine, stateHash } = server;
  const store = coordinationStore(machine);
  if (store === undefined) return lockTable(machine);
  const last = known.get(store.items);
  if (last !== undefined && stateHash !== undefined && last.stateHash === stateHash) return last.locks;
  const locks = locksIn(store.items, store.sessions);
  known.set(store.items, { stateHash, locks });
  return locks;
};

/** The locks in a coordination service: a folder for each key, with those that hold it and those that wait. */
function locksIn(items: StoreView['items'], sessions: StoreView['sessions']): LocksView {
  const before = new Map<string, QueueEntry[]>();
  const [locked, waiting]: [LocksView['locked'][number][], LocksView['waiting'][number][]] = [[], []];
  for (const place of queueOf([...items.values()].filter(({ key }) => key.startsWith('locks/')))) {
    const { name, owner, token: ticket, isShared: shared } = place;
    const key = name.split('/')[1]!;
    const queue = before.get(key) ?? [];
    if (blockerOf(queue, place) !== undefined) waiting.push({ key, owner, ticket, shared });
    else {
      const { renewals = 0, untilMs = null } = sessions.get(owner) ?? {};
      locked.push({ key, owner, ticket, shared, renewals, untilMs });
    }
    before.set(key, [...queue, place]);
  }
  return { locked, waiting };
}
