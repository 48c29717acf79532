/** Reports the statements of one connection to SQLite as a service would: as accesses, and in the trace. */

import { isPrimitive } from '../../../check/plain.ts';
import type { NamedValue } from '../../../engine/world/events.ts';
import type { Access, StatementReadWriteSet } from '../../../engine/world/programs/accesses.ts';
import type { NativeConnection } from '../../../sandbox/guards/sqlite/native.ts';
import type { Untyped } from '../../../sandbox/modules/node-internals.ts';
import type { SocketProcess } from '../net/system.ts';
import type { PrivateDatabase } from './database.ts';
import { changesSchema, syntaxOf, tablesUsedBy } from './read-write-set.ts';
import type { SqlStatement } from './sql.ts';

export interface Execution {
  readonly statement: SqlStatement;
  /** The method that the program has called. */
  readonly method: string;
  readonly parameters: readonly unknown[];
}

const rowsShown = 3;

export class SqliteReporter {
  readonly #system: SocketProcess;
  readonly #database: PrivateDatabase;
  readonly #native: NativeConnection;
  readonly #readWriteSets = new Map<string, StatementReadWriteSet>();
  readonly #number: number;
  #totalChanges = 0n;
  /** The changes of the open transaction, and the names of its savepoints. */
  readonly #uncommitted: (Access | string)[] = [];

  constructor(system: SocketProcess, database: PrivateDatabase, native: NativeConnection) {
    this.#database = database;
    this.#system = system;
    this.#native = native;
    this.#number = ++system.host.run.sqlite.connections;
  }

  report(execution: Execution, result: unknown, failure?: NodeJS.ErrnoException): void {
    const { host, loop } = this.#system;
    const { run } = host;
    if (!loop.tasks.areFollowed) return;
    const { statement, parameters } = execution;
    const origin = loop.tasks.here();
    const task = run.accesses.taskOf(origin.task, host.id);
    const readWriteSet = this.#readWriteSetOf(execution);
    const { writes } = readWriteSet;
    const changes = writes.length === 0 ? 0n : this.#newChanges();
    const error = failure && { code: String(failure.code), message: failure.message };
    const committed = this.#settle(statement, error !== undefined);
    const isCommit = committed.length > 0 || undefined;
    const access: Access = { task, host: host.id, atUs: run.nowUs, isCommit, error, ...readWriteSet };
    if (
      error === undefined &&
      (changesSchema(statement) ? this.#database.hasNewSchema(this.#native) : changes > 0)
    )
      (this.#native.isInTransaction ? this.#uncommitted : committed).push(access);
    for (const change of committed) change.committedUs = run.nowUs;
    if (run.isTraced) {
      const count = writes.length > 0 && !changesSchema(statement) ? ` ${changes}` : '';
      const tag = statement.outline.split(' ', 1)[0]!.toUpperCase() + count;
      run.traceStatement(host.id, {
        client: host.id,
        connection: this.#number,
        stage: 'done',
        text: statement.text.replace(/\s+/g, ' '),
        ...(parameters.flat().length > 0 && { parameters: parameters.flat().map(valueText) }),
        result: error ? `ERROR: ${error.message}` : (rowsText(execution, result) ?? tag),
        ...(error && { isError: true, errorCode: error.code }),
        values: valuesOf(execution, result),
        ...{ task, callers: origin.callers?.(), ...readWriteSet },
      });
    }
    run.accesses.add(access, {});
  }

  /**
   * Runs statements of skerry's own, which leave `changes()` and `last_insert_rowid()` as they were, and count towards no statement of
   * the program. Even EXPLAIN changes the first of these, and only writes can set them.
   */
  unnoticed<T>(task: () => T): T {
    const before = this.#counters();
    if (before === undefined) return task();
    try {
      return task();
    } finally {
      const [{ count, id, total }, after] = [before, this.#counters()!];
      if (after.count !== count || after.id !== id)
        this.#native.exec(`create temp table if not exists _skerry (unused);
          with recursive times (n) as (select 1 union all select n + 1 from times where n < ${count})
            replace into temp._skerry (rowid) select ${id} from times;
          ${count === 0n ? 'delete from temp._skerry where 0' : ''}`);
      this.#totalChanges += this.#counters()!.total - total;
    }
  }

  /** Undefined if the connection is busy or closed. */
  #counters() {
    try {
      const [row] = this.#native.rows(
        'select changes() as count, last_insert_rowid() as id, total_changes() as total',
      );
      return row as Record<'count' | 'id' | 'total', bigint>;
    } catch {
      return undefined;
    }
  }

  #readWriteSetOf({ statement, parameters }: Execution): StatementReadWriteSet {
    if (changesSchema(statement)) this.#readWriteSets.clear();
    if (!this.#readWriteSets.has(statement.text)) {
      const { reads, writes } = this.unnoticed(() => tablesUsedBy(this.#native, statement, parameters));
      const named = (table: string) => `${this.#system.host.diskName}/${table}`;
      this.#readWriteSets.set(statement.text, {
        store: 'sqlite',
        syntax: syntaxOf(statement),
        reads: reads.map(named),
        writes: writes.map(named),
      });
    }
    return this.#readWriteSets.get(statement.text)!;
  }

  /** How many rows the connection has changed since the last call. */
  #newChanges(): bigint {
    const before = this.#totalChanges;
    this.#totalChanges = this.#counters()?.total ?? before;
    return this.#totalChanges - before;
  }

  /** Follows the transaction, and returns the earlier changes that this statement has committed. */
  #settle({ outline }: SqlStatement, hasFailed: boolean): Access[] {
    const uncommitted = this.#uncommitted;
    const isRollback = outline.startsWith('rollback');
    if (!this.#native.isInTransaction) {
      const changes = uncommitted.splice(0).filter((entry) => typeof entry !== 'string');
      return hasFailed || isRollback ? [] : changes;
    }
    const name = outline.slice(outline.lastIndexOf(' ')).replace(/\W/g, '');
    const at = hasFailed ? -1 : uncommitted.lastIndexOf(name);
    if (outline.startsWith('savepoint')) uncommitted.push(name);
    else if (at >= 0 && isRollback) uncommitted.length = at + 1;
    else if (at >= 0 && outline.startsWith('release')) uncommitted.splice(at, 1);
    return [];
  }
}

