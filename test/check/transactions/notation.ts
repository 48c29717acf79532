/**
 * A short notation for transactions. `ax1 rx12 ry_` appends 1 to x, reads [1,2] from x and an empty list from y; `wx1
 * rx2` writes and reads registers. It may begin with `p3` (the process; by default each transaction has its own) and
 * `@10-20` (call and return; by default all are concurrent), and end with `!` (failed) or `?` (outcome unknown).
 */

import type { MicroOperation, Operation } from '../../../sim/check/index.ts';
import type { IsolationVerdict } from '../../../sim/check/transactions/isolated.ts';

export function lists(...transactions: readonly string[]): Operation[] {
  return transactions.map((text, at) =>
    parsed(text, at, (read) => (read === '_' ? [] : [...read].map(Number))),
  );
}

export function registers(...transactions: readonly string[]): Operation[] {
  return transactions.map((text, at) => parsed(text, at, (read) => (read === '_' ? null : Number(read))));
}

function parsed(text: string, at: number, valueRead: (text: string) => unknown): Operation {
  const words = text.split(' ');
  let process = at;
  let [call, returned] = [0, 100];
  let type: Operation['type'] = 'ok';
  const output: MicroOperation[] = [];
  for (const word of words) {
    const [first, ...rest] = word;
    const [key = '', value] = [rest[0], rest.slice(1).join('')];
    if (first === 'p') process = Number(rest.join(''));
    else if (first === '@') [call = 0, returned = 0] = rest.join('').split('-').map(Number);
    else if (first === '!') type = 'fail';
    else if (first === '?') type = 'info';
    else if (first === 'a') output.push(['append', key, Number(value)]);
    else if (first === 'w') output.push(['w', key, Number(value)]);
    else output.push(['r', key, valueRead(value)]);
  }
  const value = output.map(([f, key, value]) => [f, key, f === 'r' ? null : value]);
  const answered = type === 'ok' ? { output } : {};
  return { process, f: 'txn', value, ...answered, type, call, return: type === 'info' ? null : returned };
}

/** The names of the anomalies found, sorted. */
export function names({ counts }: IsolationVerdict): string[] {
  return Object.keys(counts).sort();
}
