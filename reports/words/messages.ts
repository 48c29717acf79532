/** The contents of messages in a few words: of protocols, HTTP, Redis and Postgres. */
import type { TraceEventOf } from '../../sim/engine/index.ts';
import { counted } from '../numbers.ts';
import { onOneLine } from '../printable.ts';
import { valueText } from './values.ts';

/** What a trace knows about the contents of a packet. */
export type Contents = Pick<TraceEventOf<'deliver'>, 'body' | 'content' | 'bytes'>;

const lengthMax = 90;

const cut = (text: string, most = lengthMax): string =>
  text.length > most ? `${text.slice(0, most).trimEnd()}…` : text;

/** The kind that was guessed for the data of a socket: `vote` for `udp/vote`. */
export const guessedKind = (message: string): string | undefined =>
  /^(?:tcp|udp)\/(?!data$)(.+)/.exec(message)?.[1];

/** Packets of sockets that carry no data. */
const signals: ReadonlyMap<string, string> = new Map([
  ['tcp/connect', 'connect'],
  ['tcp/accept', 'accept the connection'],
  ['tcp/end', 'close the connection'],
  ['tcp/reset', 'reset the connection'],
]);

/** A message without its contents, as far as it has a name: `prepare`, `POST /webhook`. */
export function messageName(message: string, { content, bytes }: Contents): string {
  if (content === undefined)
    return signals.get(message) ?? guessedKind(message) ?? message.slice(message.lastIndexOf('/') + 1);
  const text = dataText(content, bytes);
  const isNameless = /^[[{]|^\d+ bytes?$/.test(text);
  const guessed = isNameless ? guessedKind(message)?.replace(/^(\d+)( \d+)?$/, 'type $1') : undefined;
  return guessed ?? cut(text.split(' ', 2).join(' '));
}

/** `prepare (key "a", ballot 3)`, `POST /webhook {"plan":2}`, `200 OK [1,2]`, `SET lock a NX`. */
export function messageText(message: string, contents: Contents, most = lengthMax): string {
  const { content, bytes, body } = contents;
  if (content !== undefined) {
    const [text, kind] = [dataText(content, bytes), guessedKind(message)];
    if (kind === undefined) return cut(text, most);
    if (/^\d+ bytes?$/.test(text)) return `${kind} (${text})`;
    return cut(
      text.replace(/[[{]\s*["[{].*/, (json) => compactJson(json, most)),
      most,
    );
  }
  const name = messageName(message, contents);
  const fields = fieldsText(body);
  return fields === '' ? name : `${name} (${fields})`;
}

/** JSON without the quotes around its keys, and with short UUIDs. If it is still too long, empty fields are left out. */
function compactJson(text: string, most: number): string {
  let short = text
    .replace(/"([\w$-]+)":\s*/g, '$1:')
    .replace(/(?<=[\da-f]{8})(-[\da-f]{4}){3}-[\da-f]{12}/g, '…');
  for (let before = ''; short.length > most && short !== before;) {
    before = short;
    short = short
      .replace(/(?<=[{,])[\w$-]+:(null|false|0|""|\[\]|\{\})(,|(?=\}))/g, '')
      .replace(/,(?=\})/g, '');
  }
  return short.replace(/([:,])(?=(?:[^"]*"[^"]*")*[^"]*$)(?! |\/\/)/g, '$1 ');
}

/** `key "a", ballot 3`; empty if the message has no contents. */
export function fieldsText(body: unknown): string {
  if (body === undefined || body === null) return '';
  if (typeof body !== 'object' || Array.isArray(body)) return cut(valueText(body));
  const fields = Object.entries(body).filter(([, value]) => value !== undefined);
  return cut(fields.map(([name, value]) => `${name} ${valueText(value)}`).join(', '));
}

/** @param data one character for each byte */
function dataText(data: string, bytes = data.length): string {
  // Reports have passed their data through `withoutLineBreaks`.
  const content = data.replaceAll(onOneLine('\n'), '\r\n');
  const text = httpText(content) ?? redisText(content) ?? sqlText(content) ?? plainText(content);
  return text?.replace(/\s+/g, ' ').trim() || counted(bytes, 'byte');
}

/** Data of any kind, with one character for each byte. */
export const bytesText = (data: string, bytes?: number): string => cut(dataText(data, bytes));

/** An HTTP/1 message, or its beginning. `request` is `GET /a`, and `status` is `200 OK`. */
export function httpParts(
  content: string,
): { request?: string; status?: string; head: string; body: string } | undefined {
  const [, request, status] =
    /^(?:([A-Z]+ \S+) HTTP\/1\.[01]|HTTP\/1\.[01] (\d{3}.*))\r\n/.exec(content) ?? [];
  if (request === undefined && status === undefined) return undefined;
  const [head = '', ...rest] = content.split('\r\n\r\n');
  const sent = rest.join('\r\n\r\n');
  const body = /^transfer-encoding: *chunked/im.test(head)
    ? sent.replace(/(^|\r\n)[\da-f]+(\r\n|$)/gi, '')
    : sent;
  return { ...(request === undefined ? { status: status! } : { request }), head, body };
}

function httpText(content: string): string | undefined {
  const { request, status, body } = httpParts(content) ?? {};
  return body === undefined
    ? undefined
    : `${request ?? status} ${plainText(body) ?? `(${counted(body.length, 'byte')})`}`;
}

/** The Redis serialization protocol: lengths and the signs of types are left out. */
function redisText(content: string): string | undefined {
  if (!/^([*$]-?\d+|[+:-][ -~]*)\r\n/.test(content)) return undefined;
  const words = content.split('\r\n').flatMap((line) => {
    if (/^[*$]-1$/.test(line)) return ['nil'];
    return /^[*$]\d+$/.test(line) ? [] : [line];
  });
  return plainText(words.join(' ').replace(/^[+:-]/, ''));
}

/** Postgres's messages Query and Parse: a letter, four bytes of length, for Parse a name, and the statement. */
function sqlText(content: string): string | undefined {
  if (!/^[QP]\0/.test(content)) return undefined;
  const statement = content.slice(5).split('\0')[content.startsWith('P') ? 1 : 0];
  return statement && plainText(statement);
}

/** Data with one character for each byte as UTF-8. Undefined for binary data. */
export function plainText(content: string): string | undefined {
  const text = new TextDecoder().decode(Uint8Array.from(content, (character) => character.charCodeAt(0)));
  // The last character may have been cut in two.
  return /[^\P{Cc}\t\n\r]|\uFFFD./u.test(text) ? undefined : text;
}

/** Why a message did not arrive: the end of a sentence that begins with the message. */
export const lossTexts: Readonly<Record<TraceEventOf<'lost'>['why'], string>> = {
  lost: 'was lost on the way',
  cut: 'was dropped by a partition',
  killed: 'reached a machine that was down',
  corrupted: 'was corrupt and dropped',
  overflowed: 'was dropped from a full queue',
  reset: 'was lost when its connection was reset',
};
