/** Creates extra users and gives them other roles directly in the database, to reach routes that refuse all ordinary users. */

import { guesses, wordsOf } from '../../../../sim/http/guesses.ts';
import { asRequest } from '../../../../sim/http/requests/local-steps.ts';
import { variablesIn } from '../../../../sim/http/template.ts';
import type { RoleAccount } from '../knowledge.ts';
import { freeName, nounOf } from '../requests/names.ts';
import type { TrialSession } from '../requests/session.ts';
import type { Column } from '../requests/tables.ts';
import { learntStep } from './entry.ts';
import { OtherUsers, stepsFor } from './other-users.ts';
import { adminValue, userTables } from './user-rows.ts';

const rolesMax = 5;

/** The SQL for the values with which a column may give a user other rights, the most privileged first. */
export function rolesIn(column: Column, columns: readonly Column[]): string[] {
  const { name, options, values, references, isRequired } = column;
  const ids = columns.find((other) => other.table === references && other.name === 'id')?.values ?? [];
  // `options` ends with the column's default. For an enum, that value also appears earlier in the list.
  const isDefault = (value: unknown) =>
    !isRequired &&
    value === options.at(-1) &&
    (options.length === 1 || options.indexOf(value as string) < options.length - 1);
  const others = (guesses.role.test(name) ? [...options, ...ids, ...values] : [])
    .filter(
      (value) =>
        ['string', 'number'].includes(typeof value) && /^[\w -]+$/.test(String(value)) && !isDefault(value),
    )
    .map((value) => `'${value}'`);
  return [...new Set([adminValue(column) ?? [], others].flat())];
}

/** Finds a role column in SQLite, as `table.column`. Such a column cannot be set, since `sql` steps only work with Postgres. */
export function sqliteRoleIn(columns: readonly Column[]): string | undefined {
  const found = columns.find(
    ({ store, table, name }) =>
      store === 'sqlite' &&
      guesses.users.test(table) &&
      (guesses.role.test(name) || guesses.admin.test(name)),
  );
  return found && `${found.table}.${found.name}`;
}

/** Signs up a user for each role, and adds the steps to the set-up. The role is set before the login, since a token may contain it. */
export async function addRoleAccounts(session: TrialSession): Promise<RoleAccount[]> {
  const { signIn, inspector } = session;
  const [table] = userTables(inspector.columns);
  const columns = inspector.columns.filter((column) => column.store === 'postgres' && column.table === table);
  const [key] = Object.entries(signIn.identity).flatMap(([field, template]) => {
    const column = columns.find(({ name }) => nounOf(name) === nounOf(field));
    return column && variablesIn(template).includes('client') && !guesses.password.test(field)
      ? { column, template: String(template) }
      : [];
  });
  if (signIn.account !== 'own' || key === undefined) return [];
  const { relation, service, name: keyName } = key.column;
  const credential = Object.entries(signIn.headers).filter(([, value]) =>
    variablesIn(value).includes('token'),
  );
  const renewalAt = signIn.login.findIndex(({ id }) => id === signIn.renewal[0]?.id);
  const loginAt = renewalAt < 0 ? signIn.login.length : renewalAt;
  const others = new OtherUsers(session);
  const names = ['guest', ...(signIn.admin ? ['admin'] : [])];
  const accounts: RoleAccount[] = [];
  const roles = columns.flatMap((column) =>
    rolesIn(column, inspector.columns).map((value) => ({ column, value })),
  );
  for (const { column, value } of roles.slice(0, rolesMax)) {
    const stem = wordsOf(/^'[a-z_ -]+'$/i.test(value) ? value : column.name).replaceAll(' ', '');
    names.push(freeName(stem, names));
    const name = names.at(-1)!.replace('-', '');
    const assignment = `"${column.name}" = ${value}`;
    const sql = `update ${relation} set ${assignment} where "${keyName}" = '${key.template.replaceAll('{client}', name)}'`;
    const update = learntStep(asRequest({ sql, ...(service && { service }) }), name);
    const steps = await others.send(stepsFor(name, signIn.login).toSpliced(loginAt, 0, update));
    if (steps === undefined) continue;
    accounts.push({
      assignment,
      steps,
      headers: others.headersOf(name, steps, Object.fromEntries(credential)),
    });
  }
  for (const { steps } of accounts) others.addToSetUp(steps, signIn.guestHeaders);
  return accounts;
}
