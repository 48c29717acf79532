/**
 * Programs that are meant to run on one computer find each other at ports of localhost. In a simulation, each has a machine of its own, so
 * what is sent to such a port goes to the one machine that owns it, over the network.
 */
import { type BoundSocket, covers, isLoopback, routeOf, type SocketRoute } from './addresses.ts';
import type { Endpoint } from './api.ts';
import type { SegmentPath, SocketTransport } from './segment-path.ts';

/** A socket that a program has bound at some time of the run. */
interface Binding extends BoundSocket {
  readonly machine: number;
}

export class Localhost {
  /** By port: the databases and mocks that others reach there, as at the published port of a container. */
  readonly publishers = new Map<number, ReadonlySet<number>>();
  /** By port: the machine of a program to which something was passed on. */
  readonly forwarded = new Map<number, number>();
  /** By machine: what it runs. Only these machines own their ports; see `Sockets.ownPorts`. */
  readonly settings = new Map<number, string>();
  readonly #bindings = { tcp: new Map<number, Binding[]>(), udp: new Map<number, Binding[]>() };
  readonly #bound = new Set<number>();

  publish(port: number, machine: number): void {
    this.publishers.set(port, new Set([...(this.publishers.get(port) ?? []), machine]));
  }

  /** Undefined unless exactly one machine has published the port. */
  publisherOf({ address, port }: Endpoint): number | undefined {
    const [machine, other] = this.publishers.get(port) ?? [];
    return address === '127.0.0.1' && other === undefined ? machine : undefined;
  }

  /** Notes that the program of a machine has bound a socket. The port stays its own after the socket is closed. */
  bind(transport: SocketTransport, machine: number, { local, options }: BoundSocket): void {
    if (!this.settings.has(machine)) return;
    this.#bound.add(machine);
    const bindings = this.#bindings[transport];
    const isKnown = (known: Binding) => known.machine === machine && known.local.address === local.address;
    const earlier = bindings.get(local.port) ?? [];
    if (!earlier.some(isKnown)) bindings.set(local.port, [...earlier, { machine, local, options }]);
  }

  /** The ports that the programs of a machine have bound at some time. */
  portsOf(machine: number): number[] {
    const ports = Object.values(this.#bindings).flatMap((byPort) =>
      [...byPort].flatMap(([port, bindings]) =>
        bindings.some((each) => each.machine === machine) ? port : [],
      ),
    );
    // Unix sockets have port 0.
    return [...new Set(ports)].filter((port) => port > 0);
  }

  /**
   * Whether a machine may be about to use the port of another one itself. Copies with the same settings use the same ports. If only their names
   * differ, that is assumed until the machine has a port of its own.
   */
  mayShare(machine: number, owner: number, names: readonly string[]): boolean {
    const [ofSender, other] = [machine, owner].map((index) => this.settings.get(index));
    if (ofSender === other || this.#bound.has(machine)) return ofSender === other;
    return ofSender?.replaceAll(names[machine]!, '') === other?.replaceAll(names[owner]!, '');
  }

  /** The one machine whose programs have used an endpoint of localhost. Undefined if none has, or several, as the replicas of an application do. */
  ownerOf(transport: SocketTransport, { address, port }: Endpoint): number | undefined {
    const bindings = isLoopback(address) ? (this.#bindings[transport].get(port) ?? []) : [];
    const [first, ...others] = bindings.filter((binding) => covers(binding, address));
    return others.every(({ machine }) => machine === first!.machine) ? first?.machine : undefined;
  }
}

/**
 * Like `routeOf`, but a port of localhost leads to the machine that owns it. While that has no program, the route ends on the sender's own
 * machine, where it is refused at once.
 */
export function routeFrom(
  { localhost, path: { stacks, context } }: { readonly localhost: Localhost; readonly path: SegmentPath },
  transport: SocketTransport,
  sender: number,
  localAddress: string,
  { address, port }: Endpoint,
): SocketRoute {
  const route = routeOf(sender, stacks.length, localAddress, address);
  const owner = localhost.ownerOf(transport, { address: route.destination, port });
  if (owner === undefined || !stacks[owner]!.hasProgram) return route;
  if (localhost.mayShare(sender, owner, context.names)) return route;
  localhost.forwarded.set(port, owner);
  return { ...route, machine: owner };
}
