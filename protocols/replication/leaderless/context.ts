import { inBackground } from '../../building-blocks/background.ts';
import { type Host, type HostId, Refused, type ReplyOf, type RequestOf } from '../../host.ts';
import type { Resolution, State } from '../conflicts/resolution.ts';
import type { LeaderlessWire, PeerWire } from './messages.ts';
import type { LeaderlessOptions } from './options.ts';
import type { Placement } from './placement.ts';
import type { Rules } from './rules.ts';
import type { Table } from './table.ts';
import type { Statistics } from './view.ts';

/** What the parts of a server share. */
export interface ServerContext {
  readonly host: Host<LeaderlessWire>;
  readonly table: Table;
  readonly placement: Placement;
  readonly resolution: Resolution;
  readonly options: LeaderlessOptions;
  readonly rules: Rules;
  readonly statistics: Statistics;
  /**
   * Calls another server, with the option `callTimeout`.
   *
   * @throws Refused | TimedOut also if the other server knows a later membership, which this server has then adopted
   */
  call<K extends keyof PeerWire>(
    to: HostId,
    kind: K,
    ask: RequestOf<PeerWire, K>,
  ): Promise<ReplyOf<PeerWire, K>>;
  /** Sends a request without waiting for the reply. */
  send<K extends keyof PeerWire>(to: HostId, kind: K, ask: RequestOf<PeerWire, K>): void;
}

/**
 * Stores a state as a replica. Resolves once it is durable, with whether it contained anything new.
 *
 * @throws Refused this server is no replica of the key
 */
export async function storeHere(
  { host, placement, table }: ServerContext,
  key: string,
  state: State,
): Promise<boolean> {
  if (!placement.replicasOf(key).includes(host.id)) {
    throw new Refused(`${host.id} is not a replica of ${JSON.stringify(key)}`);
  }
  return table.store(key, state);
}

/** Repeats a task after random pauses, between half and one and a half times the mean. */
export function repeat(
  host: Host<LeaderlessWire>,
  meanMs: number,
  label: string,
  task: () => Promise<void>,
): void {
  const pauseMs = meanMs / 2 + host.random.below(Math.ceil(meanMs * 1000), label) / 1000;
  const run = async () => {
    await task();
    repeat(host, meanMs, label, task);
  };
  host.clock.after(pauseMs, () => inBackground(host.clock, run()));
}
