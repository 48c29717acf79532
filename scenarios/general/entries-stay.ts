import type { ReplicaView } from '../../protocols/log/view.ts';
import { type Invariant, type ReplicatedLog, shownByStates } from '../../sim/check/index.ts';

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
 * @param acknowledged what a leader believes that other servers have stored: their names and last indices; null for others
 * @param areCommitsFinal false if a failover may lose committed entries; then only acknowledged ones are checked
 */
export function entriesStay<View extends Pick<ReplicaView, 'savedTo' | 'log'>>(
  name: string,
  about: string,
  replicated: ReplicatedLog<View>,
  acknowledged: (view: View) => Iterable<readonly [server: string, index: number]> | null,
  areCommitsFinal = true,
): Invariant {
  return {
    name,
    about,
    kind: 'always',
    reads: (state) => (replicated.view(state)?.log.lastIndex ?? 0) > 0,
    start() {
      const committed = new Map<string, Kept>();
      const stored = new Map<string, Kept>();
      const keep = (
        kept: Map<string, Kept>,
        host: string,
        during: number,
        index: number,
        log: View['log'],
      ) => {
        const last = kept.get(host);
        if (last?.index === index && last.during === during) return;
        kept.set(host, { index, hash: log.prefixHashAt(index), during });
      };
      return {
        observe({ host, incarnation, up, state, atUs }) {
          const view = up ? replicated.view(state) : undefined;
          if (view === undefined) return undefined;
          const { log, savedTo } = view;
          const term = replicated.term(view);
          const lost =
            lostFrom(log, committed.get(host), incarnation) ?? lostFrom(log, stored.get(host), term);
          if (areCommitsFinal) keep(committed, host, incarnation, replicated.commitIndex(view), log);
          const others = acknowledged(view);
          if (others !== null) {
            keep(stored, host, term, savedTo, log);
            for (const [id, index] of others) keep(stored, id, term, index, log);
          }
          if (lost === undefined) return undefined;
          const noun = replicated.words?.term ?? 'term';
          const shows = { storedTo: lost.index, lastIndex: log.lastIndex };
          return {
            check: name,
            message: `${host} had stored the entries up to ${lost.index}, and has lost some of them in ${noun} ${term}`,
            atUs,
            ...shownByStates([{ host, sinceUs: atUs, shows }], { epoch: term }),
          };
        },
      };
    },
  };
}

function lostFrom(log: ReplicaView['log'], kept: Kept | undefined, during: number): Kept | undefined {
  // The snapshot covers what has been compacted.
  if (kept === undefined || kept.during !== during || kept.index < log.firstIndex - 1) return undefined;
  const isThere =
    kept.index <= log.lastIndex && (kept.hash === 0 || log.prefixHashAt(kept.index) === kept.hash);
  return isThere ? undefined : kept;
}
