/**
 * `skerry/fast-check` has arbitraries that script parts of a scenario: `faultSchedule`, `topology` and `workload`. Pass them to `assertHolds`.
 *
 * @module skerry/fast-check
 */

import * as fc from 'fast-check';
import type { HostId } from '../../protocols/host.ts';
import { withSuggestion } from '../check/names/nearest.ts';
import { clientIds, type Invocation, numbered, type WrittenScenario } from '../engine/index.ts';
import {
  type DrawnKind,
  drawnKinds,
  type FaultLine,
  faultWithin,
  kindsDefault,
} from './arbitraries/faults.ts';
import { type DrawnInvocation, invocationsOf } from './arbitraries/operations.ts';
import { byTime, milliseconds, millisecondsIn } from './arbitraries/times.ts';
import type { ScriptLine, WorkloadValue } from './input.ts';
import { checkOptionNames } from './option-names.ts';

export type { DrawnKind, FaultLine } from './arbitraries/faults.ts';

/**
 * Either a list of machine ids or a number of machines. With a number, servers are named `n1`, `n2` and so on, and clients are
 * named `c1`, `c2` and so on.
 */
export type HostCount = number | readonly HostId[];

/** Options for `faultSchedule`. Durations are in virtual time and include a unit, as in `10s`. */
export interface FaultScheduleOptions {
  /** The servers that faults can affect. Default: 3. */
  readonly nodes?: HostCount;
  /** The clients that partitions and pauses can also affect. Default: none. */
  readonly clients?: HostCount;
  /** All faults start before this time. Default: `10s`. */
  readonly duration?: string;
  /** The kinds of fault to generate. Default: `partition`, `kill`, `pause`, `packet` and `clock`. */
  readonly kinds?: readonly DrawnKind[];
  /** The maximum number of faults. Default: 4. */
  readonly maxFaults?: number;
}

/**
 * Returns an arbitrary that generates a scenario's `faults`, sorted by start time. Every generated fault eventually ends.
 *
 * @example
 * import { assertHolds } from 'skerry';
 * import { faultSchedule } from 'skerry/fast-check';
 *
 * const faults = faultSchedule({ kinds: ['kill'], duration: '2s' });
 * await assertHolds({ protocol: 'raft', duration: '2s', faults });
 *
 * @throws TypeError if a fault kind or the duration is invalid.
 */
export function faultSchedule(options: FaultScheduleOptions = {}): fc.Arbitrary<FaultLine[]> {
  checkOptionNames('faultSchedule()', options, ['kinds', 'nodes', 'clients', 'duration', 'maxFaults']);
  const { nodes = 3, clients = 0, duration = '10s', kinds = kindsDefault, maxFaults = 4 } = options;
  if (typeof kinds === 'string') throw new TypeError(`kinds must be a list, as in kinds: ['${kinds}']`);
  for (const kind of kinds) {
    if (!drawnKinds.includes(kind)) {
      throw new TypeError(
        `faults of the kind ${withSuggestion(kind, drawnKinds)} cannot be generated; the supported kinds are ${drawnKinds.join(', ')}`,
      );
    }
  }
  if (kinds.length === 0 || maxFaults === 0) return fc.constant([]);
  const ground = { servers: hosts('n', nodes), clients: hosts('c', clients) };
  const fault = faultWithin(ground, kinds, millisecondsIn(duration));
  return evenly(fault, maxFaults).map((faults) => [...faults].sort(byTime));
}

/** Options for `topology`. */
export interface TopologyOptions {
  /** The number of servers, or a range to choose from. Default: 3 to 5. */
  readonly nodes?: number | { readonly min: number; readonly max: number };
  /** The clients to place in regions along with the servers. Default: none. */
  readonly clients?: HostCount;
  /** The maximum packet loss, as a percentage. Default: 5. */
  readonly lossMax?: number;
}

/** The `nodes` and the `network` of a scenario whose protocol has one role. */
export type Topology = { nodes: number; network: NonNullable<WrittenScenario['network']> };

/**
 * Returns an arbitrary that generates a cluster and its network, including latency, packet loss, slow links and regions. It
 * shrinks towards the fewest servers, a single region and low latency.
 *
 * @example
 * import { assertHolds } from 'skerry';
 * import { topology } from 'skerry/fast-check';
 *
 * await assertHolds(topology().map((cluster) => ({ protocol: 'raft', checks: ['linearizable'], ...cluster })));
 */
export function topology(options: TopologyOptions = {}): fc.Arbitrary<Topology> {
  checkOptionNames('topology()', options, ['nodes', 'clients', 'lossMax']);
  const { nodes = { min: 3, max: 5 }, clients = 0, lossMax = 5 } = options;
  const count = typeof nodes === 'number' ? fc.constant(nodes) : fc.integer(nodes);
  const clientMachines = hosts('c', clients);
  return fc.record({ nodes: count, ...networkParts(lossMax) }).map(({ nodes: size, ...parts }) => ({
    nodes: size,
    network: networkOf(parts, hosts('n', size), clientMachines),
  }));
}

interface NetworkParts {
  readonly latency: Latency;
  readonly loss: number;
  readonly links: readonly { readonly from: number; readonly to: number; readonly latency: string }[];
  readonly far: { readonly at: number; readonly latency: string } | undefined;
}
type Latency = NonNullable<NonNullable<WrittenScenario['network']>['latency']>;

