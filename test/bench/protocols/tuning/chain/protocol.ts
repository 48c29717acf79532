/**
 * A key-value store on chain replication: van Renesse and Schneider, *Chain Replication for Supporting High Throughput
 * and Availability* (OSDI 2004), §3. Updates enter at the head and are committed at the tail, which also answers reads.
 * A master removes silent servers, and adds them again at the end of the chain.
 *
 * The paper assumes that failures are detected without error. Here messages carry the epoch of their configuration, and
 * the tail needs a lease from the master, so clocks must not drift by more than a few percent.
 */
import type { KvClient, OptionsOf, OptionTable, Protocol } from 'skerry';
import {
  type Disk,
  type Host,
  type HostId,
  isCallError,
  Refused,
  type RequestOf,
  TimedOut,
} from 'skerry/host';
import { isPlanted } from '../../bug-switch.ts';

const options = {
  bug: {
    type: 'choice',
    default: 'none',
    of: [
      'none',
      'reads-before-snapshot',
      'retry-answered-early',
      'lease-from-reply',
      'late-snapshot',
      'sent-in-memory',
    ],
    about: 'The mistake to make. Each is explained in proofs/.',
  },
  heartbeat: {
    type: 'duration',
    default: 100,
    min: 20,
    max: 100,
    about: 'The time after which a server renews its lease and repeats what is not acknowledged.',
  },
  lease: {
    type: 'duration',
    default: 500,
    min: 200,
    max: 1000,
    about: 'The time after a heartbeat for which a server is sure to stay in the chain.',
  },
  retry: {
    type: 'duration',
    default: 200,
    min: 50,
    max: 400,
    about: 'The time after which a client repeats a request.',
  },
} as const satisfies OptionTable;
type Options = OptionsOf<typeof options>;

type Value = string | number | null;
/** The result of a write is the value that the key had before. */
type Write = { f: 'put'; key: string; to: Value } | { f: 'cas'; key: string; from: Value; to: Value };
/** A write as the head has decided it. `seq` counts from 1. */
type Update = { seq: number; client: string; number: number; key: string; before: Value; after: Value };
/** What the updates up to `seq` lead to. `clients` holds the last update of each client. */
type Data = { seq: number; values: Record<string, Value>; clients: Record<string, Update> };
/** `joining` is the tail, if the master does not know yet that it has the data. */
type Config = { epoch: number; chain: HostId[]; joining: HostId | null };
/** `sent` holds the last updates, which the tail has not acknowledged. `snapshotEpoch` is when the server last joined. */
type State = { data: Data; sent: Update[]; snapshotEpoch: number };

type Wire = {
  config(request: null): Config;
  heartbeat(request: { snapshotEpoch: number }): Config;
  read(request: { key: string }): Value;
  write(request: { client: string; number: number; write: Write }): Value;
  forward(request: { epoch: number; updates: Update[] }): void;
  ack(request: { epoch: number; seq: number }): void;
  snapshot(request: { epoch: number; data: Data }): void;
};

const masterId = 'm1';
const giveUpMs = 2000;
/** The master waits this much longer than a lease lasts, because clocks drift. */
const leaseMargin = 1.1;

/** State in memory with a copy on disk. Changes that arrive during a write share the next one. */
async function openStore<T extends object>(disk: Disk, initial: T) {
  const bytes = await disk.read('state', 0, await disk.size('state'));
  await disk.syncNames(); // The last process may have died between its rename and its sync.
  let state: T = bytes.length > 0 ? JSON.parse(new TextDecoder().decode(bytes)) : initial;
  let changes = 0;
  let savedChanges = 0;
  let saving: Promise<void> | undefined;

  async function save() {
    const [content, included] = [new TextEncoder().encode(JSON.stringify(state)), changes];
    await disk.truncate('state.new', 0);
    await disk.write('state.new', 0, content);
    await disk.sync('state.new');
    await disk.rename('state.new', 'state');
    await disk.syncNames();
    savedChanges = included;
    saving = undefined;
  }

  return {
    get state(): Readonly<T> {
      return state;
    },
    update(change: Partial<T>) {
      state = { ...state, ...change };
      changes += 1;
    },
    /** Resolves when all changes so far are durable. */
    async flush() {
      for (const wanted = changes; savedChanges < wanted;) {
        saving ??= save();
        await saving;
      }
    },
  };
}

