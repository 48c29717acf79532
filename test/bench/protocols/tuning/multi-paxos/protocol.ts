/**
 * A store on Multi-Paxos (Lamport, *Paxos Made Simple*, 2001, §3), with snapshots that replace the start of the log
 * (Chandra et al., *Paxos Made Live*, PODC 2007, §5.5). Every server is acceptor and learner, and may become the
 * proposer. Reads go through the log, too.
 */
import type { KvClient, OptionsOf, OptionTable, Protocol } from 'skerry';
import { type Disk, type Host, type HostId, isCallError, Refused, TimedOut } from 'skerry/host';
import { isPlanted } from '../../bug-switch.ts';

const options = {
  electionTimeout: {
    type: 'duration',
    default: 300,
    min: 150,
    max: 400,
    about: 'The shortest silence before an election.',
  },
  heartbeat: { type: 'duration', default: 60, min: 20, max: 75, about: 'The pause between two heartbeats.' },
  snapshotEvery: {
    type: 'integer',
    default: 100,
    min: 1,
    max: 1000,
    about: 'The slots between two snapshots.',
  },
  bug: {
    type: 'choice',
    default: 'none',
    of: [
      'none',
      'promised-snapshot-ignored',
      'learns-any-ballot',
      'gaps-left-open',
      'snapshot-lacks-sessions',
      'install-clears-log',
    ],
    about: 'The mistake to make.',
  },
} as const satisfies OptionTable;
type Options = OptionsOf<typeof options>;

type Value = string | number | null;
type Command = {
  session: string;
  number: number;
  f: 'get' | 'put' | 'cas';
  key: string;
  from: Value;
  to: Value;
};
/** A command of null does nothing. */
type Proposal = { ballot: number; slot: number; command: Command | null };
/** The result of all slots below `next`. `sessions` has the latest command of each client, with its result. */
type Store = {
  next: number;
  data: Record<string, Value>;
  sessions: Record<string, { number: number; before: Value }>;
};
type Answer = { ok: boolean; promised: number };
type Wire = {
  prepare(request: { ballot: number }): Answer & { snapshot: Store; accepted: Proposal[] };
  accept(request: Proposal): Answer;
  /** The slots below `next` are chosen. The reply says how far the follower has got. */
  heartbeat(request: { ballot: number; next: number }): Answer & { next: number };
  catchUp(request: { ballot: number; snapshot: Store | null; chosen: [number, Command | null][] }): void;
  submit(request: Command): { before: Value };
};

const copyOf = ({ next, data, sessions }: Store): Store => ({
  next,
  data: { ...data },
  sessions: { ...sessions },
});

function execute({ data, sessions }: Store, { session, number, f, key, from, to }: Command) {
  if (number <= (sessions[session]?.number ?? 0)) return;
  const before = data[key] ?? null;
  if (f === 'put' || (f === 'cas' && before === from)) data[key] = to;
  sessions[session] = { number, before };
}

