/**
 * A store of keys with revisions, as a replicated state machine. Revisions, transactions and watches follow etcd (*etcd API
 * guarantees*, etcd.io), sessions and numbered keys ZooKeeper (Hunt et al., USENIX ATC 2010, §2.1).
 *
 * Sessions end at the time that leaders write to the log, so that all replicas delete their keys at the same revision.
 */

import { hashText, withMember, withoutMember } from '../building-blocks/hash.ts';
import { viewKind } from '../building-blocks/view-kind.ts';
import type { Message } from '../host.ts';
import type { MachineTime, StateMachine } from '../raft/index.ts';
import { History, type SavedHistory, type Step } from './history.ts';
import {
  type Action,
  type Changes,
  type Condition,
  type Contents,
  covers,
  type Item,
  isFolder,
  type Outcome,
  type Rejected,
  type Result,
  type SessionInfo,
  type StoreQuery,
  storeShapes,
  type Transaction,
} from './messages.ts';

/** Times are cluster times in milliseconds. */
type OpenSession = {
  readonly id: string;
  readonly ttlMs: number;
  readonly openedMs: number;
  readonly untilMs: number;
  readonly renewals: number;
};

type SavedStore = {
  readonly items: readonly Item[];
  readonly sessions: readonly OpenSession[];
  readonly history: SavedHistory;
};

/** What invariants, reports and operators may see of a store. */
export interface StoreView {
  readonly revision: number;
  readonly items: ReadonlyMap<string, Item>;
  readonly sessions: ReadonlyMap<string, OpenSession>;
  /** The number of sessions that this server has seen end because they were not renewed. */
  readonly expired: number;
}

export const coordinationView = viewKind<StoreView>('coordination');

/** As many digits as the largest revision has, so that numbered keys are in order. */
const digits = String(Number.MAX_SAFE_INTEGER).length;

export class Store implements StateMachine<Transaction, StoreQuery> {
  readonly shapes = storeShapes;
  readonly time: MachineTime;
  readonly #items = new Map<string, Item>();
  readonly #sessions = new Map<string, OpenSession>();
  readonly #history: History;
  /** The keys that the current transaction has changed, with their items before it. */
  readonly #touched = new Map<string, Item | null>();
  readonly #view: StoreView;
  #membersHash = 0;
  #expired = 0;
  #nowMs = 0;