async function master(host: Host<Wire>, { heartbeat, lease }: Options) {
  const servers = host.peers.filter((peer) => peer !== masterId);
  const store = await openStore<Config>(host.disk, { epoch: 1, chain: servers, joining: null });
  // Any server may hold a lease from before the restart.
  const heardAt = new Map(servers.map((server) => [server, host.clock.elapsed()]));
  host.expose(() => store.state);

  function reconfigure(chain: HostId[], joining: HostId | null) {
    store.update({ epoch: store.state.epoch + 1, chain, joining });
    host.log('chain changed', store.state);
  }

  async function durableConfig(): Promise<Config> {
    const config = store.state;
    await store.flush();
    return config;
  }

  host.on('config', durableConfig);
  host.on('heartbeat', ({ snapshotEpoch }, from) => {
    const { epoch, chain, joining } = store.state;
    heardAt.set(from, host.clock.elapsed());
    if (joining === null && !chain.includes(from)) reconfigure([...chain, from], from);
    else if (joining === from && snapshotEpoch === epoch) reconfigure(chain, null);
    return durableConfig();
  });

  for (;;) {
    await host.clock.sleep(heartbeat);
    for (const server of store.state.chain) {
      if (host.clock.elapsed() - heardAt.get(server)! <= lease * leaseMargin) continue;
      const { chain, joining } = store.state;
      const rest = chain.filter((other) => other !== server);
      // The last server that is known to have the data stays, however long it is silent.
      if (rest.some((other) => other !== joining)) reconfigure(rest, joining === server ? null : joining);
    }
  }
}

async function server(host: Host<Wire>, { bug, heartbeat, lease }: Options) {
  const store = await openStore<State>(host.disk, {
    data: { seq: 0, values: {}, clients: {} },
    sent: [],
    snapshotEpoch: 0,
  });
  if (isPlanted(bug, 'sent-in-memory')) store.update({ sent: [] });
  let config: Config = { epoch: 0, chain: [], joining: null };
  let leaseEnd = 0;
  /** At the head: the writes that wait for the tail. */
  let waiting: { seq: number; resume: () => void }[] = [];

  const neighbor = (step: 1 | -1) =>
    config.chain.includes(host.id) ? config.chain[config.chain.indexOf(host.id) + step] : undefined;
  const isHead = () => config.chain[0] === host.id;
  const isTail = () => config.chain.at(-1) === host.id;
  const needsSnapshot = () => config.joining === host.id && store.state.snapshotEpoch !== config.epoch;
  const committed = () => store.state.data.seq - store.state.sent.length;

  /** Sends a message once the state that it tells of is durable. */
  async function send<K extends keyof Wire>(to: HostId | undefined, kind: K, message: RequestOf<Wire, K>) {
    if (to === undefined) return;
    await store.flush();
    host.send(to, kind, message);
  }

  function apply(update: Update) {
    const { data, sent } = store.state;
    const values = { ...data.values, [update.key]: update.after };
    const clients = { ...data.clients, [update.client]: update };
    store.update({ data: { seq: update.seq, values, clients }, sent: [...sent, update] });
  }

  /** Notes that the tail has all updates up to `seq`, and passes that on toward the head. */
  function commit(seq: number) {
    if (seq > committed()) store.update({ sent: store.state.sent.filter((update) => update.seq > seq) });
    for (const write of waiting) if (write.seq <= seq) write.resume();
    waiting = waiting.filter((write) => write.seq > seq);
    void send(neighbor(-1), 'ack', { epoch: config.epoch, seq });
  }

  /** Passes everything that is not committed on toward the tail. */
  function propagate() {
    const { data, sent } = store.state;
    if (sent.length === 0 || needsSnapshot()) return;
    if (isTail()) commit(data.seq);
    else void send(neighbor(1), 'forward', { epoch: config.epoch, updates: sent });
  }

  function catchUpSuccessor() {
    if (neighbor(1) === config.joining)
      void send(neighbor(1), 'snapshot', { epoch: config.epoch, data: store.state.data });
    propagate();
  }

  async function renewLease() {
    const { snapshotEpoch } = store.state;
    await store.flush();
    const askedAt = host.clock.elapsed();
    try {
      const latest = await host.call(masterId, 'heartbeat', { snapshotEpoch }, { timeoutMs: lease });
      if (latest.epoch < config.epoch) return;
      leaseEnd = Math.max(
        leaseEnd,
        (isPlanted(bug, 'lease-from-reply') ? host.clock.elapsed() : askedAt) + lease,
      );
      if (latest.epoch === config.epoch) return;
      config = latest;
      if (!isHead()) waiting = [];
      catchUpSuccessor();
    } catch (error) {
      if (!isCallError(error)) throw error;
    }
  }

  host.expose(() => ({
    role: isHead() ? 'head' : isTail() ? 'tail' : config.chain.includes(host.id) ? 'middle' : 'outside',
    epoch: config.epoch,
    seq: store.state.data.seq,
    committed: committed(),
  }));

  host.on('read', async ({ key }) => {
    if (!isTail() || host.clock.elapsed() >= leaseEnd) throw new Refused('not the tail');
    if (needsSnapshot() && !isPlanted(bug, 'reads-before-snapshot')) throw new Refused('still joining');
    const value = store.state.data.values[key] ?? null;
    await store.flush();
    return value;
  });

  host.on('write', async ({ client, number, write }) => {
    if (!isHead()) throw new Refused('not the head');
    const { seq, values, clients } = store.state.data;
    let update = clients[client];
    if (update === undefined || update.number < number) {
      const before = values[write.key] ?? null;
      const after = write.f === 'put' || write.from === before ? write.to : before;
      update = { seq: seq + 1, client, number, key: write.key, before, after };
      apply(update);
      propagate();
    } else if (update.number > number) {
      throw new TimedOut('the client has moved on');
    } else if (isPlanted(bug, 'retry-answered-early')) {
      return update.before;
    }
    if (update.seq > committed())
      await new Promise<void>((resume) => waiting.push({ seq: update.seq, resume }));
    await store.flush();
    return update.before;
  });

  host.on('forward', ({ epoch, updates }) => {
    if (epoch !== config.epoch || needsSnapshot()) return;
    // The predecessor has missed an acknowledgment.
    if (updates[0]!.seq <= committed()) commit(committed());
    const { seq } = store.state.data;
    for (const update of updates) if (update.seq === store.state.data.seq + 1) apply(update);
    if (store.state.data.seq > seq) propagate();
  });

  host.on('ack', ({ epoch, seq }) => {
    if (epoch === config.epoch && seq > committed()) commit(seq);
  });

  host.on('snapshot', ({ epoch, data }) => {
    if (epoch !== config.epoch) return;
    if (!needsSnapshot() && !isPlanted(bug, 'late-snapshot')) return;
    store.update({ data, sent: [], snapshotEpoch: epoch });
    host.log('snapshot installed', { seq: data.seq });
    commit(data.seq);
  });

  for (;;) {
    void renewLease();
    await host.clock.sleep(heartbeat);
    catchUpSuccessor();
  }
}

