import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { missingFeatureLines } from '../../../reports/words/missing-features.ts';
import { atomicsIn } from '../../../sim/programs/linux/processes/atomics.ts';
import { isInternal } from '../../../sim/programs/linux/scheduling/breakpoints.ts';
import { canRunExecutables, withoutExecutables } from './executables.ts';

const code = (...instructions: string[]) => [
  { offset: 1000, bytes: Buffer.from(instructions.join(''), 'hex') },
];
const [compareAndSwap, addAndFetch] = ['f00fb117', 'f0480fc107'];

describe.skipIf(!canRunExecutables)(`atomic instructions (${withoutExecutables})`, () => {
  test('are found, but not the same bytes inside another instruction', () => {
    const loadOfConstant = `b8${compareAndSwap}`;
    expect(atomicsIn(code(compareAndSwap, loadOfConstant, addAndFetch))).toEqual([1000, 1009]);
  });

  test('are not looked for among data', () => {
    expect(atomicsIn(code('0606', compareAndSwap))).toEqual([]);
  });

  test('are unknown without a disassembler', () => {
    vi.stubEnv('PATH', '/nowhere');
    onTestFinished(() => void vi.unstubAllEnvs());
    expect(atomicsIn(code(compareAndSwap))).toBeUndefined();
  });
});

test.each([
  ['/usr/lib/libc.so.6', 'pthread_mutex_lock', false],
  ['/usr/lib/libc.so.6', 'sem_post', false],
  ['/usr/lib/libc.so.6', 'malloc', true],
  ['/usr/lib/libc.so.6', undefined, true],
  ['/usr/lib/libcrypto.so.3', undefined, false],
  ['/app/server', 'runtime.casgstatus', true],
  ['/app/server', 'internal/sync.(*Mutex).Lock', false],
])('a lock of %s in %s is internal: %s', (path, name, expected) => {
  expect(isInternal(path, name)).toBe(expected);
});

test('a sweep only says that no run paused threads if none did', () => {
  const [plain, paused] = (['thread-switches', 'unlocked-memory'] as const).map((kind) => ({
    missingFeatures: [{ kind, name: 'store' }],
  }));
  expect(missingFeatureLines([plain!])).toEqual([expect.stringContaining('no run paused threads')]);
  expect(missingFeatureLines([plain!, paused!])).toEqual([expect.stringContaining('unprotected memory')]);
  const other = { missingFeatures: [{ kind: 'thread-switches', name: 'proxy' }] } as const;
  expect(missingFeatureLines([plain!, paused!, other])[0]).toMatch(/^no run paused threads.*: proxy$/);
});
