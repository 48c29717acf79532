/** Replicated logs (Ongaro & Ousterhout, *In Search of an Understandable Consensus Algorithm*, 2014, figure 3). */
import { boolean, count, factTable, object, string, strings, unknown } from '../building-blocks/fact.ts';
import { nullable, text } from '../building-blocks/shape.ts';
import { kvClients } from '../clients.ts';
import { type Contract, clientsOf } from './contract.ts';
import type { StoreClient } from './store.ts';

/** The log of a server, and its place in the cluster. Indexes count from 1. */
export interface LogState {
  readonly type: 'state';
  /** The term, epoch, view or ballot. */
  readonly term: number;
  /** Whether the server acts as the leader of that term. */
  readonly isLeader: boolean;
  /** The last entry that the server knows to be committed, or 0. */
  readonly commitIndex: number;
  /**
   * The entries after the snapshot, or all of them. Entries are compared by all their fields, so leave out those that may differ between
   * servers. The array may be the one that the server uses, but an entry must be replaced instead of changed.
   */
  readonly entries: readonly { readonly term: number }[];
  /** The last entry that the server has discarded, if any. */
  readonly snapshot?: { readonly index: number; readonly term: number } | undefined;
  /** Who has the server's vote in `term`. With this, a forgotten vote is found before it is cast again. */
  readonly votedFor?: string | null;
}

/** What the servers of a replicated log report. If a run has several logs, each needs a `Host.mount` of its own. */
export type LogFact =
  | LogState
  /** The server is about to send its vote, or votes for itself. */
  | { readonly type: 'voted'; readonly term: number; readonly candidate: string }
  /** The server has applied the entries up to `index`. `value` must be the same on all: its state, a hash of that, or the command. */
  | { readonly type: 'applied'; readonly index: number; readonly value: unknown }
  /** The voters that the server uses, if they can change, and the entry that names them. The first voters have index and term 0. */
  | {
      readonly type: 'members';
      readonly index: number;
      readonly term: number;
      readonly voters: readonly string[];
    };

/**
 * The contract of Raft, and of other protocols in which a leader replicates a log. Clients read and write a few keys.
 *
 * @example
 * import { logContract } from 'skerry/contracts';
 * import type { Host } from 'skerry/host';
 *
 * type Raft = { role: string; term: number; commitIndex: number; log: { term: number; command: string }[] };
 *
 * export const watch = (host: Host, raft: Raft) =>
 *   host.report(logContract, () => {
 *     const { role, term, commitIndex, log } = raft;
 *     return { type: 'state', term, isLeader: role === 'leader', commitIndex, entries: log };
 *   });
 */
export const logContract: Contract<StoreClient, LogFact> = {
  ...factTable<LogFact>('replicated-log', 'logContract', {
    state: {
      isState: true,
      keepsItems: true,
      about: 'A server reports it as a function, once it has read its disk.',
      fields: {
        term: count,
        isLeader: boolean,
        commitIndex: count,
        // Checking every entry after every event would take too long.
        entries: [
          '{ term: number }[]',
          (entries) =>
            Array.isArray(entries) && (entries.length === 0 || Number.isInteger(entries.at(-1)?.term))
              ? undefined
              : ' is not an array of entries that have a term',
        ],
        'snapshot?': object({ index: count, term: count }),
        'votedFor?': ['string | null', nullable(text)],
      },
      example: "term: 3, isLeader: false, commitIndex: 1, entries: [{ term: 2, command: 'x = 1' }]",
      summaryOf: ({ type, term, isLeader, commitIndex, entries, snapshot }) => ({
        type,
        term,
        isLeader,
        commitIndex,
        lastIndex: (snapshot?.index ?? 0) + entries.length,
        lastTerm: (entries.at(-1) ?? snapshot)?.term ?? 0,
      }),
    },
    voted: {
      about: 'A server reports it before it sends its vote, or counts it for itself.',
      fields: { term: count, candidate: string },
      example: "term: 3, candidate: 'n2'",
    },
    applied: {
      about:
        'A server reports it when it has applied an entry. The value is its state, a hash of that, or the command.',
      fields: { index: count, value: unknown },
      example: "index: 1, value: 'x = 1'",
    },
    members: {
      isState: true,
      about:
        'A server whose cluster can change reports the voters that it uses and the entry that names them, as a function.',
      fields: { index: count, term: count, voters: strings },
      example: "index: 8, term: 3, voters: ['n1', 'n2', 'n4']",
    },
  }),
  about: 'All servers apply the same commands in the same order, and a committed one is never lost.',
  workload: 'kv',
  clients: clientsOf(kvClients.name),
};
