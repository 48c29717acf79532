/** Makes up the row that a handler has looked for in vain, such as the wallet that another service creates for each user. */

import { isMap } from '../../../../sim/check/plain.ts';
import { schemaIn } from '../../../../sim/engine/world/programs/read-write-sets.ts';
import { guesses } from '../../../../sim/http/guesses.ts';
import { asRequest } from '../../../../sim/http/requests/local-steps.ts';
import type { FullStep } from '../../../../sim/http/requests/notation.ts';
import { escapeTemplate, fillText, variablesIn } from '../../../../sim/http/template.ts';
import type { MissingRow } from '../knowledge.ts';
import { nounOf } from '../requests/names.ts';
import { hasWorked, isUnauthorized, obstacleIn, progressOf, type Reaction } from '../requests/reaction.ts';
import type { TrialSession } from '../requests/session.ts';
import type { Column } from '../requests/tables.ts';
import { learntStep } from './entry.ts';
import { insertOf, relationOf, userTables, userValue } from './user-rows.ts';

/** The balance or the stock that a row gets if its defaults are not enough. */
const plenty = '100';
const rowsMax = 12;
const numberTypes = ['integer', 'bigint', 'numeric', 'double precision', 'real'];

const quoted = (text: string): string => `'${escapeTemplate(text.replaceAll("'", "''"))}'`;
const isOfClient = (sql: string): boolean => variablesIn(sql).length > 0;
const isAmount = ({ name, type, references }: Column): boolean =>
  numberTypes.some((start) => type.startsWith(start)) && references === null && !guesses.id.test(name);

/** The table that a statement means, as it is written in SQL. Several schemas may have a table of that name. */
function relationIn(statement: string, table: string, columns: readonly Column[]): string {
  const qualified = `${schemaIn(statement, table)}.${table}`;
  return (
    columns.find(({ relation }) => relation.replaceAll('"', '') === qualified)?.relation ??
    relationOf(table, columns)
  );
}

const scoreOf = (seen: Reaction): number => progressOf(seen) + 10_000 * Number(hasWorked(seen));

export class MissingRows {
  readonly #session: TrialSession;

  constructor(session: TrialSession) {
    this.#session = session;
  }

