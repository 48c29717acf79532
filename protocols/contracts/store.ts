/** Stores that keep several copies of each value, with quorums (Gifford, *Weighted Voting*, SOSP 1979) or without. */
import { count, factTable, oneOf, string, strings } from '../building-blocks/fact.ts';
import { list, text } from '../building-blocks/shape.ts';
import { type KvClient, kvClients } from '../clients.ts';
import { type Contract, clientsOf } from './contract.ts';

/** A `KvClient` that may lack `cas` and `delete`. Its scenario then says `workload: { cas: 0, deletes: 0 }`. */
export type StoreClient = Pick<KvClient, 'get' | 'put'> & Partial<KvClient>;

/** What the machines of a store report about its quorums. Any one of these types is enough. */
export type StoreFact =
  /** These replicas were enough to finish a read or a write. Only quorums with the same `key` are compared. */
  | {
      readonly type: 'quorum';
      readonly access: 'read' | 'write';
      readonly members: readonly string[];
      readonly key?: string;
    }
  /** How many replicas a value has, and how many of them must answer a read and store a write. */
  | { readonly type: 'sizes'; readonly replicas: number; readonly read: number; readonly write: number }
  /** The members that this machine uses, and their number in the sequence of configurations. A quorum has a majority of each group. */
  | {
      readonly type: 'configuration';
      readonly number: number;
      readonly groups: readonly (readonly string[])[];
    };

/**
 * The contract of replicated stores. Clients read and write a few keys.
 *
 * @example
 * import { storeContract } from 'skerry/contracts';
 * import type { Host } from 'skerry/host';
 *
 * export const onWritten = (host: Host, key: string, members: string[]) =>
 *   host.report(storeContract, { type: 'quorum', access: 'write', key, members });
 */
export const storeContract: Contract<StoreClient, StoreFact> = {
  ...factTable<StoreFact>('replicated-store', 'storeContract', {
    quorum: {
      about: 'Whoever collects the answers reports it when enough replicas have answered.',
      fields: { access: oneOf('read', 'write'), members: strings, 'key?': string },
      example: "access: 'write', members: ['n1', 'n3']",
    },
    sizes: {
      about:
        'A machine reports the sizes of its quorums when it starts, and whenever they change. R + W > N and W > N/2 must hold.',
      fields: { replicas: count, read: count, write: count },
      example: 'replicas: 5, read: 3, write: 3',
    },
    configuration: {
      about: 'A machine reports the members that it uses when it starts, and whenever they change.',
      fields: { number: count, groups: ['string[][]', list(list(text))] },
      example: "number: 2, groups: [['n1', 'n2', 'n4']]",
    },
  }),
  about: 'A store with several copies of each value behaves like one with a single copy.',
  workload: 'kv',
  clients: clientsOf(kvClients.name),
};
