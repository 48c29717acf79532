/**
 * A multi-writer atomic register for each key: Attiya, Bar-Noy and Dolev, *Sharing Memory Robustly in Message-Passing
 * Systems* (JACM 1995), with the tags of Lynch and Shvartsman, *Robust Emulation of Shared Memory Using Dynamic
 * Quorum-Acknowledged Broadcasts* (FTCS 1997). Clients talk to all replicas; replicas never talk to each other.
 */
import type { KvClient, OptionsOf, OptionTable, Protocol } from 'skerry';
import { type Disk, type Host, type HostId, isCallError, Refused, TimedOut } from 'skerry/host';
import { isPlanted } from '../../bug-switch.ts';

const options = {
  bug: {
    type: 'choice',
    default: 'none',
    of: ['none', 'no-write-back', 'counts-replies', 'tag-reused', 'ack-before-sync', 'half-quorum'],
    about: 'The mistake to make. Each is explained in proofs/.',
  },
  resend: {
    type: 'duration',
    default: 100,
    min: 10,
    max: 250,
    about: 'The time after which a client repeats a request.',
  },
  timeout: {
    type: 'duration',
    default: 500,
    min: 100,
    max: 1000,
    about: 'The time after which a client stops waiting for a quorum.',
  },
} as const satisfies OptionTable;
type Options = OptionsOf<typeof options>;

type Value = string | number | null;
/** A value and its tag. Tags are ordered by `counter`, then by `writer`. */
type Version = { counter: number; writer: string; value: Value };

type Wire = {
  query(request: { key: string }): Version;
  store(request: { key: string; version: Version }): null;
};

const unwritten: Version = { counter: 0, writer: '', value: null };

const isNewer = (a: Version, b: Version) =>
  a.counter === b.counter ? a.writer > b.writer : a.counter > b.counter;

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

async function replica(host: Host<Wire>, { bug }: Options) {
  const store = await openStore(host.disk, { versions: {} as Record<string, Version> });
  const versionOf = (key: string) => store.state.versions[key] ?? unwritten;
  host.expose(() => store.state);

  host.on('query', ({ key }) => versionOf(key));
  host.on('store', async ({ key, version }) => {
    if (isNewer(version, versionOf(key))) {
      store.update({ versions: { ...store.state.versions, [key]: version } });
    } else if (isPlanted(bug, 'ack-before-sync')) {
      return null;
    }
    // Even if nothing has changed: the version that is here may still be on its way to the disk.
    await store.flush();
    return null;
  });
}

function client(host: Host<Wire>, replicas: readonly HostId[], { bug, resend, timeout }: Options): KvClient {
  const quorum = isPlanted(bug, 'half-quorum')
    ? Math.ceil(replicas.length / 2)
    : Math.floor(replicas.length / 2) + 1;
  /** A client that restarts has forgotten its tags, so it becomes another writer. */
  const writer = `${host.id}/${host.random.below(2 ** 32, 'writer')}`;
  let lastCounter = 0;

  /** One phase: asks all replicas, again and again, until a quorum has replied. */
  function askQuorum<T>(ask: (replica: HostId) => Promise<T>): Promise<T[]> {
    const deadline = host.clock.elapsed() + timeout;
    const heard = new Set<HostId>();
    const replies: T[] = [];
    return new Promise((resolve, reject) => {
      let timer = host.clock.after(0, askAll);

      function askAll() {
        if (host.clock.elapsed() >= deadline) return reject(new TimedOut('no quorum'));
        timer = host.clock.after(resend, askAll);
        for (const replica of replicas) {
          ask(replica).then(
            (reply) => count(replica, reply),
            (error) => isCallError(error) || reject(error),
          );
        }
      }

      function count(replica: HostId, reply: T) {
        if (heard.has(replica) && !isPlanted(bug, 'counts-replies')) return;
        heard.add(replica);
        if (replies.push(reply) !== quorum) return;
        timer.cancel();
        resolve([...replies]);
      }
    });
  }

  async function query(key: string): Promise<Version> {
    const versions = await askQuorum((to) => host.call(to, 'query', { key }, { timeoutMs: timeout }));
    return versions.reduce((newest, version) => (isNewer(version, newest) ? version : newest));
  }

  const propagate = (key: string, version: Version) =>
    askQuorum((to) => host.call(to, 'store', { key, version }, { timeoutMs: timeout }));

  async function get(key: string): Promise<Value> {
    const version = await query(key);
    // Its writer may not have reached a quorum, and no later read may return an older value.
    if (!isPlanted(bug, 'no-write-back')) await propagate(key, version);
    return version.value;
  }

  async function put(key: string, value: Value): Promise<void> {
    const { counter } = await query(key);
    // The quorum may have missed an earlier write of this client that timed out.
    lastCounter = (isPlanted(bug, 'tag-reused') ? counter : Math.max(counter, lastCounter)) + 1;
    await propagate(key, { counter: lastCounter, writer, value });
  }

  return {
    get,
    put,
    delete: (key) => put(key, null),
    cas: () => Promise.reject(new Refused('registers have no compare-and-set')),
  };
}

export const protocol: Protocol = {
  name: 'abd',
  about: 'A multi-writer register for each key, on majority quorums.',
  guarantee: 'Reads and writes are linearizable, and succeed while a majority of the replicas is reachable.',
  options,
  roles: {
    node: {
      prefix: 'n',
      count: 3,
      countMin: 3,
      countMax: 7,
      program: (values: Options) => (host) => replica(host, values),
    },
  },
  clients: { kv: client },
};
