/**
 * A key-value store on Viewstamped Replication: Liskov and Cowling, *Viewstamped Replication Revisited* (2012), with
 * normal operation (§4.1), view changes (§4.2), checkpoints (§5.1) and state transfer (§5.2).
 *
 * A replica writes its state to disk before it sends anything. So it needs no recovery protocol, and may send
 * `doViewChange` without waiting for others. State transfer replaces the log in one step: truncating it first, as in
 * the paper, can lose committed operations.
 */
import type { KvClient, OptionsOf, OptionTable, Protocol } from 'skerry';
import {
  type Disk,
  type Host,
  type HostId,
  isCallError,
  isRefused,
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
      'keeps-old-log',
      'longest-log',
      'late-start-view',
      'checkpoint-without-clients',
      'prepare-before-sync',
    ],
    about: 'The mistake to make. Each is explained in proofs/.',
  },
  heartbeat: {
    type: 'duration',
    default: 100,
    min: 20,
    max: 100,
    about: 'The time between two heartbeats of the primary.',
  },
  viewTimeout: {
    type: 'duration',
    default: 300,
    min: 200,
    max: 600,
    about: 'The time without a primary after which a replica starts the next view.',
  },
  retry: {
    type: 'duration',
    default: 200,
    min: 50,
    max: 400,
    about: 'The time after which a client tries the next replica.',
  },
  checkpointEvery: {
    type: 'integer',
    default: 100,
    min: 1,
    max: 1000,
    about: 'The number of operations between two checkpoints.',
  },
} as const satisfies OptionTable;
type Options = OptionsOf<typeof options>;

type Value = string | number | null;
/** The result of an operation is the value that the key had before. */
type Operation =
  | { f: 'get'; key: string }
  | { f: 'put'; key: string; to: Value }
  | { f: 'cas'; key: string; from: Value; to: Value };
type Request = { client: string; number: number; operation: Operation };
/** What the first `op` operations lead to. `clients` is the client table: the last request of each, and its result. */
type Machine = {
  op: number;
  values: Record<string, Value>;
  clients: Record<string, { number: number; result: Value }>;
};
/** `log` holds the operations after the checkpoint. */
type History = { checkpoint: Machine; log: Request[] };
/** The status of a replica is normal if `normalView` equals `view`. Otherwise it is changing views. */
type State = History & { view: number; normalView: number };
type Vote = State & { commit: number };

type Wire = {
  request(request: Request): Value;
  /** `entries` follow operation number `after`. Without any, this is the paper's COMMIT. */
  prepare(request: { view: number; after: number; entries: Request[]; commit: number }): void;
  prepareOk(request: { view: number; op: number }): void;
  startViewChange(request: { view: number }): void;
  doViewChange(request: Vote): void;
  /** Also the answer to `getState` if a part of the log is not enough. */
  startView(request: History & { view: number; commit: number }): void;
  /** `op` is null if the log of the sender is from an earlier view. */
  getState(request: { view: number; op: number | null }): void;
};

const giveUpMs = 2000;
const empty: Machine = { op: 0, values: {}, clients: {} };
const lastOp = ({ checkpoint, log }: History) => checkpoint.op + log.length;

function execute({ op, values, clients }: Machine, { client, number, operation }: Request): Machine {
  const result = values[operation.key] ?? null;
  const writes = operation.f === 'put' || (operation.f === 'cas' && operation.from === result);
  return {
    op: op + 1,
    values: writes ? { ...values, [operation.key]: operation.to } : values,
    clients: { ...clients, [client]: { number, result } },
  };
}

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