/** Is equal for executions of one statement with the same parameters. */
export const questionOf = ({ statement, parameters }: Execution): string =>
  `${statement.text} ${parameters.map(valueText)}`;

function rowsText({ method }: Execution, result: Untyped): string | undefined {
  if (method !== 'get' && method !== 'all') return undefined;
  const rows: unknown[] = method === 'all' ? result : result === undefined ? [] : [result];
  const more = rows.length > rowsShown ? ` and ${rows.length - rowsShown} more` : '';
  return rows.length === 0 ? 'no rows' : rows.slice(0, rowsShown).map(valueText).join(', ') + more;
}

/** SQLite does not tell to which column a parameter belongs. The row that an insert has added is taken to be known by its `id`. */
function valuesOf({ method, parameters, statement }: Execution, result: Untyped): NamedValue[] {
  const given = parameters.flat().flatMap((value) => (isRow(value) ? Object.values(value) : value));
  const rows: unknown[] =
    method === 'all' ? (result ?? []).slice(0, rowsShown) : method === 'get' ? [result] : [];
  const hasInserted = method === 'run' && result?.changes > 0 && syntaxOf(statement).command === 'insert';
  return [
    ...given.map((value) => ({ value: scalarText(value) })),
    ...[...rows, ...(hasInserted ? [{ id: result.lastInsertRowid }] : [])]
      .filter(isRow)
      .flatMap((row) => Object.entries(row).map(([column, value]) => ({ column, value: scalarText(value) }))),
  ];
}

const isRow = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && !ArrayBuffer.isView(value);

const scalarText = (value: unknown): string =>
  ArrayBuffer.isView(value) ? `${value.byteLength} bytes` : !isPrimitive(value) ? '…' : String(value);

function valueText(value: unknown): string {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return scalarText(value);
  const label = (column: string) => (Array.isArray(value) ? '' : `${column}: `);
  return `(${Object.entries(value)
    .map(([column, field]) => label(column) + scalarText(field))
    .join(', ')})`;
}
