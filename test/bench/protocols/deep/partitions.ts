/** One partition in the style of Kafka: a controller, leader epochs, in-sync replicas (the ISR) and a high-water mark. */
import type { OptionsOf, OptionTable, Protocol } from 'skerry';
import { eventLogContract } from 'skerry/contracts';
import { type Host, TimedOut } from 'skerry/host';
import { isPlanted } from '../bug-switch.ts';
import { attempt, bugOption, conditions, openLog } from './common.ts';

type Entry = { epoch: number; id: string; event: number };
/** `boot` counts the leader's restarts, because each of them needs a new epoch. */
type View = { version: number; epoch: number; leader: string | null; boot: number; isr: string[] };
type Fetch = { epoch: number; offset: number; lastEpoch: number };
/** Brokers reply with null if they cannot serve a request now. */
type Wire = {
  heartbeat(request: { boot: number }): View;
  describe(request: null): View;
  alter(request: { version: number; isr: string[] }): View;
  fetch(request: Fetch): { keep: number; entries: Entry[]; mark: number } | null;
  produce(request: { id: string; event: number }): number | null;
  read(request: { offset: number }): number[] | null;
};

const [heartbeatMs, sessionMs, lagMs, pollMs, retryMs, batch] = [1000, 4000, 5000, 500, 250, 100];
const timeout = { timeoutMs: 2000 };
const options = {
  bug: bugOption('truncate-to-mark', 'joins-at-stale-mark', 'joining-replica-ignored'),
} as const satisfies OptionTable;
type Options = OptionsOf<typeof options>;
const brokersOf = (servers: readonly string[]) => servers.filter((id) => id.startsWith('b'));

async function controller(host: Host<Wire>) {
  const wal = await openLog<View>(host);
  let view = wal.records.at(-1) ?? {
    version: 0,
    epoch: 0,
    leader: null,
    boot: 0,
    isr: brokersOf(host.peers),
  };
  let leaderSeen = host.clock.elapsed();
  function change(fields: Partial<View>) {
    view = { ...view, ...fields, version: view.version + 1 };
    wal.append(view);
  }
  const durably = (reply: View) => wal.flush().then(() => reply);

  host.on('heartbeat', ({ boot }, from) => {
    const isVacant = view.leader === null || host.clock.elapsed() - leaderSeen > sessionMs;
    if (from === view.leader) {
      if (boot > view.boot) change({ epoch: view.epoch + 1, boot });
    } else if (isVacant && view.isr.includes(from)) {
      change({ epoch: view.epoch + 1, leader: from, boot, isr: view.isr.filter((id) => id !== view.leader) });
    }
    if (from === view.leader) leaderSeen = host.clock.elapsed();
    return durably(view);
  });
  host.on('describe', () => durably(view));
  host.on('alter', ({ version, isr }) => {
    if (version === view.version) change({ isr });
    return durably(view);
  });
}

