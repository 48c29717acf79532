/** Chooses the port of each node that clients seem to use. */
import { distinctBy } from '../../check/collections.ts';
import type { ClusterTrial } from './cluster-job.ts';
import { blankMark } from './scenario-text.ts';

/** Linux chooses ports from here on for a program that names none. They differ from run to run, so clients cannot know them. */
const ephemeralPortMin = 32_768;

/** Where a client reaches a server. */
export interface ServerAddress {
  readonly server: string;
  /** As `host:port`. */
  readonly address: string;
  /** What the user should know about it. */
  readonly note?: string;
  /** Set if nothing has shown that this port is for clients, rather than another one. */
  readonly isGuess?: true;
}

/**
 * The address of each node that listens. Of several ports, clients probably use the one that peers use least. Nobody may ever have connected
 * to the leader, so the matching ports of the other nodes count, too: those with the same number, or else those opened in the same order.
 */
export function addressesIn({
  programs,
  peerPorts,
}: Pick<ClusterTrial, 'programs' | 'peerPorts'>): ServerAddress[] {
  const nodes = programs.map(({ host, listened }) => ({
    host,
    ports: distinctBy(listened, ({ port }) => port),
  }));
  return nodes.flatMap(({ host, ports }) => {
    const ranked = ports.map((candidate, at) => {
      const used = nodes.filter((node) => {
        const inOrder = node.ports.length === ports.length ? node.ports[at] : undefined;
        const match = node.ports.find(({ port }) => port === candidate.port) ?? inOrder;
        return peerPorts.includes(`${node.host}:${match?.port}`);
      });
      // The node's own port decides a tie.
      const use = 2 * used.length + Number(used.some((node) => node.host === host));
      return { ...candidate, use: candidate.port >= ephemeralPortMin ? use + 2 * nodes.length + 2 : use };
    });
    const [first, ...others] = ranked.sort((left, right) => left.use - right.use);
    if (first === undefined) return [];
    const address = `${/^(127\.|::1$)/.test(first.address ?? '') ? 'localhost' : host}:${first.port}`;
    const isGuess = others[0]?.use === first.use;
    const note = `${isGuess ? `${blankMark}: check the port; ` : ''}it also listens on ${others.map(({ port }) => port).join(', ')}`;
    return { server: host, address, ...(others.length > 0 && { note }), ...(isGuess && { isGuess }) };
  });
}
