/** Statements for tests, from their SQL. */

import type { TraceEventOf } from '../../../sim/engine/index.ts';
import { readWriteSetOf } from '../../../sim/programs/databases/postgres/read-write-set.ts';

/** Each line begins with the number of its connection and its operation. 0 is background work. */
export const period = (...lines: string[]): TraceEventOf<'statement'>[] =>
  lines.map((line) => {
    const [connection, text] = [Number(line[0]), line.slice(2)];
    const task = { operation: connection === 0 ? undefined : line[0] };
    return {
      type: 'statement',
      connection,
      text,
      stage: 'done',
      ...readWriteSetOf(text),
      task,
    } as unknown as TraceEventOf<'statement'>;
  });

export const many = (sql: string) =>
  Array.from({ length: 20 }, (_, id) => `${1 + (id % 2)} ${sql} where id = ${id}`);
