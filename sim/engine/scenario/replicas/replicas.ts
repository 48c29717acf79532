/**
 * Works out the roles of a system: which entries of `machines` are replicas of each other. Nothing else does.
 *
 * The machines of one entry always are. For separate entries, the key `replicas` has the last word. Without it, we go by the code that they
 * run, by the URLs among which clients choose, and by what they do in a run without faults. Names and arguments never count, since they may
 * set the id of a replica, select a role, or mean nothing at all.
 */
import { same } from '../../../check/plain.ts';
import { sharedNameOf } from '../../world/sockets/addresses.ts';
import { numbered } from '../hosts.ts';
import { entriesOf, type Machines } from '../machines/spec.ts';
import { codeOf } from './code.ts';
import type { ReplicaSets } from './sets.ts';

/** A scenario, or the sections of its file. */
export interface SystemDescription {
  readonly machines?: Machines | undefined;
  readonly replicas?: ReplicaSets | undefined;
  readonly workload?:
    | {
        readonly type?: string | undefined;
        readonly model?: string | undefined;
        /**
         * The URLs that clients call. A file has them directly under `workload`, whereas a parsed scenario has them in `settings.target`.
         */
        readonly target?: unknown;
        readonly settings?: Readonly<Record<string, unknown>> | undefined;
      }
    | undefined;
}

/** What the machines of one entry have done in a run without faults. */
export interface Behaviour {
  /** The ports at which they have listened, once for each machine. */
  readonly ports: readonly number[];
  /** The other entries to which they have opened a connection, or sent a datagram. */
  readonly callees: readonly string[];
  /** Whether a client has sent them something. */
  readonly servesClients: boolean;
  /** The other entries to which they have sent something while no client was waiting for their answer. */
  readonly unpromptedTo: readonly string[];
  /** The kinds of messages that they have sent to other servers, by the entry of the receiver. That may be their own entry. */
  readonly sent: Readonly<Record<string, readonly string[]>>;
}

/** By entry. */
export type Behaviours = Readonly<Record<string, Behaviour>>;

/** The URLs among which the clients of an HTTP workload choose. */
export const targetsOf = ({ workload }: SystemDescription): string[] =>
  [workload?.settings?.target ?? workload?.target ?? []].flat().map(String);

/** `node` and 8080 for `http://node:8080/kv`. */
export function addressIn(target: string): { readonly host: string; readonly port: number } {
  const [, host = '', port] = /\/\/([\w.-]+)(?::(\d+))?/.exec(target) ?? [];
  return { host, port: Number(port) };
}

const idsOf = (entry: string, machines: Machines, spec = machines[entry]!): string[] =>
  spec.kind === 'program' && spec.count > 1 ? numbered(entry, spec.count) : [entry];

/**
 * The entries that are replicas of each other, in the order of `machines`.
 * @param behaviours without them, entries that run the same code are taken for replicas
 */
export function findReplicas(system: SystemDescription, behaviours?: Behaviours): ReplicaSets {
  const { machines = {}, replicas } = system;
  const entries = Object.keys(machines);
  if (entries.length < 2) return [];
  if (replicas !== undefined)
    return setsOf(entries, (a, b) => replicas.some((set) => set.includes(a) && set.includes(b)));

  const codes = new Map(entriesOf(machines, 'program').map(([entry, { run }]) => [entry, codeOf(run)]));
  const observed = behaviours && new ObservedRoles(codes, behaviours);
  const addresses = targetsOf(system).map(addressIn);
  const isTarget = (entry: string) =>
    addresses.some(({ host, port }) =>
      /^(localhost|127\.0\.0\.1)$/.test(host)
        ? behaviours?.[entry]?.ports.includes(port)
        : idsOf(entry, machines).some((id) => host === id || host === sharedNameOf(id)),
    );
  return setsOf(entries, (a, b) => {
    // Two databases only count as replicas if their entries are identical, since nothing but its settings shows what a database is for.
    if (!codes.has(a) || !codes.has(b))
      return machines[a]!.kind === 'service' && same(machines[a], machines[b]);
    if (isTarget(a) && isTarget(b)) return true;
    return codes.get(a) === codes.get(b) ? !observed?.differ(a, b) : observed?.areInMesh(a, b) === true;
  });
}

/** The connected components of a relation, without those that have only one entry. */
function setsOf(entries: readonly string[], areReplicas: (a: string, b: string) => boolean): ReplicaSets {
  const sets: string[][] = [];
  for (const first of entries) {
    if (sets.some((set) => set.includes(first))) continue;
    const found = new Set([first]);
    // The set grows while it is walked.
    for (const member of found)
      for (const other of entries) if (!found.has(other) && areReplicas(member, other)) found.add(other);
    if (found.size > 1) sets.push(entries.filter((entry) => found.has(entry)));
  }
  return sets;
}

