/** One copy of a replicated log, in memory and on disk, with the state that follows from it. */

import { type Disk, type HostId, Refused } from '../../host.ts';
import { CompactedJournal } from '../compacted-journal.ts';
import { type Configuration, decodeEntry, type Entry, encodeEntry } from './entry.ts';
import { Log } from './log.ts';
import type { LogOptions } from './options.ts';
import type { LogRules } from './rules.ts';
import { snapshotShape } from './shapes.ts';
import { parseSnapshot, type Snapshot, type SnapshotText, snapshotText } from './snapshot.ts';
import { type Outcome, ReplicatedState, type Service } from './state.ts';

const encoder = new TextEncoder();

/**
 * The file `log` begins with the latest snapshot, if there is one, followed by the entries after it. Taking or installing a
 * snapshot replaces the file atomically, so that after a crash snapshot and entries always fit together.
 *
 * In memory the log also keeps the entries since the snapshot before, for followers that are only a little behind.
 */
export class Replica {
  readonly log = new Log();
  /** Snapshots since the boot: of this server's own state, and of another server's. */
  readonly snapshots = { taken: 0, installed: 0 };
  readonly #journal: CompactedJournal;
  readonly #newState: () => ReplicatedState;
  readonly #options: Pick<LogOptions, 'snapshotEntries'>;
  readonly #rules: LogRules;
  #snapshot: SnapshotText = { lastIndex: 0, lastTerm: 0, text: '' };
  #state: ReplicatedState;
  #commitIndex = 0;
  #lastApplied = 0;
  #savedTo = 0;
  /** Counts truncations: a write that started before one says nothing about the entries after it. */
  #truncations = 0;

  private constructor(
    journal: CompactedJournal,
    newState: () => ReplicatedState,
    options: Pick<LogOptions, 'snapshotEntries'>,
    rules: LogRules,
  ) {
    this.#journal = journal;
    this.#newState = newState;
    this.#options = options;
    this.#rules = rules;
    this.#state = newState();
  }

  /**
   * Reads the log and the snapshot from disk.
   *
   * @param servers all servers of the run
   * @param onError see `ReplicatedState`
   * @throws CorruptFile entries that this server has acknowledged may be lost
   * @throws DiskError
   */
  static async open(
    disk: Disk,
    servers: readonly HostId[],
    { machine, voters }: Service,
    options: Pick<LogOptions, 'snapshotEntries' | 'sessionsMax'>,
    rules: LogRules,
    onError: (error: unknown) => void,
  ): Promise<Replica> {
    const newState = () =>
      new ReplicatedState(machine(), voters(servers), options.sessionsMax, rules.freshness, onError);
    const { journal, records } = await CompactedJournal.open(disk, 'log', options.snapshotEntries);
    const replica = new Replica(journal, newState, options, rules);
    const decoder = new TextDecoder();
    for (const record of records) {
      const text = decoder.decode(record);
      // The text of an entry is an array.
      if (text.startsWith('{')) replica.#restore(parseSnapshot(text), text);
      else replica.log.append(decodeEntry(text), text);
    }
    replica.#savedTo = replica.log.lastIndex;
    return replica;
  }

  /** The latest snapshot; if there is none, `lastIndex` is 0. The log has all entries after it. */
  get snapshot(): SnapshotText {
    return this.#snapshot;
  }

  get state(): ReplicatedState {
    return this.#state;
  }

  get commitIndex(): number {
    return this.#commitIndex;
  }

  get lastApplied(): number {
    return this.#lastApplied;
  }

  /** The last index up to which the log counts as stored on this server. */
  get savedTo(): number {
    return this.#savedTo;
  }

  /** The latest configuration in the log, committed or not (thesis §4.1). */
  get configuration(): Configuration {
    return this.log.configurations.at(-1) ?? this.#state.configuration;
  }

  /** Appends an entry, and returns its index. */
  append(entry: Entry): number {
    const text = encodeEntry(entry);
    this.log.append(entry, text);
    this.#journal.append(encoder.encode(text));
    return this.log.lastIndex;
  }

