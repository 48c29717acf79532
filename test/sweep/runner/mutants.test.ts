import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, expect, test } from 'vitest';
import { loadModule } from '../../../sim/sandbox/modules/modules.ts';
import { activeMutant } from '../../../sim/sweep/runner/job-data.ts';
import { plantMutants } from '../../../sim/sweep/runner/mutation/mutants.ts';

const folder = mkdtempSync(join(tmpdir(), 'skerry-mutants-'));
afterEach(() => void Reflect.deleteProperty(globalThis, activeMutant));
afterAll(() => rmSync(folder, { recursive: true }));

const program = `
type Disk = { sync(): Promise<void>; write(text: string): Promise<void> };
const wait = () => new Promise<void>((done) => setTimeout(done, 1));
export async function result(): Promise<string[]> {
  const seen: string[] = [];
  const disk: Disk = { sync: async () => void seen.push('synced'), write: async (text) => void seen.push(text) };
  await disk.write('written');
  await disk.sync();
  let slow = false;
  const pause = async () => { await wait(); slow = true; };
  await pause();
  if (seen.length < 2) return ['short'];
  const [a, b] = [seen.length, 2];
  const text = a <= b && b !== undefined ? 'few' : 'many';
  let next = Math.max(a, 0) + 1;
  const none = undefined as number[] | undefined;
  switch (none?.filter(Boolean).length) { case 1: return []; }
  [1000].forEach((n: number) => n);
  for (let i = 0; i !== 2; i += 1) next++;
  const handlers: ((n: number) => void)[] = [];
  const host = { on: (_: string, handler: (n: number) => void) => handlers.push(handler) };
  host.on('add', (n) => { next += n; });
  for (const n of [10, 20, 30]) handlers[0]!(n);
  return [...seen, String(slow), text, String(next)];
}
`;

test('each mutant changes the program as its kind says', async () => {
  const file = join(folder, 'program.ts');
  writeFileSync(file, program);
  const { mutants, instance } = await loadModule(file, { plant: plantMutants });
  const resultWith = async (active: number | undefined): Promise<string> => {
    Reflect.set(globalThis, activeMutant, (mutant: number) => mutant === active);
    const { result } = instance!() as { result(): Promise<string[]> };
    return (await result()).join(' ');
  };
  const lines = program.split('\n');
  const found: string[] = [];
  for (const [index, { kind, line, code, replacement }] of mutants.entries()) {
    expect(lines[line - 1]).toContain(code);
    found.push(
      `${kind}: ${code}${replacement === undefined ? '' : ` → ${replacement}`}: ${await resultWith(index)}`,
    );
  }
  expect(await resultWith(undefined)).toBe('written synced true few 65');
  expect(found.sort()).toEqual([
    'await: disk.sync(): written synced true few 65',
    'await: pause(): written synced false few 65',
    'await: wait(): written synced true few 65',
    'false: a <= b && b !== undefined: written synced true many 65',
    'false: i !== 2: written synced true few 63',
    'false: seen.length < 2: written synced true few 65',
    'limit: a <= b: written synced true many 65',
    'limit: seen.length < 2: short',
    'negated: a <= b: written synced true many 65',
    'negated: b !== undefined: written synced true many 65',
    'negated: false: written synced true few 65',
    'negated: i !== 2: written synced true few 63',
    'negated: seen.length < 2: short',
    'negated: true: written synced false few 65',
    'one: Math.max(a, 0) + 1: written synced true few 64',
    "repeat: 'add': written synced true few 75",
    'replaced: Math.max(a, 0) + 1 → Math.max(a, 0) - 1: written synced true few 63',
    'replaced: Math.max(a, 0) → Math.min(a, 0): written synced true few 63',
    'statement: [1000].forEach((n: number) => n): written synced true few 65',
    'statement: await pause(): written synced false few 65',
    'statement: await wait(): written synced true few 65',
    'statement: handlers[0]!(n): written synced true few 5',
    'statement: next++: written synced true few 63',
    'statement: slow = true: written synced false few 65',
    'sync: await disk.sync(): short',
    'true: a <= b && b !== undefined: written synced true few 65',
    'true: a <= b: written synced true few 65',
    'true: b !== undefined: written synced true few 65',
    'true: seen.length < 2: short',
    "write: await disk.write('written'): short",
  ]);
});

test('a stale reply replaces an error, once there has been a reply', async () => {
  const file = join(folder, 'caller.ts');
  writeFileSync(
    file,
    `export const ask = (host: any, request: number) => host.call('n1', 'get', request, {}).catch(() => 'failed');`,
  );
  const { mutants, instance } = await loadModule(file, { plant: plantMutants });
  expect(mutants).toMatchObject([{ kind: 'stale', code: "'get'" }]);
  const host = { call: async (_: string, __: string, odd: number) => (odd % 2 ? odd : Promise.reject()) };
  const repliesIf = async (isActive: boolean) => {
    Reflect.set(globalThis, activeMutant, () => isActive);
    const { ask } = instance!() as { ask(host: object, request: number): Promise<unknown> };
    return [await ask(host, 0), await ask(host, 1), await ask(host, 2), await ask(host, 3)];
  };
  expect(await repliesIf(false)).toEqual(['failed', 1, 'failed', 3]);
  expect(await repliesIf(true)).toEqual(['failed', 1, 1, 3]);
});
