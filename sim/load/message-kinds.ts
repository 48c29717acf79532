/**
 * Names the messages of programs, so that the search can treat those of one kind alike. A name is a guess that needs no knowledge of
 * the protocol, and never changes what a program receives.
 */
import { leadingText } from '../world/sockets/payload.ts';

/** How much of a message is searched for a name. */
const nameBytesMax = 400;

const httpHead = /^(?:([A-Z]+)( \/[a-z]{3,20}(?=[ /?]))?\S* ?\S* HTTP\/1\.[01]|HTTP\/1\.[01] (\d{3}).*)\r\n/;
/** A field that says what a message is, in JSON or MessagePack. */
const typeField =
  /(?:"|[\xa1-\xbf])_?(?:t|type|kind|action|method|cmd|command|op|event|rpc)(?:": ?"?|[\xa1-\xbf])([A-Za-z][A-Za-z._/-]{0,30}|\d\d?(?=[,}]))/g;
/** Identifiers and numbers differ from one message to the next, so only plain words count. */
const word = /(?<![\w-])[A-Za-z][A-Za-z_]{2,30}(?![\w-])/g;

/**
 * A name for the kind of a message, such as `appendEntries` or `POST /vote`. It comes from the fields that usually hold the type, or
 * else from the first words. Undefined if the message has no words.
 */
export function kindOfMessage(bytes: Uint8Array): string | undefined {
  const text = leadingText(bytes, nameBytesMax);
  const [head, method, path = '', status] = httpHead.exec(text) ?? [];
  const body = head === undefined ? text : (text.split('\r\n\r\n', 2)[1] ?? '');
  const [first, second] = body.matchAll(typeField);
  const types = [first, second].flatMap((match) => match?.[1] ?? []);
  const words = head === undefined && types.length === 0 ? (body.match(word) ?? []) : types;
  const start = head === undefined ? [] : [status ?? method + path];
  return [...start, ...words].slice(0, 2).join(' ') || undefined;
}
