/** What SQL reads and writes, according to the parser of Postgres. Views, triggers and cascades do not show in the text. */
import { createHash } from 'node:crypto';
import type {
  FuncCall,
  InsertStmt,
  ParamRef,
  RangeVar,
  ResTarget,
  TransactionStmt,
  TypeCast,
  UpdateStmt,
  WithClause,
} from 'libpg-query';
import type { SqlSyntax, StatementReadWriteSet } from '../../../engine/world/programs/accesses.ts';
import { unguarded } from '../../../sandbox/guards/guards.ts';
import { anything } from '../dialect.ts';
import { isBuiltIn } from './functions.ts';

export interface SqlReadWriteSet extends StatementReadWriteSet {
  /** One for each statement in the text. */
  readonly steps: readonly SqlStep[];
}

export interface SqlStep {
  readonly mayWrite: boolean;
  /** Present for BEGIN, SAVEPOINT and the like. */
  readonly control?: TransactionStmt | undefined;
}

const unknown: SqlReadWriteSet = { store: 'postgres', reads: [anything], writes: [anything], steps: [] };
/** Programs that put values into their SQL have no end of texts. */
const knownMax = 5000;
const known = new Map<string, SqlReadWriteSet>();
/** Filled only on demand, and forgotten with `known`. */
const trees = new WeakMap<SqlReadWriteSet, object>();
let parser: typeof import('libpg-query') | undefined;

export async function loadParser(): Promise<void> {
  parser = await import('libpg-query');
  await parser.loadModule();
}

export function readWriteSetOf(sql: string): SqlReadWriteSet {
  let readWriteSet = known.get(sql);
  if (readWriteSet === undefined) {
    if (known.size === knownMax) known.clear();
    readWriteSet = unguarded(() => analyse(sql));
    known.set(sql, readWriteSet);
  }
  return readWriteSet;
}

/** Undefined if the text is empty, or cannot be parsed. */
export function treeOf(sql: string): object | undefined {
  const readWriteSet = readWriteSetOf(sql);
  if (readWriteSet.steps.length === 0) return undefined;
  if (!trees.has(readWriteSet))
    trees.set(
      readWriteSet,
      unguarded(() => parser!.parseSync(sql)),
    );
  return trees.get(readWriteSet);
}

function analyse(sql: string): SqlReadWriteSet {
  const { parseSync } = parser!;
  const found: Found = { reads: [], writes: [], takesLock: false, sharesLock: false };
  try {
    const { stmts = [] } = sql.trim() === '' ? {} : parseSync(sql);
    const steps = stmts.map(({ stmt = {} }) => {
      const before = found.writes.length;
      visit(stmt, found, []);
      const { TransactionStmt: control } = stmt as { TransactionStmt?: TransactionStmt };
      return { mayWrite: found.writes.length > before, control };
    });
    const [reads, writes] = [[...new Set(found.reads)], [...new Set(found.writes)]];
    return { store: 'postgres', syntax: syntaxOf(found, stmts[0]?.stmt), reads, writes, steps };
  } catch {
    return unknown;
  }
}

interface Found extends Record<'reads' | 'writes', string[]> {
  takesLock: boolean;
  sharesLock: boolean;
  /** The node of the first INSERT, UPDATE, DELETE or MERGE. */
  write?: object;
}

/** By the type of a node, or by the kind of a `TransactionStmt`. */
const commands: Readonly<Record<string, SqlSyntax['command']>> = {
  ...{ SelectStmt: 'select', InsertStmt: 'insert', UpdateStmt: 'update', DeleteStmt: 'delete' },
  ...{ MergeStmt: 'merge', TRANS_STMT_BEGIN: 'begin', TRANS_STMT_START: 'begin' },
  ...{ TRANS_STMT_COMMIT: 'end', TRANS_STMT_ROLLBACK: 'end', TRANS_STMT_ROLLBACK_TO: 'end' },
};

function syntaxOf({ write, takesLock, sharesLock }: Found, first: object = {}): SqlSyntax {
  const [type = '', node = {}] = Object.entries(write ?? first)[0] ?? [];
  const { kind, whereClause, targetList, onConflictClause }: TransactionStmt & UpdateStmt & InsertStmt = node;
  const targets = type === 'UpdateStmt' ? targetList : onConflictClause?.targetList;
  const syntax = {
    command: commands[kind ?? type] ?? 'other',
    ...(takesLock && { takesLock }),
    ...(sharesLock && { sharesLock }),
    ...(targets && { assigned: Object.fromEntries(targets.map(assignmentOf)) }),
  };
  if (write === undefined || whereClause === undefined) return syntax;
  const parameters: number[] = [];
  const tree = JSON.stringify(whereClause, (name, value) => {
    if (name === 'ParamRef') parameters.push(value.number);
    // Positions in the text depend on comments and spaces.
    return /location$|_(start|end)$/.test(name) ? undefined : value;
  });
  return { ...syntax, condition: { key: createHash('sha256').update(tree).digest('base64url'), parameters } };
}

function assignmentOf(target: object): [column: string, parameter: number] {
  const { name = '', val = {} } = (target as { ResTarget: ResTarget }).ResTarget;
  const value = 'TypeCast' in val ? (val as { TypeCast: TypeCast }).TypeCast.arg! : val;
  return [name, (value as { ParamRef?: ParamRef }).ParamRef?.number ?? 0];
}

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
    found.takesLock ||= asksForLock(type, child);
    found.sharesLock ||= asksForSharedLock(type, child);
    // FOR UPDATE OF names aliases.
    if (type === 'withClause' || type === 'lockingClause') continue;
    if (type === 'RangeVar') {
      const table = child as RangeVar;
      if (table.schemaname !== undefined || !inScope.includes(table.relname))
        found.reads.push(table.relname!);
    } else if (writing.has(type)) {
      const { relation, onConflictClause } = child as InsertStmt;
      found.write ??= node;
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

const nameOf = ({ funcname = [] }: FuncCall): string =>
  funcname.map((part) => ('String' in part ? part.String.sval : '')).join('.');

const asksForLock = (type: string, node: FuncCall): boolean =>
  type === 'FuncCall'
    ? /advisory_(xact_)?lock/.test(nameOf(node))
    : type === 'lockingClause' || type === 'LockStmt';

const asksForSharedLock = (type: string, node: FuncCall): boolean =>
  type === 'FuncCall'
    ? /advisory_(xact_)?lock_shared/.test(nameOf(node))
    : type === 'lockingClause' && /"LCS_FOR(KEY)?SHARE"/.test(JSON.stringify(node));

function isOpaque(type: string, node: FuncCall): boolean {
  if (type === 'FuncCall') return !isBuiltIn(nameOf(node));
  // `selectStmt` is a field of INSERT, not a type.
  return type === 'intoClause' || (type.endsWith('Stmt') && type !== 'selectStmt' && !reading.has(type));
}
