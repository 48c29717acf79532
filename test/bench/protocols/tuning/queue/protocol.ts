/**
 * A queue of events in the style of Kafka, replicated as in PacificA (Lin et al., MSR-TR-2008-25, §2). An event is
 * committed when all in-sync brokers have stored it, and any of them may take over as leader. A controller decides who
 * leads and who is in sync. There is one partition, which every consumer reads by itself.
 */
import type { OptionsOf, OptionTable, Protocol } from 'skerry';
import { type Disk, type Host, type HostId, isCallError, type Message, Refused, TimedOut } from 'skerry/host';
import { isPlanted } from '../../bug-switch.ts';

const options = {
  replicaTimeout: {
    type: 'duration',
    default: 200,
    min: 100,
    max: 250,
    about: 'How long a broker waits for an answer.',
  },
  heartbeat: {
    type: 'duration',
    default: 80,
    min: 20,
    max: 100,
    about: 'The pause of an idle leader between rounds.',
  },
  batchMax: {
    type: 'integer',
    default: 50,
    min: 1,
    max: 500,
    about: 'The most events in a message between brokers.',
  },
  bug: {
    type: 'choice',
    default: 'none',
    of: [
      'none',
      'shrinks-unconfirmed',
      'retry-acked-early',
      'joins-behind',
      'epoch-in-memory',
      'resumes-old-epoch',
    ],
    about: 'The mistake to make.',
  },
} as const satisfies OptionTable;
type Options = OptionsOf<typeof options>;

const controllerId = 'ctl1';
const fetchMax = 100;

/** `version` counts all changes, `epoch` the leaders. */
type Config = { version: number; epoch: number; leader: HostId; inSync: HostId[] };
type Produced = { producer: string; number: number; event: Message };
type Entry = Produced & { epoch: number };
/** A line of a broker's journal: a new epoch, or an entry that replaces the log from its offset on. */
type Change = { epoch: number } | { offset: number; entry: Entry };
type Wire = {
  describe(request: null): Config;
  /** Succeeds only if the version is the next one. */
  alter(request: Config): { ok: boolean };
  /** `epochBefore` is that of the entry before `offset`. If the logs differ there, `next` is an earlier offset to try. */
  append(request: { epoch: number; offset: number; epochBefore: number; entries: Entry[] }): {
    ok: boolean;
    next: number;
  };
  produce(request: Produced): { offset: number };
  fetch(request: { offset: number }): { events: Message[] };
};

/** What a leader knows during its epoch. */
interface Reign {
  config: Config;
  /** The entries below it are committed. */
  watermark: number;
  /** For each follower: the next offset to send. */
  next: Map<HostId, number>;
  /** For followers that are not in sync: how much of the log they have confirmed. */
  confirmed: Map<HostId, number>;
  catchingUp: Set<HostId>;
  /** Requests that wait for the next round, to learn whether it succeeds. */
  waiting: ((isCommitted: boolean) => void)[];
  wake(): void;
}

const brokersOf = (servers: readonly HostId[]) => servers.filter((server) => server !== controllerId);

async function controller(host: Host<Wire>) {
  const { records, add, synced } = await openJournal<Config>(host.disk);
  let config = records.at(-1) ?? { version: 0, epoch: 0, leader: '', inSync: brokersOf(host.peers) };
  host.expose(() => config);
  host.on('describe', async () => {
    const current = config;
    await synced();
    return current;
  });
  host.on('alter', async (wanted) => {
    if (wanted.version !== config.version + 1) return { ok: false };
    config = wanted;
    add(wanted);
    await synced();
    return { ok: true };
  });
}

