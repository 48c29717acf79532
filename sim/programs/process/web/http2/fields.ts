/** Header fields. They are sent as literals, without the tables and the Huffman code of HPACK (RFC 7541 §6.2.2 and §6.2.3). */
import { type HeaderField, valueIn } from '../../../http2/hpack.ts';

/**
 * Header fields as Node's JavaScript passes them: a text with name, NUL, value, NUL and a byte of flags for each field,
 * and the number of fields.
 */
export type PackedFields = readonly [text: string, count: number];

const neverIndexed = 0x10;

export function unpack([text]: PackedFields): HeaderField[] {
  const fields: HeaderField[] = [];
  for (let at = 0; at < text.length;) {
    const nameEnd = text.indexOf('\0', at);
    const end = text.indexOf('\0', nameEnd + 1);
    if (nameEnd === -1 || end === -1) break;
    const isSensitive = text[end + 1] === '\x01';
    fields.push({ name: text.slice(at, nameEnd), value: text.slice(nameEnd + 1, end), isSensitive });
    at = end + 2;
  }
  return fields;
}

export function encodeFields(fields: readonly HeaderField[]): Buffer {
  const literals = fields.map(
    ({ name, value, isSensitive }) =>
      String.fromCharCode(isSensitive ? neverIndexed : 0) + literal(name) + literal(value),
  );
  return Buffer.from(literals.join(''), 'latin1');
}

/** A string after its length, which has a prefix of seven bits (§5.1). */
function literal(text: string): string {
  if (text.length < 127) return String.fromCharCode(text.length) + text;
  const bytes = [127];
  let rest = text.length - 127;
  for (; rest >= 128; rest >>= 7) bytes.push((rest & 127) | 128);
  return String.fromCharCode(...bytes, rest) + text;
}

/** @param overhead what each field counts besides its name and value */
export const sizeOf = (fields: readonly HeaderField[], overhead: number): number =>
  fields.reduce((sum, { name, value }) => sum + name.length + value.length + overhead, 0);

/** Whether a header field is valid (RFC 9113 §8.2.1). Node drops invalid fields. */
export const isValid = ({ name, value }: HeaderField): boolean =>
  /^:?[-!#$%&'*+.^_`|~0-9a-z]+$/.test(name) && !/[^\t -~\x80-\xff]|^[ \t]|[ \t]$/.test(value);

/** Whether a request has the fields that it needs (RFC 9113 §8.3.1 and §8.5). */
export function isWellFormedRequest(fields: readonly HeaderField[]): boolean {
  const has = (name: string) => Boolean(valueIn(fields, name));
  if (valueIn(fields, ':method') === 'CONNECT' && !has(':protocol')) return has(':authority');
  const path = valueIn(fields, ':path') ?? '';
  const isPath =
    /^(\/[^ \t]*|\*)$/.test(path) || (path !== '' && !/^https?$/.test(valueIn(fields, ':scheme') ?? ''));
  return has(':method') && has(':scheme') && isPath && (has(':authority') || has('host'));
}
