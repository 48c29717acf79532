import { Readable } from 'node:stream';
import { describe, expect, test } from 'vitest';
import { decoded, decodedStream, textFrom } from '../../sim/platform/text.ts';
import { savedForms } from './saved-forms.ts';

const text = '# größe 🙂\n\nname: a\n';

describe.each(savedForms)('%s', (_, save) => {
  test('gives the same text', () => {
    expect(textFrom(save(text))).toBe(text);
    expect(textFrom(save(''))).toBe('');
  });

  test('is decoded alike when it arrives byte by byte', async () => {
    const bytes = Readable.from([...save(text)].map((byte) => Buffer.of(byte)));
    expect((await decodedStream(bytes).toArray()).join('')).toBe(decoded(save(text)));
  });
});

test('what a text says about its encoding does not count', () => {
  const page = '<meta charset="koi8-r">größe';
  expect(textFrom(Buffer.from(page))).toBe(page);
});

test('a stream passes on the error of its source', async () => {
  async function* broken() {
    yield Buffer.from('some text');
    throw new Error('the disk is gone');
  }
  await expect(decodedStream(broken()).toArray()).rejects.toThrow('the disk is gone');
});
