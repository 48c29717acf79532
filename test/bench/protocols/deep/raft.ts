/** Raft with pre-vote, check-quorum, ReadIndex, snapshots and single-server changes. The timeouts are those of etcd. */
import type { OptionsOf, OptionTable, Protocol } from 'skerry';
import { logContract } from 'skerry/contracts';
import { type Host, type HostId, TimedOut } from 'skerry/host';
import { isPlanted } from '../bug-switch.ts';
import { attempt, bugOption, conditions, openLog } from './common.ts';

type Value = string | number | null;
type Write = { op: 'put' | 'cas'; id: string; key: string; value: Value; from: Value };
type Entry = { term: number; command: Write | { op: 'noop' } | { op: 'config'; voters: string[] } };
type Config = { index: number; term: number; voters: string[] };
type Snapshot = {
  index: number;
  term: number;
  config: Config;
  data: Record<string, Value>;
  done: Record<string, boolean>;
};
type Saved =
  | { term: number; votedFor: string | null }
  | { from: number; entries: Entry[] }
  | { snapshot: Snapshot; keep: boolean };
type Answer = { ok: true; value: Value | boolean } | { ok: false; leader: string | null };
type Wire = {
  vote(request: { term: number; pre: boolean; lastIndex: number; lastTerm: number }): {
    term: number;
    granted: boolean;
  };
  append(request: { term: number; prev: number; prevTerm: number; entries: Entry[]; commit: number }): {
    term: number;
    ok: boolean;
    index: number;
  };
  install(request: { term: number; snapshot: Snapshot }): { term: number; ok: boolean; index: number };
  heartbeat(request: { term: number; commit: number }): { term: number };
  write(request: Write): Answer;
  read(request: { key: string }): Answer;
  change(request: { server: string; add: boolean }): Answer;
};

const heartbeatMs = 100;
const electionMs = 1000;
const options = {
  bug: bugOption('old-term-commit', 'read-before-noop', 'change-before-noop', 'stale-snapshot'),
  snapshotEvery: {
    type: 'integer',
    default: 10000,
    min: 2,
    max: 100000,
    about: 'Entries between two snapshots.',
  },
  batch: { type: 'integer', default: 64, min: 1, max: 1024, about: 'Entries in one append.' },
} as const satisfies OptionTable;

