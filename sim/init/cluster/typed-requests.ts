/** Reads a request as a user types it in answer to a question, and shows one in the same form. */
import { isMap } from '../../check/plain.ts';
import { parsed } from '../../http/messages.ts';
import type { RequestGuess } from './candidates.ts';
import { curlRequestOf } from './readme.ts';
import { commandsOf } from './shell-script.ts';

/** A request, and the host and port that its URL names, if any. */
interface TypedRequest {
  readonly request: RequestGuess;
  readonly authority: string | undefined;
}

/**
 * Undefined unless the text is a call of curl, or a method with a URL or a path and perhaps a body.
 * @example typedRequestIn('PUT /kv/{key} {"value": "{value}"}')
 */
export function typedRequestIn(text: string): TypedRequest | undefined {
  const [, method, url, body] =
    /^([a-z]+) +((?:\/|http:\/\/)\S*)(?: +(?!->)(.*))?(?: +->.*)?$/i.exec(text.trim()) ?? [];
  const call = /^curl\s/.test(text.trim())
    ? curlRequestOf(commandsOf(text, '.')[0]!.words)
    : method !== undefined && { method: method.toUpperCase(), url: url!, body, headers: {} };
  if (!call) return undefined;
  const [, authority, path, query] = /^(?:https?:\/\/([^/]*))?([^?]*)(?:\?(.*))?$/s.exec(call.url)!;
  const content = call.body === undefined ? {} : contentOf(call.body);
  const isForm = /^\w+=/.test(call.body ?? '');
  const { 'content-type': type, ...others } = call.headers as Readonly<Record<string, string>>;
  const contentType = 'json' in content ? undefined : (type ?? (isForm ? formType : undefined));
  const headers = { ...others, ...(contentType && { 'content-type': contentType }) };
  const request = {
    ...{ method: call.method, path: path || '/', ...(query && { query }), ...content },
    ...(Object.keys(headers).length > 0 && { headers }),
  };
  return { request, authority };
}

const formType = 'application/x-www-form-urlencoded';

/** In the `json` of a scenario, `'{value}'` is a number. Somebody who types quotes around it means a string. */
function contentOf(body: string): { readonly json: unknown } | { readonly body: string } {
  const json = parsed(
    body.replace(/"\{value\}"|(?<=[:[,]\s*)\{value\}/g, (found) =>
      found.startsWith('"') ? '"{value as string}"' : '"{value}"',
    ),
  );
  return isMap(json) || Array.isArray(json) ? { json } : { body };
}

/** The text for which `typedRequestIn` returns this request, apart from its headers. */
export function typedFormOf({ method, path, query, body, json }: RequestGuess): string {
  const content =
    json === undefined
      ? body
      : JSON.stringify(json).replaceAll('"{value}"', '{value}').replaceAll('{value as string}', '{value}');
  return [method, query === undefined ? path : `${path}?${query}`, content ?? []].flat().join(' ');
}
