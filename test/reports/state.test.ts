/** The state of all hosts, as `skerry replay --until` prints it. */
import { expect, test } from 'vitest';
import { stateText } from '../../reports/index.ts';
import { plainPalette } from '../../reports/palette.ts';
import type { MachineState, Outcome } from '../../sim/engine/index.ts';

const host = (name: string, state?: unknown, more: Partial<MachineState> = {}): MachineState =>
  ({ host: name, isServer: true, isUp: true, isPaused: false, boots: 1, state, ...more }) as MachineState;

const linesOf = (hosts: readonly MachineState[], columns?: number): string[] => {
  const outcome = { seed: '7', virtualUs: 2_000_000, events: 1234, record: { hosts } } as unknown as Outcome;
  const style = { palette: plainPalette, nameWidth: 0, ...(columns !== undefined && { columns }) };
  return stateText('store', outcome, style).split('\n');
};

test('hosts with the same fields share a table, whose rows are the fields', () => {
  const server = (role: string, lastIndex: number) => ({ log: { lastIndex }, votes: [], role });
  const hosts = [host('n1', server('leader', 12)), host('n2', server('follower', 9), { boots: 3 })];
  expect(linesOf([...hosts, host('d1', { version: 1.23456, next: undefined })])).toEqual([
    'store  seed 7 at 2.000s  1,234 events',
    '                 n1      n2',
    '  status         up      up, boot 3',
    '  role           leader  follower',
    '  log.lastIndex  12      9',
    '           d1',
    '  status   up',
    '  version  1.235',
  ]);
});

test('long values follow the table, each with the hosts that have it', () => {
  const [left, right] = ['0123456789abcdef', 'fedcba9876543210'];
  const hosts = [left, left, right].map((hash, at) =>
    host(`n${at + 1}`, { hash, members: ['n1', 'n2', 'n3', 'n4', 'n5'] }),
  );
  expect(linesOf(hosts).slice(3)).toEqual([
    `  hash of n1, n2  ${left}`,
    `  hash of n3  ${right}`,
    '  members  n1 n2 n3 n4 n5',
  ]);
});

test('an object with many fields is one value, whose end is left out', () => {
  const data = Object.fromEntries(Array.from({ length: 100 }, (_, at) => [`key${at}`, at]));
  const lines = linesOf([host('n1', { data })]);
  expect(lines).toHaveLength(4);
  expect(lines[3]).toMatch(/^ {2}data {2}\{"key0":0,"key1":1,.*… \(100 items\)$/);
});

test('a table that is too wide for the terminal is divided', () => {
  const hosts = Array.from({ length: 9 }, (_, at) => host(`n${at + 1}`, { role: 'follower' }));
  const lines = linesOf(hosts, 50);
  expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(50);
  expect(lines.filter((line) => line.includes('follower'))).toHaveLength(3);
});

test('hosts without a state are listed together', () => {
  const down = { isUp: false };
  expect(linesOf([host('n1', undefined, down), host('n2', undefined, down), host('c1')]).slice(1)).toEqual([
    '  down: n1, n2',
    '  up, with no exposed state: c1',
  ]);
});
