/**
 * Several protocols as one system. Each part runs on machines of its own, and does not notice the others.
 *
 * Protocols choose the names of their machines (`n1`) and rely on them. In a system, the machine `n1` of the part `locks` is
 * called `locks-n1`, and the hosts of that part translate between the two names.
 */
import { type Clients, type Connect, type ConnectTo, connectTo } from '../clients.ts';
import type { CallOptions, Host, HostId, ReplyOf, RequestOf, Shapes, Wire } from '../host.ts';
import type { OptionValues } from '../options.ts';
import type { Protocol, Role } from '../protocol.ts';

/** One protocol of a system. */
export interface Part {
  readonly name: string;
  readonly protocol: Protocol;
  /** A value for every option of the protocol. */
  readonly options: OptionValues;
  /** The number of machines by role; roles that are missing have their default number. */
  readonly counts: Readonly<Record<string, number>>;
}

/** Translates the names of machines for one part. Machines outside it have the same name on both sides. */
export interface Naming {
  /** What the part calls a machine of the system; undefined if it is not one of the part's servers. */
  inner(id: HostId): HostId | undefined;
  outer(id: HostId): HostId;
}

export function createNaming({ name, protocol }: Pick<Part, 'name' | 'protocol'>): Naming {
  const prefixes = new Set(Object.values(protocol.roles).map(({ prefix }) => prefix));
  // No prefix ends in a digit, so what is left without the number is exactly the prefix.
  const isServer = (id: HostId) => prefixes.has(id.replace(/\d+$/, ''));
  return {
    inner(id) {
      const rest = id.slice(name.length + 1);
      return id.startsWith(`${name}-`) && isServer(rest) ? rest : undefined;
    },
    outer: (id) => (isServer(id) ? `${name}-${id}` : id),
  };
}

/** Changing the members of a cluster needs spare machines, which a part does not have. */
const membershipKinds = ['members', 'learners'];

/** In a system, a role is called like its part, or `part-role` if the part has several. */
export const roleNameIn = ({ name, protocol }: Part, role: string): string =>
  Object.keys(protocol.roles).length === 1 ? name : `${name}-${role}`;

/**
 * The roles and client libraries of a system. If several parts offer the same kind of client, it is that of the first.
 */
export function combine(parts: readonly Part[]): Pick<Protocol, 'roles' | 'clients'> {
  const roles = parts.flatMap((part) =>
    Object.entries(part.protocol.roles).map(([name, role]): [string, Role] => [
      roleNameIn(part, name),
      {
        ...role,
        prefix: `${part.name}-${role.prefix}`,
        count: part.counts[name] ?? role.count,
        program() {
          const program = role.program(part.options as never);
          return (host: Host<never>) => program(hostIn(part, host, host, parts));
        },
      },
    ]),
  );
  const clients: Record<string, Clients[string]> = {};
  for (const part of parts) {
    for (const [kind, connect] of Object.entries(part.protocol.clients)) {
      if (connect === undefined || membershipKinds.includes(kind)) continue;
      const inPart: Connect<unknown> = (host, servers) =>
        connect(
          hostIn(part, host, host, parts),
          serversOf(createNaming(part), servers),
          part.options as never,
        );
      clients[kind] ??= Object.assign(inPart, { guarantees: connect.guarantees });
    }
  }
  return { roles: Object.fromEntries(roles), clients };
}

const serversOf = (naming: Naming, all: readonly HostId[]): HostId[] =>
  all.flatMap((id) => naming.inner(id) ?? []);

/** @param local has the files, the exposed state and the log; a client library must not replace those of its program */
function hostIn(part: Part, machine: Host<never>, local: Host<never>, parts: readonly Part[]): Host<never> {
  const connect: ConnectTo = (name, kind) => {
    const other = parts.find((candidate) => candidate.name === name);
    const library: Connect<unknown> | undefined = other?.protocol.clients[kind];
    if (other === undefined || library === undefined) {
      const offering = parts
        .filter(({ protocol }) => kind in protocol.clients)
        .map((candidate) => candidate.name);
      const hint = offering.length === 0 ? 'none has' : `try ${offering.join(' or ')}`;
      throw new TypeError(`no protocol called "${name}" under machines has ${kind} clients: ${hint}`);
    }
    const host = hostIn(other, machine, machine.mount(name), parts);
    return library(host, host.peers, other.options as never);
  };
  return new PartHost(machine.mount(part.name), local, createNaming(part), connect);
}

/** A host that calls machines as one part does. */
export class PartHost<W extends Wire> implements Host<W> {
  readonly id: HostId;
  readonly peers: readonly HostId[];
  readonly clock: Host['clock'];
  readonly disk: Host['disk'];
  readonly random: Host['random'];
  readonly [connectTo]: ConnectTo | undefined;
  readonly #network: Host<W>;
  readonly #local: Host<never>;
  readonly #naming: Naming;

  /**
   * @param network sends and receives the messages
   * @param local does everything else
   */
  constructor(network: Host<W>, local: Host<never>, naming: Naming, connect?: ConnectTo) {
    this.#network = network;
    this.#local = local;
    this.#naming = naming;
    this[connectTo] = connect;
    this.id = naming.inner(local.id) ?? local.id;
    this.peers = serversOf(naming, local.peers);
    this.clock = local.clock;
    this.disk = local.disk;
    this.random = local.random;
  }

  send<K extends keyof W & string>(to: HostId, kind: K, request: RequestOf<W, K>): void {
    this.#network.send(this.#naming.outer(to), kind, request);
  }

  call<K extends keyof W & string>(to: HostId, kind: K, request: RequestOf<W, K>, options: CallOptions) {
    return this.#network.call(this.#naming.outer(to), kind, request, options);
  }

  on<K extends keyof W & string>(
    kind: K,
    handler: (request: RequestOf<W, K>, from: HostId) => ReplyOf<W, K> | Promise<ReplyOf<W, K>>,
  ): void {
    this.#network.on(kind, (request, from) => handler(request, this.#naming.inner(from) ?? from));
  }

  accept(shapes: Shapes<W>): void {
    this.#network.accept(shapes);
  }

  onStop(task: () => void | Promise<void>): void {
    this.#local.onStop(task);
  }

  mount<V extends Wire>(name: string): Host<V> {
    return new PartHost(this.#network.mount<V>(name), this.#local.mount(name), this.#naming, this[connectTo]);
  }

  expose(view: () => object): void {
    this.#local.expose(view);
  }

  /** Each part has a mount of its own on the network, which keeps its facts apart from those of the others. */
  readonly report: Host['report'] = (contract, fact) => this.#network.report(contract, fact);

  buggify(label: string): boolean {
    return this.#local.buggify(label);
  }

  log(event: string, detail?: object): void {
    this.#local.log(event, detail);
  }
}
