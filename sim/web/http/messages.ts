/** Requests and responses as the clients of a scenario handle them. */
import type { Answer } from '../../check/index.ts';
import { jsonOrText } from '../../check/plain.ts';

export interface Outgoing {
  readonly method: string;
  readonly url: string;
  /** By their names in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string | Uint8Array<ArrayBuffer>;
  /** A status that counts as a success, whatever it would mean otherwise. */
  readonly expectedStatus?: number;
  /** Set for an operation of a built-in model, which only a clear response acknowledges. */
  readonly model?: {
    /** A compare-and-set is `bare` unless the scenario says where its response has the result. */
    readonly operation: 'read' | 'write' | 'cas' | 'bare cas';
  };
}

export interface Received {
  readonly status: number;
  readonly headers: Headers;
  readonly bytes: Uint8Array<ArrayBuffer>;
  readonly text: string;
  /** The text as JSON, if it is that. Null if it is empty. */
  readonly body: unknown;
  /** What it means; see `classify`. */
  readonly answer: Answer & { readonly label: string };
  readonly changesCookies: boolean;
}

/** Without the percent-encoding of URLs. Text with invalid escapes stays as it is. */
export function percentDecoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

/** Text as JSON, if it is that. Null if it is empty. */
export const parsed = (text: string): unknown => (text === '' ? null : jsonOrText(text));

/** The body of a request as text. Undefined if it has none, or if its bytes are not UTF-8. */
export function bodyText({ body }: Pick<Outgoing, 'body'>): string | undefined {
  if (body === undefined || typeof body === 'string') return body;
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(body);
  } catch {
    return undefined;
  }
}
