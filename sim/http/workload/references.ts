/**
 * Recognises the ids and tokens that a workload's function takes from responses and puts into later requests, so that another run
 * can repeat those requests with its own. A long random text is recognised by itself. A short value such as `7` could be anything,
 * so it only counts if the function was seen to read it.
 */

import { same } from '../../check/plain.ts';
import type { WorkloadContext } from '../../engine/scenario/catalogue/workload.ts';
import { formatJsonPath, type PathStep, select } from '../../engine/scenario/json-path.ts';
import { bodyText, type Outgoing, parsed, percentDecoded, type Received } from '../messages.ts';
import { fill, type Template } from '../requests/fill.ts';
import { escapeTemplate } from '../template.ts';
import type { Bindings, Memory, Reference } from './memory.ts';

/** A value in a response that later requests may use. */
interface Source extends Reference {
  readonly text: string;
  readonly steps: readonly PathStep[];
}

/** Where a request has a value. */
interface Place {
  /** The parameter, header or field; in the path of a URL, the segment before. */
  readonly name: string;
  /** Set for a segment of the URL's path. A segment identifies a resource, so any value that the function has read may be its source. */
  readonly isAddress?: boolean;
}

/** The request whose template is being made. */
interface Repeated {
  readonly url: string;
  /** The labels of the requests that its client has sent in this turn. */
  readonly turn: readonly string[];
  /** The values that it already refers to. */
  readonly used: ReadonlySet<Source>;
}

/** What is known about the functions of one run. */
const createObservations = () => ({
  /** All values in the responses that they have received. */
  received: [] as Source[],
  /** Those that they have read, the latest last. */
  read: new Set<Source>(),
  /** The places in which they have sent a value that they had not read, such as a quantity. */
  chosen: new Set<string>(),
  /** The values that some request has referred to. */
  everUsed: new Set<Source>(),
});

/** Whether a text looks like a random id or token, and so is unlikely to appear in a request by coincidence. */
const isDistinctive = (text: string): boolean =>
  text.length >= 6 && !/\s/.test(text) && /\d|[a-z][A-Z]/.test(text);

/** The key before a colon, or a string or number in JSON. */
const jsonTokens = /"((?:[^"\\]|\\.)*)"(\s*:)?|-?\d[\d.eE+-]*/g;

export class References {
  readonly #memory: Memory;
  readonly #observations: ReturnType<typeof createObservations>;

  constructor(context: WorkloadContext, memory: Memory) {
    this.#memory = memory;
    this.#observations = context.shared!(createObservations);
  }

  /** Builds the `Response` that the workload's function receives, instrumented to record which values the function reads from it. */
  watched(from: string, { status, headers, bytes, body }: Received): Response {
    const { received, read } = this.#observations;
    const sourceOf = (at: string, value: unknown, steps: readonly PathStep[] = []): Source[] =>
      typeof value === 'string' || typeof value === 'number'
        ? [{ from, at, text: String(value), steps }]
        : [];
    const inBody = [{ steps: [], value: body }, ...select(body, '$..*')].flatMap(({ steps, value }) =>
      sourceOf(formatJsonPath(steps), value, steps),
    );
    const inHeaders = ['location', 'etag'].flatMap((name) => sourceOf(`header ${name}`, headers.get(name)));
    const note = (source: Source) => {
      read.delete(source);
      read.add(source);
    };
    received.push(...inBody, ...inHeaders);
    inHeaders.forEach(note);

    const response = new Response(bytes.length === 0 ? null : bytes, { status, headers });
    const { json, text, clone } = Response.prototype;
    const readingAll =
      <Result>(method: () => Result) =>
      () => {
        inBody.forEach(note);
        return method.call(response);
      };
    return Object.defineProperties(response, {
      json: { value: async () => withGetters(await json.call(response), inBody, note) },
      text: { value: readingAll(text) },
      clone: { value: readingAll(clone) },
    });
  }

  /**
   * A template that gives the same request, with variables in place of the values that come from earlier responses.
   * @param f the name of the operation
   * @param turn the labels of the requests that the client has sent in this turn
   */
  templateOf(
    outgoing: Outgoing,
    f: string,
    turn: readonly string[],
  ): { readonly request: Template; readonly bindings: Bindings } {
    const used = new Set<Source>();
    const referring = this.#templateWith(outgoing, (text, place) => {
      const source = this.#sourceOf(text, place, `${f} ${place.name}`, { url: outgoing.url, turn, used });
      if (source === undefined) return undefined;
      const reference = this.#memory.referenceTo(source.from, source.at);
      // A reference may lead to other text, for example once a later login has replaced its response.
      if (String(this.#memory.valuesOf({ reference })?.reference) !== source.text) return undefined;
      used.add(source);
      this.#observations.everUsed.add(source);
      return reference;
    });
    if (used.size === 0) return referring;
    // The request is sent from its template, so that must give the very same text, down to its encoding.
    const literal = this.#templateWith(outgoing, () => undefined);
    const values = this.#memory.valuesOf(referring.bindings);
    const isFaithful =
      values !== undefined && same(fill(referring.request, values, ''), fill(literal.request, {}, ''));
    return isFaithful ? referring : literal;
  }

