import { clientKind } from '../clients.ts';

/** A source of ids. Errors are those of `KvClient`. */
export interface IdClient {
  /** Resolves to an id that no server has generated before. */
  generate(): Promise<string>;
}

/** Clients of id generators, for `world.use` and workloads. `IdClient` has their methods and errors. */
export const idClients = clientKind<IdClient>('ids');
