/** Byzantine machines that contradict themselves by sending different messages to different machines. */
import type { RandomStream } from '../../kernel/choices.ts';
import type { Packet } from './packet.ts';

/** How many earlier values of a field may take the place of a new one. */
const earlierMax = 8;

/** The empty list may replace any list, so that a machine denies what it did. */
const noItems = Object.freeze([]);

/** A field of messages, by name: `request` is the same field in all kinds of messages. */
interface Field {
  readonly isAltered: boolean;
  /** The latest values that the machines sent, newest first. */
  readonly earlier: unknown[];
  /** The value that replaces each original value, by the text of the original. */
  readonly substitutes: Map<string, unknown>;
}

/**
 * Random values would be easy to recognize as wrong. So fields only get values that they have had before, or an empty list, and always
 * the same one in place of the same value: if a request is replaced in a proposal, it is also replaced in the votes on that proposal.
 */
export class Equivocation {
  /** How many packets the fault has altered. */
  affected = 0;
  readonly #hosts: Uint8Array;
  readonly #deceived: Uint8Array;
  readonly #names: readonly string[] | undefined;
  readonly #random: RandomStream;
  readonly #fields = new Map<string, Field>();

  /**
   * @param hosts 1 for the index of each machine that sends altered messages, otherwise 0; likewise `deceived` for those that receive them
   * @param names the fields that are altered; undefined: a random half
   */
  constructor(
    hosts: Uint8Array,
    deceived: Uint8Array,
    names: readonly string[] | undefined,
    random: RandomStream,
  ) {
    this.#hosts = hosts;
    this.#deceived = deceived;
    this.#names = names;
    this.#random = random;
  }

  /** The packet that its receiver gets. */
  alter(packet: Packet): Packet {
    const { from, to, role, kind } = packet;
    if (this.#hosts[from] !== 1 || role === 'refusal' || role === 'reset') return packet;
    // This is done even for receivers that are not deceived, so that the values of all messages are learnt.
    const body = this.#substitute(kind.name, packet.body, true);
    if (body === packet.body || this.#deceived[to] !== 1) return packet;
    this.affected += 1;
    return { ...packet, body };
  }

  #substitute(name: string, value: unknown, isWhole = false): unknown {
    const isComposed = typeof value === 'object' && value !== null && !ArrayBuffer.isView(value);
    if (!(isWhole && isComposed)) {
      const field = this.#field(name);
      if (field.isAltered) return this.#substituteFor(value, field);
    }
    if (!isComposed) return value;
    let isSame = true;
    const part = (name: string, old: unknown) => {
      const substitute = this.#substitute(name, old);
      if (substitute !== old) isSame = false;
      return substitute;
    };
    const copy = Array.isArray(value)
      ? value.map((item) => part(name, item))
      : Object.fromEntries(Object.entries(value).map(([key, item]) => [key, part(key, item)]));
    return isSame ? value : Object.freeze(copy);
  }

  #substituteFor(value: unknown, { earlier, substitutes }: Field): unknown {
    const text = JSON.stringify(value);
    if (!substitutes.has(text)) {
      const denials = Array.isArray(value) ? [noItems] : [];
      substitutes.set(text, this.#random.pick([value, ...denials, ...earlier]));
      earlier.unshift(value);
      if (earlier.length > earlierMax) earlier.pop();
    }
    return substitutes.get(text);
  }

  #field(name: string): Field {
    let field = this.#fields.get(name);
    if (field === undefined) {
      const isAltered = this.#names?.includes(name) ?? this.#random.below(2) === 1;
      field = { isAltered, earlier: [], substitutes: new Map() };
      this.#fields.set(name, field);
    }
    return field;
  }
}