const networkParts = (lossMax: number) => ({
  latency: fc.oneof<fc.Arbitrary<Latency>[]>(
    { withCrossShrink: true },
    milliseconds(1, 20),
    fc
      .integer({ min: 1, max: 10 })
      .map((ms) => ({ dist: 'lognormal' as const, median: `${ms}ms`, p99: `${ms * 10}ms` })),
  ),
  loss: fc.integer({ min: 0, max: lossMax }),
  links: fc.array(fc.record({ from: fc.nat(99), to: fc.nat(99), latency: milliseconds(20, 200) }), {
    maxLength: 2,
  }),
  far: fc.option(fc.record({ at: fc.nat(99), latency: milliseconds(20, 150) }), { nil: undefined }),
});

/** Maps random numbers to existing machines. */
function networkOf(
  { latency, loss, links, far }: NetworkParts,
  servers: readonly HostId[],
  clients: readonly HostId[],
): Topology['network'] {
  const size = servers.length;
  const slow = new Map<string, { from: HostId; to: HostId; latency: string }>();
  for (const { from, to, latency: linkLatency } of size < 2 ? [] : links) {
    const [left, right] = [servers[from % size]!, servers[(from + 1 + (to % (size - 1))) % size]!];
    slow.set(`${left} ${right}`, { from: left, to: right, latency: linkLatency });
  }
  const cut = far === undefined || size < 2 ? 0 : 1 + (far.at % (size - 1));
  return {
    latency,
    ...(loss > 0 && { loss: `${loss}%` }),
    ...(slow.size > 0 && { links: [...slow.values()] }),
    ...(cut > 0 && {
      regions: { near: [...servers.slice(cut), ...clients], far: servers.slice(0, cut) },
      between: [{ regions: ['near', 'far'], latency: far!.latency }],
    }),
  };
}

/** Options for `workload`. Durations are in virtual time and include a unit, as in `10s`. */
export interface WorkloadOptions {
  /** The number of clients. Default: 3. */
  readonly clients?: number;
  /** The number of keys. Default: 2. */
  readonly keys?: number;
  /** All operations start before this time. Default: `10s`. */
  readonly duration?: string;
  /** The maximum number of operations. Default: 20. */
  readonly maxOperations?: number;
  /** An arbitrary that generates custom operations to use instead of the workload's default ones. */
  readonly operations?: fc.Arbitrary<Invocation>;
}

/** The `workload` of a scenario as a script of operations. */
export interface ScriptedWorkload<Name extends string = string> extends WorkloadValue {
  readonly type: Name;
  readonly clients: number;
  readonly keys: number;
  readonly script: readonly ScriptLine[];
}

/**
 * Returns an arbitrary that generates a script of operations for a workload.
 *
 * skerry has generators for `kv` (get, put, cas and delete), `lock`, `ids`, `stamps` and `membership`. They give every write a
 * unique value, so a read reveals which write it saw. For any other workload, pass `operations`.
 *
 * @example
 * import { assertHolds } from 'skerry';
 * import { workload } from 'skerry/fast-check';
 *
 * const script = workload('kv', { duration: '2s' });
 * await assertHolds({ protocol: 'raft', duration: '2s', workload: script, checks: ['linearizable'] });
 *
 * @throws TypeError if the workload has no generator and you did not pass `operations`.
 */
export function workload<const Name extends string>(
  name: Name,
  options: WorkloadOptions = {},
): fc.Arbitrary<ScriptedWorkload<Name>> {
  if (typeof name !== 'string')
    throw new TypeError("workload() takes a name and then options, as in workload('kv', { clients: 3 })");
  checkOptionNames('workload()', options, ['clients', 'keys', 'duration', 'maxOperations', 'operations']);
  const { clients = 3, keys = 2, duration = '10s', maxOperations = 20, operations } = options;
  const key = fc.constantFrom(...Array.from({ length: keys }, (_, index) => `k${index + 1}`));
  const invocation: fc.Arbitrary<DrawnInvocation> =
    operations?.map((given) => () => given) ?? invocationsOf(name, key);
  const client = fc.constantFrom(...clientIds(clients));
  const operation = fc.record({ client, at: milliseconds(0, millisecondsIn(duration) - 1), invocation });
  // Without an operation, there is nothing to judge.
  const script = evenly(operation, maxOperations).filter(({ length }) => length > 0 || maxOperations === 0);
  return script.map((drawn) => ({
    type: name,
    clients,
    keys,
    script: [...drawn].sort(byTime).map(({ invocation: ask, ...when }, index) => ({
      ...when,
      ...ask(index + 1),
    })),
  }));
}

/**
 * Up to `maxLength` items. fast-check would otherwise prefer short lists and extreme times in its first runs, so that most
 * faults would come before the first operation or after the last.
 */
const evenly = <T>(item: fc.Arbitrary<T>, maxLength: number): fc.Arbitrary<T[]> =>
  fc.noBias(fc.array(item, { maxLength, size: 'max' }));

const hosts = (prefix: string, count: HostCount): readonly HostId[] =>
  typeof count === 'number' ? numbered(prefix, count) : count;
