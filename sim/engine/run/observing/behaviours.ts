/** Watches who talks to whom in a run without faults, which shows the roles of programs; see `scenario/replicas/replicas.ts`. */
import { distinctBy, getOrCreate } from '../../../check/collections.ts';
import type { Behaviour, Behaviours } from '../../scenario/replicas/replicas.ts';
import type { Machine } from '../../world/machines/machine.ts';
import type { World } from '../../world/world.ts';

/** Maps the index of a machine to the indices of the machines that it is related to, such as those that it has called. */
type Relation = Map<number, Set<number>>;

const othersIn = (relation: Relation, index: number) => getOrCreate(relation, index, () => new Set<number>());

/** Returns a function that says what the servers have done so far. */
export function observeBehaviours(world: World): () => Behaviours {
  const { serverMachines, machines, network } = world;
  const callees: Relation = new Map();
  const unprompted: Relation = new Map();
  /** The kinds of messages that servers have sent each other, by the sender's entry in `machines`, and then by the receiver's. */
  const kinds = new Map<string, Map<string, Set<string>>>();
  const kindsFrom = (entry: string) => getOrCreate(kinds, entry, () => new Map<string, Set<string>>());
  /** For each server, the clients that are waiting for its answer. A server only has an entry once some client has sent it something. */
  const waiting: Relation = new Map();
  world.observers.subscribe({
    transit(stage, _, from, to, reverse) {
      // Only count who initiates contact: connection attempts and datagrams are the only traffic without a `reverse` stream.
      if (stage === 'sent' && reverse === undefined && world.isServer(to)) othersIn(callees, from).add(to);
    },
    departure({ from, to, kind }) {
      if (world.isServer(from) && world.isServer(to) && from !== to)
        getOrCreate(kindsFrom(machines[from]!.entry), machines[to]!.entry, () => new Set()).add(kind.name);
      if (!world.isServer(from)) othersIn(waiting, to).add(from);
      else if (!world.isServer(to)) waiting.get(from)?.delete(to);
      else if (!waiting.get(from)?.size) othersIn(unprompted, from).add(to);
    },
  });

  function behaviourOf(entry: string, copies: readonly Machine[]): Behaviour {
    const entriesIn = (relation: Relation) =>
      distinctBy(
        copies.flatMap(({ index }) => [...othersIn(relation, index)].map((to) => machines[to]!.entry)),
      ).filter((other) => other !== entry);
    return {
      ports: copies.flatMap(({ index }) => network.localhost.portsOf(index)),
      callees: entriesIn(callees),
      servesClients: copies.some(({ index }) => waiting.has(index)),
      unpromptedTo: entriesIn(unprompted),
      sent: Object.fromEntries([...kindsFrom(entry)].map(([receiver, names]) => [receiver, [...names]])),
    };
  }
  return () =>
    Object.fromEntries(
      [...Map.groupBy(serverMachines, ({ entry }) => entry)].map(([entry, copies]) => [
        entry,
        behaviourOf(entry, copies),
      ]),
    );
}