  /** The row that a failed request may lack: with its defaults, and with larger amounts. Empty if no lookup explains the failure. */
  async behind(seen: Reaction): Promise<MissingRow[]> {
    const { columns: all } = this.#session.inspector;
    const { tables = [], key = {}, statement = '', isLast } = seen.emptyLookup ?? {};
    const columnsOf = (table: string) =>
      all.filter(
        ({ store, relation }) => store === 'postgres' && relation === relationIn(statement, table, all),
      );
    const known = tables.map(columnsOf).filter(({ length }) => length > 0);
    const columns = known.find((some) => some.some(({ name }) => name in key)) ?? known[0];
    if (columns === undefined || isUnauthorized(seen) || !(isLast || obstacleIn(seen).kind === 'missing'))
      return [];
    const { table, relation, service } = columns[0]!;
    const given = new Map<string, string>();
    for (const column of columns.filter(({ name }) => name in key))
      given.set(column.name, await this.#sqlFor(key[column.name]!, column));
    const stage = [...given.values()].some(isOfClient) ? 'login' : 'setup';
    const { signIn } = this.#session;
    const guestNames = Object.values(signIn.identity)
      .map(String)
      .filter(isOfClient)
      .map((template) => quoted(fillText(template, { ...this.#session.values, client: 'guest' })));
    const namesGuest = (sql: string) =>
      guestNames.some((name) => sql.toLowerCase().includes(name.toLowerCase()));
    const hasParent = ({ name, references, isRequired }: Column) => {
      const sql = given.get(name);
      if (references === null || (sql === undefined && !isRequired)) return true;
      const seeded = columnsOf(references).flatMap(({ values }) => values.map(String));
      if (sql === undefined) return seeded.length > 0;
      const isOfSetUp = sql.startsWith('(select') && (signIn.login.length === 0 || namesGuest(sql));
      return isOfClient(sql) || isOfSetUp || seeded.includes(key[name]!);
    };
    const statements = [false, true].map((isFunded) => {
      const filled = columns.flatMap((column) => {
        const value =
          given.get(column.name) ?? (isFunded && isAmount(column) ? plenty : userValue(column, all));
        return value === undefined ? [] : { name: `"${column.name}"`, value };
      });
      const sql = `${insertOf(relation, filled)} on conflict do nothing`;
      return stage === 'login' ? sql : sql.replaceAll('{client}', 'shared');
    });
    return [...new Set(statements)].map((sql) => ({
      table,
      relation,
      key: [...given.keys()],
      stage,
      isOfGuest: [...given.values()].some(namesGuest),
      isRepeatable: columns.every(hasParent),
      step: { sql, ...(service && { service }) },
    }));
  }

  /**
   * Keeps the one of some rows with which a request gets furthest past its lookup, and adds its step to the way in which clients
   * sign in. Returns whether there was one.
   */
  async add(rows: readonly MissingRow[], step: FullStep, failure: Reaction): Promise<boolean> {
    const session = this.#session;
    const { signIn, knowledge } = session;
    const { addedRows = [] } = signIn;
    // Do not add a row to a table that a known request writes to: that request might be refused if the row already existed.
    const isCreated = ({ table }: MissingRow) =>
      addedRows.every((row) => row.table !== table) &&
      [...knowledge.requests.values(), ...signIn.login].some(({ changed }) => changed.includes(table));
    if (signIn.account === 'written' || addedRows.length >= rowsMax || rows.some(isCreated)) return false;
    await session.save();
    const results: { readonly row: MissingRow; readonly seen: Reaction }[] = [];
    for (const row of rows.filter(({ isRepeatable }) => isRepeatable)) {
      if (hasWorked(await session.send(asRequest(row.step)))) {
        session.startAfresh();
        results.push({ row, seen: await session.send(step) });
      }
      session.undo();
    }
    const helpful = results.filter(({ seen }) => isPast(seen, failure));
    const [{ row } = {}] = helpful.sort((left, right) => scoreOf(right.seen) - scoreOf(left.seen));
    if (row === undefined) return false;
    const insertion = learntStep(asRequest(row.step), `row${addedRows.length}`);
    await session.perform(insertion);
    await session.save();
    // Mark a row for the guest (a second user) as auxiliary, since the set-up only creates the guest if some request needs it.
    signIn[row.stage] = [...signIn[row.stage], { ...insertion, isAuxiliary: row.isOfGuest }];
    signIn.addedRows = [...addedRows, row];
    return true;
  }

  /** Returns the SQL expression for a key's value. A user's id is replaced by an expression that works for any client and in any run. */
  async #sqlFor(value: string, { references, service, name }: Column): Promise<string> {
    const session = this.#session;
    const { inspector, signIn, values } = session;
    const client = new RegExp(`(?<![a-z\\d])${values.client}(?![a-z\\d])`, 'g');
    const general = (text: string) =>
      signIn.login.length > 0 ? quoted(text).replace(client, '{client}') : quoted(text);
    const [users] = userTables(inspector.columns);
    if (users === undefined || (references === null ? name === 'id' : references !== users))
      return general(value);
    const relation = relationOf(users, inspector.columns);
    const sql = `select * from ${relation} where id::text = ${quoted(value)}`;
    const { response } = await session.send(asRequest({ sql, ...(service && { service }) }));
    const user = isMap(response?.body) ? response.body : {};
    for (const [field, template] of Object.entries(signIn.identity)) {
      const column = Object.keys(user).find((other) => nounOf(other) === nounOf(field));
      const isShared = signIn.login.length > 0 && !String(template).includes('{client}');
      if (column === undefined || isShared || guesses.password.test(field)) continue;
      const isClient = fillText(String(template), values) === user[column];
      return `(select id from ${relation} where "${column}" = ${isClient ? `'${template}'` : quoted(String(user[column]))})`;
    }
    if (!('id' in user && signIn.login.some(({ step }) => step.capture?.user_id))) return general(value);
    // Reset `user_id`, since signing in another user may have overwritten it.
    values.user_id = user.id;
    return "'{user_id}'";
  }
}

/** Whether a request has found its row, and has then worked, read more, or been refused for another reason, such as an empty balance. */
function isPast(seen: Reaction, failure: Reaction): boolean {
  const [now, before] = [seen, failure].map(({ emptyLookup }) => `${emptyLookup?.tables}`);
  if (now === before && seen.read.length <= failure.read.length) return false;
  const isOtherRefusal =
    obstacleIn(failure).kind !== 'invalid' &&
    obstacleIn(seen).kind === 'invalid' &&
    seen.response?.answer.kind !== 'conflict';
  return hasWorked(seen) || seen.read.length > failure.read.length || isOtherRefusal;
}
