/** The tables that a statement uses, from its bytecode (https://sqlite.org/opcode.html). That covers views, triggers and foreign keys. */
import type { SqlSyntax } from '../../../engine/world/programs/accesses.ts';
import type { NativeConnection } from '../../../sandbox/guards/sqlite/native.ts';
import type { SqlStatement } from './sql.ts';

/** `*` stands for any table. */
type TablesUsed = Readonly<Record<'reads' | 'writes', readonly string[]>>;

export const changesSchema = ({ outline }: SqlStatement): boolean => /^(create|alter|drop) /.test(outline);

const commands = new Map<string, SqlSyntax['command']>([
  ...(['select', 'insert', 'update', 'delete', 'begin'] as const).map((word) => [word, word] as const),
  ...['commit', 'end', 'rollback'].map((word) => [word, 'end'] as const),
  ['replace', 'insert'],
]);

/** SQLite does not expose its syntax tree, so this goes by the tokens of the statement. */
export function syntaxOf({ outline, outerTokens: tokens }: SqlStatement): SqlSyntax {
  const word = tokens[0] === 'with' ? tokens.find((token) => commands.has(token)) : tokens[0];
  const command = commands.get(word!) ?? 'other';
  if ((command !== 'update' && command !== 'delete') || !tokens.includes('where')) return { command };
  return { command, condition: { key: outline.slice(outline.lastIndexOf(' where ') + 1), parameters: [] } };
}

/** To be called after the statement has run. Reading the schema before that could begin a snapshot too early. */
export function tablesUsedBy(
  native: NativeConnection,
  statement: SqlStatement,
  parameters: readonly unknown[],
): TablesUsed {
  if (changesSchema(statement)) return { reads: [], writes: ['*'] };
  if (!/^(select|insert|replace|update|delete|with) /.test(statement.outline))
    return { reads: [], writes: [] };
  const [reads, writes] = [new Set<string>(), new Set<string>()];
  const tableAt = (page: bigint): string =>
    native.rows('select tbl_name from sqlite_master where rootpage = ?', [page])[0]?.tbl_name ??
    'sqlite_master';
  try {
    for (const { opcode, p1, p2, p3 } of native.rows(`explain ${statement.text}`, parameters)) {
      // Database 0 is the main one. The others hold temporary tables, or are attached.
      if (/^(OpenRead|ReopenIdx)$/.test(opcode) && p3 === 0n) reads.add(tableAt(p2));
      if (opcode === 'OpenWrite' && p3 === 0n) writes.add(tableAt(p2));
      if (opcode === 'Clear' && p2 === 0n) writes.add(tableAt(p1));
      if (opcode === 'VOpen') reads.add('*');
      if (opcode === 'VUpdate') writes.add('*');
    }
  } catch {
    return { reads: ['*'], writes: statement.outline.startsWith('select') ? [] : ['*'] };
  }
  const isPlainInsert = /^insert into (?!.* on conflict )/s.test(statement.outline);
  if (!isPlainInsert) for (const table of writes) reads.add(table);
  const listed = (tables: Set<string>) => [...tables].filter((table) => table !== 'sqlite_sequence');
  return { reads: listed(reads), writes: listed(writes) };
}
