import { clientKind } from '../clients.ts';

/** A client that generates ids. See `KvClient` for the errors that methods can reject with. */
export interface IdClient {
  /** Resolves to an id that no server has generated before. */
  generate(): Promise<string>;
}

/** The client kind for id generators. Use it with `sim.use` or in a workload to get an `IdClient`. */
export const idClients = clientKind<IdClient>('ids');
