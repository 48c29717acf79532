/**
 * A store whose leader holds a lease from a majority, and answers reads from its own memory while the lease lasts
 * (Gray and Cheriton, *Leases*, SOSP 1989; Chandra et al., *Paxos Made Live*, PODC 2007, §5.2). The store is small, so the
 * leader replicates all of it in every round. Clocks may drift by up to 5%.
 */
import type { KvClient, OptionsOf, OptionTable, Protocol } from 'skerry';
import { type Disk, type Host, type HostId, isCallError, Refused, TimedOut } from 'skerry/host';
import { isPlanted } from '../../bug-switch.ts';

const options = {
  lease: { type: 'duration', default: 500, min: 300, max: 800, about: 'How long a lease lasts.' },
  renewal: {
    type: 'duration',
    default: 100,
    min: 20,
    max: 120,
    about: 'The pause of an idle leader between rounds.',
  },
  callTimeout: {
    type: 'duration',
    default: 200,
    min: 100,
    max: 300,
    about: 'How long a server waits for another.',
  },
  bug: {
    type: 'choice',
    default: 'none',
    of: ['none', 'dirty-read', 'wall-clock', 'lease-from-reply', 'grant-forgotten', 'late-copy-adopted'],
    about: 'The mistake to make.',
  },
} as const satisfies OptionTable;
type Options = OptionsOf<typeof options>;

/** The share of a lease on which the leader relies. The rest allows for drift. */
const trustedShare = 0.85;

type Value = string | number | null;
type Command = {
  session: string;
  number: number;
  f: 'get' | 'put' | 'cas';
  key: string;
  from: Value;
  to: Value;
};
/** One version of the store. `sessions` has the latest write of each client, with its result. */
type Copy = {
  term: number;
  version: number;
  data: Record<string, Value>;
  sessions: Record<string, { number: number; before: Value }>;
};
type Wire = {
  vote(request: { term: number }): { ok: boolean; term: number; copy: Copy };
  replicate(request: Copy): { ok: boolean; term: number };
  submit(request: Command): { before: Value };
};

/** What a leader knows during its term. */
interface Reign {
  latest: Copy;
  /** What a majority has stored. */
  committed: Copy;
  leaseEnd: number;
  /** Writes that wait for the next round, to learn whether it succeeds. */
  waiting: ((isCommitted: boolean) => void)[];
  wake(): void;
}

const isNewer = (a: Copy, b: Copy) => (a.term === b.term ? a.version > b.version : a.term > b.term);

function applied(copy: Copy, { session, number, f, key, from, to }: Command): Copy {
  if (number <= (copy.sessions[session]?.number ?? 0)) return copy;
  const before = copy.data[key] ?? null;
  return {
    term: copy.term,
    version: copy.version + 1,
    data: f === 'put' || before === from ? { ...copy.data, [key]: to } : copy.data,
    sessions: { ...copy.sessions, [session]: { number, before } },
  };
}

