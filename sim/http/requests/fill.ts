/** Turns the template of a request into what is sent. */
import type { Outgoing } from '../messages.ts';
import { asText, fillJson, fillText, type Values } from '../template.ts';
import type { RequestTemplate } from './plan.ts';

export interface Template
  extends Pick<RequestTemplate, 'method' | 'url' | 'headers' | 'body' | 'json' | 'form' | 'status'> {
  /** A body that is sent as it is, without a type unless the headers have one. */
  readonly base64?: string;
  /** The variables that go into the URL without percent-encoding. */
  readonly verbatim?: readonly string[];
}

/** @param target what precedes a URL that begins with `/` */
export function fill(template: Template, values: Values, target: string): Outgoing {
  const { body, type } = contentOf(template, values);
  const headers = Object.entries(template.headers).map(([name, value]) => [name, fillText(value, values)]);
  // A variable at the beginning is a whole URL, such as a captured `Location`. One after the scheme is a host, which may have a port.
  const hostOffset = /^https?:\/\//.exec(template.url)?.[0].length;
  const url = fillText(template.url, values, (text, offset, variable) =>
    offset === 0 || offset === hostOffset || template.verbatim?.includes(variable)
      ? text
      : encodeURIComponent(text),
  );
  return {
    method: template.method,
    url: url.startsWith('/') ? target + url : url,
    headers: { ...(type !== undefined && { 'content-type': type }), ...Object.fromEntries(headers) },
    ...(body !== undefined && { body }),
    ...(template.status !== undefined && { expectedStatus: template.status }),
  };
}

const formType = 'application/x-www-form-urlencoded';

function contentOf(
  { body, json, form, base64 }: Template,
  values: Values,
): Pick<Outgoing, 'body'> & { readonly type?: string } {
  if (base64 !== undefined) return { body: Uint8Array.fromBase64(base64) };
  if (json !== undefined) return { body: JSON.stringify(fillJson(json, values)), type: 'application/json' };
  if (form !== undefined) {
    const fields = Object.entries(form).map(([name, value]): [string, string] => [
      fillText(name, values),
      fillText(asText(value), values),
    ]);
    return { body: new URLSearchParams(fields).toString(), type: formType };
  }
  if (body === undefined) return {};
  const text = fillText(body, values);
  return { body: text, type: typeOfBody(text) };
}

/** The media type of a body that is written on the line of its request. */
export const typeOfBody = (text: string): string =>
  /^[[{]/.test(text) ? 'application/json' : /^[^\s=]+=/.test(text) ? formType : 'text/plain';
