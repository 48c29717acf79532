/** Fields of exposed state as scenarios name them: `term`, `slots.*.promised`, `leader per term`. */
import { isObject, show } from '../../plain.ts';

const name = '[^\\s.,*]+';
const step = `(?:${name}|[*])`;
const field = `${step}(?:[.]${step})*(?: per ${name})?`;

/** A regular expression for fields that are separated by commas. */
export const fieldsPattern = `^${field}(?:, *${field})*$`;

/** @param text matches `fieldsPattern` */
export const fieldsIn = (text: string): StateField[] => text.split(/, */).map((part) => new StateField(part));

/** A value that a machine has begun to expose. */
export interface Sighting {
  readonly host: string;
  readonly sinceUs: number;
  /** Without wildcards: `slots.a.promised`. */
  readonly path: string;
  /** Values with the same subject are compared: the path, or `leader for term 3`. */
  readonly subject: string;
  /** A copy, as plain data. Undefined if the value is gone. */
  readonly value: unknown;
}

const namesShown = 12;

/** A field during one run. It remembers how far its path has led, to tell a misspelled one from one that has no values yet. */
export class StateField {
  readonly text: string;
  /** `*` stands for every key of an object or a `Map`, and for every index of an array. */
  readonly steps: readonly string[];
  /** The name of a field next to this one. Values are only compared if that field is the same. */
  readonly per: string | undefined;
  /** Whether a machine has exposed a value. */
  hasValue = false;
  /** The most steps after which the path has reached an empty collection or null, which another run may fill. */
  #emptyDepth = -1;
  #deadEnd: { readonly depth: number; readonly missing: string; readonly names: Set<string> } | undefined;
  #problem: string | undefined;

  constructor(text: string) {
    const [path = '', per] = text.split(' per ');
    this.text = text;
    this.steps = path.split('.');
    this.per = per;
  }

  /** Notes that what the first `depth` steps lead to has nothing called `missing`. */
  endedAt(depth: number, missing: string, parent: unknown): void {
    if (this.hasValue || depth < (this.#deadEnd?.depth ?? 0)) return;
    if (this.#deadEnd?.depth !== depth || this.#deadEnd.missing !== missing) {
      if (depth === this.#deadEnd?.depth && missing !== this.per) return;
      this.#deadEnd = { depth, missing, names: new Set() };
    }
    const { names } = this.#deadEnd;
    for (const key of names.size < namesShown ? keysOf(parent) : []) names.add(String(key));
  }

  emptyAt(depth: number): void {
    this.#emptyDepth = Math.max(this.#emptyDepth, depth);
  }

  /** Notes that a check cannot use a value. */
  reject({ host, path, value }: Sighting, expected: string): void {
    this.#problem ??= `${path} must be ${expected}, but ${host} exposes ${show(value)}`;
  }

  /** Why nothing could be judged, if the reason is a mistake in the scenario. */
  get problem(): string | undefined {
    const mayBeFilled = this.#emptyDepth >= (this.#deadEnd?.depth ?? 0);
    if (this.#problem !== undefined || this.hasValue || mayBeFilled) return this.#problem;
    const lead = `no machine exposes ${this.text}`;
    if (this.#deadEnd === undefined) return `${lead}; pass it to host.expose`;
    const { depth, missing, names } = this.#deadEnd;
    const parent = depth === 0 ? 'the exposed state' : this.steps.slice(0, depth).join('.');
    if (names.size === 0) return `${lead}: ${parent} has no fields`;
    return `${lead}: ${parent} has no "${missing}", only ${[...names].slice(0, namesShown).join(', ')}`;
  }
}

export function keysOf(parent: unknown): Iterable<unknown> {
  if (parent instanceof Map || Array.isArray(parent)) return parent.keys();
  return isObject(parent) ? Object.keys(parent) : [];
}