  /** @param historyMax the number of revisions whose changes are kept */
  constructor(historyMax: number) {
    this.#history = new History(historyMax);
    const [history, items, sessions] = [this.#history, this.#items, this.#sessions];
    const expired = () => this.#expired;
    this.#view = coordinationView.mark({
      get revision() {
        return history.revision;
      },
      get expired() {
        return expired();
      },
      items,
      sessions,
    });
    this.time = {
      get dueMs() {
        let due = Number.POSITIVE_INFINITY;
        for (const { untilMs } of sessions.values()) due = Math.min(due, untilMs);
        return due === Number.POSITIVE_INFINITY ? null : due;
      },
      pass: (atMs) => this.#pass(atMs),
    };
  }

  get hash(): number {
    return withMember(this.#membersHash, this.#history.revision);
  }

  view(): StoreView {
    return this.#view;
  }

  apply(transaction: Transaction): Outcome | Rejected {
    const held = (transaction.if ?? []).every((condition) => this.#holds(condition));
    const actions = held ? transaction.do : (transaction.else ?? []);
    const refused = this.#problemOf(actions);
    if (refused !== undefined) return { refused };
    const results = actions.map((action) => this.#perform(action));
    this.#finish();
    return { held, revision: this.#history.revision, results };
  }

  read(query: StoreQuery, nowMs: number): Contents | Changes | SessionInfo {
    const { revision } = this.#history;
    switch (query.kind) {
      case 'get':
        return { revision, items: this.#matching(query.key) };
      case 'changes':
        return this.#history.changesAfter(query.after ?? revision, query.key);
      case 'session': {
        const session = this.#sessions.get(query.session);
        if (session === undefined) return null;
        const { ttlMs, openedMs, untilMs } = session;
        return { ttlMs, openMs: nowMs - openedMs, leftMs: Math.max(0, untilMs - nowMs) };
      }
    }
  }

  waitMs(query: StoreQuery): number {
    if (query.kind !== 'changes' || query.after === null) return 0;
    const found = this.#history.changesAfter(query.after, query.key);
    return 'compacted' in found || found.changes.length > 0 ? 0 : query.waitMs;
  }

  save(): Message {
    const saved: SavedStore = {
      items: [...this.#items.values()],
      sessions: [...this.#sessions.values()],
      history: this.#history.save(),
    };
    return saved;
  }

  load(saved: Message): void {
    const { items, sessions, history } = saved as SavedStore;
    for (const item of items) this.#set(item.key, item);
    for (const session of sessions) this.#setSession(session.id, session);
    this.#history.load(history);
  }

  #holds(condition: Condition): boolean {
    const { key } = condition;
    if ('value' in condition) return (this.#matching(key)[0]?.value ?? null) === condition.value;
    const found = this.#history.changesAfter(condition.revision, key);
    if ('changes' in found) return found.changes.length === 0;
    // What has been deleted since is unknown, but a key that exists says when it changed.
    return (this.#items.get(key)?.revision ?? Number.POSITIVE_INFINITY) <= condition.revision;
  }

  /** A mistake in the actions. Found before the first one, because all take effect or none. */
  #problemOf(actions: readonly Action[]): string | undefined {
    const opened = new Set<string>();
    const numbered = new Set<string>();
    const { revision, compacted } = this.#history;
    for (const action of actions) {
      if (action.kind === 'open') opened.add(action.session);
      if (action.kind === 'restore' && (action.revision < compacted || action.revision > revision)) {
        return `revision ${action.revision} cannot be restored: the store has revisions ${compacted} to ${revision}`;
      }
      if (action.kind !== 'put') continue;
      const { key, session } = action;
      if (session !== undefined && !this.#sessions.has(session) && !opened.has(session)) {
        return `session ${session} has ended`;
      }
      if (!isFolder(key)) continue;
      if (numbered.has(key))
        return `a transaction can create only one numbered key in ${JSON.stringify(key)}`;
      numbered.add(key);
    }
    return undefined;
  }

  #perform(action: Action): Result {
    switch (action.kind) {
      case 'put':
        return this.#put(action.key, action.value, action.session ?? null);
      case 'delete':
        return this.#delete(this.#matching(action.key));
      case 'get':
        return this.#matching(action.key);
      case 'restore':
        return this.#restore(action.key, action.revision);
      case 'open':
        return this.#renew(action.session, action.ttlMs) || this.#open(action.session, action.ttlMs);
      case 'renew':
        return this.#renew(action.session, action.ttlMs);
      case 'close':
        return this.#close(action.session);
    }
  }

  #put(name: string, value: string | number, session: string | null): string {
    const revision = this.#history.revision + 1;
    const key = isFolder(name) ? `${name}${String(revision).padStart(digits, '0')}` : name;
    const created = this.#items.get(key)?.created ?? revision;
    this.#change(key, { key, value, revision, created, session });
    return key;
  }

  #delete(items: readonly Item[]): number {
    for (const { key } of items) this.#change(key, null);
    return items.length;
  }

  #restore(name: string, revision: number): number {
    const earlier = this.#history.at(revision, name);
    let changed = 0;
    for (const [key, item] of earlier) {
      const now = this.#items.get(key);
      // Keys of sessions say what is, not what was set.
      if (item?.value === now?.value || (item ?? now)?.session !== null) continue;
      if (item === null) this.#change(key, null);
      else this.#put(key, item.value, null);
      changed++;
    }
    return changed;
  }

  #open(id: string, ttlMs: number): true {
    const [openedMs, untilMs] = [this.#nowMs, this.#nowMs + ttlMs];
    this.#setSession(id, { id, ttlMs, openedMs, untilMs, renewals: 0 });
    return true;
  }

  #renew(id: string, ttlMs: number): boolean {
    const session = this.#sessions.get(id);
    if (session === undefined) return false;
    const untilMs = Math.max(session.untilMs, this.#nowMs + ttlMs);
    this.#setSession(id, { ...session, ttlMs, untilMs, renewals: session.renewals + 1 });
    return true;
  }

  #close(id: string): boolean {
    if (!this.#sessions.has(id)) return false;
    this.#setSession(id, null);
    this.#delete([...this.#items.values()].filter(({ session }) => session === id));
    return true;
  }

  #pass(atMs: number): void {
    this.#nowMs = atMs;
    for (const { id, untilMs } of this.#sessions.values()) {
      if (untilMs > atMs) continue;
      this.#close(id);
      this.#finish();
      this.#expired++;
    }
  }

  /** The items of a key or folder, ordered by key. */
  #matching(name: string): readonly Item[] {
    if (!isFolder(name)) {
      const item = this.#items.get(name);
      return item === undefined ? [] : [item];
    }
    return [...this.#items.values()]
      .filter(({ key }) => covers(name, key))
      .sort((left, right) => (left.key < right.key ? -1 : 1));
  }

  #change(key: string, item: Item | null): void {
    if (!this.#touched.has(key)) this.#touched.set(key, this.#items.get(key) ?? null);
    this.#set(key, item);
  }

  /** Ends a transaction: what it has changed becomes one revision. */
  #finish(): void {
    const steps: Step[] = [];
    for (const [key, before] of this.#touched) {
      const after = this.#items.get(key) ?? null;
      if (before !== after) steps.push({ key, before, after });
    }
    this.#touched.clear();
    if (steps.length > 0) this.#history.add(steps);
  }

  #set(key: string, item: Item | null): void {
    this.#count(this.#items.get(key), item);
    if (item === null) this.#items.delete(key);
    else this.#items.set(key, item);
  }

  #setSession(id: string, session: OpenSession | null): void {
    this.#count(this.#sessions.get(id), session);
    if (session === null) this.#sessions.delete(id);
    else this.#sessions.set(id, session);
  }

  /** Keeps the hash of all items and sessions. */
  #count(before: object | undefined, after: object | null): void {
    if (before !== undefined) this.#membersHash = withoutMember(this.#membersHash, hashOf(before));
    if (after !== null) this.#membersHash = withMember(this.#membersHash, hashOf(after));
  }
}

const hashOf = (member: object): number => hashText(JSON.stringify(member));