async function server(host: Host<Wire>, { electionTimeout, heartbeat, snapshotEvery, bug }: Options) {
  const { clock, peers } = host;
  const { state, save } = await openFile(host.disk, {
    promised: 0,
    snapshot: { next: 0, data: {}, sessions: {} } as Store,
    accepted: {} as Record<number, Proposal>,
  });
  const limit = { timeoutMs: electionTimeout };
  const others = peers.filter((peer) => peer !== host.id);
  /** The commands that are known to be chosen, from the snapshot on. */
  const chosen = new Map<number, Command | null>();
  /** The requests of clients, by the slot for which they wait. */
  const waiting = new Map<number, () => void>();
  let store = copyOf(state.snapshot);
  let highestBallot = state.promised;
  let ownBallot = -1;
  let freeSlot = 0;
  let hasHeard = false;
  const leads = (ballot = ownBallot) => ballot === ownBallot && ballot === state.promised;
  host.expose(() => ({
    role: leads() ? 'leader' : 'follower',
    promised: state.promised,
    applied: store.next,
  }));

  /** Follows the proposer of a ballot, unless a higher one was promised. */
  function follow(ballot: number): boolean {
    if (ballot < state.promised) return false;
    state.promised = ballot;
    hasHeard = true;
    return true;
  }

  function compact(snapshot: Store) {
    state.snapshot = isPlanted(bug, 'snapshot-lacks-sessions') ? { ...snapshot, sessions: {} } : snapshot;
    for (const { slot } of Object.values(state.accepted))
      if (slot < snapshot.next) delete state.accepted[slot];
    for (const slot of chosen.keys()) if (slot < snapshot.next) chosen.delete(slot);
    host.log('log compacted', { next: snapshot.next });
    void save();
  }

  function install(snapshot: Store) {
    if (snapshot.next <= store.next) return;
    store = copyOf(snapshot);
    if (isPlanted(bug, 'install-clears-log')) state.accepted = {};
    compact(snapshot);
  }

  function learn(slot: number, command: Command | null) {
    if (slot >= store.next) chosen.set(slot, command);
    while (chosen.has(store.next)) {
      const due = chosen.get(store.next);
      if (due) execute(store, due);
      waiting.get(store.next)?.();
      waiting.delete(store.next++);
    }
    if (store.next - state.snapshot.next >= snapshotEvery) compact(copyOf(store));
  }

  async function prepare({ ballot }: { ballot: number }) {
    const ok = ballot > state.promised && follow(ballot);
    const { promised, snapshot } = state;
    const accepted = ok ? Object.values(state.accepted) : [];
    if (ok) await save();
    return { ok, promised, snapshot, accepted };
  }

  async function accept(proposal: Proposal) {
    if (!follow(proposal.ballot)) return { ok: false, promised: state.promised };
    if (proposal.slot >= state.snapshot.next) state.accepted[proposal.slot] = proposal;
    await save();
    return { ok: true, promised: proposal.ballot };
  }

  /** Asks the other servers, and notes their ballots. `own` is the answer of this one. */
  function askAll<T extends Answer>(local: Promise<T>, ask: (peer: HostId) => Promise<T>) {
    const replies = others.map(async (peer) => {
      const reply = await ask(peer).catch(unanswered);
      highestBallot = Math.max(highestBallot, reply?.promised ?? 0);
      return reply;
    });
    return majorityOf([local, ...replies]);
  }

  async function propose(proposal: Proposal) {
    while (leads(proposal.ballot)) {
      const acks = await askAll(accept(proposal), (peer) => host.call(peer, 'accept', proposal, limit));
      if (acks === null) await clock.sleep(heartbeat);
      else {
        learn(proposal.slot, proposal.command);
        return;
      }
    }
  }

  /** Phase 1, for all slots at once. Whatever may have been chosen is proposed again. */
  async function campaign() {
    const round = Math.floor(Math.max(highestBallot, state.promised) / peers.length) + 1;
    const ballot = round * peers.length + peers.indexOf(host.id);
    const promises = await askAll(prepare({ ballot }), (peer) =>
      host.call(peer, 'prepare', { ballot }, limit),
    );
    if (promises === null || state.promised !== ballot) return;
    const found = new Map<number, Proposal>();
    for (const { snapshot, accepted } of promises) {
      if (!isPlanted(bug, 'promised-snapshot-ignored')) install(snapshot);
      for (const entry of accepted)
        if (entry.ballot > (found.get(entry.slot)?.ballot ?? 0)) found.set(entry.slot, entry);
    }
    ownBallot = ballot;
    freeSlot = Math.max(store.next, ...[...found.keys()].map((slot) => slot + 1));
    host.log('leader elected', { ballot });
    for (let slot = store.next; slot < freeSlot; slot++) {
      if (isPlanted(bug, 'gaps-left-open') && !found.has(slot)) continue;
      void propose({ ballot, slot, command: found.get(slot)?.command ?? null });
    }
  }

  /** Tells a follower what is chosen, and sends what it turns out to lack. */
  async function inform(peer: HostId, ballot: number) {
    const { next } = store;
    const reply = await host.call(peer, 'heartbeat', { ballot, next }, limit);
    if (reply.ok && reply.next < next && leads(ballot)) {
      const snapshot = reply.next < state.snapshot.next ? state.snapshot : null;
      host.send(peer, 'catchUp', {
        ballot,
        snapshot,
        chosen: [...chosen].filter(([slot]) => slot >= reply.next),
      });
    }
    return reply;
  }

  /** Sends heartbeats for as long as a majority answers them. */
  async function lead(ballot: number) {
    while (leads(ballot) && highestBallot <= ballot) {
      const local = Promise.resolve({ ok: true, promised: ballot, next: store.next });
      if ((await askAll(local, (peer) => inform(peer, ballot))) === null) break;
      await clock.sleep(heartbeat);
    }
    ownBallot = -1;
    for (const wake of waiting.values()) wake();
    waiting.clear();
  }

  host.on('prepare', prepare);
  host.on('accept', accept);
  host.on('heartbeat', ({ ballot, next }) => {
    const ok = follow(ballot);
    while (ok && store.next < next) {
      const proposal = state.accepted[store.next];
      if (proposal === undefined || (proposal.ballot !== ballot && !isPlanted(bug, 'learns-any-ballot')))
        break;
      learn(proposal.slot, proposal.command);
    }
    return { ok, promised: state.promised, next: store.next };
  });
  host.on('catchUp', (request) => {
    if (!follow(request.ballot)) return;
    if (request.snapshot !== null) install(request.snapshot);
    for (const [slot, command] of request.chosen) learn(slot, command);
  });
  host.on('submit', async (command) => {
    if (!leads()) throw new Refused('not the leader');
    const slot = freeSlot++;
    void propose({ ballot: ownBallot, slot, command });
    await new Promise<void>((resolve) => waiting.set(slot, resolve));
    const result = store.sessions[command.session];
    if (result?.number !== command.number) throw new TimedOut('deposed, or the client has moved on');
    return { before: result.before };
  });

  // The first server of a new cluster does not wait for a timeout.
  if (state.promised === 0 && host.id === peers[0]) await clock.sleep(20);
  else hasHeard = true;
  for (;;) {
    if (!hasHeard) await campaign();
    if (leads()) await lead(ownBallot);
    hasHeard = false;
    await clock.sleep(electionTimeout + host.random.below(Math.ceil(electionTimeout / 2), 'election'));
  }
}