async function server(host: Host<Wire>, { lease, renewal, callTimeout, bug }: Options) {
  const { clock } = host;
  const empty: Copy = { term: 0, version: 0, data: {}, sessions: {} };
  const { state, save, saved } = await openFile(host.disk, { term: 0, copy: empty });
  const leaseClock = () => (isPlanted(bug, 'wall-clock') ? clock.now() : clock.elapsed());
  const limit = { timeoutMs: callTimeout };
  // A lease that was granted before a crash may still be running.
  const mayHaveGranted = state.term > 0 && !isPlanted(bug, 'grant-forgotten');
  let grant = { holder: '', end: mayHaveGranted ? clock.elapsed() + lease : 0 };
  let highestTerm = state.term;
  let quietUntil = 0;
  let reign: Reign | null = null;
  host.expose(() => ({ role: reign ? 'leader' : 'follower', term: state.term, version: state.copy.version }));

  const mayElect = (candidate: HostId) => candidate === grant.holder || clock.elapsed() >= grant.end;

  async function vote({ term }: { term: number }, candidate: HostId) {
    highestTerm = Math.max(highestTerm, term);
    const { copy } = state;
    if (term <= state.term || !mayElect(candidate)) return { ok: false, term: state.term, copy };
    state.term = term;
    if (candidate !== host.id) quietUntil = clock.elapsed() + callTimeout;
    await save();
    return { ok: true, term, copy };
  }

  async function replicate(copy: Copy, leader: HostId) {
    if (copy.term < state.term) return { ok: false, term: state.term };
    state.term = copy.term;
    grant = { holder: leader, end: clock.elapsed() + lease };
    const differs = copy.term !== state.copy.term || copy.version !== state.copy.version;
    if (isPlanted(bug, 'late-copy-adopted') ? differs : isNewer(copy, state.copy)) {
      state.copy = copy;
      void save();
    }
    await saved();
    return { ok: true, term: copy.term };
  }

  /** Asks all servers, this one without the network, and notes their terms. */
  function askAll<T extends { ok: boolean; term: number }>(
    local: Promise<T>,
    ask: (peer: HostId) => Promise<T>,
  ) {
    return majorityOf(
      host.peers.map(async (peer) => {
        const reply = await (peer === host.id ? local : ask(peer).catch(unanswered));
        highestTerm = Math.max(highestTerm, reply?.term ?? 0);
        return reply;
      }),
    );
  }

  /** Replicates the latest copy, which also renews the lease. */
  async function round(current: Reign): Promise<boolean> {
    const copy = current.latest;
    const waiting = current.waiting.splice(0);
    const start = leaseClock();
    const acks = await askAll(replicate(copy, host.id), (peer) => host.call(peer, 'replicate', copy, limit));
    if (acks !== null) {
      current.committed = copy;
      current.leaseEnd = (isPlanted(bug, 'lease-from-reply') ? leaseClock() : start) + lease * trustedShare;
    }
    for (const tell of waiting) tell(acks !== null);
    return acks !== null;
  }

  async function lead(copy: Copy) {
    const current: Reign = { latest: copy, committed: copy, leaseEnd: -Infinity, waiting: [], wake() {} };
    reign = current;
    host.log('leader elected', { term: copy.term });
    while (Math.max(highestTerm, state.term) === copy.term) {
      if (!(await round(current)) && leaseClock() >= current.leaseEnd) break;
      if (current.waiting.length > 0) continue;
      await new Promise<void>((resolve) => {
        const timer = clock.after(renewal, resolve);
        current.wake = () => {
          timer.cancel();
          resolve();
        };
      });
    }
    reign = null;
    for (const tell of current.waiting) tell(false);
  }

  async function campaign() {
    const request = { term: Math.max(highestTerm, state.term) + 1 };
    const votes = await askAll(vote(request, host.id), (peer) => host.call(peer, 'vote', request, limit));
    if (votes === null) return;
    const newest = votes.map(({ copy }) => copy).reduce((a, b) => (isNewer(b, a) ? b : a));
    await lead({ ...newest, term: request.term });
  }

  host.on('vote', vote);
  host.on('replicate', replicate);
  host.on('submit', async (command) => {
    const current = reign;
    if (current === null || leaseClock() >= current.leaseEnd) throw new Refused('no lease');
    if (command.f === 'get') {
      const { data } = isPlanted(bug, 'dirty-read') ? current.latest : current.committed;
      return { before: data[command.key] ?? null };
    }
    current.latest = applied(current.latest, command);
    const { number, before } = current.latest.sessions[command.session]!;
    if (number !== command.number) throw new TimedOut('the client has moved on');
    const isCommitted = new Promise<boolean>((resolve) => current.waiting.push(resolve));
    current.wake();
    if (!(await isCommitted)) throw new TimedOut('no majority');
    return { before };
  });

  // The first server gets a head start, which saves a new cluster a contested election.
  await clock.sleep(20 + 100 * host.peers.indexOf(host.id));
  for (;;) {
    if (mayElect(host.id) && clock.elapsed() >= quietUntil) await campaign();
    await clock.sleep(20 + host.random.below(150, 'campaign'));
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

  return { state, save, saved: () => latest };
}

export const protocol: Protocol = {
  name: 'lease',
  about: 'A store whose leader answers reads locally while it holds a lease.',
  guarantee: 'Linearizable if no clock drifts by more than 5%. Available while a majority is connected.',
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