const broker =
  ({ bug }: Options) =>
  async (host: Host<Wire>) => {
    const wal = await openLog<{ boot: true } | { keep: number; entries: Entry[]; mark: number }>(host);
    const { notify, until } = conditions(host);
    const now = () => host.clock.elapsed();
    const log: Entry[] = [];
    let [boot, mark] = [1, 0];
    for (const record of wal.records) {
      if ('boot' in record) boot++;
      else {
        log.splice(record.keep, Infinity, ...record.entries);
        mark = record.mark;
      }
    }
    wal.append({ boot: true });
    await wal.flush();

    let view: View = { version: -1, epoch: 0, leader: null, boot: 0, isr: [] };
    let proposed: string[] | null = null;
    let epochStart = 0;
    const matched = new Map<string, number>();
    const caughtUp = new Map<string, number>();
    const leads = (epoch = view.epoch) =>
      view.epoch === epoch && view.leader === host.id && view.boot === boot;
    host.expose(() => ({ role: leads() ? 'leader' : 'follower', epoch: view.epoch, isr: view.isr, mark }));

    function write(keep: number, entries: Entry[]) {
      log.splice(keep, Infinity, ...entries);
      mark = Math.min(mark, log.length);
      wal.append({ keep, entries, mark });
      const [epoch, length] = [view.epoch, log.length];
      void wal.flush().then(() => acknowledge(epoch, host.id, length));
    }
    function acknowledge(epoch: number, replica: string, length: number) {
      if (!leads(epoch)) return;
      matched.set(replica, Math.max(length, matched.get(replica) ?? 0));
      // The mark does not wait for a replica that the controller may already have added to the ISR.
      const required = isPlanted(bug, 'joining-replica-ignored')
        ? view.isr
        : [...view.isr, ...(proposed ?? [])];
      mark = Math.max(mark, Math.min(...required.map((id) => matched.get(id) ?? 0)));
      notify();
    }
    function adopt(next: View | undefined) {
      if (!next || next.version <= view.version) return;
      const previous = view;
      view = next;
      proposed = null;
      // A restarted follower cuts its log at its high-water mark, which lags behind what the leader has acknowledged.
      if (isPlanted(bug, 'truncate-to-mark') && previous.version < 0 && !leads()) write(mark, []);
      if (view.epoch !== previous.epoch && leads()) {
        epochStart = log.length;
        matched.clear();
        for (const id of view.isr) caughtUp.set(id, now());
        write(log.length, []);
      }
      acknowledge(view.epoch, host.id, 0);
      notify();
    }
    async function propose(isr: string[]) {
      if (proposed) return;
      proposed = isr;
      const { version } = view;
      while (view.version === version) {
        adopt(await attempt(host.call('k1', 'alter', { version, isr }, timeout)));
        await until(() => view.version !== version, retryMs);
      }
    }

    host.on('fetch', async ({ epoch, offset, lastEpoch }, from) => {
      if (!leads(epoch)) return null;
      if (offset > 0 && log[offset - 1]?.epoch !== lastEpoch) {
        const epochEnd = log.findLastIndex((entry) => entry.epoch <= lastEpoch) + 1;
        return { keep: Math.min(offset - 1, epochEnd), entries: [], mark: 0 };
      }
      acknowledge(epoch, from, offset);
      // A replica joins the ISR at a new leader's mark, which may be below what the previous epoch has committed.
      const needed = isPlanted(bug, 'joins-at-stale-mark') ? mark : Math.max(mark, epochStart);
      if (offset >= needed) caughtUp.set(from, now());
      if (offset >= needed && !view.isr.includes(from)) void propose([...view.isr, from]);
      const durable = () => matched.get(host.id) ?? 0;
      await until(() => !leads(epoch) || durable() > offset, pollMs);
      if (!leads(epoch)) return null;
      return { keep: offset, entries: log.slice(offset, Math.min(durable(), offset + batch)), mark };
    });
    host.on('produce', async ({ id, event }) => {
      if (!leads()) return null;
      const { epoch } = view;
      const known = log.findLastIndex((entry) => entry.id === id);
      const offset = known < 0 ? log.length : known;
      if (known < 0) write(offset, [{ epoch, id, event }]);
      await until(() => !leads(epoch) || mark > offset, 1500);
      return leads(epoch) && mark > offset ? offset : null;
    });
    host.on('read', async ({ offset }) => {
      const { epoch } = view;
      // Only a leader that the controller has just confirmed may say that the log ends here.
      if (offset >= mark) {
        const current = await attempt(host.call('k1', 'describe', null, timeout));
        if (current?.epoch !== epoch) return null;
      }
      if (!leads(epoch) || mark < epochStart) return null;
      return log.slice(offset, Math.min(mark, offset + batch)).map(({ event }) => event);
    });

    async function follow() {
      for (;;) {
        await wal.flush();
        const { epoch, leader } = view;
        const request = { epoch, offset: log.length, lastEpoch: log.at(-1)?.epoch ?? 0 };
        const reply =
          leader && leader !== host.id && (await attempt(host.call(leader, 'fetch', request, timeout)));
        if (!reply) await until(() => view.epoch !== epoch, leads() ? sessionMs : retryMs);
        else if (view.epoch === epoch) {
          mark = Math.max(mark, Math.min(reply.mark, reply.keep + reply.entries.length));
          if (reply.keep < log.length || reply.entries.length > 0) write(reply.keep, reply.entries);
        }
      }
    }
    void follow();
    for (;;) {
      void attempt(host.call('k1', 'heartbeat', { boot }, timeout)).then(adopt);
      await host.clock.sleep(heartbeatMs);
      if (!leads()) continue;
      const inSync = view.isr.filter((id) => id === host.id || now() - (caughtUp.get(id) ?? 0) < lagMs);
      if (inSync.length < view.isr.length) void propose(inSync);
    }
  };

function client(host: Host<Wire>) {
  const name = `${host.id}.${host.random.below(2 ** 30, 'name').toString(36)}`;
  let leader: string | null | undefined;
  let count = 0;
  async function askLeader<T>(call: (to: string) => Promise<T | null>) {
    const deadline = host.clock.elapsed() + 10_000;
    while (host.clock.elapsed() < deadline) {
      leader ??= (await attempt(host.call('k1', 'describe', null, timeout)))?.leader;
      const reply = leader ? await attempt(call(leader)) : null;
      if (reply !== null && reply !== undefined) return reply;
      leader = null;
      await host.clock.sleep(retryMs);
    }
    throw new TimedOut('no leader has answered');
  }
  return {
    partitions: () => ['p0'],
    send(_partition: string, event: number) {
      const request = { id: `${name}.${++count}`, event };
      return askLeader((to) => host.call(to, 'produce', request, timeout));
    },
    async read(partition: string, offset: number) {
      const events = await askLeader((to) => host.call(to, 'read', { offset }, timeout));
      return events.map((event, index) => [partition, offset + index, event] as const);
    },
  };
}

export const protocol: Protocol = {
  name: 'partitions',
  about: 'A replicated partition with leader epochs, in-sync replicas and a high-water mark.',
  guarantee: 'An acknowledged event stays at its offset, and is stored once.',
  // The controller has no replicas, and the ISR may shrink to a single broker.
  assumes: { allServers: true },
  options,
  roles: {
    broker: { prefix: 'b', count: 3, program: broker },
    controller: { prefix: 'k', count: 1, countMax: 1, program: () => controller },
  },
  clients: eventLogContract.clients(client),
};
