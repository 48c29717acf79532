/** What a protocol consists of: programs by role, client libraries, and its options as data. */
import type { Clients } from './clients.ts';
import type { AnyProgram } from './host.ts';
import type { OptionTable } from './options.ts';

/**
 * A distributed system that skerry can simulate: the program of each role, client libraries, and options. A module that
 * exports one as `protocol` can be named in a scenario file.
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
  /** One line. */
  readonly about: string;
  /** What it guarantees, and the source (paper and section). */
  readonly guarantee?: string;
  readonly assumes?: Assumptions;
  readonly options: OptionTable;
  readonly roles: Readonly<Record<string, Role>>;
  readonly clients: Clients;
}

/**
 * What a protocol needs in order to keep its guarantee. Without any, it must tolerate partitions, lost, late and repeated messages,
 * crashes, pauses and wrong clocks, and make progress with any majority of its servers. They only change the defaults of a scenario:
 * one that gives `core` or `nemesis.faults` gets what it asks for.
 */
export interface Assumptions {
  /** A majority of the servers may not be enough for progress, so all of them recover. Default: true if there are several roles. */
  readonly allServers?: boolean;
  /** Clocks do not drift, so that leases end on time. Wall clocks may still jump or stop. */
  readonly steadyClocks?: boolean;
  /** Machines only fail by crashing. No message is lost, and networks and disks are much faster than the timeouts. */
  readonly synchrony?: boolean;
}

/**
 * The machines of a protocol that run the same program, such as the coordinators of a commit protocol. A scenario
 * chooses their number under `nodes`, by the name of the role.
 */
export interface Role {
  /** Machines of this role are called prefix + 1, 2, 3 …; usually `n`. */
  readonly prefix: string;
  /** The number of the first machine. Default 1. */
  readonly firstNumber?: 0 | 1;
  /** A single machine is called like the prefix, without a number: `api`. */
  readonly isNamed?: boolean;
  /** Faults are never aimed at its machines, which are not among the `peers` of others. */
  readonly isExemptFromFaults?: boolean;
  /** All machines of such roles use one disk together. */
  readonly sharesDisk?: boolean;
  /** The number of machines if a scenario does not say. */
  readonly count: number;
  /** The fewest machines with which the protocol keeps its guarantee; scenarios with fewer are rejected. Default 1. */
  readonly countMin?: number;
  /** The most machines, likewise. */
  readonly countMax?: number;
  /** The program of each machine. `options` holds a value for every option of the protocol. */
  program(options: never): AnyProgram;
}
