/** Responses for the tests of clients. */

import type { Received } from '../../sim/http/messages.ts';
import { classify } from '../../sim/http/responses/classify.ts';

export function deliveryOf(
  status: number,
  body: unknown = null,
  fields: Record<string, string> = {},
): { readonly response: Received } {
  const [text, headers] = [typeof body === 'string' ? body : JSON.stringify(body), new Headers(fields)];
  const answer = classify({ method: 'POST', url: 'http://app/', headers: {} }, { status, headers, body });
  return {
    response: { status, headers, text, body, answer, bytes: new Uint8Array(), changesCookies: false },
  };
}
