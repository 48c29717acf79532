import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { createTemporaryFolder } from '../../sim/platform/temporary-folder.ts';

test.runIf(process.platform === 'linux')(
  'no janitor waits for a folder that could not be created',
  async () => {
    const prefix = `/dev/null/skerry-${process.pid}-`;
    const isJanitor = (pid: string) => {
      try {
        return readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes(prefix);
      } catch {
        return false;
      }
    };
    expect(() => createTemporaryFolder(prefix)).toThrow('ENOTDIR');
    await expect.poll(() => readdirSync('/proc').filter(isJanitor)).toEqual([]);
  },
);
