import { expect, test } from 'vitest';
import { InstancePool, type Loan } from '../../../sim/programs/go/process/instance-pool.ts';
import type { Untyped } from '../../../sim/sandbox/modules/node-internals.ts';

const pageBytes = 2 ** 16;

const sized = (...bytes: number[]) => [bytes.length, ...bytes];
const name = (text: string) => sized(...Buffer.from(text));

/** A module that exports its import `host.ask`, and one page of memory that begins with a 7. */
function compile(): object {
  const header = [0, ...Buffer.from('asm'), 1, 0, 0, 0];
  const types = [1, ...sized(1, 0x60, 0, 1, 0x7f)];
  const imports = [2, ...sized(1, ...name('host'), ...name('ask'), 0, 0)];
  const memories = [5, ...sized(1, 0, 1)];
  const exported = [7, ...sized(2, ...name('mem'), 2, 0, ...name('ask'), 0, 0)];
  const data = [11, ...sized(1, 0, 0x41, 0, 0x0b, ...sized(7))];
  const bytes = Uint8Array.from([header, types, imports, memories, exported, data].flat());
  return new (globalThis as Untyped).WebAssembly.Module(bytes);
}

const module = compile();
const answering = (answer: number) => ({ host: { ask: () => answer } });
const exportsOf = ({ instance }: Loan) => (instance as Untyped).exports;

/** Borrows an instance, lets its memory grow, fills it, and gives it back. Returns its exports. */
function use(pool: InstancePool, used: object, morePages = 0) {
  const loan = pool.borrow(used, answering(1));
  const exported = exportsOf(loan);
  exported.mem.grow(morePages);
  new Uint8Array(exported.mem.buffer).fill(255);
  loan.end();
  return exported;
}

test('a reused instance has its initial memory, and the imports of its new process', () => {
  const pool = new InstancePool(2 * pageBytes);
  const used = use(pool, module, 1);
  expect(() => used.ask()).toThrow();
  expect(exportsOf(pool.borrow(module, answering(2)))).toBe(used);
  expect([...new Uint8Array(used.mem.buffer).filter(Boolean)]).toEqual([7]);
  expect(used.ask()).toBe(2);
});

test('two processes never share an instance, even if an earlier loan is ended twice', () => {
  const pool = new InstancePool(9 * pageBytes);
  const first = pool.borrow(module, answering(1));
  first.end();
  const second = pool.borrow(module, answering(2));
  first.end();
  const third = pool.borrow(module, answering(3));
  expect([first.instance, exportsOf(second).ask(), exportsOf(third).ask()]).toEqual([undefined, 2, 3]);
});

test('all modules share the limit, and the oldest instance is dropped first', () => {
  const pool = new InstancePool(2 * pageBytes);
  const other = compile();
  const [older, newer] = [use(pool, module), use(pool, other, 1)];
  expect(newer).not.toBe(older);
  expect(use(pool, other)).toBe(newer);
  expect(use(pool, module)).not.toBe(older);
});

test('an instance that has outgrown the limit is not kept', () => {
  const pool = new InstancePool(pageBytes);
  expect(use(pool, module, 1)).not.toBe(use(pool, module));
});
