/** What a protocol consists of: programs by role, client libraries, and its options as data. */
import type { Clients } from './clients.ts';
import type { Guarantees, KnownBug, OptionConflict, RoleCounts } from './guarantees.ts';
import type { AnyProgram } from './host.ts';
import type { OptionTable } from './options.ts';

/**
 * Defines a distributed system that skerry can simulate, including the program for each role, the client libraries and the
 * options. To use it in a scenario file, export it from a module as `protocol` and name that module in the scenario.
 *
 * @example
 * import type { Protocol } from 'skerry';
 * import type { Host, HostId } from 'skerry/host';
 *
 * type Wire = { generate(request: null): string };
 *
 * function server(host: Host<Wire>) {
 *   let count = 0;
 *   host.on('generate', () => `${host.id}-${++count}`);
 * }
 *
 * const client = (host: Host<Wire>, [first]: readonly HostId[]) => ({
 *   generate: () => host.call(first!, 'generate', null, { timeoutMs: 300 }),
 * });
 *
 * export const protocol: Protocol = {
 *   name: 'counter',
 *   about: 'Ids from a counter in memory.',
 *   guarantee: 'Ids are unique until the server restarts.',
 *   options: {},
 *   roles: { node: { prefix: 'n', count: 1, program: () => server } },
 *   clients: { ids: client },
 * };
 */
export interface Protocol {
  readonly name: string;
  /** A one-line description of the protocol. */
  readonly about: string;
  /** A description of the protocol's guarantee and its source, such as a paper and section. */
  readonly guarantee?: string;
  /** Its workload, operations and guarantees, or a function that returns them for the options and machines of a scenario. */
  readonly guarantees?: Guarantees | ((options: never, counts: RoleCounts) => Guarantees);
  /** The conditions that it needs in order to keep them, or a function that returns those in the same way. */
  readonly assumes?: Assumptions | ((options: never, counts: RoleCounts) => Assumptions | undefined);
  /** Returns why it cannot work with these options and machines. Such a scenario is rejected, and no seed draws such settings. */
  validate?(options: never, counts: RoleCounts): OptionConflict | undefined;
  /** Set if it is wrong by design. Every report then says so. */
  readonly knownBug?: KnownBug;
  /** The options that a scenario can set. */
  readonly options: OptionTable;
  /** The protocol's roles, by name. */
  readonly roles: Readonly<Record<string, Role>>;
  /** The protocol's client libraries, keyed by client kind, such as `kv`. */
  readonly clients: Clients;
}

/**
 * The conditions that a system needs in order to keep its guarantee. A protocol declares them as `assumes`, and so does a scenario,
 * whose entries take precedence.
 *
 * A system that declares no assumptions must tolerate partitions, crashes and pauses of any length, on clients as well as on servers,
 * wrong clocks, and lost, delayed or duplicated messages. It must also make progress with any majority of its servers.
 *
 * Assumptions only limit what a scenario leaves open. They do not change timed faults, or a setting that the scenario gives.
 */
export interface Assumptions {
  /**
   * Whether the system may need more than a majority of its servers to make progress. If so, all servers recover in the
   * recovery phase. Default: `true` if the protocol has several roles.
   */
  readonly allServers?: boolean;
  /** Assumes that a majority of the servers is up at all times, so that data is safe in their memory. */
  readonly majorityUp?: boolean;
  /** Assumes that clients do not crash. They can still be paused or cut off. */
  readonly clientsStayUp?: boolean;
  /** Assumes that a client makes one call at a time. */
  readonly sequentialClients?: boolean;
  /** Assumes that clocks do not drift, so leases expire on time. Wall clocks can still be wrong, jump or stop. */
  readonly steadyClocks?: boolean;
  /** Assumes that no clock runs faster or slower than real time by more than this, such as `'500ppm'`. */
  readonly maxDrift?: string;
  /** Assumes that two wall clocks never differ by more than this, such as `'250ms'`. Drift then only affects monotonic clocks and timers. */
  readonly maxSkew?: string;
  /** Assumes that no fault lasts longer than this, such as `'30s'`, and so that all servers recover. Faults may follow each other. */
  readonly maxOutage?: string;
  /**
   * Assumes that machines fail only by crashing, that no messages are lost, and that networks and disks are much faster than the
   * timeouts.
   */
  readonly synchrony?: boolean;
}

/**
 * A group of machines that run the same program, such as the coordinators in a commit protocol. A scenario sets the number of
 * machines by listing the role's name under `nodes`.
 */
export interface Role {
  /** The prefix for this role's machine names. The usual prefix, `n`, gives `n1`, `n2` and so on. */
  readonly prefix: string;
  /** The number of the first machine. Default 1. */
  readonly firstNumber?: 0 | 1;
  /** Whether a single machine uses the prefix as its name without a number, such as `api`. */
  readonly isNamed?: boolean;
  /** If `true`, faults never target this role's machines, and they do not appear in other machines' `peers`. */
  readonly isExemptFromFaults?: boolean;
  /** Whether the role uses the shared disk. All machines in roles that set this option use the same disk. */
  readonly sharesDisk?: boolean;
  /** The default number of machines. */
  readonly count: number;
  /** The minimum number of machines that the protocol needs to keep its guarantee. Scenarios with fewer are rejected. Default: 1. */
  readonly countMin?: number;
  /** The maximum number of machines. Scenarios with more are rejected. */
  readonly countMax?: number;
  /** Returns the program that each machine runs. `options` contains a value for every protocol option. */
  program(options: never): AnyProgram;
}
