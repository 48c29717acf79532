/**
 * What a replica must remember after a crash. Otherwise it could vote for two requests with one number, which only a faulty
 * replica does.
 */
import { inBackground } from '../building-blocks/background.ts';
import { CompactedJournal } from '../building-blocks/compacted-journal.ts';
import { decodeJson, encodeJson } from '../building-blocks/json.ts';
import type { Clock, Host } from '../host.ts';
import type { ViewChanges, Vote } from './messages.ts';

/** The view that a replica has entered. */
export interface ViewState {
  readonly view: number;
  /** Whether it takes part, or waits for the primary. */
  readonly isActive: boolean;
  /** The view changes from which an active view follows; otherwise the replica's own. */
  readonly changes: ViewChanges;
}

/** What a replica has promised about one number. */
interface Promises {
  /** The last vote that it sent after preparing a request. */
  readonly prepared: Vote | undefined;
  /** Every request that it accepted from a primary, with the latest view. */
  readonly accepted: readonly Vote[];
}

type Saved =
  | { readonly latest: ViewState }
  | { readonly sequence: number; readonly promises: Promises }
  | { readonly checkpoint: number; readonly state: string }
  /** Everything before this checkpoint is gone. */
  | { readonly stable: number };

const none: Promises = { prepared: undefined, accepted: [] };

export class Store {
  readonly #journal: CompactedJournal;
  readonly #clock: Pick<Clock, 'after'>;
  #viewState: ViewState = { view: 0, isActive: true, changes: [] };
  readonly #promises = new Map<number, Promises>();
  /** States by their number; empty for the initial one. The first one is stable. */
  readonly #checkpoints = new Map([[0, '']]);

  private constructor(journal: CompactedJournal, clock: Pick<Clock, 'after'>) {
    this.#journal = journal;
    this.#clock = clock;
  }

  /**
   * @throws CorruptFile promises of this replica may be lost
   * @throws DiskError
   */
  static async open({ disk, clock }: Pick<Host, 'disk' | 'clock'>): Promise<Store> {
    // It is rewritten at each stable checkpoint, never because of its size.
    const { journal, records } = await CompactedJournal.open(disk, 'pbft', Number.MAX_SAFE_INTEGER);
    const store = new Store(journal, clock);
    for (const record of records) store.#apply(decodeJson<Saved>(record));
    return store;
  }

  get viewState(): ViewState {
    return this.#viewState;
  }

  /** The number of the last stable checkpoint. */
  get stable(): number {
    const [stable] = this.#checkpoints.keys();
    return stable!;
  }

  get checkpoints(): ReadonlyMap<number, string> {
    return this.#checkpoints;
  }

  get prepared(): Vote[] {
    return [...this.#promises.values()].flatMap(({ prepared }) => prepared ?? []);
  }

  get accepted(): Vote[] {
    return [...this.#promises.values()].flatMap(({ accepted }) => accepted);
  }

  enter(viewState: ViewState): void {
    this.#save({ latest: viewState });
  }

  accept(vote: Vote): void {
    const { sequence, request } = vote;
    const { prepared, accepted } = this.#promises.get(sequence) ?? none;
    const others = accepted.filter((other) => other.request !== request);
    this.#save({ sequence, promises: { prepared, accepted: [...others, vote] } });
  }

  prepare(vote: Vote): void {
    const { accepted } = this.#promises.get(vote.sequence) ?? none;
    this.#save({ sequence: vote.sequence, promises: { prepared: vote, accepted } });
  }

  checkpoint(checkpoint: number, state: string): void {
    this.#save({ checkpoint, state });
  }

  /** Removes everything before a checkpoint that is stable, or that others vouch for. */
  collect(stable: number): void {
    this.#apply({ stable });
    const live: Saved[] = [
      ...[...this.#checkpoints].map(([checkpoint, state]) => ({ checkpoint, state })),
      ...[...this.#promises].map(([sequence, promises]) => ({ sequence, promises })),
      { latest: this.#viewState },
      { stable },
    ];
    this.#journal.rewrite(live.map(encodeJson));
  }

  /** Runs a task once everything so far is durable. A replica sends nothing that depends on it before. */
  afterSync(task: () => void): void {
    inBackground(this.#clock, this.#journal.sync().then(task));
  }

  #save(saved: Saved): void {
    this.#apply(saved);
    this.#journal.append(encodeJson(saved));
  }

  #apply(saved: Saved): void {
    if ('latest' in saved) this.#viewState = saved.latest;
    else if ('promises' in saved) this.#promises.set(saved.sequence, saved.promises);
    else if ('checkpoint' in saved) this.#checkpoints.set(saved.checkpoint, saved.state);
    else {
      const { stable } = saved;
      for (const number of this.#checkpoints.keys()) if (number < stable) this.#checkpoints.delete(number);
      for (const sequence of this.#promises.keys()) if (sequence <= stable) this.#promises.delete(sequence);
    }
  }
}