async function broker(host: Host<Wire>, { replicaTimeout, heartbeat, batchMax, bug }: Options) {
  const { clock } = host;
  const journal = await openJournal<Change>(host.disk);
  const brokers = brokersOf(host.peers);
  const followers = brokers.filter((peer) => peer !== host.id);
  const limit = { timeoutMs: replicaTimeout };
  const log: Entry[] = [];
  let epoch = 0;
  let heardAt = 0;
  let reign: Reign | null = null;
  for (const change of journal.records) apply(change);
  host.expose(() => ({ role: reign ? 'leader' : 'follower', epoch, length: log.length }));

  function apply(change: Change) {
    if ('epoch' in change) epoch = change.epoch;
    else log.splice(change.offset, log.length, change.entry);
  }

  function record(change: Change) {
    apply(change);
    if (!('epoch' in change && isPlanted(bug, 'epoch-in-memory'))) journal.add(change);
  }

  /** Brings the log of a follower up to `end`. Resolves with whether it has confirmed that. */
  async function replicate(current: Reign, follower: HostId, end: number): Promise<boolean> {
    while (epoch === current.config.epoch) {
      const offset = Math.min(current.next.get(follower) ?? end, end);
      const entries = log.slice(offset, Math.min(end, offset + batchMax));
      const request = { epoch, offset, epochBefore: log[offset - 1]?.epoch ?? 0, entries };
      const reply = await host.call(follower, 'append', request, limit).catch(unanswered);
      if (reply === null) break;
      current.next.set(follower, reply.next);
      if (reply.ok && reply.next === end) return true;
    }
    return false;
  }

  async function catchUp(current: Reign, follower: HostId, end: number) {
    current.catchingUp.add(follower);
    if (await replicate(current, follower, end)) current.confirmed.set(follower, end);
    current.catchingUp.delete(follower);
  }

  /** Resolves with whether the controller has agreed. If not, the leader no longer knows who is in sync. */
  async function setInSync(current: Reign, inSync: HostId[]): Promise<boolean> {
    const shrinks = inSync.length < current.config.inSync.length;
    current.config = { ...current.config, version: current.config.version + 1, inSync };
    current.confirmed.clear();
    const reply = await host.call(controllerId, 'alter', current.config, limit).catch(unanswered);
    if (reply?.ok) host.log('in-sync brokers changed', { inSync });
    return reply?.ok ?? (shrinks && isPlanted(bug, 'shrinks-unconfirmed'));
  }

  /** Commits the whole log, without the followers that do not answer. */
  async function commit(current: Reign): Promise<boolean> {
    const end = log.length;
    const { inSync } = current.config;
    for (const peer of followers)
      if (!inSync.includes(peer) && !current.catchingUp.has(peer)) void catchUp(current, peer, end);
    const stored = await Promise.all(
      inSync.map((peer) =>
        peer === host.id ? journal.synced().then(() => true) : replicate(current, peer, end),
      ),
    );
    const remaining = inSync.filter((_, index) => stored[index]);
    if (remaining.length < inSync.length && !(await setInSync(current, remaining))) return false;
    current.watermark = end;
    return epoch === current.config.epoch;
  }

  /** Adds the followers that have all committed entries. Nothing is committed in the meantime. */
  async function expand(current: Reign): Promise<boolean> {
    const { inSync } = current.config;
    const ready = [...current.confirmed]
      .filter(
        ([peer, end]) =>
          !inSync.includes(peer) && (end >= current.watermark || isPlanted(bug, 'joins-behind')),
      )
      .map(([peer]) => peer);
    return ready.length === 0 || setInSync(current, [...inSync, ...ready]);
  }

  async function lead(config: Config) {
    record({ epoch: config.epoch });
    const current: Reign = {
      config,
      watermark: 0,
      next: new Map(),
      confirmed: new Map(),
      catchingUp: new Set(),
      waiting: [],
      wake() {},
    };
    reign = current;
    host.log('leader elected', { epoch });
    for (;;) {
      const waiting = current.waiting.splice(0);
      const isCommitted = await commit(current);
      for (const tell of waiting) tell(isCommitted);
      if (!isCommitted || !(await expand(current))) break;
      if (current.waiting.length > 0) continue;
      await new Promise<void>((resolve) => {
        const timer = clock.after(heartbeat, resolve);
        current.wake = () => {
          timer.cancel();
          resolve();
        };
      });
    }
    reign = null;
    for (const tell of current.waiting) tell(false);
  }

  /** Takes over if this broker is in sync, and either was the leader or has not heard from it for too long. */
  async function campaign(isSilent: () => boolean, hasBooted = false) {
    const config = await host.call(controllerId, 'describe', null, limit).catch(unanswered);
    if (config === null || !config.inSync.includes(host.id)) return;
    const wasLeader = (config.leader || brokers[0]) === host.id;
    if (!wasLeader && !isSilent()) return;
    const resumes = isPlanted(bug, 'resumes-old-epoch') && hasBooted && config.leader === host.id;
    const wanted = {
      ...config,
      version: config.version + 1,
      epoch: config.epoch + (resumes ? 0 : 1),
      leader: host.id,
    };
    const reply = await host.call(controllerId, 'alter', wanted, limit).catch(unanswered);
    if (reply?.ok && wanted.epoch >= epoch) await lead(wanted);
  }

  function leading(): Reign {
    if (reign?.config.epoch !== epoch) throw new Refused('not the leader');
    return reign;
  }

  async function nextRound(current: Reign) {
    const isCommitted = new Promise<boolean>((resolve) => current.waiting.push(resolve));
    current.wake();
    if (!(await isCommitted)) throw new TimedOut('deposed');
  }

  host.on('append', async (request) => {
    if (request.epoch < epoch) throw new Refused('there is a later epoch');
    if (request.epoch > epoch) record({ epoch: request.epoch });
    heardAt = clock.elapsed();
    const { offset, epochBefore, entries } = request;
    if (offset > 0 && log[offset - 1]?.epoch !== epochBefore)
      return { ok: false, next: Math.min(log.length, offset - 1) };
    for (const [index, entry] of entries.entries()) {
      if (log[offset + index]?.epoch !== entry.epoch) record({ offset: offset + index, entry });
    }
    await journal.synced();
    return { ok: true, next: offset + entries.length };
  });
  host.on('produce', async (produced) => {
    const current = leading();
    const latest = log.findLastIndex(({ producer }) => producer === produced.producer);
    const number = log[latest]?.number ?? 0;
    if (produced.number < number) throw new TimedOut('the producer has moved on');
    const isRetry = produced.number === number;
    const offset = isRetry ? latest : log.length;
    if (!isRetry) record({ offset, entry: { ...produced, epoch } });
    if (!(isRetry && isPlanted(bug, 'retry-acked-early'))) await nextRound(current);
    return { offset };
  });
  host.on('fetch', async ({ offset }) => {
    const current = leading();
    const events = log.slice(offset, offset + fetchMax).map(({ event }) => event);
    // The round commits these events, and shows that no other leader has added any.
    await nextRound(current);
    return { events };
  });

  // A leader may be silent while it waits for one follower, and then for the controller.
  const isSilent = () => clock.elapsed() - heardAt > 2 * replicaTimeout + heartbeat;
  await clock.sleep(20);
  await campaign(isSilent, true);
  for (;;) {
    await clock.sleep(50 + host.random.below(100, 'campaign'));
    if (clock.elapsed() - heardAt > replicaTimeout + heartbeat) await campaign(isSilent);
  }
}

