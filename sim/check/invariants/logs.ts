/**
 * Safety properties of replicated logs (Ongaro & Ousterhout, *In Search of an Understandable Consensus Algorithm*,
 * figure 3). A `LogView` numbers its prefixes, so that two of them compare in constant time.
 */

import { getOrCreate } from '../collections.ts';
import { canonical, showUs } from '../plain.ts';
import { shownByStates } from '../verdict.ts';
import type { Leadership } from './holders.ts';
import { defineInvariant, hasAny, type Invariant, type Observation, perMachine } from './invariant.ts';
import type { Selector } from './selector.ts';

export interface LogView {
  /** The first entry that has not been compacted; 1 in a complete log. */
  readonly firstIndex: number;
  readonly lastIndex: number;
  /** For `firstIndex - 1` to `lastIndex`; 0 before the first entry. */
  termAt(index: number): number;
  /** A hash of the entries 1 to `index`, for `firstIndex - 1` to `lastIndex`: equal exactly if the entries are. */
  prefixHashAt(index: number): number;
}

/** How to read a replicated log from observations. */
export interface ReplicatedLog<View> extends Leadership<View> {
  commitIndex(view: View): number;
  log(view: View): LogView;
}

const none = -1;

/** A leader never overwrites or deletes entries in its log; it only appends (§5.3). */
export function leaderAppendOnly<View>(
  name: string,
  about: string,
  replicated: ReplicatedLog<View>,
): Invariant {
  const start = () => {
    const lastOf = perMachine(() => ({ term: none, incarnation: none, lastIndex: 0, hash: 0, sinceUs: 0 }));
    return ({ host, incarnation, state: view, atUs }: Observation<View>) => {
      const last = lastOf(host);
      if (!replicated.leads(view)) {
        last.term = none;
        return undefined;
      }
      const term = replicated.term(view);
      const log = replicated.log(view);
      const { lastIndex } = log;
      const wasLeader = last.term === term && last.incarnation === incarnation;
      const { lastIndex: before, hash, sinceUs } = last;
      const isPrefix =
        lastIndex >= before && (before < log.firstIndex - 1 || log.prefixHashAt(before) === hash);
      last.term = term;
      last.incarnation = incarnation;
      last.lastIndex = lastIndex;
      last.hash = log.prefixHashAt(lastIndex);
      if (!wasLeader || lastIndex !== before) last.sinceUs = atUs;
      if (!wasLeader || isPrefix) return undefined;
      const what =
        lastIndex < before
          ? `deleted entries from its log: it ended at index ${before}, and ends at index ${lastIndex}`
          : `overwrote entries of its log up to index ${before}: the change was seen`;
      const message = `${host}, leader of term ${term}, ${what} at ${showUs(atUs)}`;
      const states = [
        { host, sinceUs, shows: { role: 'leader', lastIndex: before } },
        { host, sinceUs: atUs, shows: { role: 'leader', lastIndex } },
      ];
      return { message, ...shownByStates(states, { epoch: term }) };
    };
  };
  return defineInvariant(name, about, replicated.view, start, replicated.leads);
}

/** The first machine that showed something, and when. */
interface Sighting {
  readonly hash: number;
  readonly host: string;
  readonly sinceUs: number;
}

interface EntrySighting extends Sighting {
  readonly term: number;
  /** An entry of another term that was seen at this index. */
  readonly sibling: EntrySighting | undefined;
}

/** The first entry whose prefix hash is known: the last compacted one, if there is one. */
const firstShown = (log: LogView): number => Math.max(1, log.firstIndex - 1);

/**
 * If two logs contain an entry with the same index and term, they are identical up to and including that entry
 * (§5.3).
 */
