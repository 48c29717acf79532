/** The contents of a replicated log: plain data that never changes. */
import type { HostId, Message } from '../../host.ts';

/** An operation of the state machine, its result, and a query. The log does not look inside them. */
export type Operation = Message;
export type Result = Message;
export type Query = { readonly [key: string]: Message };

export type Command =
  /** The first entry of every leader (Ongaro & Ousterhout, §8). */
  | { readonly kind: 'noop' }
  /** Opens a client session (thesis §6.3). Its name ends with that of the client, if it is given. */
  | { readonly kind: 'register'; readonly client?: HostId }
  | {
      readonly kind: 'write';
      readonly session: string;
      /** Counts the operations of a session from 1; a retry keeps its number. */
      readonly seq: number;
      readonly operation: Operation;
      /** Cluster time in milliseconds, for state machines that need it. */
      readonly at?: number;
    }
  /** Only advances the cluster time, so that leases end (thesis §6.3). */
  | { readonly kind: 'time'; readonly at: number }
  /** The members from this entry on (thesis §4.1). */
  | ({ readonly kind: 'configuration' } & Members);

export interface Entry {
  /** The term of the leader that created the entry. */
  readonly term: number;
  readonly command: Command;
}

/** The servers of a cluster. */
export interface Members {
  readonly voters: readonly HostId[];
  /** Servers that receive the log, but do not count for quorums and never lead (thesis §4.2.1). Absent if there are none. */
  readonly learners?: readonly HostId[];
}

/** The members of a cluster, and the index and term of the entry that named them; 0 and 0 for the initial voters. */
export interface Configuration extends Members {
  readonly index: number;
  readonly term: number;
}

/** The configuration that an entry names. */
export const configurationOf = (
  index: number,
  term: number,
  { voters, learners }: Members,
): Configuration => ({
  index,
  term,
  voters,
  ...(learners !== undefined && { learners }),
});

/** The text of an entry, the same on every server: it is stored, and hashed. */
export const encodeEntry = ({ term, command }: Entry): string => JSON.stringify([term, command]);

/** @throws SyntaxError `text` is not the text of an entry */
export function decodeEntry(text: string): Entry {
  const [term, command] = JSON.parse(text) as [number, Command];
  return { term, command };
}
