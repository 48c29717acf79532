/** What SQL reads and writes, according to the parser of Postgres. Views, triggers and cascades do not show in the text. */
import type { FuncCall, InsertStmt, RangeVar, TransactionStmt, WithClause } from 'libpg-query';
import { unguarded } from '../../guards/guards.ts';
import { anything, type StatementFootprint } from '../dialect.ts';
import { isBuiltIn } from './functions.ts';

export interface SqlFootprint extends StatementFootprint {
  /** One for each statement in the text. */
  readonly steps: readonly SqlStep[];
}

export interface SqlStep {
  readonly mayWrite: boolean;
  /** Present for BEGIN, SAVEPOINT and the like. */
  readonly control?: TransactionStmt | undefined;
}

const unknown: SqlFootprint = { reads: [anything], writes: [anything], steps: [] };
/** Programs that put values into their SQL have no end of texts. */
const knownMax = 5000;
const known = new Map<string, SqlFootprint>();
let parser: typeof import('libpg-query') | undefined;

export async function loadParser(): Promise<void> {
  parser = await import('libpg-query');
  await parser.loadModule();
}

export function footprintOf(sql: string): SqlFootprint {
  let footprint = known.get(sql);
  if (footprint === undefined) {
    if (known.size === knownMax) known.clear();
    footprint = unguarded(() => analyse(sql));
    known.set(sql, footprint);
  }
  return footprint;
}

function analyse(sql: string): SqlFootprint {
  const { parseSync } = parser!;
  const found: Found = { reads: [], writes: [] };
  try {
    const { stmts = [] } = sql.trim() === '' ? {} : parseSync(sql);
    const steps = stmts.map(({ stmt = {} }) => {
      const before = found.writes.length;
      visit(stmt, found, []);
      const { TransactionStmt: control } = stmt as { TransactionStmt?: TransactionStmt };
      return { mayWrite: found.writes.length > before, control };
    });
    return { reads: [...new Set(found.reads)], writes: [...new Set(found.writes)], steps };
  } catch {
    return unknown;
  }
}

type Found = Record<keyof StatementFootprint, string[]>;

const statementTypes = (names: string) => new Set(names.split(' ').map((name) => `${name}Stmt`));
const writing = statementTypes('Insert Update Delete Merge');
/** These touch only the tables that they name, and change none by themselves. */
const reading = statementTypes(
  'Select Transaction VariableSet VariableShow Listen Unlisten Notify Lock Discard Deallocate DeclareCursor Fetch ClosePortal ConstraintsSet',
);

/** @param aliases the names that the enclosing WITH clauses define */
function visit(node: unknown, found: Found, aliases: readonly unknown[]): void {
  if (typeof node !== 'object' || node === null) return;
  const inScope = visitWith((node as InsertStmt).withClause, found, aliases);
  for (const [type, child] of Object.entries(node)) {
    // FOR UPDATE OF names aliases.
    if (type === 'withClause' || type === 'lockingClause') continue;
    if (type === 'RangeVar') {
      const table = child as RangeVar;
      if (table.schemaname !== undefined || !inScope.includes(table.relname))
        found.reads.push(table.relname!);
    } else if (writing.has(type)) {
      const { relation, onConflictClause } = child as InsertStmt;
      found.writes.push(relation!.relname!);
      if (type !== 'InsertStmt' || onConflictClause !== undefined) found.reads.push(relation!.relname!);
    } else if (isOpaque(type, child)) {
      found.reads.push(anything);
      found.writes.push(anything);
    }
    visit(child, found, inScope);
  }
}

/** Returns the aliases with those that the clause adds. */
function visitWith(clause: WithClause | undefined, found: Found, aliases: readonly unknown[]) {
  if (clause?.ctes === undefined) return aliases;
  const all = [
    ...aliases,
    ...clause.ctes.map((cte) => 'CommonTableExpr' in cte && cte.CommonTableExpr.ctename),
  ];
  for (const [at, cte] of clause.ctes.entries())
    visit(cte, found, clause.recursive ? all : all.slice(0, aliases.length + at));
  return all;
}

function isOpaque(type: string, { funcname = [] }: FuncCall): boolean {
  if (type === 'FuncCall')
    return !isBuiltIn(funcname.map((part) => ('String' in part ? part.String.sval : '')).join('.'));
  // `selectStmt` is a field of INSERT, not a type.
  return type === 'intoClause' || (type.endsWith('Stmt') && type !== 'selectStmt' && !reading.has(type));
}