const server =
  ({ bug, snapshotEvery, batch }: OptionsOf<typeof options>) =>
  async (host: Host<Wire>) => {
    const wal = await openLog<Saved>(host);
    const { notify, until } = conditions(host);
    const now = () => host.clock.elapsed();
    let term = 0;
    let votedFor: string | null = null;
    let snapshot: Snapshot = {
      index: 0,
      term: 0,
      config: { index: 0, term: 0, voters: [...host.peers] },
      data: {},
      done: {},
    };
    let entries: Entry[] = [];
    let config = snapshot.config;
    const lastIndex = () => snapshot.index + entries.length;
    const entryAt = (index: number) => entries[index - snapshot.index - 1];
    const termAt = (index: number) => (index === snapshot.index ? snapshot.term : entryAt(index)?.term);
    function configAt(last: number): Config {
      for (let index = last; index > snapshot.index; index--) {
        const { term, command } = entryAt(index)!;
        if (command.op === 'config') return { index, term, voters: command.voters };
      }
      return snapshot.config;
    }
    function redo(record: Saved) {
      if ('votedFor' in record) {
        ({ term, votedFor } = record);
        return;
      }
      if ('snapshot' in record) {
        entries = record.keep ? entries.slice(record.snapshot.index - snapshot.index) : [];
        snapshot = record.snapshot;
      } else {
        entries.length = record.from - snapshot.index - 1;
        entries.push(...record.entries);
        if (record.from > config.index && !record.entries.some(({ command }) => command.op === 'config'))
          return;
      }
      config = configAt(lastIndex());
    }
    const save = (record: Saved) => {
      redo(record);
      return wal.append(record);
    };
    wal.records.forEach(redo);

    let role: 'follower' | 'candidate' | 'leader' = 'follower';
    let leader: string | null = null;
    let heardAt = -Infinity;
    let commitIndex = snapshot.index;
    let data = { ...snapshot.data };
    let done = { ...snapshot.done };
    let match = new Map<string, number>();
    let ackedAt = new Map<string, number>();
    let timer: { cancel(): void } | undefined;
    const isQuorum = (has: (id: string) => boolean) =>
      config.voters.filter(has).length > config.voters.length / 2;
    const others = () => config.voters.filter((id) => id !== host.id);
    const leads = (inTerm: number) => role === 'leader' && term === inTerm;

    host.expose(() => ({
      role,
      term,
      leader,
      commitIndex,
      lastIndex: lastIndex(),
      voters: config.voters.join(),
    }));
    host.report(logContract, () => ({
      type: 'state',
      term,
      votedFor,
      isLeader: role === 'leader',
      commitIndex,
      entries,
      snapshot: { index: snapshot.index, term: snapshot.term },
    }));
    host.report(logContract, () => ({ type: 'members', ...config }));

    function resetTimer() {
      timer?.cancel();
      timer = host.clock.after(electionMs + host.random.below(electionMs, 'election timeout'), campaign);
    }
    function stepDown() {
      role = 'follower';
      leader = null;
      notify();
    }
    function observe(seen: number) {
      if (seen <= term) return;
      save({ term: seen, votedFor: null });
      stepDown();
    }
    function follow(seen: number, from: string) {
      observe(seen);
      if (seen < term) return false;
      role = 'follower';
      leader = from;
      heardAt = now();
      resetTimer();
      return true;
    }
    function commitTo(index: number) {
      while (commitIndex < index) {
        const { command } = entryAt(++commitIndex)!;
        if ((command.op === 'put' || command.op === 'cas') && !(command.id in done)) {
          done[command.id] = command.op === 'put' || (data[command.key] ?? null) === command.from;
          if (done[command.id]) data[command.key] = command.value;
        }
        host.report(logContract, { type: 'applied', index: commitIndex, value: command });
      }
      if (commitIndex - snapshot.index >= snapshotEvery) {
        save({
          snapshot: {
            index: commitIndex,
            term: termAt(commitIndex)!,
            config: configAt(commitIndex),
            data: { ...data },
            done: { ...done },
          },
          keep: true,
        });
      }
      notify();
    }

    async function poll(pre: boolean) {
      const mine = term;
      const granted = new Set([host.id]);
      const request = {
        term: pre ? term + 1 : term,
        pre,
        lastIndex: lastIndex(),
        lastTerm: termAt(lastIndex())!,
      };
      for (const id of others()) {
        void attempt(host.call(id, 'vote', request, { timeoutMs: electionMs })).then((reply) => {
          if (reply?.granted) granted.add(id);
          else if (reply) observe(reply.term);
          notify();
        });
      }
      const isOver = () => term !== mine || role !== 'candidate';
      return (await until(() => isOver() || isQuorum((id) => granted.has(id)), electionMs)) && !isOver();
    }
    async function campaign() {
      resetTimer();
      if (role === 'leader' || (!config.voters.includes(host.id) && config.index <= commitIndex)) return;
      role = 'candidate';
      leader = null;
      const before = term;
      if (!(await poll(true)) || term !== before || role !== 'candidate') return;
      save({ term: term + 1, votedFor: host.id });
      resetTimer();
      await wal.flush();
      if (term !== before + 1 || role !== 'candidate') return;
      host.report(logContract, { type: 'voted', term, candidate: host.id });
      if ((await poll(false)) && term === before + 1 && role === 'candidate') void lead();
    }
    async function lead() {
      const mine = term;
      role = 'leader';
      leader = host.id;
      match = new Map();
      ackedAt = new Map();
      host.log('leader elected', { term });
      propose({ op: 'noop' });
      for (const since = now(); leads(mine); await host.clock.sleep(heartbeatMs)) {
        if (!isQuorum((id) => id === host.id || now() - (ackedAt.get(id) ?? since) < 2 * electionMs))
          return stepDown();
        beat();
      }
    }
    function beat() {
      const mine = term;
      const acks = new Set([host.id]);
      for (const id of others()) {
        const commit = Math.min(commitIndex, match.get(id) ?? 0);
        void attempt(host.call(id, 'heartbeat', { term, commit }, { timeoutMs: electionMs })).then(
          (reply) => {
            if (reply) observe(reply.term);
            if (!reply || !leads(mine)) return;
            acks.add(id);
            ackedAt.set(id, now());
            notify();
          },
        );
      }
      return acks;
    }
    function propose(command: Entry['command']) {
      const [mine, index] = [term, lastIndex() + 1];
      save({ from: index, entries: [{ term, command }] });
      void wal.flush().then(() => leads(mine) && matched(host.id, index));
      for (const id of others()) if (!match.has(id)) void replicate(id, index);
      notify();
    }
    function matched(id: string, index: number) {
      match.set(id, Math.max(index, match.get(id) ?? 0));
      const sorted = config.voters.map((voter) => match.get(voter) ?? 0).sort((a, b) => b - a);
      const stored = sorted[Math.floor(sorted.length / 2)]!;
      if (stored > commitIndex && (termAt(stored) === term || isPlanted(bug, 'old-term-commit')))
        commitTo(stored);
      if (!config.voters.includes(host.id) && config.index <= commitIndex) stepDown();
    }
    async function replicate(id: string, next: number) {
      const mine = term;
      match.set(id, 0);
      while (leads(mine)) {
        if (!config.voters.includes(id)) return void match.delete(id);
        if (next > lastIndex()) {
          await until(() => !leads(mine) || next <= lastIndex(), electionMs);
          continue;
        }
        const start = next - snapshot.index - 1;
        const reply = await attempt(
          start < 0
            ? host.call(id, 'install', { term, snapshot }, { timeoutMs: electionMs })
            : host.call(
                id,
                'append',
                {
                  term,
                  prev: next - 1,
                  prevTerm: termAt(next - 1)!,
                  entries: entries.slice(start, start + batch),
                  commit: commitIndex,
                },
                { timeoutMs: electionMs },
              ),
        );
        if (!reply) {
          await host.clock.sleep(heartbeatMs);
          continue;
        }
        observe(reply.term);
        if (!leads(mine)) return;
        next = reply.index + 1;
        if (reply.ok) matched(id, reply.index);
      }
    }

    host.on('vote', async (request, from) => {
      const hasLeader = role === 'leader' || now() - heardAt < electionMs;
      const lastTerm = termAt(lastIndex())!;
      const isCurrent =
        request.lastTerm > lastTerm || (request.lastTerm === lastTerm && request.lastIndex >= lastIndex());
      if (request.pre) return { term, granted: !hasLeader && isCurrent && request.term > term };
      observe(request.term);
      const granted = request.term === term && isCurrent && (votedFor ?? from) === from;
      if (granted) {
        save({ term, votedFor: from });
        resetTimer();
      }
      await wal.flush();
      if (granted) host.report(logContract, { type: 'voted', term: request.term, candidate: from });
      return { term, granted };
    });
    host.on('heartbeat', (request, from) => {
      if (follow(request.term, from)) commitTo(Math.min(request.commit, lastIndex()));
      return { term };
    });
    host.on('append', async ({ term: seen, prev, prevTerm, entries: sent, commit }, from) => {
      if (!follow(seen, from)) return { term, ok: false, index: 0 };
      if (prev >= snapshot.index && termAt(prev) !== prevTerm) {
        let index = Math.min(prev - 1, lastIndex());
        while (index > commitIndex && termAt(index) === termAt(prev)) index--;
        return { term, ok: false, index };
      }
      const first = sent.findIndex(
        (entry, i) => prev + 1 + i > snapshot.index && termAt(prev + 1 + i) !== entry.term,
      );
      if (first >= 0) save({ from: prev + 1 + first, entries: sent.slice(first) });
      commitTo(Math.min(commit, prev + sent.length));
      await wal.flush();
      return { term, ok: true, index: prev + sent.length };
    });
    host.on('install', async ({ term: seen, snapshot: sent }, from) => {
      if (!follow(seen, from)) return { term, ok: false, index: 0 };
      if (sent.index > commitIndex || isPlanted(bug, 'stale-snapshot')) {
        save({ snapshot: sent, keep: !isPlanted(bug, 'stale-snapshot') && termAt(sent.index) === sent.term });
        [commitIndex, data, done] = [sent.index, { ...sent.data }, { ...sent.done }];
        host.log('snapshot installed', { index: sent.index });
      }
      await wal.flush();
      return { term, ok: true, index: sent.index };
    });

    const redirect = () => ({ ok: false, leader }) as const;
    const isSettled = () => termAt(commitIndex) === term;
    host.on('write', async (command) => {
      const mine = term;
      if (!leads(mine)) return redirect();
      if (!(command.id in done)) propose(command);
      await until(() => command.id in done || !leads(mine), 5000);
      return command.id in done ? { ok: true, value: done[command.id]! } : redirect();
    });
    host.on('read', async ({ key }) => {
      const mine = term;
      if (!isPlanted(bug, 'read-before-noop') && !(await until(() => !leads(mine) || isSettled(), 5000)))
        return redirect();
      if (!leads(mine)) return redirect();
      const acks = beat();
      const isConfirmed = await until(() => !leads(mine) || isQuorum((id) => acks.has(id)), electionMs);
      return isConfirmed && leads(mine) ? { ok: true, value: data[key] ?? null } : redirect();
    });
    host.on('change', async ({ server, add }) => {
      const mine = term;
      if (
        !leads(mine) ||
        config.index > commitIndex ||
        (!isSettled() && !isPlanted(bug, 'change-before-noop'))
      )
        return redirect();
      const voters = config.voters
        .filter((id) => id !== server)
        .concat(add ? [server] : [])
        .sort();
      if (voters.length === 0) return redirect();
      propose({ op: 'config', voters });
      const index = lastIndex();
      await until(() => commitIndex >= index || !leads(mine), 5000);
      return term === mine && commitIndex >= index ? { ok: true, value: null } : redirect();
    });
    resetTimer();
  };

