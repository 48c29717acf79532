/** Leases that a majority of lock servers grants and renews, and a resource that checks their fencing tokens. */
import type { OptionsOf, OptionTable, Protocol } from 'skerry';
import { type Lease, lockContract } from 'skerry/contracts';
import { type Host, Refused, TimedOut } from 'skerry/host';
import { isPlanted } from '../bug-switch.ts';
import { attempt, bugOption, conditions, openLog } from './common.ts';

type Claim = { key: string; owner: string };
type Fenced = Claim & { token: number };
type Write = Fenced & { id: string; value: number };
type Wire = {
  /** Resolves with the highest token so far, or with null if the key is taken. */
  reserve(request: Claim): number | null;
  /** Confirms or renews a lease. A server that has missed the reservation adopts the lease if the key is free. */
  extend(request: Fenced): boolean;
  release(request: Claim): boolean;
  write(request: Write): boolean;
};

const [leaseMs, renewMs, callMs, acquireMs, holdMs] = [10_000, 2000, 1000, 5000, 30_000];
/** A client relies on only a part of its lease, which allows for clocks that drift by 20%. */
const reliedMs = 0.6 * leaseMs;
const options = {
  bug: bugOption('restart-forgets-renewals', 'adoption-not-logged', 'fence-not-recovered'),
} as const satisfies OptionTable;
type Options = OptionsOf<typeof options>;

/** The state of a key: who has it and since when, and the highest token with its owner. */
type Row = { key: string; holder: string | null; since: number; token: number; tokenOwner: string | null };

const lockServer =
  ({ bug }: Options) =>
  async (host: Host<Wire>) => {
    const wal = await openLog<Row>(host);
    const now = () => host.clock.elapsed();
    const rows = new Map(wal.records.map((row) => [row.key, row]));
    const ends = new Map<string, number>();
    const released = new Set<string>();
    for (const { key, since } of rows.values()) {
      // Renewals are not logged, so a lease that looks expired after a restart may still be in use.
      const isDropped = isPlanted(bug, 'restart-forgets-renewals') && host.clock.now() > since + leaseMs;
      ends.set(key, isDropped ? 0 : now() + leaseMs);
    }
    const rowOf = (key: string) =>
      rows.get(key) ?? { key, holder: null, since: 0, token: 0, tokenOwner: null };
    function isAvailable({ key, owner }: Claim) {
      const { holder } = rowOf(key);
      return !released.has(owner) && (holder === null || holder === owner || now() >= ends.get(key)!);
    }
    function store(row: Row, isLogged = true) {
      rows.set(row.key, row);
      if (isLogged) wal.append(row);
    }

    host.on('reserve', async ({ key, owner }) => {
      if (!isAvailable({ key, owner })) return null;
      const row = rowOf(key);
      if (row.holder !== owner) store({ ...row, holder: owner, since: host.clock.now() });
      ends.set(key, now() + leaseMs);
      await wal.flush();
      return row.token;
    });
    host.on('extend', async ({ key, owner, token }) => {
      const row = rowOf(key);
      if (!isAvailable({ key, owner }) || (token <= row.token && row.tokenOwner !== owner)) return false;
      if (row.holder !== owner || row.tokenOwner !== owner) {
        // A server that adopts a lease without a reservation treats that as a renewal, and keeps it only in memory.
        const isSkipped = isPlanted(bug, 'adoption-not-logged') && row.holder !== owner;
        store({ key, holder: owner, since: host.clock.now(), token, tokenOwner: owner }, !isSkipped);
      }
      ends.set(key, now() + leaseMs);
      await wal.flush();
      return true;
    });
    host.on('release', ({ key, owner }) => {
      released.add(owner);
      if (rowOf(key).holder !== owner) return false;
      store({ ...rowOf(key), holder: null });
      return true;
    });
  };

const resource =
  ({ bug }: Options) =>
  async (host: Host<Wire>) => {
    const wal = await openLog<Write>(host);
    const ids = new Set(wal.records.map(({ id }) => id));
    const fences = new Map<string, number>();
    const report = ({ key, owner, token }: Write) =>
      host.report(lockContract, { type: 'accepted', key, owner, token });
    for (const write of new Map(wal.records.map((record) => [record.key, record])).values()) {
      // The resource recovers its data but not its fences, so the first write after a restart may be a stale one.
      if (!isPlanted(bug, 'fence-not-recovered')) fences.set(write.key, write.token);
      report(write);
    }

    host.on('write', async (write) => {
      if (ids.has(write.id)) return wal.flush().then(() => true);
      if (write.token < (fences.get(write.key) ?? 0)) return wal.flush().then(() => false);
      ids.add(write.id);
      fences.set(write.key, write.token);
      wal.append(write);
      await wal.flush();
      report(write);
      return true;
    });
  };

