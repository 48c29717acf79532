/** The topologies that Maelstrom suggests to the nodes of its broadcast workload. */
import type { HostId } from '../../protocols/host.ts';

export const topologies = ['grid', 'line', 'total', 'tree', 'tree2', 'tree3', 'tree4'] as const;

/** The neighbors of each node. Every topology is connected, and its links go both ways. */
export function neighborsOf(nodes: readonly HostId[], topology: string): Record<HostId, HostId[]> {
  const columns = Math.ceil(Math.sqrt(nodes.length));
  const branches = Number(topology.replace('tree', '') || 2);
  const isLinked = (a: number, b: number): boolean => {
    const [low, high] = [Math.min(a, b), Math.max(a, b)];
    if (low === high) return false;
    if (topology === 'total') return true;
    if (topology === 'line') return high === low + 1;
    if (topology === 'grid') return high === low + columns || (high === low + 1 && high % columns !== 0);
    return Math.floor((high - 1) / branches) === low;
  };
  return Object.fromEntries(nodes.map((node, at) => [node, nodes.filter((_, other) => isLinked(at, other))]));
}
