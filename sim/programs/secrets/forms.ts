/** Which values of an env file are secrets, and the forms in which they may turn up. */
import { unescape as percentDecoded } from 'node:querystring';
import { inspect } from 'node:util';

export interface SecretForm {
  /** The name of the variable, followed by the part or the encoding: `DATABASE_URL.password.base64`. */
  readonly label: string;
  readonly value: string;
  /** Whether a piece of it gives something away. A piece of a URL or of an address is mostly an ordinary word. */
  readonly isOpaque: boolean;
}

export const secretName = /pass|pwd|secret|key|token|salt|credential|auth|private/i;
/** These would be masked wherever a report mentions a database or a field. */
const usualWord =
  /^(postgres(ql)?|password|localhost|development|production|default|secret|example|disabled|enabled)$/i;

export const isWord = (text: string): boolean => /^([a-z]+|[A-Z]+)$/.test(text);

/** Ports, booleans, round numbers and single words are settings, unless their names say otherwise. */
function isSecret(name: string, value: string): boolean {
  const isNamed = secretName.test(name);
  if (usualWord.test(value) || /^(\d{1,3}\.){3}\d{1,3}$/.test(value)) return false;
  if (/^[\d.]+$/.test(value)) return value.length >= (isNamed ? 8 : 12) && !value.endsWith('000');
  if (isWord(value)) return value.length >= (isNamed ? 8 : 12);
  return value.length >= (isNamed ? 6 : 8);
}

/** Empty if the value is no secret. */
export function formsOf(label: string, value: string): SecretForm[] {
  if (!isSecret(label, value)) return [];
  const isComposite = /:\/\/|^\s*[{[]|^\w[\w ]*=[^;=]+;/.test(value);
  // Reports show the lines of a key or a certificate one by one.
  const hasLines = /\n|\\n/.test(value);
  const isOpaque =
    !isComposite && (secretName.test(label) || hasLines || (/\d/.test(value) && !/^[./]|[@ ]/.test(value)));
  const encoded = Object.entries(encodingsOf(value)).map(([name, text]) => ({
    label: `${label}.${name}`,
    value: text,
    isOpaque,
  }));
  const parts =
    isComposite || (!isOpaque && value.includes(' '))
      ? partsOf(value).flatMap(([name, part]) => formsOf(`${label}.${name}`, part))
      : [];
  return [{ label, value, isOpaque }, ...encoded, ...parts];
}

function encodingsOf(value: string): Record<string, string> {
  const escaped = (text: string) => JSON.stringify(text).slice(1, -1);
  const bytes = Buffer.from(value);
  // What precedes a value, such as the user in Basic authentication, shifts its bits. Digits at its ends depend on its neighbours.
  const shifted = (['base64', 'base64url'] as const).flatMap((encoding) =>
    [0, 1, 2].map((shift) => [
      `${encoding}${['', 'b', 'c'][shift]}`,
      Buffer.concat([Buffer.alloc(shift), bytes])
        .toString(encoding)
        .slice(Math.ceil((shift * 4) / 3), Math.floor(((shift + bytes.length) * 4) / 3)),
    ]),
  );
  return {
    url: encodeURIComponent(bytes.toString()),
    uri: encodeURI(bytes.toString()),
    form: new URLSearchParams({ '': value }).toString().slice(1),
    json: escaped(value),
    json2: escaped(escaped(value)),
    inspect: inspect(value, { breakLength: Infinity }).slice(1, -1),
    sql: value.replaceAll("'", "''"),
    latin1: bytes.toString('latin1'),
    hex: bytes.toString('hex'),
    ...Object.fromEntries(shifted),
  };
}

/** The password of a URL, its parameters, the fields of JSON, and whatever looks like a token. */
function partsOf(value: string): (readonly [name: string, part: string])[] {
  const [, user = '', password = user] = /:\/\/([^:/@]*)(?::([^/]*))?@/.exec(value) ?? [];
  const fields = [...value.matchAll(/(\w+)=([^;&\s]+)|"(\w+)"\s*:\s*"((?:[^"\\]|\\.)*)"/g)]
    .map(
      ([, name, text, jsonName, json]) => [name ?? jsonName!, text ?? json!.replaceAll('\\n', '\n')] as const,
    )
    .filter(([name]) => secretName.test(name));
  const tokens = (value.match(/[\w+-]{16,}/g) ?? []).filter((token) => /\d/.test(token));
  return [
    ['password', percentDecoded(password)],
    ['password.written', password],
    ...fields.map(([name, text], at) => [`${name}${at + 1}`, text] as const),
    ...tokens.map((token, at) => [`token${at + 1}`, token] as const),
  ];
}
