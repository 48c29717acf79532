/** Reads what programs have sent each other as a name and fields, so that a counterexample can show the telling ones. */

import { isMap, isObject } from '../../sim/check/plain.ts';
import { contentsOf } from '../../sim/engine/world/network/contents.ts';
import type { ReadMessage } from '../../sim/engine/world/sockets/bytes.ts';
import { bytesText, httpParts, plainText } from '../words/messages.ts';

/** The plain words with which a URL begins, such as `/raft/append-entries`. Keys and ids differ from one request to the next. */
export const namingPartOf = (url: string): string =>
  /^(\/(?:[a-z]{2}|v\d)(?=\/)|\/[a-z][a-z_-]{2,24}(?=[/?]|$)){0,4}/i.exec(url)![0];

/** See `MessageReader.read`. */
export function readMessage(kind: string, content: string, bytes: number): ReadMessage {
  const guessed = kind.slice(kind.indexOf('/') + 1);
  const http = httpParts(content);
  if (http === undefined) return commandIn(content) ?? named(guessed, contentsIn(content, bytes));
  const { request, status = '', head, body } = http;
  const contents = body.trim() === '' ? {} : contentsIn(body, body.length);
  const fields = isMap(contents) ? withoutEnvelope(contents) : { body: contents };
  const extent = extentOf(head, content, bytes);
  if (request !== undefined) {
    const [method, url] = request.split(' ');
    const name = `${method} ${namingPartOf(url!)}`.trim();
    return { name, body: { ...(name !== request && { url }), ...fields }, role: 'call', ...extent };
  }
  const code = Number.parseInt(status, 10);
  // The real response is still to come.
  if (code < 200 && code !== 101) return { name: 'response', body: { code } };
  // That something does not exist is an ordinary answer.
  if (code >= 400 && code !== 404)
    return { name: 'response', body: bytesText(content), role: code < 500 ? 'refusal' : 'reset', ...extent };
  const isPlain = code === 200 && Object.keys(fields).length > 0;
  return { name: 'response', body: { ...(!isPlain && { code }), ...fields }, role: 'reply', ...extent };
}

/**
 * A line of words that is followed by a payload, as in NATS or memcached. The line is mostly addresses and lengths, which would leave
 * no room for the payload. Its second word is part of the name, unless it has a number or a random identifier.
 */
function commandIn(content: string): ReadMessage | undefined {
  const [head = '', ...lines] = plainText(content)?.trim().split('\r\n') ?? [];
  if (!/^[A-Za-z]+ \S/.test(head) || lines.length === 0) return undefined;
  const [verb = '', subject = ''] = head.split(' ');
  const isNaming = !/\d|[A-Za-z]{20}/.test(subject);
  const payload = lines.map(jsonIn).find(isMap) ?? { payload: jsonIn(lines.at(-1)!) ?? lines.at(-1) };
  return isNaming
    ? { name: `${verb} ${subject}`, body: payload }
    : { name: verb, body: { subject, ...payload } };
}

function extentOf(head: string, content: string, bytes: number): Pick<ReadMessage, 'isLast' | 'isChunked'> {
  if (/^transfer-encoding: *chunked/im.test(head))
    return { isLast: content.endsWith('0\r\n\r\n'), isChunked: true };
  return { isLast: bytes >= head.length + 4 + Number(/^content-length: *(\d+)/im.exec(head)?.[1] ?? 0) };
}

function contentsIn(content: string, bytes: number): unknown {
  return plainText(content) === undefined ? { bytes } : (jsonIn(content) ?? bytesText(content));
}

/** One value, or a list if there is one on each line. Undefined for anything else, and for JSON that is cut short. */
function jsonIn(content: string): unknown {
  const parsed = (text: string) => {
    try {
      return contentsOf(JSON.parse(text));
    } catch {
      return undefined;
    }
  };
  const text = plainText(content)?.trim() ?? '';
  const lines = text.split('\n').map(parsed);
  return parsed(text) ?? (lines.length > 1 && !lines.includes(undefined) ? lines : undefined);
}

/** A name that comes from a field of the message need not be repeated there. */
function named(guessed: string, contents: unknown): ReadMessage {
  if (!isMap(contents))
    return {
      name: /^[[{]/.test(String(contents)) || isObject(contents) ? 'message' : guessed,
      body: contents === guessed ? undefined : contents,
    };
  const [first] = guessed.split(' ');
  const [field, value] =
    Object.entries(contents).find(
      ([, part]) => ['string', 'number'].includes(typeof part) && `${part}` === first,
    ) ?? [];
  // Without a field for the type, the kind is made of the first words of the message, which name nothing.
  const hasNestedType = JSON.stringify(contents).includes(`:"${first}"`);
  if (field === undefined)
    return { name: hasNestedType ? guessed : 'message', body: withoutEnvelope(contents) };
  const { [field]: _, ...rest } = contents;
  return { name: typeof value === 'number' ? `${field} ${value}` : first!, body: withoutEnvelope(rest) };
}

const payloadFields = ['body', 'payload', 'params', 'args', 'result', 'data', 'message', 'msg'];

/** Puts the fields of the payload first. */
function withoutEnvelope(message: Readonly<Record<string, unknown>>): Record<string, unknown> {
  const [field = '', payload = {}] =
    Object.entries(message).find(([name, value]) => payloadFields.includes(name) && isMap(value)) ?? [];
  const rest = Object.entries(message).filter(([name]) => name !== field);
  const inner = payload as Record<string, unknown>;
  // The arrow of a message shows whom it is from and to.
  const outer = rest.filter(([name]) => !(name in inner && (name === 'from' || name === 'to')));
  const isAmbiguous = outer.some(([name]) => name in inner);
  return isAmbiguous
    ? { [field]: inner, ...Object.fromEntries(rest) }
    : { ...inner, ...Object.fromEntries(outer) };
}
