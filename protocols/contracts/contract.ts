import type { Fact, FactTable } from '../building-blocks/fact.ts';
import type { Clients, Connect } from '../clients.ts';

/**
 * What a family of protocols has in common: what its client offers, and what its machines report. A protocol that fulfils a contract
 * gets the family's workload, checks and faults.
 *
 * Only the client is required. Each further check applies as soon as the facts that it needs are reported.
 */
export interface Contract<Client = never, F extends Fact = Fact> extends FactTable<F> {
  readonly about: string;
  /** The name of the workload that uses the client. */
  readonly workload: string;
  /** Returns the `clients` of a protocol whose client library `connect` creates. */
  clients(connect: Connect<Client>): Clients;
}

/** `Contract.clients` for the client kind with this name. */
export const clientsOf =
  (kind: string) =>
  (connect: Connect<unknown>): Clients => ({ [kind]: connect });
