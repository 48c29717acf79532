/** The servers of a cluster among which a client may choose for a request. */
import { sharedNameOf } from '../../engine/scenario/hosts.ts';

/** One way to send a request. */
export interface Replica {
  /** Identifies the replica: its machine name or its base URL. */
  readonly id: string;
  readonly url: string;
  /** The machine to connect to. Undefined for a port of localhost that no program owns yet. */
  readonly machine: string | undefined;
}

export const isLocalhost = (hostname: string): boolean => /^(localhost|127\.0\.0\.1|\[::1\])$/.test(hostname);

/** The machines that the name in a URL stands for, as `node` does for `node1` and `node2`. */
export function replicasNamedBy(url: string, servers: readonly string[]): Replica[] {
  const { hostname } = new URL(url);
  if (servers.includes(hostname)) return [];
  return servers.flatMap((id) => (sharedNameOf(id) === hostname ? { id, url, machine: id } : []));
}

/**
 * The same request at each of several base URLs.
 * @param path what follows the base
 * @param ownerOf the machine at a port of localhost
 */
export const replicasAt = (
  targets: readonly string[],
  path: string,
  ownerOf: (port: number) => string | undefined,
): Replica[] =>
  targets.map((id) => {
    const { hostname, port } = new URL(id);
    return { id, url: id + path, machine: isLocalhost(hostname) ? ownerOf(Number(port || 80)) : hostname };
  });

/**
 * Guesses which replica a value in a response refers to, by address, name, port or number. A wrong guess only affects which replica the
 * client tries next. Undefined unless exactly one matches.
 */
export function replicaMeantBy(value: unknown, replicas: readonly Replica[]): Replica | undefined {
  const text = JSON.stringify(value ?? '').toLowerCase();
  const words: readonly string[] = text.match(/[\w-]+/g) ?? [];
  const numberIn = (name: string) => /^\D*(\d+)\D*$/.exec(name)?.[1];
  const signs: readonly ((replica: Replica) => boolean)[] = [
    ({ machine = '' }) => words.includes(machine),
    ({ url }) => words.includes(new URL(url).port),
    ({ machine = '' }) => numberIn(text) !== undefined && numberIn(text) === numberIn(machine),
  ];
  return signs.map((fits) => replicas.filter(fits)).find(({ length }) => length === 1)?.[0];
}
