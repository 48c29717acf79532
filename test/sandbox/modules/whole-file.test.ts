import {
  lstatSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { writeWhole } from '../../../sim/sandbox/modules/whole-file.ts';

const folder = mkdtempSync(join(tmpdir(), 'skerry-whole-'));
const at = (name: string) => join(folder, name);
afterAll(() => rmSync(folder, { recursive: true }));

test('a reader sees the old content or the new one, never a part', async () => {
  const texts = ['a', 'b'].map((letter) => letter.repeat(3_000_000));
  writeFileSync(at('report'), texts[0]!);
  let isDone = false;
  const writing = writeWhole(at('report'), texts[1]!).finally(() => {
    isDone = true;
  });
  while (!isDone) {
    expect(texts.includes(readFileSync(at('report'), 'utf8'))).toBe(true);
    await new Promise((resolve) => setImmediate(resolve));
  }
  await writing;
  expect(readFileSync(at('report'), 'utf8') === texts[1]).toBe(true);
});

test('a symbolic link stays one, and devices are written directly', async () => {
  writeFileSync(at('target'), 'old');
  symlinkSync(at('target'), at('link'));
  await writeWhole(at('link'), 'new');
  expect(readFileSync(at('target'), 'utf8')).toBe('new');
  expect(lstatSync(at('link')).isSymbolicLink()).toBe(true);
  await writeWhole('/dev/null', 'nothing');
  expect(lstatSync('/dev/null').isFile()).toBe(false);
});

test('nothing is left behind if the file cannot be written', async () => {
  const before = readdirSync(folder);
  await expect(writeWhole(at('no/such/file'), 'text')).rejects.toMatchObject({ code: 'ENOENT' });
  await expect(writeWhole(folder, 'text')).rejects.toMatchObject({ code: 'EISDIR' });
  expect(readdirSync(folder)).toEqual(before);
});
