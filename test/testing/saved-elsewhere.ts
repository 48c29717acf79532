/** Keeps the failures that a test provokes out of the repository. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, vi } from 'vitest';

/** Has each test of a file appear to lie in a new temporary folder, so that `__skerry__` does, too. */
export function saveFailuresElsewhere(): void {
  beforeEach(() => {
    const [folder, { getState }] = [mkdtempSync(join(tmpdir(), 'skerry-saved-')), expect];
    const state = vi
      .spyOn(expect, 'getState')
      .mockImplementation(() => ({ ...getState(), testPath: join(folder, 'a.test.ts') }));
    return () => {
      state.mockRestore();
      rmSync(folder, { recursive: true });
    };
  });
}
