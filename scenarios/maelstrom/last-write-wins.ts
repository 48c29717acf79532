/**
 * The service `lww-kv`: replicas that answer by themselves, and now and then take over each other's newer values. So two `cas` from the
 * same value can both succeed, and a later write can lose against an earlier one.
 */
import type { Random } from '../../protocols/host.ts';
import type { Body } from './messages.ts';
import { applied, type Entries } from './store.ts';

export interface Replica {
  readonly entries: Entries;
  /** When each entry was written, on a Lamport clock. No two writes have the same stamp, so replicas end up with the same values. */
  readonly stamps: Readonly<Record<string, number>>;
  readonly clock: number;
}

/** Two, as Maelstrom starts. */
export const emptyReplicas: readonly Replica[] = [0, 1].map(() => ({ entries: {}, stamps: {}, clock: 0 }));

/** A random replica hears from another one, and then a random one performs the request. */
export function askReplicas(
  before: readonly Replica[],
  request: Body,
  random: Random,
): { readonly replicas: readonly Replica[]; readonly reply: Body } {
  const any = (label: string) => random.below(before.length, label);
  const [from, to, at] = [any('gossip from'), any('gossip to'), any('replica')];
  const replicas = before.with(to, merged(before[to]!, before[from]!));
  const replica = replicas[at]!;
  const { reply, entries = replica.entries } = applied(replica.entries, request);
  if (reply.type !== 'write_ok' && reply.type !== 'cas_ok') return { replicas, reply };
  const clock = replica.clock + 1;
  const stamps = { ...replica.stamps, [JSON.stringify(request.key)]: clock * replicas.length + at };
  return { replicas: replicas.with(at, { entries, stamps, clock }), reply };
}

function merged(replica: Replica, other: Replica): Replica {
  const newer = Object.keys(other.stamps).filter((key) => other.stamps[key]! > (replica.stamps[key] ?? -1));
  if (newer.length === 0) return replica;
  const taken = <Value>(values: Readonly<Record<string, Value>>) =>
    Object.fromEntries(newer.map((key) => [key, values[key]!]));
  return {
    entries: { ...replica.entries, ...taken(other.entries) },
    stamps: { ...replica.stamps, ...taken(other.stamps) },
    clock: Math.max(replica.clock, other.clock),
  };
}