  /**
   * Removes all entries after `index`, except those that the snapshot covers. If some of them have been applied, the state is
   * restored without them.
   *
   * @returns how many committed entries were removed; always 0 if commits are final
   */
  truncateAfter(index: number): number {
    const { lastIndex } = this.#snapshot;
    const kept = Math.max(index, lastIndex);
    this.log.truncateAfter(kept);
    this.#journal.truncate(kept - lastIndex + (lastIndex > 0 ? 1 : 0));
    this.#savedTo = Math.min(this.#savedTo, kept);
    this.#truncations++;
    const lost = Math.max(0, this.#commitIndex - kept);
    if (lost > 0) {
      this.#state = this.#newState();
      if (lastIndex > 0) this.#state.load(parseSnapshot(this.#snapshot.text).state);
      this.#lastApplied = lastIndex;
      this.#commitIndex = kept;
      this.commitTo(kept);
    }
    return lost;
  }

  /**
   * Resolves when the log as it is now is durable. `savedTo` says how much of it still counts if it was truncated in the
   * meantime.
   *
   * @throws DiskError
   */
  async save(): Promise<void> {
    const { lastIndex } = this.log;
    const truncations = this.#truncations;
    await this.#rules.persistEntries(this.#journal);
    if (truncations === this.#truncations && lastIndex > this.#savedTo) this.#savedTo = lastIndex;
  }

  /** Commits the entries up to `index` and applies them. */
  commitTo(index: number, onApplied?: (index: number, outcome: Outcome) => void): void {
    if (index > this.#commitIndex) this.#commitIndex = index;
    while (this.#lastApplied < this.#commitIndex) {
      const entry = this.log.at(this.#lastApplied + 1);
      if (entry === undefined) return;
      const outcome = this.#state.apply(++this.#lastApplied, entry);
      onApplied?.(this.#lastApplied, outcome);
    }
    const sinceSnapshot = this.#lastApplied - this.#snapshot.lastIndex;
    if (sinceSnapshot >= this.#options.snapshotEntries && this.#journal.hasGrown) this.takeSnapshot();
  }

  /**
   * Replaces the log and the state. They are durable after the next `save`.
   *
   * @throws Refused the text is not a snapshot; nothing has changed
   */
  install(text: string): void {
    this.#restore(received(text), text);
    this.#journal.rewrite([encoder.encode(text)]);
    this.#savedTo = 0;
    this.#truncations++;
    this.snapshots.installed++;
  }

  #restore(snapshot: Snapshot, text: string): void {
    const { lastIndex, lastTerm, hash, state } = snapshot;
    // First, because nothing may change if the state machine cannot load it.
    const restored = this.#newState();
    restored.load(state);
    this.#state = restored;
    this.log.startAfter(snapshot, hash);
    this.#snapshot = { lastIndex, lastTerm, text };
    this.#commitIndex = lastIndex;
    this.#lastApplied = lastIndex;
  }

  /** Takes a snapshot of all applied entries, unless the latest one has them. */
  takeSnapshot(): void {
    const { log } = this;
    const lastIndex = this.#lastApplied;
    if (lastIndex === this.#snapshot.lastIndex) return;
    log.compactTo(this.#snapshot.lastIndex);
    this.#snapshot = snapshotText({
      lastIndex,
      lastTerm: log.termAt(lastIndex),
      hash: log.prefixHashAt(lastIndex),
      state: this.#rules.stateInSnapshot(this.#state.save()),
    });
    this.#journal.rewrite([encoder.encode(this.#snapshot.text)]);
    for (let index = lastIndex + 1; index <= log.lastIndex; index++) {
      this.#journal.append(encoder.encode(encodeEntry(log.at(index)!)));
    }
    this.snapshots.taken++;
  }
}

/** @throws Refused the text of another server is not a snapshot */
function received(text: string): Snapshot {
  let snapshot: Snapshot;
  try {
    snapshot = parseSnapshot(text);
  } catch {
    throw new Refused('the snapshot is not JSON');
  }
  const wrong = snapshotShape(snapshot);
  if (wrong !== undefined) throw new Refused(`the snapshot${wrong}`);
  return snapshot;
}
