/**
 * The services that Maelstrom offers to nodes (its doc/services.md): `lin-kv`, `seq-kv`, `lww-kv` and `lin-tso`. They run on
 * one machine, and keep their data when it crashes.
 */
import { DurableValue, writeJson } from '../../protocols/building-blocks/durable-value.ts';
import type { Host } from '../../protocols/host.ts';
import { askReplicas, emptyReplicas, type Replica } from './last-write-wins.ts';
import type { Body, Envelope, MaelstromWire } from './messages.ts';
import { applied, type Entries } from './store.ts';

export const serviceHost = { prefix: 'services', id: 'services1' } as const;

const names: readonly string[] = ['lin-kv', 'seq-kv', 'lww-kv', 'lin-tso'];

export const isService = (name: string): boolean => names.includes(name);

interface State {
  readonly stores: Readonly<Record<string, Entries>>;
  /** Of `lww-kv`. */
  readonly replicas?: readonly Replica[];
  /** The next timestamp of `lin-tso`. */
  readonly timestamp: number;
}

interface Version {
  readonly number: number;
  readonly entries: Entries;
}

/** Requests to `seq-kv` may see one of this many last versions. */
const versionsMax = 32;

export async function services(host: Host<MaelstromWire>): Promise<void> {
  /** What arrives while the data is being read. */
  const early: Envelope[] = [];
  let serve = (envelope: Envelope): unknown => early.push(envelope);
  host.on('message', (envelope) => void serve(envelope));
  const initial: State = { stores: {}, timestamp: 0 };
  const state = await DurableValue.open<State>(host.disk, 'services', initial, writeJson);
  const recent = new Map<string, Version[]>();
  /** The newest version that each client of a store has seen. */
  const seen = new Map<string, number>();

  /**
   * `lin-kv` is linearizable, `seq-kv` sequentially consistent. Any request that would not change an old version may be answered from
   * it: also a failed cas, or a write of the same value.
   */
  function versionFor({ src, dest, body }: Envelope): Version {
    const newest = { number: 0, entries: state.latest.stores[dest] ?? {} };
    const versions = recent.get(dest) ?? [newest];
    recent.set(dest, versions);
    const since = dest === 'seq-kv' ? (seen.get(`${src} ${dest}`) ?? 0) : 0;
    const possible = versions.filter(({ number }) => number >= since);
    const back = dest === 'lin-kv' ? 0 : host.random.below(possible.length, 'stale read');
    const old = possible.at(-1 - back)!;
    return applied(old.entries, body).entries === undefined ? old : versions.at(-1)!;
  }

  function replyTo(envelope: Envelope): Body {
    const { src, dest, body } = envelope;
    const { stores, timestamp, replicas = emptyReplicas } = state.latest;
    if (dest === 'lin-tso') {
      if (body.type !== 'ts') return { type: 'error', code: 10, text: `there is no request ${body.type}` };
      state.set({ ...state.latest, timestamp: timestamp + 1 });
      return { type: 'ts_ok', ts: timestamp };
    }
    if (dest === 'lww-kv') {
      const after = askReplicas(replicas, body, host.random);
      if (after.replicas.some((replica, at) => replica !== replicas[at]))
        state.set({ ...state.latest, replicas: after.replicas });
      return after.reply;
    }
    let { number, entries } = versionFor(envelope);
    const result = applied(entries, body);
    if (result.entries !== undefined) {
      [number, entries] = [number + 1, result.entries];
      recent.set(dest, [...recent.get(dest)!, { number, entries }].slice(-versionsMax));
      state.set({ ...state.latest, stores: { ...stores, [dest]: entries } });
    }
    seen.set(`${src} ${dest}`, number);
    return result.reply;
  }

  serve = async (envelope) => {
    // Some programs report an error for every message that they do not handle, even for answers. That would go on forever.
    if (envelope.body.type === 'error') return;
    const reply = replyTo(envelope);
    await state.settled();
    const body = { ...reply, in_reply_to: envelope.body.msg_id! };
    host.send(envelope.src, 'message', { src: envelope.dest, dest: envelope.src, body });
  };
  for (const envelope of early) serve(envelope);
}