async function replica(host: Host<Wire>, { bug, heartbeat, viewTimeout, checkpointEvery }: Options) {
  const store = await openStore<State>(host.disk, { view: 0, normalView: 0, checkpoint: empty, log: [] });
  const others = host.peers.filter((peer) => peer !== host.id);
  const majority = Math.floor(host.peers.length / 2) + 1;
  /** `machine.op` is the commit number. */
  let machine = store.state.checkpoint;
  let heardAt = host.clock.elapsed();
  // These three belong to the primary of the current view.
  const acknowledged = new Map<HostId, number>();
  const votes = new Map<HostId, Vote>();
  let waiting: { request: Request; reply: (result: Value) => void }[] = [];

  const primary = () => host.peers[store.state.view % host.peers.length]!;
  const isNormal = () => store.state.normalView === store.state.view;
  const isPrimary = () => isNormal() && primary() === host.id;

  /** Sends a message once the state that it tells of is durable. */
  async function send<K extends keyof Wire>(targets: HostId[], kind: K, message: RequestOf<Wire, K>) {
    const flushed = store.flush();
    if (!isPlanted(bug, 'prepare-before-sync') || kind !== 'prepare') await flushed;
    for (const target of targets) host.send(target, kind, message);
  }

  function sendPrepare(targets: HostId[], after: number) {
    const { view, checkpoint, log } = store.state;
    void send(targets, 'prepare', {
      view,
      after,
      entries: log.slice(after - checkpoint.op),
      commit: machine.op,
    });
  }

  function sendStartView(targets: HostId[]) {
    const { view, checkpoint, log } = store.state;
    void send(targets, 'startView', { view, checkpoint, log, commit: machine.op });
  }

  function sendViewChange() {
    void send(others, 'startViewChange', { view: store.state.view });
    void send([primary()], 'doViewChange', { ...store.state, commit: machine.op });
  }

  function commitUpTo(commit: number) {
    while (machine.op < Math.min(commit, lastOp(store.state))) {
      const { checkpoint, log } = store.state;
      const request = log[machine.op - checkpoint.op]!;
      machine = execute(machine, request);
      for (const waiter of waiting)
        if (waiter.request === request) waiter.reply(machine.clients[request.client]!.result);
      waiting = waiting.filter((waiter) => waiter.request !== request);
      if (machine.op - checkpoint.op >= checkpointEvery) takeCheckpoint();
    }
  }

  function takeCheckpoint() {
    const { checkpoint, log } = store.state;
    store.update({
      checkpoint: isPlanted(bug, 'checkpoint-without-clients') ? { ...machine, clients: {} } : machine,
      log: log.slice(machine.op - checkpoint.op),
    });
    host.log('checkpoint taken', { op: machine.op });
  }

  /** Leaves the current view for a later one, which has not started here yet. */
  function enter(view: number) {
    store.update({ view });
    heardAt = host.clock.elapsed();
    acknowledged.clear();
    votes.clear();
    waiting = [];
  }

  function changeView(view: number) {
    enter(view);
    host.log('view change started', { view });
    sendViewChange();
  }

  /** Takes over the history of the current view. */
  function adopt({ checkpoint, log }: History, commit: number) {
    store.update({ normalView: store.state.view, checkpoint, log });
    if (checkpoint.op > machine.op) machine = checkpoint;
    commitUpTo(commit);
  }

  function acknowledge() {
    heardAt = host.clock.elapsed();
    void send([primary()], 'prepareOk', { view: store.state.view, op: lastOp(store.state) });
  }

  host.expose(() => ({
    role: isPrimary() ? 'leader' : isNormal() ? 'backup' : 'changing views',
    view: store.state.view,
    op: lastOp(store.state),
    commit: machine.op,
  }));

  host.on('request', (request) => {
    if (!isPrimary()) throw new Refused('not the primary');
    const { checkpoint, log } = store.state;
    const executed = machine.clients[request.client];
    const pending = log.slice(machine.op - checkpoint.op).findLast(({ client }) => client === request.client);
    if (executed?.number === request.number) return executed.result;
    if (request.number < ((pending ?? executed)?.number ?? 0)) throw new TimedOut('the client has moved on');
    const entry = pending?.number === request.number ? pending : request;
    if (entry !== pending) {
      store.update({ log: [...log, entry] });
      sendPrepare(others, lastOp(store.state) - 1);
    }
    return new Promise<Value>((reply) => waiting.push({ request: entry, reply }));
  });

  host.on('prepare', ({ view, after, entries, commit }, from) => {
    if (view < store.state.view) return;
    if (view > store.state.view) enter(view);
    if (!isNormal() && isPlanted(bug, 'keeps-old-log')) store.update({ normalView: view });
    const op = lastOp(store.state);
    if (!isNormal() || after > op) {
      heardAt = host.clock.elapsed();
      void send([from], 'getState', { view, op: isNormal() ? op : null });
      return;
    }
    const fresh = entries.slice(op - after);
    if (fresh.length > 0) store.update({ log: [...store.state.log, ...fresh] });
    commitUpTo(commit);
    acknowledge();
  });

  host.on('prepareOk', ({ view, op }, from) => {
    if (view !== store.state.view || !isPrimary()) return;
    acknowledged.set(from, Math.max(op, acknowledged.get(from) ?? 0));
    const ops = [lastOp(store.state), ...acknowledged.values()].sort((a, b) => b - a);
    commitUpTo(ops[majority - 1] ?? 0);
  });

  host.on('getState', ({ view, op }, from) => {
    if (view !== store.state.view || !isPrimary()) return;
    if (op === null || op < store.state.checkpoint.op) sendStartView([from]);
    else sendPrepare([from], op);
  });

  host.on('startViewChange', ({ view }) => {
    if (view > store.state.view) changeView(view);
  });

  host.on('doViewChange', (vote, from) => {
    if (vote.view > store.state.view) changeView(vote.view);
    if (vote.view < store.state.view || isNormal()) return;
    votes.set(from, vote);
    if (votes.size < majority) return;
    const byView = (a: Vote, b: Vote) => (isPlanted(bug, 'longest-log') ? 0 : b.normalView - a.normalView);
    const ranked = [...votes.values()].sort((a, b) => byView(a, b) || lastOp(b) - lastOp(a));
    adopt(ranked[0]!, Math.max(...ranked.map(({ commit }) => commit)));
    host.log('view started', { view: vote.view });
    sendStartView(others);
  });

  host.on('startView', ({ view, commit, ...history }) => {
    if (view < store.state.view) return;
    if (view > store.state.view) enter(view);
    // Within a view the log only grows: the primary counts on what this replica has acknowledged.
    const isLate = isNormal() && lastOp(history) <= lastOp(store.state);
    if (!isLate || isPlanted(bug, 'late-start-view')) adopt(history, commit);
    acknowledge();
  });

  for (;;) {
    await host.clock.sleep(heartbeat);
    if (isPrimary()) sendPrepare(others, lastOp(store.state));
    else if (host.clock.elapsed() - heardAt >= viewTimeout) changeView(store.state.view + 1);
    else if (!isNormal()) sendViewChange();
  }
}

