import type { LogView } from '../../building-blocks/compacted-journal.ts';
import { hashText, withMember, withoutMember } from '../../building-blocks/hash.ts';
import type { Disk } from '../../host.ts';
import type { Resolution, SiblingsState, State } from '../conflicts/resolution.ts';
import { keepSiblings } from '../conflicts/siblings.ts';
import { digestOf } from '../leaderless/anti-entropy.ts';
import { leafOf, MerkleTree } from '../leaderless/merkle.ts';
import { Table } from '../leaderless/table.ts';
import type { Entry } from './messages.ts';
import { objectText, type Part, partNamed, type Type } from './parts.ts';
import type { Rules } from './rules.ts';

/** Receives a part whose state has changed. */
type Listener = (name: string, state: SiblingsState, before: SiblingsState | undefined) => void;

/** The data of one primary, all of it durable, by object and as a hash tree. */
export class Copy {
  readonly #table: Table;
  /** By the text of the object, then by part. */
  readonly #objects = new Map<string, Map<string, SiblingsState>>();
  readonly #tree = new MerkleTree();
  /** By the text of the part. Equal states have equal digests. */
  readonly digests = new Map<string, number>();
  /** The hash of the set of writes that have been received: equal for copies that have the same. */
  received = 0;
  /** The hash of everything stored. */
  content = 0;

  private constructor(table: Table, onChange: Listener) {
    this.#table = table;
    let isRecovering = true;
    table.onChange((name, state) => {
      const before = this.#changed(name, state as SiblingsState);
      if (!isRecovering) onChange(name, state as SiblingsState, before);
    });
    isRecovering = false;
  }

  /**
   * @param onChange called after every later change
   * @throws DiskError
   */
  static async open(
    disk: Disk,
    merge: Rules['merge'],
    compactionRecords: number,
    onChange: Listener,
  ): Promise<Copy> {
    const resolution: Resolution = { ...keepSiblings, merge };
    return new Copy(await Table.open(disk, resolution, compactionRecords), onChange);
  }

  /** The primary has been started this many times on its disk. */
  get incarnation(): number {
    return this.#table.incarnation;
  }

  get log(): LogView {
    return this.#table.log;
  }

  get hashes(): readonly number[] {
    return this.#tree.leafHashes;
  }

  get states(): ReadonlyMap<string, State> {
    return this.#table.states;
  }

  state(name: string): SiblingsState | undefined {
    return this.#table.states.get(name) as SiblingsState | undefined;
  }

  parts(type: Type, key: string): Part[] {
    const parts = this.#objects.get(objectText(type, key)) ?? new Map<string, SiblingsState>();
    return [...parts].map(([part, state]) => ({ part, state }));
  }

  /** The states under some leaves of the hash tree. */
  under(leaves: readonly number[]): Entry[] {
    const wanted = new Set(leaves);
    return [...this.#table.states]
      .filter(([name]) => wanted.has(leafOf(name)))
      .map(([name, state]) => ({ name, state: state as SiblingsState }));
  }

  /** Merges states or changes. Resolves once they are durable, with the number of those that were new. */
  async merge(entries: readonly Entry[]): Promise<number> {
    const news = await Promise.all(entries.map(({ name, state }) => this.#table.store(name, state)));
    return news.filter((isNew) => isNew).length;
  }

  #changed(name: string, state: SiblingsState): SiblingsState | undefined {
    const digest = digestOf(name, state);
    const digestBefore = this.digests.get(name) ?? 0;
    this.#tree.replace(name, digestBefore, digest);
    this.digests.set(name, digest);
    this.content = withMember(withoutMember(this.content, digestBefore), digest);
    const { type, key, part } = partNamed(name);
    const object = objectText(type, key);
    const parts = this.#objects.get(object) ?? new Map<string, SiblingsState>();
    this.#objects.set(object, parts);
    const before = parts.get(part);
    parts.set(part, state);
    const receivedBefore = before === undefined ? 0 : hashOfWrites(name, before);
    this.received = withMember(withoutMember(this.received, receivedBefore), hashOfWrites(name, state));
    return before;
  }
}

const hashOfWrites = (name: string, { context }: SiblingsState): number =>
  hashText(JSON.stringify([name, context]));
