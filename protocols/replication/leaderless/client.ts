import { callAnyServer } from '../../building-blocks/calls.ts';
import {
  type OperationOptions,
  offeredLevel,
  type Version,
  type VersionedClient,
  type VersionedRead,
} from '../../building-blocks/consistency.ts';
import { clientKind, type Value } from '../../clients.ts';
import { type Host, type HostId, isTimedOut, Refused, type ReplyOf, type RequestOf } from '../../host.ts';
import { nothingSeen } from '../conflicts/context.ts';
import type { Context, Found, Resolution, Seen } from '../conflicts/resolution.ts';
import { offeredTo } from './consistency.ts';
import type { LeaderlessLevel } from './level.ts';
import type { LeaderlessWire } from './messages.ts';
import type { LeaderlessOptions } from './options.ts';
import { Placement } from './placement.ts';
import { nearestFirst } from './regions.ts';

/**
 * A client for a map in which a key can have several concurrent values, called siblings. See `KvClient` for the errors that
 * methods can reject with.
 */
export interface SiblingsClient {
  /** Returns several values if concurrent writes have not been overwritten yet. */
  get(key: string, options?: VersionedRead): Promise<Found>;
  /** Writes a value that replaces all the values returned by the `get` call that provided `context`. */
  put(key: string, value: Value, context: Context, options?: OperationOptions): Promise<Version>;
  delete(key: string, context: Context, options?: OperationOptions): Promise<Version>;
}

/**
 * The client kind for stores that keep a key's concurrent values. Use it with `sim.use` or in a workload to get a
 * `SiblingsClient`.
 */
export const siblingsClients = clientKind<SiblingsClient>('siblings');

/**
 * A client that knows the placement of keys and sends requests directly to their replicas (*Dynamo*, §6.4). Before
 * each write it obtains a stamp that identifies the write, so that it can be repeated, even by other coordinators,
 * without becoming two writes.
 */
export function siblingsClient(
  host: Host<LeaderlessWire>,
  servers: readonly HostId[],
  options: LeaderlessOptions,
  resolution: Resolution,
): SiblingsClient {
  // Spare servers are among them, so this may be wrong, and the members may change. But any server can coordinate an operation.
  const placement = new Placement(servers, options.replicas);
  let failed = false;
  const newDeadline = () => host.clock.elapsed() + options.requestTimeout;

  const request = <K extends 'get' | 'stamp' | 'write'>(
    kind: K,
    ask: RequestOf<LeaderlessWire, K> & { readonly key: string },
    deadlineMs: number,
  ): Promise<ReplyOf<LeaderlessWire, K>> => {
    const replicas = nearestFirst(host.id, placement.replicasOf(ask.key), options.regions);
    const others = failed ? placement.fallbacksOf(ask.key) : [];
    const { attemptTimeout } = options;
    const timeouts = { attemptTimeout, requestTimeout: deadlineMs - host.clock.elapsed() };
    return callAnyServer(host, [...replicas.ordered, ...others], kind, ask, timeouts, replicas.near).catch(
      (error: unknown) => {
        failed = true;
        // Only a write can have had an effect.
        throw kind !== 'write' && isTimedOut(error) ? new Refused(error.message) : error;
      },
    );
  };

  const askOf = (key: string, overrides: OperationOptions = {}) => {
    const consistency = offeredLevel<LeaderlessLevel>(offeredTo(options), overrides.consistency);
    return { key, ...(consistency !== undefined && { consistency }) };
  };

  const put: SiblingsClient['put'] = async (key, value, context, overrides) => {
    const ask = askOf(key, overrides);
    const deadlineMs = newDeadline();
    const stamp = await request('stamp', ask, deadlineMs);
    const state = resolution.written(stamp, value, context);
    await request('write', { ...ask, state }, deadlineMs);
    return versionOf(resolution.found(state));
  };

  return {
    async get(key, { atLeast, ...overrides } = {}) {
      // The version of a key without any writes is empty.
      const isNeeded = atLeast !== undefined && Object.keys(atLeast).length > 0;
      const ask = { ...askOf(key, overrides), ...(isNeeded && { atLeast: atLeast as Seen }) };
      return request('get', ask, newDeadline());
    },
    put,
    delete: (key, context, overrides) => put(key, null, context, overrides),
  };
}

const versionOf = ({ stamp, context }: Found): Version => stamp ?? context;

/** Exposes a single value per key. With siblings, a write overwrites what this client has last read. */
export function valuesClient(siblings: SiblingsClient): VersionedClient {
  const seen = new Map<string, Context>();
  const contextOf = (key: string) => seen.get(key) ?? nothingSeen;
  const read: VersionedClient['read'] = async (key, options) => {
    const found = await siblings.get(key, options);
    const { values, context } = found;
    seen.set(key, context);
    if (values.length > 1) {
      throw new Refused(`${JSON.stringify(key)} has ${values.length} siblings: use the client for siblings`);
    }
    return { value: values[0] ?? null, version: versionOf(found) };
  };
  const write: VersionedClient['write'] = (key, value, options) =>
    siblings.put(key, value, contextOf(key), options);
  return {
    read,
    write,
    get: async (key, options) => (await read(key, options)).value,
    put: async (key, value, options) => void (await write(key, value, options)),
    delete: async (key, options) => void (await write(key, null, options)),
    cas: () =>
      Promise.reject(new Refused('compare-and-set requires consensus, which quorums do not provide')),
  };
}