export function logMatching<View>(name: string, about: string, replicated: ReplicatedLog<View>): Invariant {
  return defineInvariant(name, about, replicated.view, () => {
    const lastOf = perMachine(() => ({ incarnation: none, lastIndex: 0, hash: 0 }));
    // By index. Once an entry is known, so are all entries before it in the same log.
    const known: (EntrySighting | undefined)[] = [];
    return ({ host, incarnation, state: view, atUs }) => {
      const last = lastOf(host);
      const log = replicated.log(view);
      const { lastIndex } = log;
      const hash = log.prefixHashAt(lastIndex);
      if (last.lastIndex === lastIndex && last.hash === hash && last.incarnation === incarnation) {
        return undefined;
      }
      last.incarnation = incarnation;
      last.lastIndex = lastIndex;
      last.hash = hash;
      let conflict: { index: number; other: EntrySighting } | undefined;
      for (let index = lastIndex; index >= firstShown(log); index--) {
        const term = log.termAt(index);
        const prefixHash = log.prefixHashAt(index);
        let other = known[index];
        while (other !== undefined && other.term !== term) other = other.sibling;
        if (other === undefined) {
          known[index] = { term, hash: prefixHash, host, sinceUs: atUs, sibling: known[index] };
        } else if (other.hash === prefixHash) break;
        else conflict = { index, other };
      }
      if (conflict === undefined) return undefined;
      const { index, other } = conflict;
      const message =
        `${other.host} (at ${showUs(other.sinceUs)}) and ${host} (at ${showUs(atUs)}) both have an entry ` +
        `${index} of term ${other.term}, but their logs up to it differ`;
      const shows = { index, term: other.term };
      return { message, ...shownByStates(sightings(other, host, atUs, shows), { epoch: other.term }) };
    };
  });
}

/** Two machines that show different things where they should show the same. */
const sightings = (
  other: Omit<Sighting, 'hash'>,
  host: string,
  atUs: number,
  shows: Readonly<Record<string, unknown>>,
) => [
  { host: other.host, sinceUs: other.sinceUs, shows },
  { host, sinceUs: atUs, shows },
];

/** No two replicas commit different entries at the same index (§5.4.3), and no replica's committed entries ever change. */
export function commitsAgree<View>(name: string, about: string, replicated: ReplicatedLog<View>): Invariant {
  return defineInvariant(name, about, replicated.view, () => {
    const lastOf = perMachine(() => ({ commitIndex: none, hash: 0 }));
    const committed: (Sighting | undefined)[] = [];

    /** Compares a committed prefix with those known, and remembers entries that are new. */
    function commitConflict(log: LogView, commitIndex: number, host: string, atUs: number) {
      let conflict: { index: number; other: Sighting } | undefined;
      for (let index = commitIndex; index >= firstShown(log); index--) {
        const other = committed[index];
        const hash = log.prefixHashAt(index);
        if (other === undefined) committed[index] = { hash, host, sinceUs: atUs };
        else if (other.hash === hash) break;
        else conflict = { index, other };
      }
      return conflict;
    }

    return ({ host, state: view, atUs }) => {
      const last = lastOf(host);
      const log = replicated.log(view);
      const { lastIndex } = log;
      const commitIndex = replicated.commitIndex(view);
      if (commitIndex > lastIndex) {
        const message =
          `${host} has committed entries up to ${commitIndex}, but its log ends at ${lastIndex} at ` +
          `${showUs(atUs)}`;
        return { message, ...shownByStates([{ host, sinceUs: atUs, shows: { commitIndex, lastIndex } }]) };
      }
      const hash = commitIndex < log.firstIndex - 1 ? 0 : log.prefixHashAt(commitIndex);
      if (commitIndex !== last.commitIndex || hash !== last.hash) {
        last.commitIndex = commitIndex;
        last.hash = hash;
        const conflict = commitConflict(log, commitIndex, host, atUs);
        if (conflict !== undefined) {
          const { index, other } = conflict;
          const message =
            `${other.host} and ${host} committed different entries at index ${index}: ${other.host} at ` +
            `${showUs(other.sinceUs)}, ${host} at ${showUs(atUs)}`;
          return { message, ...shownByStates(sightings(other, host, atUs, { committed: index })) };
        }
      }
      return undefined;
    };
  });
}

/** What a replica has after it has applied the entries up to an index: its state, or the last command. */
export interface Applied {
  readonly index: number;
  readonly value: unknown;
}

/** Replicas that have applied the same entries have the same value (§5.4.3). */
export function appliedAgree(name: string, about: string, applied: Selector<readonly Applied[]>): Invariant {
  const start = () => {
    const first = new Map<number, Omit<Sighting, 'hash'> & { readonly text: string | number }>();
    return ({ host, state, atUs }: Observation<readonly Applied[]>) => {
      for (const { index, value } of state) {
        const text = typeof value === 'number' ? value : canonical(value);
        const other = getOrCreate(first, index, () => ({ text, host, sinceUs: atUs }));
        if (other.text === text || Object.is(other.text, text)) continue;
        const message =
          `${other.host} and ${host} have different states after applying the entries up to ${index}: ` +
          `${other.host} at ${showUs(other.sinceUs)}, ${host} at ${showUs(atUs)}`;
        return { message, ...shownByStates(sightings(other, host, atUs, { applied: index })) };
      }
      return undefined;
    };
  };
  return defineInvariant(name, about, applied, start, hasAny);
}