/** Tries one server after another. Its requests are numbered, so that it may repeat them. */
function client(host: Host<Wire>, servers: readonly HostId[]): KvClient {
  const session = `${host.id}-${host.random.below(2 ** 32, 'session')}`;
  let number = 0;
  let target = 0;

  async function submit(f: Command['f'], key: string, from: Value = null, to: Value = null) {
    const command = { session, number: ++number, f, key, from, to };
    for (const deadline = host.clock.elapsed() + 1500; host.clock.elapsed() < deadline;) {
      const reply = await host
        .call(servers[target]!, 'submit', command, { timeoutMs: 300 })
        .catch(unanswered);
      if (reply !== null) return reply.before;
      target = (target + 1) % servers.length;
      await host.clock.sleep(20);
    }
    throw new TimedOut('no leader answered');
  }

  return {
    get: (key) => submit('get', key),
    put: async (key, value) => void (await submit('put', key, null, value)),
    delete: async (key) => void (await submit('put', key)),
    cas: async (key, from, to) => (await submit('cas', key, from, to)) === from,
  };
}

/** The first replies that agree and make a majority, or null if there are too few. */
function majorityOf<T extends { ok: boolean }>(replies: Promise<T | null>[]): Promise<T[] | null> {
  return new Promise((resolve, reject) => {
    const agreed: T[] = [];
    const counted = replies.map(async (pending) => {
      const reply = await pending;
      if (reply?.ok && agreed.push(reply) > replies.length / 2) resolve([...agreed]);
    });
    Promise.all(counted).then(() => resolve(null), reject);
  });
}

/** Turns a failed call into null. */
function unanswered(error: unknown): null {
  if (isCallError(error)) return null;
  throw error;
}

/** Loads `state` from a file. The changes to it are durable when a later `save` has resolved. */
async function openFile<T>(disk: Disk, initial: T) {
  await disk.syncNames();
  const bytes = await disk.read('state', 0, await disk.size('state'));
  const state: T = bytes.length > 0 ? JSON.parse(new TextDecoder().decode(bytes)) : initial;
  let latest = Promise.resolve();
  let isQueued = false;

  async function write() {
    isQueued = false;
    const content = new TextEncoder().encode(JSON.stringify(state));
    await disk.truncate('state.new', 0);
    await disk.write('state.new', 0, content);
    await disk.sync('state.new');
    await disk.rename('state.new', 'state');
    await disk.syncNames();
  }

  function save() {
    if (!isQueued) latest = latest.then(write);
    isQueued = true;
    return latest;
  }

  return { state, save };
}

export const protocol: Protocol = {
  name: 'multi-paxos',
  about: 'A store on Multi-Paxos with log compaction.',
  guarantee: 'Linearizable. Available while a majority is connected.',
  options,
  roles: {
    node: {
      prefix: 'n',
      count: 3,
      countMin: 3,
      countMax: 5,
      program: (values: Options) => (host) => server(host, values),
    },
  },
  clients: { kv: client },
};
