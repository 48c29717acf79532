/**
 * A journal that can be rewritten: when the file has grown, its owner passes the records that are still needed, and a new
 * file with only those replaces the old one. The size of the file and the time of a boot therefore depend on the live data.
 *
 * The new file is written under another name, made durable and then renamed. A crash leaves either the old file, to which
 * nothing has been added in the meantime, or the new one. The live records are followed by a *seal*, an empty record in a
 * batch of its own: it vouches for them, since damage to the last batch of a journal would go unnoticed.
 */

import type { Disk } from '../host.ts';
import { integer, type OptionTable } from '../options.ts';
import { Journal } from './journal.ts';
import { viewKind } from './view-kind.ts';

/** Options of every protocol that keeps such a journal. */
export const compactionOptions = {
  compactionRecords: integer(
    1000,
    'A log is rewritten once it has grown by this many records, and has reached twice the number of records that were live at the last rewrite.',
    { varies: [5, 10] },
  ),
} as const satisfies OptionTable;

const seal = new Uint8Array(0);
const draftOf = (file: string): string => `${file}.new`;

/**
 * The number of records at which a file that began with `live` records is rewritten. At least half of them are dead by
 * then, so that the cost of rewriting is constant per appended record.
 */
export const recordsMaxOf = (live: number, compactionRecords: number): number =>
  live + Math.max(live, compactionRecords);

/** What a journal shows to invariants and operators. */
export interface LogView {
  /** Records in the file, live or not. */
  readonly records: number;
  /** How often the file has been rewritten since the boot. */
  readonly rewritten: number;
}

export const journalView = viewKind<LogView>('journal');

export class CompactedJournal {
  readonly file: string;
  readonly #disk: Disk;
  readonly #compactionRecords: number;
  #current: Journal;
  #hasSeal: boolean;
  #recordsMax: number;
  #rewritten = 0;
  /** Resolves when the current journal has its final name; null if it has. After an error it always rejects. */
  #rewriting: Promise<void> | null = null;

  private constructor(disk: Disk, current: Journal, sealedAt: number, compactionRecords: number) {
    this.#disk = disk;
    this.file = current.file;
    this.#current = current;
    this.#hasSeal = sealedAt >= 0;
    this.#compactionRecords = compactionRecords;
    this.#recordsMax = recordsMaxOf(Math.max(sealedAt, 0), compactionRecords);
  }

  /**
   * Opens a journal, or starts one if there is no such file. The records that it returns are durable.
   *
   * @param compactionRecords how many records the file grows by, at least, before it is due to be rewritten; from 1
   * @throws CorruptFile records that had been durable are damaged
   * @throws DiskError
   */
  static async open(
    disk: Disk,
    file: string,
    compactionRecords: number,
  ): Promise<{ readonly journal: CompactedJournal; readonly records: readonly Uint8Array[] }> {
    const draft = draftOf(file);
    // A crash may have left an unfinished one.
    if ((await disk.list()).includes(draft)) await disk.remove(draft);
    const { journal, records } = await Journal.open(disk, file);
    const sealedAt = records.findIndex((record) => record.length === 0);
    return {
      journal: new CompactedJournal(disk, journal, sealedAt, compactionRecords),
      records: records.filter((record) => record.length > 0),
    };
  }

  get view(): LogView {
    return journalView.mark({ records: this.#current.length, rewritten: this.#rewritten });
  }

  /** Whether the file has grown enough to `rewrite` it. */
  get hasGrown(): boolean {
    return this.#rewriting === null && this.#current.length >= this.#recordsMax;
  }

  /** Adds a record, which must not be empty; it is durable after the next `sync`. The caller must not change its bytes. */
  append(record: Uint8Array): void {
    this.#current.append(record);
  }

  /**
   * Removes all but the first `length` records; the removal is durable after the next `sync`. The records of the last
   * `rewrite` always stay.
   */
  truncate(length: number): void {
    this.#current.truncate(length + (this.#hasSeal ? 1 : 0));
  }

  /** Replaces all records so far by these, which must not be empty. They are durable after the next `sync`. */
  rewrite(live: readonly Uint8Array[]): void {
    // The old file must not be written to any more when another one takes its name.
    const free = this.#rewriting ?? this.#current.sync();
    const journal = Journal.create(this.#disk, draftOf(this.file), live, free);
    journal.append(seal);
    this.#current = journal;
    this.#hasSeal = true;
    this.#recordsMax = recordsMaxOf(live.length, this.#compactionRecords);
    const rewriting = journal.sync().then(() => journal.rename(this.file));
    this.#rewriting = rewriting;
    const done = () => {
      this.#rewritten += 1;
      // Unless it is being rewritten again.
      if (this.#rewriting === rewriting) this.#rewriting = null;
    };
    rewriting.then(done, () => {
      // `sync` reports errors.
    });
  }

  /**
   * Resolves when all changes made before this call are durable; calls resolve in order. After an error all later calls
   * reject with it.
   *
   * @throws DiskError
   */
  async sync(): Promise<void> {
    while (this.#rewriting !== null) await this.#rewriting;
    await this.#current.sync();
  }
}
