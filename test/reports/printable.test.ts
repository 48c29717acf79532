import { expect, test } from 'vitest';
import { printable, printableInColor, printableLines, withoutLineBreaks } from '../../reports/index.ts';

test('control characters become visible, and JSON keeps its meaning', () => {
  expect(printable('a\u001b[31mb\u0007\u009b\u202e')).toBe('a\\u001b[31mb\\u0007\\u009b\\u202e');
  const data = { key: 'a\u009bb\u007f\u2028' };
  expect(JSON.parse(printable(JSON.stringify(data)))).toEqual(data);
});

test('test runners may colour their differences', () => {
  expect(printableInColor('\u001b[31m- a\u001b[39m\u001b]0;x\u0007')).toBe(
    '\u001b[31m- a\u001b[39m\\u001b]0;x\\u0007',
  );
});

test('a line break in data does not start a line', () => {
  expect(printableLines(['a\r\nb', 'c'])).toBe('a⏎b\nc');
  const shared = { 'a\nb': 'c\nd' };
  const data = { list: [1, shared], shared, bytes: new Uint8Array([10]), plain: { text: 'x' } };
  const shown = withoutLineBreaks(data);
  expect(shown).toEqual({ ...data, list: [1, { 'a⏎b': 'c⏎d' }], shared: { 'a⏎b': 'c⏎d' } });
  expect(shown.list[1]).toBe(shown.shared);
  expect(shown.plain).toBe(data.plain);
  expect(withoutLineBreaks(data.plain)).toBe(data.plain);
});