function client(host: Host<Wire>, _servers: readonly HostId[], { retry }: Options): KvClient {
  /** A client that restarts has forgotten its request number, so it takes another name. */
  const name = `${host.id}/${host.random.below(2 ** 32, 'client name')}`;
  const patience = { timeoutMs: retry };
  let number = 0;
  let config: Config | undefined;

  /** Repeats a call until it succeeds, and asks the master for the chain after each failure. */
  async function persist(call: (chain: HostId[]) => Promise<Value>): Promise<Value> {
    const deadline = host.clock.elapsed() + giveUpMs;
    while (host.clock.elapsed() < deadline) {
      try {
        config ??= await host.call(masterId, 'config', null, patience);
        return await call(config.chain);
      } catch (error) {
        if (!isCallError(error)) throw error;
        config = undefined;
        await host.clock.sleep(retry / 10);
      }
    }
    throw new TimedOut('the chain has not answered');
  }

  function submit(write: Write): Promise<Value> {
    const request = { client: name, number: ++number, write };
    return persist((chain) => host.call(chain[0]!, 'write', request, patience));
  }

  return {
    get: (key) => persist((chain) => host.call(chain.at(-1)!, 'read', { key }, patience)),
    put: async (key, to) => void (await submit({ f: 'put', key, to })),
    delete: async (key) => void (await submit({ f: 'put', key, to: null })),
    cas: async (key, from, to) => (await submit({ f: 'cas', key, from, to })) === from,
  };
}

export const protocol: Protocol = {
  name: 'chain',
  about: 'A key-value store on chain replication, with a master that repairs the chain.',
  guarantee:
    'Operations are linearizable while clock drift is bounded, and succeed again once the faults are over.',
  options,
  roles: {
    master: {
      prefix: 'm',
      count: 1,
      countMin: 1,
      countMax: 1,
      program: (values: Options) => (host) => master(host, values),
    },
    node: {
      prefix: 'n',
      count: 3,
      countMin: 2,
      countMax: 5,
      program: (values: Options) => (host) => server(host, values),
    },
  },
  clients: { kv: client },
};