  #templateWith(outgoing: Outgoing, referenceFor: (text: string, place: Place) => Reference | undefined) {
    const bindings: Record<string, Reference> = {};
    const verbatim: string[] = [];
    /** @param written how the request has the text, if it is in the URL */
    const replace = (text: string, place: Place, written?: string): string => {
      const reference = referenceFor(text, place);
      if (reference === undefined) return escapeTemplate(written ?? text);
      const name = `ref${Object.keys(bindings).length + 1}`;
      bindings[name] = reference;
      if (written === text && encodeURIComponent(text) !== text) verbatim.push(name);
      return `{${name}}`;
    };
    const url = urlTemplate(new URL(outgoing.url), replace);
    const headers = Object.entries(outgoing.headers).map(([name, value]) => [
      name,
      name === 'content-type'
        ? escapeTemplate(value)
        : value.replace(/(\{\{ *[^\s{}]+ *\}\}|\S)+/g, (word) => replace(word, { name })),
    ]);
    const request = {
      method: outgoing.method,
      url,
      headers: Object.fromEntries(headers),
      ...bodyTemplate(outgoing, replace),
      ...(verbatim.length > 0 && { verbatim }),
    };
    return { request, bindings };
  }

  /** @param key identifies the place in all requests of the run */
  #sourceOf(text: string, place: Place, key: string, { url, turn, used }: Repeated): Source | undefined {
    const { received, read, chosen, everUsed } = this.#observations;
    if (isDistinctive(text)) return received.find((source) => source.text === text);
    if (!/^(\S*\d\S*|\S{6,})$/.test(text)) return undefined;
    const equal = [...read].filter((source) => source.text === text);
    if (equal.length === 0) chosen.add(key);
    const noteOf = ({ from }: Source) => this.#memory.notes.get(from)!;
    if (place.isAddress) {
      const unused = equal.filter((source) => !used.has(source));
      // `POST /users` is the likelier source of the id in `/users/7`.
      const related = unused.filter((source) =>
        new URL(noteOf(source).url).pathname.endsWith(`/${place.name}`),
      );
      const likely = related.length > 0 ? related : unused;
      return likely.findLast(({ from }) => turn.includes(from)) ?? likely.at(-1);
    }
    const isCopied = (source: Source) => source.steps.at(-1) === place.name;
    const isAtHand = (source: Source) => turn.includes(source.from) || noteOf(source).isSetUp === true;
    // A value that is read from a URL and sent back to it, such as a version or a balance, is state rather than an id. Keep it literal.
    const isState = (source: Source) =>
      noteOf(source).isRead && noteOf(source).url === url && source.steps.length > 0 && !used.has(source);
    // Where the function has also sent values of its own, a source only counts if it was read for nothing else.
    const isLikely = (source: Source) =>
      isCopied(source) ||
      (isAtHand(source) && !used.has(source) && !(chosen.has(key) && everUsed.has(source)));
    return equal.findLast((source) => !isState(source) && isLikely(source));
  }
}

type Replace = (text: string, place: Place, written?: string) => string;

function urlTemplate({ origin, pathname, search }: URL, replace: Replace): string {
  // The whole path may be a `Location`.
  const whole = isDistinctive(pathname) ? replace(pathname, { name: '' }, pathname) : pathname;
  const segments = pathname.split('/');
  // Match the segments from right to left, since the last id in the path is most likely the value that was read last.
  const inSegments = () =>
    segments
      .map((segment, index) => ({ segment, name: segments[index - 1] ?? '' }))
      .reverse()
      .map(({ segment, name }) => replace(percentDecoded(segment), { name, isAddress: true }, segment))
      .reverse()
      .join('/');
  const address = origin + (whole === pathname ? inSegments() : whole);
  const inParameter = (_: string, name: string, equals = '', value = '') =>
    escapeTemplate(name) + equals + replace(percentDecoded(value), { name }, value);
  return address + search.replace(/([^&=]+)(=)?([^&]*)/g, inParameter);
}

/** Values are replaced in the text itself, so that all other bytes stay as they are, and each value keeps its type. */
function bodyTemplate(outgoing: Outgoing, replace: Replace): Pick<Template, 'body' | 'base64'> {
  const { body, headers } = outgoing;
  const text = bodyText(outgoing);
  if (body === undefined) return {};
  if (text === undefined || headers['content-type'] === undefined) {
    const bytes = typeof body === 'string' ? new TextEncoder().encode(body) : body;
    return { base64: bytes.toBase64() };
  }
  if (typeof parsed(text) !== 'object') return { body: escapeTemplate(text) };
  let name = '';
  const inToken = (token: string, content: string | undefined, colon: string | undefined) => {
    if (content === undefined) return replace(token, { name });
    if (colon !== undefined) name = content;
    return colon !== undefined || content.includes('\\')
      ? escapeTemplate(token)
      : `"${replace(content, { name })}"`;
  };
  // Outside its strings, JSON has nothing that looks like a placeholder.
  return { body: text.replace(jsonTokens, inToken) };
}

/** Gives parsed JSON getters that call `note` with the source of each value that is read. */
function withGetters(json: unknown, sources: readonly Source[], note: (source: Source) => void): unknown {
  for (const source of sources) {
    const key = source.steps.at(-1);
    if (key === undefined) {
      note(source);
      continue;
    }
    const parent = source.steps
      .slice(0, -1)
      .reduce((part, step) => part[step] as typeof part, json as Record<PathStep, unknown>);
    const value = parent[key];
    Object.defineProperty(parent, key, {
      get() {
        note(source);
        return value;
      },
      set(other) {
        Object.defineProperty(parent, key, { value: other, writable: true });
      },
    });
  }
  return json;
}
