/** Two-phase commit with presumed abort, cooperative termination, and garbage collection below a horizon. */
import type { OptionsOf, OptionTable, Protocol } from 'skerry';
import { commitContract } from 'skerry/contracts';
import { type Host, Refused, TimedOut } from 'skerry/host';
import { isPlanted } from '../bug-switch.ts';
import { attempt, bugOption, openLog } from './common.ts';

type Decision = 'commit' | 'abort';
type Change = { account: string; amount: number };
type Prepare = { id: number; members: string[]; changes: Change[] };
type Wire = {
  begin(request: null): number;
  /** Resolves with null if the coordinator no longer knows the transaction. */
  run(request: { id: number; changes: Change[] }): Decision | null;
  prepare(request: Prepare): boolean;
  decide(request: { id: number; decision: Decision }): null;
  /** Asks the coordinator or another participant for the decision, which is null while it is open. */
  inquire(request: { id: number }): Decision | null;
  /** All transactions below the horizon have aborted, or have committed everywhere. */
  collect(request: { horizon: number }): null;
  balance(request: { account: string }): number;
};

const [callMs, retryMs, doubtMs, voteMs, idleMs, collectMs] = [1000, 500, 2000, 10_000, 5000, 5000];
const timeout = { timeoutMs: callMs };
const accounts = Array.from({ length: 12 }, (_, index) => `a${index}`);
const openingBalance = 1000;
const options = {
  bug: bugOption('refusal-not-logged', 'horizon-skips-recovered', 'repeat-acked-early'),
} as const satisfies OptionTable;
type Options = OptionsOf<typeof options>;

const participantsOf = (servers: readonly string[]) => servers.filter((id) => id.startsWith('p'));
function homeOf(servers: readonly string[], account: string) {
  const participants = participantsOf(servers);
  return participants[accounts.indexOf(account) % participants.length]!;
}
const reportDecision = (host: Host<Wire>, id: number, decision: Decision) =>
  host.report(commitContract, { type: 'decided', transaction: `t${id}`, decision });

const coordinator =
  ({ bug }: Options) =>
  async (host: Host<Wire>) => {
    const wal = await openLog<{ boot: true } | { commit: number; members: string[] } | { end: number }>(host);
    const active = new Map<number, Promise<Decision> | null>();
    const committed = new Map<number, string[]>();
    for (const record of wal.records) {
      if ('commit' in record) committed.set(record.commit, record.members);
      if ('end' in record) committed.delete(record.end);
    }
    const firstId = wal.records.filter((record) => 'boot' in record).length * 1_000_000 + 1;
    let nextId = firstId;
    wal.append({ boot: true });
    await wal.flush();

    async function ask<T>(call: () => Promise<T>, withinMs: number) {
      const deadline = host.clock.elapsed() + withinMs;
      while (host.clock.elapsed() < deadline) {
        const reply = await attempt(call());
        if (reply !== undefined) return reply;
        await host.clock.sleep(retryMs);
      }
      return undefined;
    }
    async function finish(id: number, members: string[]) {
      reportDecision(host, id, 'commit');
      const tell = (member: string) => host.call(member, 'decide', { id, decision: 'commit' }, timeout);
      await Promise.all(members.map((member) => ask(() => tell(member), Infinity)));
      wal.append({ end: id });
      committed.delete(id);
    }
    async function run(id: number, changes: Change[]): Promise<Decision> {
      const members = [...new Set(changes.map(({ account }) => homeOf(host.peers, account)))];
      host.report(commitContract, { type: 'begun', transaction: `t${id}`, participants: members });
      const prepare = (member: string) => host.call(member, 'prepare', { id, members, changes }, timeout);
      const votes = await Promise.all(members.map((member) => ask(() => prepare(member), voteMs)));
      if (!votes.every(Boolean)) {
        active.delete(id);
        reportDecision(host, id, 'abort');
        for (const member of members) host.send(member, 'decide', { id, decision: 'abort' });
        return 'abort';
      }
      wal.append({ commit: id, members });
      await wal.flush();
      committed.set(id, members);
      active.delete(id);
      void finish(id, members);
      return 'commit';
    }

    host.on('begin', () => {
      const id = nextId++;
      active.set(id, null);
      host.clock.after(idleMs, () => {
        if (active.get(id) === null) active.delete(id);
      });
      return id;
    });
    host.on('run', ({ id, changes }) => {
      if (active.get(id) === null) active.set(id, run(id, changes));
      return active.get(id) ?? null;
    });
    host.on('inquire', ({ id }) => {
      if (committed.has(id)) return 'commit';
      return active.has(id) ? null : 'abort';
    });
    for (const [id, members] of committed) void finish(id, members);
    for (;;) {
      await host.clock.sleep(collectMs);
      // The horizon passes commits from before a restart, although a participant may still be in doubt about them.
      const unfinished = [...committed.keys()].filter(
        (id) => !isPlanted(bug, 'horizon-skips-recovered') || id >= firstId,
      );
      const horizon = Math.min(nextId, ...active.keys(), ...unfinished);
      for (const member of participantsOf(host.peers)) host.send(member, 'collect', { horizon });
    }
  };

