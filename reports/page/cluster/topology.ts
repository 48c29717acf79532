/**
 * Which servers talk to which, and so stand in front of which. The machines of one role have names that differ only in their numbers, and
 * count as alike: what one of them does, the others could do, too.
 */
import { splitNumber } from '../../../sim/engine/scenario/hosts.ts';
import type { Duty } from './duties.ts';
import type { Flight } from './flights.ts';

/** All clients count as one role. No server has an empty name. */
const clientRole = '';

/** Two roles that exchange messages. The caller has sent the first. */
type Tie = readonly [caller: string, called: string];

const nameOf = (left: string, right: string): string =>
  left < right ? `${left} ${right}` : `${right} ${left}`;

export class ClusterTopology {
  /** The servers, from those that clients turn to first to those furthest behind. */
  readonly tiers: readonly (readonly string[])[];
  /** The servers that clients use, but that have nothing to do with the others, such as the resource that a lock guards. */
  readonly apart: readonly string[];
  readonly #roles: ReadonlyMap<string, string>;
  readonly #ties: Map<string, Tie>;
  /** When two roles first exchange a message in this run. */
  readonly #sinceUs = new Map<string, number>();

  /**
   * @param flights in the order of sending
   * @param known that of another run of the same system, whose ties are kept
   */
  constructor(
    servers: readonly string[],
    flights: readonly Pick<Flight, 'from' | 'to' | 'sentUs'>[],
    duties: ReadonlyMap<string, Duty>,
    known?: ClusterTopology,
  ) {
    this.#roles = new Map(servers.map((host) => [host, splitNumber(host).stem]));
    this.#ties = new Map(known === undefined ? [] : known.#ties);
    for (const { from, to, sentUs } of flights) {
      const tie = [this.#roleOf(from), this.#roleOf(to)] as const;
      const name = nameOf(...tie);
      if (!this.#sinceUs.has(name)) this.#sinceUs.set(name, sentUs);
      if (!this.#ties.has(name)) this.#ties.set(name, tie);
    }
    const rolesThat = (duty: Duty) =>
      servers.filter((host) => duties.get(host) === duty).map((host) => this.#roleOf(host));
    // A store is behind its caches even if only clients carry values from one to the other.
    const implied = rolesThat('caches').flatMap((cache) =>
      rolesThat('stores').map((store): Tie => [cache, store]),
    );
    const ties = new Map([...this.#ties, ...implied.map((tie) => [nameOf(...tie), tie] as const)]);
    const depths = depthsOf(
      [...this.#roles.values()],
      [...ties.values()].filter(([left, right]) => left !== right),
    );
    const byDepth = Map.groupBy(servers, (host) => depths.get(this.#roleOf(host))!);
    this.apart = byDepth.get(apart) ?? [];
    byDepth.delete(apart);
    this.tiers = [...byDepth].sort(([left], [right]) => left - right).map(([, hosts]) => hosts);
  }

  /** Whether all servers stand side by side. */
  get isFlat(): boolean {
    return this.tiers.length <= 1 && this.apart.length === 0;
  }

  /** Whether the link between a server and another machine belongs to the shape of the system, even while no message is on it. */
  links(server: string, other: string, nowUs: number): boolean {
    const [left, right] = [this.#roleOf(server), this.#roleOf(other)];
    if (!this.#ties.has(nameOf(left, right))) return false;
    if (right === clientRole) return !this.isFlat && [...this.tiers[0]!, ...this.apart].includes(server);
    // Participants, for example, only turn to each other when their coordinator is gone.
    return this.isFlat || left !== right || (this.#sinceUs.get(nameOf(left, right)) ?? nowUs + 1) <= nowUs;
  }

  #roleOf(host: string): string {
    return this.#roles.get(host) ?? clientRole;
  }
}

/** The depth of the roles that stand apart. Clients have the depth 0. */
const apart = -1;

/**
 * How far behind the clients each role stands: behind all that call it on their behalf. Without evidence, the first role is in front.
 * @param machines the role of each server
 */
function depthsOf(machines: readonly string[], ties: readonly Tie[]): Map<string, number> {
  const roles = [...new Set(machines)];
  const inner = ties.filter((tie) => !tie.includes(clientRole));
  // Replicas may have a name each.
  const arePeers =
    roles.length === machines.length &&
    roles.length > 2 &&
    2 * inner.length === roles.length * (roles.length - 1);
  if (arePeers) return new Map(roles.map((role) => [role, 1]));
  const asked = roles.filter((role) => ties.some((tie) => tie.includes(clientRole) && tie.includes(role)));
  const depths = new Map((asked.length > 0 ? asked : roles.slice(0, 1)).map((role) => [role, 1]));
  // The number of rounds is limited because roles may call each other in a circle.
  for (const _ of roles) {
    for (const [caller, called] of inner) {
      if (depths.has(caller)) depths.set(called, Math.max(depths.get(called) ?? 0, depths.get(caller)! + 1));
    }
  }
  const front = roles.filter((role) => depths.get(role) === 1);
  const loner = front.findLast((role) => inner.every((tie) => !tie.includes(role)));
  if (front.length === 2 && loner !== undefined) depths.set(loner, apart);
  return new Map(roles.map((role) => [role, depths.get(role) ?? 2]));
}