function client(host: Host<Wire>, servers: readonly HostId[]) {
  const any = () => servers[host.random.below(servers.length, 'server')]!;
  const name = `${host.id}.${host.random.below(2 ** 30, 'name').toString(36)}`;
  let target = any();
  let count = 0;
  async function ask(kind: 'write' | 'read' | 'change', request: object) {
    for (const end = host.clock.elapsed() + 7000; host.clock.elapsed() < end;) {
      const reply = await attempt(host.call(target, kind, request as never, { timeoutMs: 2000 }));
      if (reply?.ok) return reply.value;
      target = reply?.leader ?? any();
      await host.clock.sleep(25);
    }
    throw new TimedOut('no leader has answered');
  }
  const write = (op: Write['op'], key: string, value: Value, from: Value = null) =>
    ask('write', { op, id: `${name}.${++count}`, key, value, from });
  return {
    get: (key: string) => ask('read', { key }) as Promise<Value>,
    put: async (key: string, value: Value) => void (await write('put', key, value)),
    delete: async (key: string) => void (await write('put', key, null)),
    cas: (key: string, from: Value, to: Value) => write('cas', key, to, from) as Promise<boolean>,
    add: async (server: string) => void (await ask('change', { server, add: true })),
    remove: async (server: string) => void (await ask('change', { server, add: false })),
  };
}

export const protocol: Protocol = {
  name: 'own-raft',
  about: 'Raft with pre-vote, ReadIndex, snapshots and membership changes.',
  options,
  roles: { node: { prefix: 'n', count: 3, program: server } },
  clients: { ...logContract.clients(client), members: client },
};
