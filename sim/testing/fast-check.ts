/**
 * `skerry/fast-check` provides arbitraries that generate scenarios as plain data, with the same keys as a scenario file.
 *
 * Scenarios shrink towards fewer faults and operations, then towards earlier and shorter ones, fewer machines and a fault-free
 * network. fast-check makes every random choice, so its seed and path reproduce the scenario.
 *
 * @module skerry/fast-check
 */
import * as fc from 'fast-check';
import type { HostId } from '../../protocols/host.ts';
import { catalogue } from '../../scenarios/catalogue.ts';
import {
  clientIds,
  hostsOf,
  type Invocation,
  numbered,
  type Protocol,
  type WrittenScenario,
} from '../engine/index.ts';
import {
  type DrawnKind,
  drawnKinds,
  type FaultLine,
  faultWithin,
  kindsDefault,
} from './arbitraries/faults.ts';
import { type DrawnInvocation, drawnWorkloads, invocationsOf } from './arbitraries/operations.ts';
import { byTime, milliseconds, millisecondsIn } from './arbitraries/times.ts';
import type { ScenarioValue, ScriptLine, WorkloadValue } from './input.ts';

export type { DrawnKind, FaultLine } from './arbitraries/faults.ts';
export { holds, type Predicate, type ScenarioCounts } from './holds.ts';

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
 * import * as fc from 'fast-check';
 * import { faultSchedule, holds, topology, workload } from 'skerry/fast-check';
 *
 * const parts = fc.record({ faults: faultSchedule({ kinds: ['kill'] }), place: topology(), workload: workload('kv') });
 * await fc.assert(
 *   fc.asyncProperty(parts, ({ place, ...rest }) => holds()({ protocol: 'raft', ...place, ...rest })),
 * );
 *
 * @throws TypeError if a fault kind or the duration is invalid.
 */
