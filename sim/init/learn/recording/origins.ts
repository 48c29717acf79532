/** Remembers the values of recorded responses, to tell where those of later requests came from. */

import { isObject } from '../../../check/plain.ts';
import { guesses, wordsOf } from '../../../web/guesses.ts';
import type { RouteLink } from '../../../web/routes/route.ts';
import type { RecordedExchange } from './har.ts';
import { isIdName, type Vocabulary } from './vocabulary.ts';

interface Origin extends RouteLink {
  readonly isId: boolean;
  /** Whether the service made the value up, and it is too long to recur by chance. */
  readonly isUnique: boolean;
}

const isIndex = (key: string) => /^\d{1,2}$/.test(key);
const nameOf = (keys: readonly string[]) => keys.findLast((key) => !isIndex(key)) ?? '';

export class RecordedValues {
  readonly #vocabulary: Vocabulary;
  readonly #byValue = new Map<string, Origin[]>();
  readonly #sent = new Set<string>();

  constructor(vocabulary: Vocabulary) {
    this.#vocabulary = vocabulary;
  }

  /** Finds the earlier response that each value of a request came from. `parts` holds the `body`, `parameters` and so on. */
  linksOf(route: string, parts: object): Record<string, RouteLink> {
    const links: Record<string, RouteLink> = {};
    for (const [keys, value] of Object.entries(parts).flatMap(([part, content]) =>
      this.#leaves(content, [part]),
    )) {
      if (!this.#byValue.has(value)) this.#sent.add(value);
      const name = nameOf(keys);
      const segment = keys[0] === 'parameters' ? route.split(`/{${name}}`)[0]!.split('/').at(-1) : undefined;
      // Small ids occur in many tables, so the name decides: `/shows/{id}` and `showId` both refer to a show.
      const lastWord = wordsOf(guesses.id.removedFrom(name)).split(' ').at(-1)!;
      const noun = (segment ?? lastWord).toLowerCase().replace(/(ie|e)?s$|y$/, '');
      const isNamed = (origin: Origin) =>
        `${origin.route.split('/').at(-1)} ${origin.capture}`.toLowerCase().includes(noun);
      const rank = (origin: Origin) =>
        4 * Number(isNamed(origin)) +
        2 * Number(origin.route.startsWith('POST')) +
        Number(/\._?id$/.test(origin.capture));
      const [best] = (this.#byValue.get(value) ?? [])
        .filter((origin) => origin.route !== route)
        .filter(
          (origin) =>
            origin.isUnique ||
            (segment !== undefined && !/^\d+$/.test(value)) ||
            (origin.isId && (segment !== undefined || isIdName(name) || isNamed(origin))),
        )
        .sort((left, right) => rank(right) - rank(left));
      if (best !== undefined) links[keys.join('.')] = { route: best.route, capture: best.capture };
    }
    return links;
  }

  remember(route: string, { body, headers }: RecordedExchange['response']): void {
    const add = (value: string, capture: string, isId = false) => {
      const origins = this.#byValue.get(value) ?? [];
      if (origins.some((origin) => origin.route === route && origin.capture === capture)) return;
      const isUnique = value.length >= 8 && !this.#sent.has(value) && !this.#vocabulary.hasName(value);
      this.#byValue.set(value, [...origins, { route, capture, isId, isUnique }]);
    };
    const stepOf = (key: string) => (isIndex(key) ? '[0]' : /^\w+$/.test(key) ? `.${key}` : `['${key}']`);
    for (const [keys, value] of this.#leaves(body, []))
      add(value, `$${keys.map(stepOf).join('')}`, isIdName(nameOf(keys)));
    for (const [name, value] of Object.entries(headers))
      if (/^(etag|x-[a-z-]+)$/.test(name)) add(value, `header ${name}`);
    const [, cookie, value] = /^([a-z_-]+)=([^;]+)/i.exec(headers['set-cookie'] ?? '') ?? [];
    if (value !== undefined) add(value, `cookie ${cookie}`);
  }

  /** The strings and numbers inside a value. Skips those under keys that the vocabulary does not allow in a scenario. */
  #leaves(value: unknown, keys: readonly string[]): (readonly [keys: readonly string[], value: string])[] {
    if (!isObject(value)) return value && value !== true ? [[keys, String(value)]] : [];
    return Object.entries(value)
      .filter(([key]) => (Array.isArray(value) ? isIndex(key) : this.#vocabulary.hasName(key)))
      .flatMap(([key, item]) => this.#leaves(item, [...keys, key]));
  }
}
