/** Logs and snapshots for tests. */
import { type Entry, encodeEntry } from '../../../../protocols/building-blocks/log/entry.ts';
import { KeyValues } from '../../../../protocols/building-blocks/log/kv.ts';
import { Log } from '../../../../protocols/building-blocks/log/log.ts';
import { freshness } from '../../../../protocols/building-blocks/log/sessions.ts';
import { type SnapshotPart, snapshotText } from '../../../../protocols/building-blocks/log/snapshot.ts';
import { ReplicatedState, type StateMachine } from '../../../../protocols/building-blocks/log/state.ts';

/** Entries that differ only in their terms. */
export const entriesOf = (terms: readonly number[]): Entry[] =>
  terms.map((term) => ({ term, command: { kind: 'noop' } }));

export function logOf(terms: readonly number[]): Log {
  const log = new Log();
  for (const entry of entriesOf(terms)) log.append(entry, encodeEntry(entry));
  return log;
}

/** A state machine must not throw in these tests. */
export function rethrow(error: unknown): never {
  throw error;
}

/** The snapshot of a replicated map after these entries, in one part. */
export function snapshotAfter(entries: readonly Entry[], voters: readonly string[]): SnapshotPart {
  const log = new Log();
  const state = new ReplicatedState(new KeyValues() as StateMachine, voters, 1000, freshness, rethrow);
  for (const entry of entries) {
    log.append(entry, encodeEntry(entry));
    state.apply(log.lastIndex, entry);
  }
  const { lastIndex, lastTerm } = log;
  const hash = log.prefixHashAt(lastIndex);
  const snapshot = snapshotText({ lastIndex, lastTerm, hash, state: state.save() });
  return { ...snapshot, offset: 0, length: snapshot.text.length };
}
