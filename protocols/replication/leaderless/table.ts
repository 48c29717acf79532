import { CompactedJournal, type LogView } from '../../building-blocks/compacted-journal.ts';
import { decodeJson, encodeJson } from '../../building-blocks/json.ts';
import type { Disk, HostId } from '../../host.ts';
import { isSameState, type Resolution, type State } from '../conflicts/resolution.ts';
import { type Membership, rangeOf } from './configuration.ts';

type Change =
  /** Written at every start, so that stamps are never reused. */
  | { readonly kind: 'incarnation'; readonly number: number }
  | { readonly kind: 'state'; readonly key: string; readonly state: State }
  | { readonly kind: 'forgotten'; readonly key: string; readonly state: State }
  | { readonly kind: 'floor'; readonly time: number }
  | { readonly kind: 'hint'; readonly target: HostId; readonly key: string; readonly state: State }
  | { readonly kind: 'hint dropped'; readonly target: HostId; readonly key: string; readonly state: State }
  | { readonly kind: 'membership'; readonly membership: Membership; readonly kept: Kept };

/** What a server stores after the members have changed. */
interface Kept {
  /** The ranges whose data stays. */
  readonly ranges: readonly number[];
  readonly hints: boolean;
  /** The ranges of which it is a replica from now on, whether it has their data or not. */
  readonly stores: readonly number[];
}

/** Receives every state when it is first known or has changed; undefined if it was forgotten. */
type Listener = (key: string, state: State | undefined) => void;

/**
 * What a server stores: the states of its keys, and hints on behalf of other servers. Changes only become visible when
 * they are durable.
 */
export class Table {
  readonly #states = new Map<string, State>();
  readonly #hints = new Map<HostId, Map<string, State>>();
  readonly #journal: CompactedJournal;
  readonly #resolution: Resolution;
  /** Changes that are being written, in order. */
  readonly #pending = new Set<Change>();
  #onChange: Listener = () => {};
  #incarnation = 0;
  #floor = 0;
  /** Grows with every change of `hints`. */
  hintChanges = 0;
  #membership: Membership | null = null;
  /** Null for all. */
  #stores: readonly number[] | null = null;

  private constructor(journal: CompactedJournal, resolution: Resolution) {
    this.#journal = journal;
    this.#resolution = resolution;
  }

  /**
   * @param compactionRecords the least number of records by which the journal grows before it is rewritten
   * @throws DiskError
   */
  static async open(disk: Disk, resolution: Resolution, compactionRecords: number): Promise<Table> {
    const { journal, records } = await CompactedJournal.open(disk, 'table.log', compactionRecords);
    const table = new Table(journal, resolution);
    for (const record of records) table.#apply(decodeJson<Change>(record));
    await table.#commit({ kind: 'incarnation', number: table.#incarnation + 1 });
    return table;
  }

