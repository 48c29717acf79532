/** The locks that a server knows, in the same form for all lock services. */
import type { StoreView } from '../../protocols/coordination/index.ts';
import { blockerOf, type QueueEntry, queueOf, type TableState } from '../../protocols/locks/index.ts';
import type { RaftView } from '../../protocols/raft/index.ts';

export interface LocksView {
  readonly locked: readonly Pick<
    TableState['locked'][number],
    'key' | 'owner' | 'ticket' | 'shared' | 'renewals' | 'untilMs'
  >[];
  readonly waiting: readonly Pick<TableState['waiting'][number], 'key' | 'owner' | 'ticket' | 'shared'>[];
}

/** The locks in a coordination service, and the hash of the state that they were read from. */
const known = new WeakMap<StoreView['items'], { readonly stateHash?: number; readonly locks: LocksView }>();

/** The locks that a node exposes, or the leader of a cluster. The lists are the same as long as no lock changes. */
export function tableOf(state: unknown): LocksView | undefined {
  const { role, machine, locked, waiting, stateHash } = state as Partial<TableState> & Partial<RaftView>;
  const table = (role === 'leader' ? machine : { locked, waiting }) as
    | Partial<TableState & StoreView>
    | undefined;
  if (table?.items !== undefined && table.sessions !== undefined) {
    const last = known.get(table.items);
    if (last !== undefined && stateHash !== undefined && last.stateHash === stateHash) return last.locks;
    const locks = locksIn(table.items, table.sessions);
    known.set(table.items, { stateHash, locks });
    return locks;
  }
  if (table?.locked === undefined || table.waiting === undefined) return undefined;
  return { locked: table.locked, waiting: table.waiting };
}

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