function client(host: Host<Wire>, all: readonly string[]) {
  const servers = all.filter((id) => id.startsWith('n'));
  const majority = Math.floor(servers.length / 2) + 1;
  const name = `${host.id}.${host.random.below(2 ** 30, 'name').toString(36)}`;
  const now = () => host.clock.elapsed();
  const { notify, until } = conditions(host);
  const held = new Map<Lease, number>();
  const timeout = { timeoutMs: callMs };
  let count = 0;

  /** Resolves with the positive replies of a majority, or with undefined. */
  async function quorum<T>(ask: (server: string) => Promise<T | null | false>) {
    const replies: T[] = [];
    let failures = 0;
    for (const server of servers) {
      void attempt(ask(server)).then((reply) => {
        if (reply === undefined || reply === null || reply === false) failures++;
        else replies.push(reply);
        notify();
      });
    }
    await until(() => replies.length >= majority || failures > servers.length - majority, callMs);
    return replies.length >= majority ? replies : undefined;
  }
  /** Resolves with the time until which the client may rely on the lease, or with 0. */
  async function extend(request: Fenced) {
    const start = now();
    return (await quorum((server) => host.call(server, 'extend', request, timeout))) ? start + reliedMs : 0;
  }
  async function renew(lease: Lease) {
    if (lease.remaining() === 0) return false;
    const end = await extend({ key: lease.key, owner: lease.owner, token: lease.token! });
    if (lease.remaining() === 0) return false;
    held.set(lease, Math.max(end, held.get(lease)!));
    return true;
  }
  /** Renews a lease in the background, but not forever, in case the application never releases it. */
  async function keepAlive(lease: Lease) {
    const deadline = now() + holdMs;
    do await host.clock.sleep(renewMs);
    while (now() < deadline && (await renew(lease)));
  }
  async function releaseAt(server: string, claim: Claim) {
    for (let tries = 0; tries < 3; tries++) {
      const reply = await attempt(host.call(server, 'release', claim, timeout));
      if (reply !== undefined) return reply;
    }
    return false;
  }
  const giveUp = async (claim: Claim) => (await quorum((server) => releaseAt(server, claim))) !== undefined;

  async function acquire(key: string) {
    const deadline = now() + acquireMs;
    while (now() < deadline) {
      const claim = { key, owner: `${name}.${++count}` };
      const tokens = await quorum((server) => host.call(server, 'reserve', claim, timeout));
      const token = Math.max(0, ...(tokens ?? [])) + 1;
      const end = tokens ? await extend({ ...claim, token }) : 0;
      if (now() < end) {
        const lease: Lease = {
          ...claim,
          token,
          remaining: () => Math.max(0, (held.get(lease) ?? 0) - now()),
        };
        held.set(lease, end);
        void keepAlive(lease);
        return lease;
      }
      void giveUp(claim);
      await host.clock.sleep(100 + host.random.below(400, 'backoff'));
    }
    throw new TimedOut('the lock is taken, or no majority has answered');
  }
  function release(lease: Lease) {
    held.delete(lease);
    return giveUp({ key: lease.key, owner: lease.owner });
  }
  async function write(lease: Lease, value: number) {
    const request = {
      id: `${name}.${++count}`,
      key: lease.key,
      owner: lease.owner,
      token: lease.token!,
      value,
    };
    const deadline = now() + holdMs;
    do {
      const isAccepted = await attempt(host.call('r1', 'write', request, timeout));
      if (isAccepted) return;
      if (isAccepted === false) throw new Refused('the token is stale');
      await host.clock.sleep(200);
    } while (lease.remaining() > 0 && now() < deadline);
    throw new TimedOut('the resource has not answered');
  }
  const stillHeld = () => [...held.keys()].filter((lease) => lease.remaining() > 0);
  return { locks: { acquire, release, renew, held: stillHeld }, resource: { write } };
}

export const protocol: Protocol = {
  name: 'quorum-locks',
  about: 'Renewable leases from a majority of servers, with fencing tokens.',
  guarantee: 'One client at a time holds a lock, and the resource refuses those that have lost it.',
  options,
  roles: {
    lock: { prefix: 'n', count: 3, program: lockServer },
    resource: { prefix: 'r', count: 1, countMax: 1, program: resource },
  },
  clients: lockContract.clients(client),
};
