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
  readonly options: OptionTable;
  readonly roles: Readonly<Record<string, Role>>;
  readonly clients: Clients;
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
  readonly isSheltered?: boolean;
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
