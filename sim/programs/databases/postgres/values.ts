/** The values with which SQL picks or inserts rows, according to the parser of Postgres. Only recorded runs and `skerry init` ask for them. */
import type { A_Const, A_Expr, InsertStmt, Node, NotifyStmt } from 'libpg-query';
import type { NamedValue } from '../../../engine/world/events.ts';
import { treeOf } from './read-write-set.ts';

/** Rows of a bulk insert beyond this many values are not found by their short keys. */
const valuesMax = 200;

/**
 * The constants and parameters that a statement inserts or compares with a column for equality, each with its column if the text names
 * it. Those of a notification have none. What an update assigns is left out.
 */
export function valuesIn(sql: string, parameters: readonly string[] = []): NamedValue[] {
  const found: NamedValue[] = [];
  const add = (node: Node | undefined, column?: string) => {
    for (const value of constantsIn(node, parameters)) found.push({ ...(column && { column }), value });
  };
  const visit = (node: unknown): void => {
    if (typeof node !== 'object' || node === null) return;
    const parts = node as { A_Expr?: A_Expr; InsertStmt?: InsertStmt; NotifyStmt?: NotifyStmt };
    const { name, lexpr, rexpr } = parts.A_Expr ?? {};
    if (lastName(name) === '=') {
      if (columnOf(lexpr)) add(rexpr, columnOf(lexpr));
      if (columnOf(rexpr)) add(lexpr, columnOf(rexpr));
    }
    const { cols = [], selectStmt: source } = parts.InsertStmt ?? {};
    const columns = cols.map((target) => ('ResTarget' in target ? target.ResTarget.name : undefined));
    for (const row of (source && 'SelectStmt' in source && source.SelectStmt.valuesLists) || [])
      for (const [at, item] of itemsOf(row).entries()) add(item, columns[at]);
    const { conditionname, payload } = parts.NotifyStmt ?? {};
    for (const value of [conditionname, payload]) if (value !== undefined) found.push({ value });
    const call = 'FuncCall' in node ? (node as Extract<Node, { FuncCall: unknown }>).FuncCall : {};
    if (lastName(call.funcname) === 'pg_notify') for (const argument of call.args ?? []) add(argument);
    for (const child of Object.values(node)) visit(child);
  };
  visit(treeOf(sql));
  return found.slice(0, valuesMax);
}

const itemsOf = (node: Node): Node[] => ('List' in node ? (node.List.items ?? []) : []);

function lastName(parts: readonly Node[] = []): string | undefined {
  const last = parts.at(-1);
  return last !== undefined && 'String' in last ? last.String.sval : undefined;
}

const columnOf = (node: Node | undefined): string | undefined =>
  node !== undefined && 'ColumnRef' in node ? lastName(node.ColumnRef.fields) : undefined;

function constantsIn(node: Node | undefined, parameters: readonly string[]): string[] {
  if (node === undefined) return [];
  if ('TypeCast' in node) return constantsIn(node.TypeCast.arg, parameters);
  if ('A_Const' in node) return textOf(node.A_Const);
  if (!('ParamRef' in node)) return itemsOf(node).flatMap((item) => constantsIn(item, parameters));
  const value = parameters[node.ParamRef.number! - 1];
  if (value === undefined) return [];
  // An array, as for `= any($1)`.
  return /^\{[^:]*\}$/.test(value) ? (value.match(/[^{},"]+/g) ?? []) : [value];
}

/** The parser leaves out zeros. */
const textOf = ({ ival, fval, sval }: A_Const): string[] =>
  ival ? [String(ival.ival ?? 0)] : [fval?.fval ?? sval?.sval ?? []].flat();
