import type { RecordedCall } from '../../engine/scenario/catalogue/content.ts';
import type { Change, Store } from '../../engine/world/programs/store.ts';

/** A snapshot of `MockRecords`, for undo. Append-only collections are saved as their sizes, and `unansweredUs` as a copy. */
interface SavedRecords extends Record<'effects' | 'responses' | 'fetchedMail', number> {
  readonly unansweredUs: readonly [string, number][];
}

/** What a mock remembers. It outlasts a restart of its machine. */
export class MockRecords implements Store {
  /** The calls that have taken effect. */
  readonly effects: RecordedCall[] = [];
  /** The bodies of responses, by route and idempotency key. */
  readonly responses = new Map<string, unknown>();
  /** The messages that a client has seen. */
  readonly fetchedMail = new Set<RecordedCall | undefined>([undefined]);
  /** When calls were last left without a response, by their JSON. */
  unansweredUs = new Map<string, number>();
  readonly #machine: string;
  #saved = this.#state();
  #first: SavedRecords | undefined;
  #lastId = 0;

  constructor(machine: string) {
    this.#machine = machine;
  }

  /** Records a call and returns its id, which is not used again even if the call is undone. */
  add(call: RecordedCall): number {
    this.effects.push(call);
    return ++this.#lastId;
  }

  changes(): Change[] {
    return this.effects
      .slice(this.#saved.effects)
      .map((call) => ({ store: 'call', place: this.#machine, after: JSON.parse(JSON.stringify(call)) }));
  }

  undo(): boolean {
    const saved = this.#saved;
    this.effects.length = saved.effects;
    for (const key of [...this.responses.keys()].slice(saved.responses)) this.responses.delete(key);
    for (const mail of [...this.fetchedMail].slice(saved.fetchedMail)) this.fetchedMail.delete(mail);
    this.unansweredUs = new Map(saved.unansweredUs);
    return true;
  }

  save(): void {
    this.#saved = this.#state();
    this.#first ??= this.#saved;
  }

  reset(): boolean {
    this.#saved = this.#first!;
    return this.undo();
  }

  skipIds(count: number): void {
    this.#lastId += count;
  }

  #state(): SavedRecords {
    return {
      effects: this.effects.length,
      responses: this.responses.size,
      fetchedMail: this.fetchedMail.size,
      unansweredUs: [...this.unansweredUs],
    };
  }
}
