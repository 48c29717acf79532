/** Makes up the row of a user, and the claims that a service reads in that user's token. Experiments decide what is kept. */

import { type Guess, guesses } from '../../../../sim/http/guesses.ts';
import type { SignStep } from '../../../../sim/http/requests/notation.ts';
import { escapeTemplate } from '../../../../sim/http/template.ts';
import { nounOf } from '../requests/names.ts';
import type { Column } from '../requests/tables.ts';

export const clientEmail = '{client}@example.com';
const tablesMax = 2;

/** The tables that may hold the users, and that the step `sql` can reach. The more foreign keys lead to one, the likelier it is. */
export function userTables(columns: readonly Column[]): string[] {
  const isAboutUsers = ({ store, table, name }: Column) =>
    store === 'postgres' && (nounOf(name) === 'email' || guesses.users.test(table));
  const scoreOf = (table: string) =>
    columns.filter(({ references }) => references === table).length + 100 * Number(nounOf(table) === 'user');
  return [...new Set(columns.filter(isAboutUsers).map(({ table }) => table))]
    .sort((left, right) => scoreOf(right) - scoreOf(left))
    .slice(0, tablesMax);
}

/** The SQL name of a table. If several schemas have a table of this name, prefers the one that needs no schema prefix. */
export const relationOf = (table: string, columns: readonly Column[]): string =>
  columns
    .flatMap((column) => (column.store === 'postgres' && column.table === table ? column.relation : []))
    .sort((left, right) => left.length - right.length)[0]!;
const isMighty = (option: unknown): boolean => guesses.admin.test(String(option));

/** The SQL that gives a user the most rights in this column, if it is about rights. */
export function adminValue({ name, type, options }: Column): string | undefined {
  const mighty = options.filter(isMighty);
  const option = mighty.find((text) => guesses.superAdmin.test(String(text))) ?? mighty[0];
  if (type === 'boolean') return isMighty(name) ? 'true' : undefined;
  return (option ?? (name === 'role' && options.length < 2)) ? `'${option ?? 'admin'}'` : undefined;
}

/** The SQL for a likely value in a row of the user `{client}`. Undefined if the column needs none. */
export function userValue(
  { name, type, isRequired, references, options }: Column,
  columns: readonly Column[],
): string | undefined {
  if (nounOf(name) === 'email') return `'${clientEmail}'`;
  const isConfirmation = guesses.confirmedColumn.test(name);
  if (type === 'boolean') return isConfirmation ? 'true' : isRequired ? 'false' : undefined;
  if (/^(timestamp|date)/.test(type)) return isRequired || isConfirmation ? 'now()' : undefined;
  if (!isRequired) return undefined;
  if (references !== null) return `(select id from ${relationOf(references, columns)} limit 1)`;
  if (options.length > 0) return `'${options.find((option) => !isMighty(option)) ?? options[0]}'`;
  if (type === 'uuid') return "md5('{client}')::uuid";
  return /json|\[\]/.test(type) ? "'{}'" : /char|text/.test(type) ? "'{client}'" : '1';
}

/** The statement that adds the user `{client}`. It fills in what the table requires. */
export function insertion(table: string, columns: readonly Column[], isAdmin: boolean): string {
  const relation = relationOf(table, columns);
  const given = columns.flatMap((column) => {
    const value =
      column.store === 'postgres' &&
      column.relation === relation &&
      ((isAdmin && adminValue(column)) || userValue(column, columns));
    return value ? [{ name: `"${column.name}"`, value }] : [];
  });
  return `${insertOf(relation, given)} returning *`;
}

/** @param given the columns and their values, both as SQL */
export function insertOf(
  relation: string,
  given: readonly { readonly name: string; readonly value: string }[],
): string {
  const [names, values] = [given.map(({ name }) => name), given.map(({ value }) => value)];
  const content = given.length > 0 ? `(${names.join(', ')}) values (${values.join(', ')})` : 'default values';
  return `insert into ${relation} ${content}`;
}

/** The values of the environment variables whose names match one of the patterns in `rows`, in the order of the patterns. */
export const settingsLike = (env: Readonly<Record<string, string>>, ...rows: Guess[]): string[] => [
  ...new Set(
    rows.flatMap((row) =>
      Object.entries(env).flatMap(([name, value]) => (row.test(name) && value ? escapeTemplate(value) : [])),
    ),
  ),
];

/**
 * A value for each claim that has a likely one. `{user_COLUMN}` stands for a column of the user's row.
 * @param row empty if the user has none
 */
export function claimsFor(
  names: Iterable<string>,
  row: Readonly<Record<string, unknown>>,
  table: string | undefined,
  env: Readonly<Record<string, string>>,
  isAdmin: boolean,
): SignStep['sign'] {
  const columns = Object.keys(row).filter((column) => row[column] !== null);
  const inRow = (noun: string) =>
    columns.filter((name) => nounOf(name) === noun).map((name) => `{user_${name}}`)[0];
  const subject = nounOf(table ?? 'user');
  const id = inRow('id') ?? inRow(`${subject}id`) ?? '{client}';
  const role = inRow('role') ?? (isAdmin ? 'admin' : 'user');
  const usual: Readonly<Record<string, unknown>> = {
    ...{ sub: id, id, uid: id, userId: id, [`${subject}id`]: id, email: clientEmail, username: '{client}' },
    ...{ role, roles: [role], user: { id, email: clientEmail, role }, type: 'access', tokenType: 'access' },
    ...{ iss: settingsLike(env, guesses.issuer)[0], aud: settingsLike(env, guesses.audience)[0] },
  };
  const likely = (name: string) =>
    (name === 'roles' ? undefined : inRow(nounOf(name))) ??
    usual[name] ??
    Object.entries(usual).find(([other]) => nounOf(other) === nounOf(name))?.[1];
  const claims = [...names].map((name) => [name, likely(name)]).filter(([, value]) => value !== undefined);
  // Always include the user's id, even if no handler has read it yet: one that we have not reached may need it.
  const namesUser = JSON.stringify(claims).includes(JSON.stringify(id));
  return { ...(!namesUser && { sub: id, id, userId: id }), ...Object.fromEntries(claims) };
}
