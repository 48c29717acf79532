/** Cached code is never taken from where another account could have put it. */
import {
  chmodSync,
  chownSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { isPrivateFile, privateFolder } from '../../sim/platform/private-folder.ts';
import { cachedFile } from '../../sim/platform/user-cache.ts';

function scratch(): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'skerry-private-')));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

describe.skipIf(process.platform !== 'linux')('a private folder (skipped unless on Linux)', () => {
  test('is created if it is missing', () => {
    const path = join(scratch(), 'a', 'b');
    expect(privateFolder(path)).toBe(path);
  });

  test.for([
    ['it', 'outer/inner', 0o770],
    ['it, even with the sticky bit', 'outer/inner', 0o1777],
    ['a folder above it', 'outer', 0o777],
  ] as const)('is refused if others can write to %s', ([, name, mode]) => {
    const root = scratch();
    mkdirSync(join(root, 'outer/inner'), { recursive: true, mode: 0o700 });
    chmodSync(join(root, name), mode);
    expect(privateFolder(join(root, 'outer/inner'))).toBeUndefined();
  });

  test('is refused if it belongs to another account', () => {
    const isRoot = process.getuid!() === 0;
    const path = isRoot ? scratch() : '/usr';
    if (isRoot) chownSync(path, 65534, 65534);
    expect(privateFolder(path)).toBeUndefined();
  });

  test('makes a file again that others could have written', () => {
    vi.stubEnv('XDG_CACHE_HOME', scratch());
    onTestFinished(() => void vi.unstubAllEnvs());
    const library = () => cachedFile('library', (path) => writeFileSync(path, 'ours'));
    const path = library();
    writeFileSync(path, 'theirs');
    chmodSync(path, 0o666);
    expect(isPrivateFile(path)).toBe(false);
    expect(readFileSync(library(), 'utf8')).toBe('ours');
  });
});
