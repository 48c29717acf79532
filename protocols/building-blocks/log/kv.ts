/** A map from keys to values, as a state machine. */
import type { Value } from '../../clients.ts';
import type { Message } from '../../host.ts';
import { hashText, withMember, withoutMember } from '../hash.ts';
import { object, scalar, text, variants } from '../shape.ts';
import { createService, type Service, type StateMachine } from './state.ts';

export type KvOperation =
  | { readonly kind: 'put'; readonly key: string; readonly value: Value }
  | { readonly kind: 'delete'; readonly key: string }
  /** Its result says whether the value was `from`. */
  | { readonly kind: 'cas'; readonly key: string; readonly from: Value; readonly to: Value };

export type KvQuery = { readonly key: string };

interface Slot {
  readonly value: Value;
  readonly hash: number;
}

export const keyValueShapes = {
  operation: variants('kind', {
    put: object({ key: text, value: scalar }),
    delete: object({ key: text }),
    cas: object({ key: text, from: scalar, to: scalar }),
  }),
  query: object({ key: text }),
};

export class KeyValues implements StateMachine<KvOperation, KvQuery> {
  readonly shapes = keyValueShapes;
  readonly #slots = new Map<string, Slot>();
  #hash = 0;

  get hash(): number {
    return this.#hash;
  }

  /** The value of a key, or null if there is none. */
  read({ key }: KvQuery): Value {
    return this.#slots.get(key)?.value ?? null;
  }

  apply(operation: KvOperation): boolean | null {
    switch (operation.kind) {
      case 'put':
        this.#set(operation.key, operation.value);
        return null;
      case 'delete':
        this.#set(operation.key, null);
        return null;
      case 'cas':
        if (this.read(operation) !== operation.from) return false;
        this.#set(operation.key, operation.to);
        return true;
    }
  }

  save(): Message {
    return [...this.#slots].map(([key, { value }]) => [key, value]);
  }

  load(saved: Message): void {
    for (const [key, value] of saved as readonly (readonly [string, Value])[]) this.#set(key, value);
  }

  /** Null is the absence of a value. */
  #set(key: string, value: Value): void {
    const old = this.#slots.get(key);
    if (old !== undefined) this.#hash = withoutMember(this.#hash, old.hash);
    if (value === null) {
      this.#slots.delete(key);
      return;
    }
    const hash = hashText(JSON.stringify([key, value]));
    this.#slots.set(key, { value, hash });
    this.#hash = withMember(this.#hash, hash);
  }
}

/** A replicated map on all servers. */
export const keyValues: Service = createService(() => new KeyValues());