const participant =
  ({ bug }: Options) =>
  async (host: Host<Wire>) => {
    type Entry = Prepare | { id: number; decision: Decision } | { horizon: number };
    const wal = await openLog<Entry>(host);
    const gains = new Map<string, number>();
    const prepared = new Map<number, Prepare>();
    const outcomes = new Map<number, Decision>();
    let horizon = 0;
    function apply(entry: Entry) {
      if ('horizon' in entry) {
        horizon = entry.horizon;
        for (const id of outcomes.keys()) if (id < horizon) outcomes.delete(id);
      } else if ('decision' in entry) {
        const changes = entry.decision === 'commit' ? prepared.get(entry.id)!.changes : [];
        for (const { account, amount } of changes) gains.set(account, (gains.get(account) ?? 0) + amount);
        prepared.delete(entry.id);
        outcomes.set(entry.id, entry.decision);
      } else prepared.set(entry.id, entry);
    }
    function report(entry: Entry) {
      if ('decision' in entry) reportDecision(host, entry.id, entry.decision);
      if ('changes' in entry)
        host.report(commitContract, { type: 'voted', transaction: `t${entry.id}`, vote: 'yes' });
    }
    function record(entry: Entry) {
      apply(entry);
      wal.append(entry);
      void wal.flush().then(() => report(entry));
    }
    const durably = <T>(reply: T) => wal.flush().then(() => reply);
    const isNew = (id: number) => id >= horizon && !prepared.has(id) && !outcomes.has(id);
    const isLocked = (account: string) =>
      [...prepared.values()].some(({ changes }) => changes.some((change) => change.account === account));

    /** Asks the coordinator for the decision, and the other participants if it does not answer. */
    async function terminate({ id, members }: Prepare) {
      await host.clock.sleep(doubtMs);
      while (prepared.has(id)) {
        let decision = await attempt(host.call('k1', 'inquire', { id }, timeout));
        const others = decision === undefined ? members.filter((member) => member !== host.id) : [];
        for (const other of others) decision ??= await attempt(host.call(other, 'inquire', { id }, timeout));
        if (decision && prepared.has(id)) record({ id, decision });
        else await host.clock.sleep(doubtMs);
      }
    }

    for (const entry of wal.records) {
      apply(entry);
      report(entry);
    }
    for (const entry of prepared.values()) void terminate(entry);
    host.report(commitContract, () => ({
      type: 'gained',
      amount: [...gains.values()].reduce((sum, gain) => sum + gain, 0),
    }));

    host.on('prepare', async ({ id, members, changes }) => {
      const local = changes.filter(({ account }) => homeOf(host.peers, account) === host.id);
      if (isNew(id) && local.some(({ account }) => isLocked(account))) {
        record({ id, decision: 'abort' });
        await wal.flush();
        host.report(commitContract, { type: 'voted', transaction: `t${id}`, vote: 'no' });
      } else if (isNew(id)) {
        record({ id, members, changes: local });
        void terminate(prepared.get(id)!);
      }
      return durably(prepared.has(id) || outcomes.get(id) === 'commit');
    });
    host.on('decide', ({ id, decision }) => {
      // A repeated decision is acknowledged at once, although the record of the first may not be durable yet.
      if (isPlanted(bug, 'repeat-acked-early') && outcomes.has(id)) return null;
      if (prepared.has(id) || (decision === 'abort' && isNew(id))) record({ id, decision });
      return durably(null);
    });
    host.on('inquire', ({ id }) => {
      // A participant that has not voted promises to vote no, but a restart makes it forget that promise.
      if (isNew(id) && isPlanted(bug, 'refusal-not-logged')) outcomes.set(id, 'abort');
      if (isNew(id)) record({ id, decision: 'abort' });
      return durably<Decision | null>(prepared.has(id) ? null : (outcomes.get(id) ?? 'abort'));
    });
    host.on('collect', (request) => {
      if (request.horizon > horizon) record(request);
      return null;
    });
    host.on('balance', ({ account }) => {
      if (isLocked(account)) throw new Refused('the account is locked');
      return openingBalance + (gains.get(account) ?? 0);
    });
  };

const client = (host: Host<Wire>, servers: readonly string[]) => ({
  accounts,
  openingBalance,
  balance: (account: string) => host.call(homeOf(servers, account), 'balance', { account }, timeout),
  async transfer(from: string, to: string, amount: number) {
    const id = await attempt(host.call('k1', 'begin', null, timeout));
    if (id === undefined) throw new Refused('no transaction has begun');
    const changes = [
      { account: from, amount: -amount },
      { account: to, amount },
    ];
    const decision = await attempt(host.call('k1', 'run', { id, changes }, { timeoutMs: 5000 }));
    if (decision === 'abort') throw new Refused('the transaction has aborted');
    if (decision !== 'commit') throw new TimedOut('the outcome is unknown');
  },
});

export const protocol: Protocol = {
  name: 'presumed-abort',
  about: 'Two-phase commit with presumed abort, cooperative termination and garbage collection.',
  guarantee: 'A transfer takes effect on both accounts or on neither.',
  options,
  roles: {
    coordinator: { prefix: 'k', count: 1, countMax: 1, program: coordinator },
    participant: { prefix: 'p', count: 3, program: participant },
  },
  clients: commitContract.clients(client),
};
