/** Puts the values of variables into a request. */

import type { Outgoing } from '../client/exchange.ts';
import type { RequestTemplate } from './plan.ts';

/** By the name of the variable. */
export type Values = Readonly<Record<string, unknown>>;

export type Template = Pick<RequestTemplate, 'method' | 'url' | 'headers' | 'body' | 'json' | 'form'>;

const asText = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value));

export function fill(template: Template, values: Values, target: string): Outgoing {
  const inText = (text: string, escaped = (own: string, _at: number) => own) =>
    text.replace(/\{([\w-]+)\}/g, (whole, name: string, at: number) =>
      Object.hasOwn(values, name) ? escaped(asText(values[name]), at) : whole,
    );
  const inJson = (part: unknown): unknown => {
    if (Array.isArray(part)) return part.map(inJson);
    if (typeof part === 'string') {
      const name = part.slice(1, -1);
      return part === `{${name}}` && Object.hasOwn(values, name) ? values[name] : inText(part);
    }
    if (typeof part !== 'object' || part === null) return part;
    return Object.fromEntries(Object.entries(part).map(([key, own]) => [inText(key), inJson(own)]));
  };
  const content = contentOf(template, inText, inJson);
  const headers = Object.entries(template.headers).map(([name, value]) => [name, inText(value)]);
  // A variable at the beginning is a whole URL, such as a captured `Location`.
  const url = inText(template.url, (own, at) => (at === 0 ? own : encodeURIComponent(own)));
  return {
    method: template.method,
    url: url.startsWith('/') ? target + url : url,
    headers: { ...(content && { 'content-type': content.type }), ...Object.fromEntries(headers) },
    ...(content && { body: content.body }),
  };
}

const formType = 'application/x-www-form-urlencoded';

function contentOf(
  { body, json, form }: Template,
  inText: (text: string) => string,
  inJson: (part: unknown) => unknown,
): { readonly body: string; readonly type: string } | undefined {
  if (json !== undefined) return { body: JSON.stringify(inJson(json)), type: 'application/json' };
  if (form !== undefined) {
    const fields = Object.entries(form).map(([name, value]): [string, string] => [
      name,
      inText(asText(value)),
    ]);
    return { body: new URLSearchParams(fields).toString(), type: formType };
  }
  if (body === undefined) return undefined;
  const text = inText(body);
  return {
    body: text,
    type: /^[[{]/.test(text) ? 'application/json' : /^[^\s=]+=/.test(text) ? formType : 'text/plain',
  };
}