/** Tries one broker after another. Its events are numbered, so that it may send them again. */
function client(host: Host<Wire>, servers: readonly HostId[]) {
  const brokers = brokersOf(servers);
  const producer = `${host.id}-${host.random.below(2 ** 32, 'producer')}`;
  const limit = { timeoutMs: 300 };
  let number = 0;
  let target = 0;

  async function atLeader<T>(ask: (broker: HostId) => Promise<T>): Promise<T> {
    for (const deadline = host.clock.elapsed() + 1500; host.clock.elapsed() < deadline;) {
      const reply = await ask(brokers[target]!).catch(unanswered);
      if (reply !== null) return reply;
      target = (target + 1) % brokers.length;
      await host.clock.sleep(20);
    }
    throw new TimedOut('no leader answered');
  }

  const partitionOf = (topic: string) => `${topic}/0`;

  async function send(_partition: string, event: Message) {
    const produced = { producer, number: ++number, event };
    return (await atLeader((broker) => host.call(broker, 'produce', produced, limit))).offset;
  }

  async function read(partition: string, offset: number) {
    const { events } = await atLeader((broker) => host.call(broker, 'fetch', { offset }, limit));
    return events.map((event, index) => [partition, offset + index, event] as const);
  }

  function consumer(topic: string) {
    let position = 0;
    return {
      join: async () => [partitionOf(topic)],
      leave: async () => {},
      async poll() {
        const received = await read(partitionOf(topic), position);
        position += received.length;
        return received;
      },
    };
  }

  return { partitions: (topic: string) => [partitionOf(topic)], partitionOf, send, read, consumer };
}

/** Turns a failed call into null. */
function unanswered(error: unknown): null {
  if (isCallError(error)) return null;
  throw error;
}

/** A file of JSON lines. What `add` was given is durable when a later `synced` has resolved. */
async function openJournal<T>(disk: Disk) {
  const bytes = await disk.read('journal', 0, await disk.size('journal'));
  // A crash may leave half a line at the end, or a hole of zeros in the last write.
  const intact = bytes.includes(0) ? bytes.subarray(0, bytes.indexOf(0)) : bytes;
  let size = intact.lastIndexOf('\n'.charCodeAt(0)) + 1;
  const lines = new TextDecoder().decode(intact.subarray(0, size)).split('\n').slice(0, -1);
  await disk.truncate('journal', size);
  await disk.sync('journal');
  await disk.syncNames();
  let latest = Promise.resolve();
  let queued = '';

  async function write() {
    const content = new TextEncoder().encode(queued);
    queued = '';
    await disk.write('journal', size, content);
    size += content.length;
    await disk.sync('journal');
  }

  function add(record: T) {
    if (queued === '') latest = latest.then(write);
    queued += `${JSON.stringify(record)}\n`;
  }

  return { records: lines.map((line): T => JSON.parse(line)), add, synced: () => latest };
}

export const protocol: Protocol = {
  name: 'queue',
  about: 'A queue of events on a set of in-sync brokers.',
  guarantee:
    'Acknowledged events are kept once and in order. Available while the controller and an in-sync broker are connected.',
  options,
  roles: {
    broker: {
      prefix: 'n',
      count: 3,
      countMin: 2,
      countMax: 5,
      program: (values: Options) => (host) => broker(host, values),
    },
    controller: { prefix: 'ctl', count: 1, countMin: 1, countMax: 1, program: () => controller },
  },
  clients: { events: client },
};
