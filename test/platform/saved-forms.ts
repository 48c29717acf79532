/** The ways in which editors and shells save a text. */

const withMark = (text: string) => `\uFEFF${text}`;

export const savedForms: readonly (readonly [name: string, save: (text: string) => Buffer])[] = [
  ['UTF-8 with a byte-order mark', (text) => Buffer.from(withMark(text))],
  ['UTF-16 LE with CRLF', (text) => Buffer.from(withMark(text.replaceAll('\n', '\r\n')), 'utf16le')],
  ['UTF-16 BE', (text) => Buffer.from(withMark(text), 'utf16le').swap16()],
  ['CRLF', (text) => Buffer.from(text.replaceAll('\n', '\r\n'))],
  ['CR', (text) => Buffer.from(text.replaceAll('\n', '\r'))],
];
