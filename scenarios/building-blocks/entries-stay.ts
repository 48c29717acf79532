import type { ReplicaView } from '../../protocols/building-blocks/log/view.ts';
import { defineInvariant, type Invariant, shownByStates } from '../../sim/check/index.ts';
import { type LogServer, leadership, logServer } from './log-servers.ts';

/** Entries that a server must have. */
interface Kept {
  readonly index: number;
  /** The hash of the log up to `index`. */
  readonly hash: number;
  /** The term or the incarnation for which they must stay. */
  readonly during: number;
}

/**
 * Committed entries are final. What a server has acknowledged must be durable, and stay until another leader overwrites it (figure 2
 * of Ongaro & Ousterhout, 2014); that leader has a later term, which is durable before the entries are removed.
 *
 * @param areCommitsFinal false if a failover may lose committed entries; then only acknowledged ones are checked
 */
export function entriesStay(name: string, about: string, areCommitsFinal = true): Invariant {
  return defineInvariant(
    name,
    about,
    logServer,
    () => {
      const committed = new Map<string, Kept>();
      const stored = new Map<string, Kept>();
      const keep = (
        kept: Map<string, Kept>,
        host: string,
        during: number,
        index: number,
        log: LogServer['log'],
      ) => {
        const last = kept.get(host);
        if (last?.index === index && last.during === during) return;
        kept.set(host, { index, hash: log.prefixHashAt(index), during });
      };
      return ({ host, incarnation, state: view, atUs }) => {
        const { log, savedTo } = view;
        const term = leadership.term(view);
        const lost = lostFrom(log, committed.get(host), incarnation) ?? lostFrom(log, stored.get(host), term);
        if (areCommitsFinal) keep(committed, host, incarnation, view.commitIndex, log);
        // What a leader believes that it and the others have stored.
        if ('term' in view && view.followers !== null) {
          keep(stored, host, term, savedTo, log);
          for (const { id, matchIndex } of view.followers.values()) keep(stored, id, term, matchIndex, log);
        } else if (!('term' in view) && view.stored !== null) {
          keep(stored, host, term, savedTo, log);
          for (const [id, { storedTo }] of view.stored) keep(stored, id, term, storedTo, log);
        }
        if (lost === undefined) return undefined;
        const noun = 'term' in view ? 'term' : 'epoch';
        const shows = { storedTo: lost.index, lastIndex: log.lastIndex };
        return {
          message: `${host} had stored the entries up to ${lost.index}, and has lost some of them in ${noun} ${term}`,
          ...shownByStates([{ host, sinceUs: atUs, shows }], { epoch: term }),
        };
      };
    },
    ({ log }) => log.lastIndex > 0,
  );
}

function lostFrom(log: ReplicaView['log'], kept: Kept | undefined, during: number): Kept | undefined {
  // The snapshot covers what has been compacted.
  if (kept === undefined || kept.during !== during || kept.index < log.firstIndex - 1) return undefined;
  const isThere =
    kept.index <= log.lastIndex && (kept.hash === 0 || log.prefixHashAt(kept.index) === kept.hash);
  return isThere ? undefined : kept;
}