/** Compares what programs have done. A leader behaves unlike its followers, too, so most differences prove nothing. */
class ObservedRoles {
  readonly #codes: ReadonlyMap<string, string>;
  readonly #behaviours: Behaviours;

  constructor(codes: ReadonlyMap<string, string>, behaviours: Behaviours) {
    this.#codes = codes;
    this.#behaviours = behaviours;
  }

  /** Whether two entries that run the same code have different roles. */
  differ(a: string, b: string): boolean {
    const shows = (entry: string, other: string) =>
      this.#lacksPortsOf(entry, other) || this.#isInFrontOf(entry, other) || this.#isController(entry);
    return shows(a, b) || shows(b, a);
  }

  /** Whether two entries call each other, and a third does so with both. Different applications seldom do that. */
  areInMesh(a: string, b: string): boolean {
    const areMutual = (entry: string, other: string) =>
      this.#calls(entry, other) && this.#calls(other, entry);
    return areMutual(a, b) && [...this.#codes.keys()].some((c) => areMutual(a, c) && areMutual(b, c));
  }

  #calls(caller: string, callee: string): boolean {
    return this.#behaviours[caller]!.callees.includes(callee);
  }

  /** The other entries that run the same code. */
  #twinsOf(entry: string): string[] {
    const code = this.#codes.get(entry);
    return [...this.#codes.keys()].filter((other) => other !== entry && this.#codes.get(other) === code);
  }

  /**
   * Whether `other` listens on a port that several machines with its code share, while `entry` uses none of its ports, as a Redis sentinel
   * does not use the port of Redis. A port that only one machine uses proves nothing, since replicas that were written for one computer
   * need a port each.
   */
  #lacksPortsOf(entry: string, other: string): boolean {
    const { ports, callees } = this.#behaviours[entry]!;
    const hasStarted = ports.length > 0 || callees.length > 0;
    const theirs = this.#behaviours[other]!.ports;
    const all = [other, ...this.#twinsOf(other)].flatMap((twin) => this.#behaviours[twin]!.ports);
    const isCommon = (port: number) => all.indexOf(port) !== all.lastIndexOf(port);
    return hasStarted && theirs.some(isCommon) && !theirs.some((port) => ports.includes(port));
  }

  /**
   * Whether `entry` forwards the requests of clients to machines like `other`, as a coordinator or a gateway does. Unlike a leader, it only
   * sends them something while a client is waiting, and no client contacts them directly.
   */
  #isInFrontOf(entry: string, other: string): boolean {
    const { servesClients, unpromptedTo } = this.#behaviours[entry]!;
    const behind = this.#twinsOf(entry).filter((twin) => this.#calls(entry, twin));
    return (
      servesClients &&
      behind.length > 0 &&
      [other, ...behind].every(
        (each) => !this.#behaviours[each]!.servesClients && !unpromptedTo.includes(each),
      )
    );
  }

  /**
   * Whether `entry` is the controller of a cluster: all other entries with the same code send it messages, but never of the kinds that they
   * send each other. A leader differs in that its followers either do not talk to each other, or send it the same kinds. Messages that
   * skerry cannot parse all look alike, and so prove nothing.
   */
  #isController(entry: string): boolean {
    const twins = this.#twinsOf(entry);
    const kindsTo = (receiver: string) => twins.map((twin) => this.#behaviours[twin]!.sent[receiver] ?? []);
    const [toEntry, amongTwins] = [kindsTo(entry), twins.flatMap(kindsTo).flat()];
    return (
      amongTwins.length > 0 &&
      toEntry.every((kinds) => kinds.length > 0 && !kinds.some((kind) => amongTwins.includes(kind)))
    );
  }
}

/** The name of an entry's role, which is that of the first entry among its replicas. */
export const roleNameOf = (entry: string, sets: ReplicaSets): string =>
  sets.find((set) => set.includes(entry))?.[0] ?? entry;

/** The machines of each role that has two or more. */
export function replicatedMachinesOf(system: SystemDescription): string[][] {
  const { machines = {} } = system;
  const sets = findReplicas(system);
  return [...Map.groupBy(Object.keys(machines), (entry) => roleNameOf(entry, sets)).values()]
    .map((entries) => entries.flatMap((entry) => idsOf(entry, machines)))
    .filter(({ length }) => length > 1);
}