function client(host: Host<Wire>, replicas: readonly HostId[], { retry }: Options): KvClient {
  /** A client that restarts has forgotten its request number, so it takes another name. */
  const name = `${host.id}/${host.random.below(2 ** 32, 'client name')}`;
  let number = 0;
  let primary = 0;

  async function submit(operation: Operation): Promise<Value> {
    const request = { client: name, number: ++number, operation };
    const deadline = host.clock.elapsed() + giveUpMs;
    while (host.clock.elapsed() < deadline) {
      try {
        return await host.call(replicas[primary]!, 'request', request, { timeoutMs: retry });
      } catch (error) {
        if (!isCallError(error)) throw error;
        primary = (primary + 1) % replicas.length;
        if (isRefused(error)) await host.clock.sleep(retry / 10);
      }
    }
    throw new TimedOut('no primary has answered');
  }

  return {
    get: (key) => submit({ f: 'get', key }),
    put: async (key, to) => void (await submit({ f: 'put', key, to })),
    delete: async (key) => void (await submit({ f: 'put', key, to: null })),
    cas: async (key, from, to) => (await submit({ f: 'cas', key, from, to })) === from,
  };
}

export const protocol: Protocol = {
  name: 'viewstamped',
  about: 'A key-value store on Viewstamped Replication, with disks.',
  guarantee: 'Operations are linearizable, and succeed again once the faults are over.',
  options,
  roles: {
    node: {
      prefix: 'n',
      count: 3,
      countMin: 3,
      countMax: 5,
      program: (values: Options) => (host) => replica(host, values),
    },
  },
  clients: { kv: client },
};
