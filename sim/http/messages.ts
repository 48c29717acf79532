/** Requests and responses as the clients of a scenario handle them. */
import type { Answer } from '../check/index.ts';
import { jsonOrText, unlessFailed } from '../check/plain.ts';

export interface Outgoing {
  readonly method: string;
  readonly url: string;
  /** The headers, keyed by lower-case name. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string | Uint8Array<ArrayBuffer>;
  /** A status that counts as a success, whatever it would mean otherwise. */
  readonly expectedStatus?: number;
  /** Set if the request is an operation of a built-in model such as `kv`. It then only counts as done if the response clearly says so. */
  readonly model?: ResponseMeanings & {
    /** `bare cas` is a compare-and-set for which the scenario does not say which field of the response holds the result. */
    readonly operation: 'read' | 'write' | 'cas' | 'bare cas';
  };
}

/** A condition on a response. Each key is `status`, `text` or a JSONPath, and its value is what that part of the response must match. */
export type ResponseCondition = Readonly<Record<string, string | number | boolean | null>>;

/** What a scenario says about the responses to the operation of a model. */
export interface ResponseMeanings {
  /** Matches the responses that mean that the request had no effect. */
  readonly refused?: readonly ResponseCondition[];
  /** Matches the responses that mean that the key has no value. */
  readonly missing?: readonly ResponseCondition[];
  /** Where a refusal names the server to ask instead. It uses the syntax of a scenario's `capture`, such as `$.leader`. */
  readonly leader?: string;
}

export interface Received {
  readonly status: number;
  readonly headers: Headers;
  readonly bytes: Uint8Array<ArrayBuffer>;
  readonly text: string;
  /** The body parsed as JSON, or the plain text if it is not JSON. Null if the body is empty. */
  readonly body: unknown;
  /** How `classify` interprets the response, for example as a success or a rejection. */
  readonly answer: Answer & { readonly label: string };
  readonly changesCookies: boolean;
}

/** Decodes a URL's percent-encoding. Text with invalid escapes is returned unchanged. */
export const percentDecoded = (text: string): string => unlessFailed(() => decodeURIComponent(text)) ?? text;

/** Parses text as JSON, or returns it unchanged if it is not JSON. Returns null for an empty string. */
export const parsed = (text: string): unknown => (text === '' ? null : jsonOrText(text));

/** The body of a request as text. Undefined if it has none, or if its bytes are not UTF-8. */
export function bodyText({ body }: Pick<Outgoing, 'body'>): string | undefined {
  if (body === undefined || typeof body === 'string') return body;
  return unlessFailed(() => new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(body));
}

/** Collapses text onto one line, and truncates it after `lengthMax` characters. */
export function excerptOf(text: string, lengthMax = 1_000): string {
  const line = text.replace(/\s+/g, ' ').trim();
  return line.length > lengthMax ? `${line.slice(0, lengthMax)}…` : line;
}

/** A request and what became of it: `PUT http://n:80/a 1 → 500 no quorum`. */
export function exchangeText(request: Outgoing, result: Pick<Received, 'status' | 'text'> | Error): string {
  const answer = 'status' in result ? `${result.status} ${result.text}` : result.message;
  return `${excerptOf(`${request.method} ${request.url} ${bodyText(request) ?? ''}`, 300)} → ${excerptOf(answer, 300)}`;
}