export function faultSchedule(options: FaultScheduleOptions = {}): fc.Arbitrary<FaultLine[]> {
  const { nodes = 3, clients = 0, duration = '10s', kinds = kindsDefault, maxFaults = 4 } = options;
  for (const kind of kinds) {
    if (!drawnKinds.includes(kind)) {
      throw new TypeError(
        `faults of the kind "${kind}" cannot be generated; the supported kinds are ${drawnKinds.join(', ')}`,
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
 */
export function topology(options: TopologyOptions = {}): fc.Arbitrary<Topology> {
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
export interface ScriptedWorkload extends WorkloadValue {
  readonly type: string;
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
 * @throws TypeError if the workload has no generator and you did not pass `operations`.
 */
export function workload(name: string, options: WorkloadOptions = {}): fc.Arbitrary<ScriptedWorkload> {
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

/** Mostly adds a read of each key at this time. Otherwise a lost write would only show if a read happened to follow it. */
function withFinalReads(
  scripts: fc.Arbitrary<ScriptedWorkload>,
  atMs: number,
): fc.Arbitrary<ScriptedWorkload> {
  return fc.tuple(scripts, fc.noBias(fc.nat(19))).map(([drawn, dice]) => {
    const keys = new Set(
      drawn.script.flatMap(({ f, key }) => (dice === 0 || f === 'get' ? [] : (key ?? []))),
    );
    const reads = [...keys].map((key) => ({ client: 'c1', at: `${atMs}ms`, f: 'get', key }));
    return { ...drawn, script: [...drawn.script, ...reads] };
  });
}

/** A fast disk with constant latency, because a property runs hundreds of scenarios. */
const fastDisk = { read: '100us', write: '20us', sync: '1ms' };

/** Options for `scenario`. Durations are in virtual time and include a unit, as in `4s`. */
export interface ScenarioOptions extends Pick<FaultScheduleOptions, 'kinds' | 'maxFaults'> {
  /** The name of a built-in protocol, the path to a module, or a `Protocol` object. */
  readonly protocol: string | Protocol;
  /**
   * The number of servers, or a range to choose from. This applies to protocols with one role. Default: the protocol's default
   * number of servers.
   */
  readonly nodes?: TopologyOptions['nodes'];
  /** The number of clients. Default: 2. */
  readonly clients?: number;
  /** The number of keys. Default: 2. */
  readonly keys?: number;
  /** The maximum number of operations, not counting the final reads. Default: 20. */
  readonly maxOperations?: number;
  /** The name of the workload. Default: the first one that the protocol has a client for, or `kv` if the protocol is given as a path. */
  readonly workload?: string;
  readonly operations?: fc.Arbitrary<Invocation>;
  /** The length of the safety phase, during which faults are injected. Default: `4s`. */
  readonly duration?: string;
  /** The length of the recovery phase. Default: `2s`. */
  readonly recovery?: string;
  /** The checks to apply. Default: the workload's checks. */
  readonly checks?: ScenarioValue['checks'];
  /** An arbitrary that generates the protocol's options. */
  readonly options?: fc.Arbitrary<NonNullable<WrittenScenario['options']>>;
  /** The maximum packet loss, as a percentage. Default: 5. */
  readonly lossMax?: number;
}

/**
 * Returns an arbitrary that generates complete scenarios, which you can pass to `check` or `assertHolds`.
 *
 * If you specify the protocol by name, each scenario is plain data. Scenarios never include a seed. A scenario with
 * the `kv` workload usually ends by reading every key that was written.
 *
 * @example
 * import * as fc from 'fast-check';
 * import { holds, scenario } from 'skerry/fast-check';
 *
 * await fc.assert(fc.asyncProperty(scenario({ protocol: 'raft', kinds: ['kill', 'partition'] }), holds()));
 *
 * @throws TypeError if an option is invalid, or if operations cannot be generated for the workload.
 */
export function scenario(given: ScenarioOptions): fc.Arbitrary<ScenarioValue & { name: string; schema: 1 }> {
  const { protocol, duration = '4s', recovery = '2s', clients = 2, checks, lossMax = 5 } = given;
  const { servers, nodes } = placesOf(given);
  const clientMachines = clientIds(clients);
  const type = given.workload ?? workloadFor(protocol);
  const script = workload(type, { ...given, clients, duration });
  const parts = fc.record({
    size: nodes,
    network: fc.record(networkParts(lossMax)),
    workload:
      type === 'kv' && given.operations === undefined
        ? withFinalReads(script, millisecondsIn(duration) + Math.floor(millisecondsIn(recovery, 0) / 2))
        : script,
    ...(given.options && { options: given.options }),
  });
  const called = typeof protocol === 'string' ? protocol : protocol.name;
  // Faults affect only the servers that always exist, so they stay valid when the number of servers shrinks.
  const faults = faultSchedule({ ...given, nodes: servers(0), clients: clientMachines, duration });
  return fc.tuple(parts, faults).map(([{ size, network, ...rest }, lines]) =>
    printed({
      schema: 1 as const,
      name: `a scenario of ${called}`,
      protocol,
      ...(size !== undefined && { nodes: size }),
      duration,
      recovery,
      network: networkOf(network, servers(size ?? 0), clientMachines),
      disk: fastDisk,
      ...rest,
      faults: lines,
      // A small scenario is still a test, and failures must be able to shrink.
      atLeast: { operations: 1, overlapping: '0%', faults: 0 },
      ...(checks && { checks }),
    }),
  );
}

/** The servers for a number of nodes (0: those that always exist), and that number as an arbitrary. */
function placesOf({ protocol, nodes }: ScenarioOptions): {
  servers: (size: number) => readonly HostId[];
  nodes: fc.Arbitrary<number | undefined>;
} {
  const value = typeof protocol === 'string' ? catalogue.protocols.get(protocol) : protocol;
  const roles = Object.entries(value?.roles ?? { node: { prefix: 'n', count: 3 } });
  const [[, { prefix, count }] = ['node', { prefix: 'n', count: 3 }]] = roles;
  if (roles.length > 1) {
    if (nodes !== undefined) throw new TypeError(`${value!.name} has ${roles.length} roles: omit nodes`);
    const all = hostsOf(value!, {}).servers.map(({ id }) => id);
    return { servers: () => all, nodes: fc.constant(undefined) };
  }
  const { min, max } = typeof nodes === 'object' ? nodes : { min: nodes ?? count, max: nodes ?? count };
  const named = (size: number) => hosts(prefix, size === 0 ? min : size);
  return { servers: named, nodes: fc.integer({ min, max }) };
}

function workloadFor(protocol: string | Protocol): string {
  const value = typeof protocol === 'string' ? catalogue.protocols.get(protocol) : protocol;
  // A module is only loaded when a scenario runs, and a missing client is reported then.
  if (value === undefined) return 'kv';
  const served = [...drawnWorkloads, ...catalogue.workloads.keys()].find((name) => {
    const { needs, operations } = catalogue.workloads.get(name)!;
    return operations?.length !== 0 && needs.of(value) !== undefined;
  });
  if (served !== undefined) return served;
  const clients = Object.keys(value.clients ?? {}).join(', ') || 'none';
  throw new TypeError(
    `no built-in workload supports the clients of "${value.name}" (it has ${clients}); pass the name of your own workload as "workload" and an arbitrary as "operations", and give the workload itself to holds({ workloads })`,
  );
}

/** Makes fast-check print the name of a protocol instead of its value. */
function printed<T extends { readonly protocol: string | Protocol }>(value: T): T {
  const { protocol } = value;
  if (typeof protocol === 'string') return value;
  const text = () => fc.stringify({ ...value, protocol: protocol.name });
  return Object.defineProperty(value, fc.toStringMethod, { value: text, configurable: true });
}

const hosts = (prefix: string, count: HostCount): readonly HostId[] =>
  typeof count === 'number' ? numbered(prefix, count) : count;