  /** Sets the listener, and passes all current states to it. */
  onChange(listener: Listener): void {
    this.#onChange = listener;
    for (const [key, state] of this.#states) listener(key, state);
  }

  get log(): LogView {
    return this.#journal.view;
  }

  /** Incarnations of the server are numbered from 1. */
  get incarnation(): number {
    return this.#incarnation;
  }

  /** The latest time of all forgotten tombstones. */
  get floor(): number {
    return this.#floor;
  }

  /** The latest membership that this server has adopted; null if it only knows the initial one. */
  get membership(): Membership | null {
    return this.#membership;
  }

  get states(): ReadonlyMap<string, State> {
    return this.#states;
  }

  /** By target and key. */
  get hints(): ReadonlyMap<HostId, ReadonlyMap<string, State>> {
    return this.#hints;
  }

  /** Merges a state. Resolves once it is durable, with whether it contained anything new. */
  async store(key: string, state: State): Promise<boolean> {
    const known = this.#states.get(key);
    if (known !== undefined && isSameState(this.#resolution.merge(known, state), known)) return false;
    await this.#commit({ kind: 'state', key, state });
    return true;
  }

  async hint(target: HostId, key: string, state: State): Promise<void> {
    await this.#commit({ kind: 'hint', target, key, state });
  }

  /** Removes a hint that has been delivered, unless it has changed in the meantime. */
  async dropHint(target: HostId, key: string, state: State): Promise<void> {
    await this.#commit({ kind: 'hint dropped', target, key, state });
  }

  /** Forgets a tombstone, unless the key has changed. */
  async forget(key: string, state: State): Promise<void> {
    const known = this.#states.get(key);
    if (known !== undefined && isSameState(known, state))
      await this.#commit({ kind: 'forgotten', key, state });
  }

  /** Takes over what another replica has forgotten. */
  async raiseFloor(time: number): Promise<void> {
    if (time > this.#floor) await this.#commit({ kind: 'floor', time });
  }

  /** Adopts a membership, and removes what does not stay. */
  async adopt(membership: Membership, kept: Kept): Promise<void> {
    await this.#commit({ kind: 'membership', membership, kept });
  }

  async #commit(change: Change): Promise<void> {
    this.#pending.add(change);
    this.#journal.append(encodeJson(change));
    if (this.#journal.hasGrown)
      this.#journal.rewrite([...this.#snapshot(), ...this.#pending].map(encodeJson));
    await this.#journal.sync();
    this.#pending.delete(change);
    this.#apply(change);
  }

  #apply(change: Change): void {
    switch (change.kind) {
      case 'incarnation':
        this.#incarnation = change.number;
        break;
      case 'state': {
        // It may have arrived while the new membership was being written.
        if (this.#stores?.includes(this.#rangeOf(change.key)) === false) break;
        const merged = this.#merged(this.#states.get(change.key), change.state);
        this.#states.set(change.key, merged);
        this.#onChange(change.key, merged);
        break;
      }
      case 'forgotten': {
        this.#floor = Math.max(this.#floor, this.#resolution.timeOf(change.state));
        const known = this.#states.get(change.key);
        if (known === undefined || !isSameState(known, change.state)) break;
        this.#states.delete(change.key);
        this.#onChange(change.key, undefined);
        break;
      }
      case 'floor':
        this.#floor = Math.max(this.#floor, change.time);
        break;
      case 'hint': {
        const { target, key, state } = change;
        const hints = this.#hints.get(target) ?? new Map<string, State>();
        hints.set(key, this.#merged(hints.get(key), state));
        this.#hints.set(target, hints);
        this.hintChanges++;
        break;
      }
      case 'hint dropped': {
        const hints = this.#hints.get(change.target);
        const known = hints?.get(change.key);
        if (known === undefined || !isSameState(known, change.state)) break;
        hints?.delete(change.key);
        if (hints?.size === 0) this.#hints.delete(change.target);
        this.hintChanges++;
        break;
      }
      case 'membership': {
        const { membership, kept } = change;
        this.#membership = membership;
        this.#stores = kept.stores;
        if (!kept.hints) this.#hints.clear();
        this.hintChanges++;
        for (const key of [...this.#states.keys()]) {
          if (kept.ranges.includes(this.#rangeOf(key))) continue;
          this.#states.delete(key);
          this.#onChange(key, undefined);
        }
        break;
      }
    }
  }

  /** Only called once there is a membership. */
  #rangeOf(key: string): number {
    return rangeOf(key, this.#membership!.current.ranges.length);
  }

  #merged(known: State | undefined, state: State): State {
    return known === undefined ? state : this.#resolution.merge(known, state);
  }

  /** The records from which the current content can be restored. */
  #snapshot(): Change[] {
    const changes: Change[] = [
      { kind: 'incarnation', number: this.#incarnation },
      { kind: 'floor', time: this.#floor },
    ];
    if (this.#membership !== null) {
      const stores = this.#stores!;
      const kept = { ranges: stores, hints: true, stores };
      changes.push({ kind: 'membership', membership: this.#membership, kept });
    }
    for (const [key, state] of this.#states) changes.push({ kind: 'state', key, state });
    for (const [target, hints] of this.#hints) {
      for (const [key, state] of hints) changes.push({ kind: 'hint', target, key, state });
    }
    return changes;
  }
}
