/**
 * The store behind the caches: a linearizable, durable map on one machine. It numbers its changes, and the version of a
 * key is the number of its last change. It stands for any database, so its journal is not compacted.
 */

import { Journal } from '../building-blocks/journal.ts';
import { decodeJson, encodeJson } from '../building-blocks/json.ts';
import { viewKind } from '../building-blocks/view-kind.ts';
import type { Value } from '../clients.ts';
import { cacheContract } from '../contracts/cache.ts';
import { type Host, Refused } from '../host.ts';
import { type StoreWire, storeShapes, type Versioned, type Write, type Written } from './messages.ts';

/** The exposed state. */
export interface StoreView {
  /** The number of changes. */
  readonly version: number;
  readonly stored: readonly (readonly [key: string, value: Value])[];
}

export const backingStoreView = viewKind<StoreView>('backing-store');

/** The outcome of a write, as it is stored in the journal. */
interface Entry extends Versioned, Omit<Written, 'isRepeated'> {
  readonly key: string;
  readonly session: string;
  readonly sequence: number;
}

/** How many changes a reply may contain. */
const changesMax = 256;
/** How many sessions are remembered; the least recently used one is forgotten. */
const sessionsMax = 1024;

/** The state of the store, as a function of its journal. */
class StoreState {
  readonly values = new Map<string, Versioned>();
  /** The changed key for each version, starting with version 1. */
  readonly changes: string[] = [];
  /** The last write of each session. */
  readonly #last = new Map<string, Entry>();

  /** Returns null if the session has moved on since this write. */
  decide({ key, operation, session, sequence }: Write): { entry: Entry; isNew: boolean } | null {
    const last = this.#last.get(session);
    if (last !== undefined && last.sequence > sequence) return null;
    if (last?.sequence === sequence) return { entry: last, isNew: false };
    const { value, version } = this.read(key);
    const isPut = operation.f === 'put';
    const isDone = isPut || value === operation.from;
    const written = isPut ? operation.value : operation.to;
    const entry: Entry = {
      key,
      value: written,
      version: isDone ? this.changes.length + 1 : version,
      isDone,
      session,
      sequence,
      ...(isPut && operation.ttl !== undefined && { ttl: operation.ttl }),
      ...(isPut && written === null && value !== null && { hasDeleted: true }),
    };
    return { entry, isNew: true };
  }

  apply(entry: Entry): void {
    const { key, value, version, ttl, isDone, session } = entry;
    this.#last.delete(session);
    this.#last.set(session, entry);
    const [oldest] = this.#last.keys();
    if (this.#last.size > sessionsMax) this.#last.delete(oldest!);
    if (!isDone) return;
    this.values.set(key, { value, version, ...(ttl !== undefined && { ttl }) });
    this.changes.push(key);
  }

  read(key: string): Versioned {
    return this.values.get(key) ?? { value: null, version: 0 };
  }
}

export async function store(host: Host<StoreWire>): Promise<void> {
  const { journal, records } = await Journal.open(host.disk, 'store.log');
  const state = new StoreState();
  for (const bytes of records) state.apply(decodeJson<Entry>(bytes));
  let exposed: StoreView | null = null;
  const view = (): StoreView => {
    exposed ??= backingStoreView.mark({
      version: state.changes.length,
      stored: [...state.values].map(([key, { value }]) => [key, value]),
    });
    return exposed;
  };
  host.expose(view);
  host.report(cacheContract, () => ({ type: 'stores', entries: view().stored }));

  // Replies wait for the disk, even those to reads: what they return may not be durable yet.
  host.accept(storeShapes);
  host.on('read', async ({ key }) => {
    const found = state.read(key);
    await journal.sync();
    return found;
  });
  host.on('write', async (write) => {
    const decided = state.decide(write);
    if (decided === null)
      throw new Refused(`session ${write.session} has moved on since write ${write.sequence}`);
    const { entry, isNew } = decided;
    const { key, value, version, isDone, hasDeleted } = entry;
    if (isNew) {
      state.apply(entry);
      exposed = null;
      journal.append(encodeJson(entry));
      if (isDone) host.log('written', { key, value, version });
    }
    await journal.sync();
    return { version, isDone, isRepeated: !isNew, ...(hasDeleted && { hasDeleted }) };
  });
  host.on('changes', async ({ after }) => {
    const from = after ?? state.changes.length;
    const keys = state.changes.slice(from, from + changesMax);
    await journal.sync();
    return { after: from, keys };
  });
}
