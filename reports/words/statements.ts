/** SQL statements and Redis commands in words. */

import type { StatementRole, TraceEventOf } from '../../sim/engine/index.ts';
import { moment } from '../numbers.ts';
import { cut } from '../printable.ts';
import { packageRelativeText } from './locations.ts';
import type { PluginWords } from './plugin.ts';
import { askPlugins } from './plugin.ts';

const lengthMax = 240;

/** What a request does with a statement that has a role in a failure. */
const roleNotes: Readonly<Record<StatementRole, string>> = {
  'takes the lock': 'takes a lock',
  'keeps the connection': 'sends this last statement, and then keeps the connection',
  waits: 'waits here',
};

/** What a statement with this role does. */
export const roleNote = (role: StatementRole, plugins?: readonly PluginWords[]): string =>
  roleNotes[role] ?? askPlugins(plugins, (plugin) => plugin.roleNotes[role]) ?? role;

/** `update stock set n = $1 [4] → UPDATE 1  (api.ts:12)`. */
export function statementText(statement: TraceEventOf<'statement'>): string {
  const { where } = statement;
  return (
    `${queryText(statement)} ${outcomeText(statement)}`.trimEnd() +
    (where === undefined ? '' : `  (${packageRelativeText(where)})`)
  );
}

export const queryText = ({ text, parameters }: TraceEventOf<'statement'>): string =>
  parameters === undefined
    ? cut(text, lengthMax)
    : `${cut(text, lengthMax)} [${cut(parameters.join(', '), lengthMax)}]`;

/** `→ UPDATE 1`, `… waits`. Empty if the result only repeats the statement. */
export function outcomeText(statement: TraceEventOf<'statement'>): string {
  const { stage, text, result, overlapsFromUs, unanswered, host } = statement;
  if (unanswered !== undefined)
    return `… never returns${unanswered.isForgotten ? `: ${host} has forgotten the connection` : ''}`;
  if (stage === 'wait') return '… waits';
  if (result === undefined) return '';
  const isEcho = result.toLowerCase() === text.toLowerCase().replace(/\s*;$/, '');
  if (overlapsFromUs === undefined) return isEcho ? '' : `→ ${cut(result, lengthMax)}`;
  return `→ ${isEcho ? 'done' : cut(result, lengthMax)}, running since ${moment(overlapsFromUs)}`;
}

type Write = Pick<TraceEventOf<'statement'>, 'text' | 'parameters' | 'store' | 'syntax'>;

/** Longer statements were probably generated. */
const briefMax = 100;
const name = '"?\\w+"?';
const column = `(?:${name}\\.){0,2}${name}(?: as "?[\\w.]+"?)?`;
const columnList = new RegExp(`\\b(select|returning) ${column}(?:, ?${column}){3,}(?=;|$| from\\b)`, 'gi');

/**
 * Without what makes the SQL of an ORM long: lists of columns, quotes, and the usual schema. Long results are cut.
 * @param writes the columns that these statements name are the last to be cut
 */
export function briefly(
  statement: TraceEventOf<'statement'>,
  writes: readonly Write[] = [],
): TraceEventOf<'statement'> {
  const { text, parameters, result, store, syntax } = statement;
  const isSql = (store === 'postgres' || store === 'sqlite') && syntax?.command !== 'other';
  const short =
    text.length > briefMax
      ? text.replace(columnList, '$1 …').replace(/"(\w+)"\."(\w+)" AS "\1_\2"/g, '$2')
      : text;
  // Comments and strings stay as they are.
  const unquoted = short.replace(
    /\/\*.*?\*\/|'[^']*'|(?:"public"\.)?"(\w+)"/gs,
    (whole, word) => word ?? whole,
  );
  const isLong = result !== undefined && result.length > briefMax && statement.isError !== true;
  return {
    ...statement,
    ...(isSql && { text: unquoted }),
    ...(parameters &&
      parameters.join(', ').length > lengthMax &&
      isSql && { parameters: parameters.map(shortValue) }),
    ...(isLong && { result: briefResult(result, writes) }),
  };
}

/** Keeps the first column of each row, those that a write changes, and as many of those that it only names as there is room for. */
function briefResult(result: string, writes: readonly Write[]): string {
  const rankOf = (field: string, value: string): number => {
    const naming = writes.filter(({ text }) =>
      text
        .replace(/\breturning\b.*/i, '')
        .match(/\w+/g)
        ?.some((word) => isColumn(field, word)),
    );
    if (naming.length === 0) return writes.length === 0 ? 1 : 0;
    return naming.some((write) => !keeps(write, field, value)) ? 2 : 1;
  };
  const keeping = (rankMin: number) =>
    result
      .replace(/([(,] ?)(\w+): ((?:(?!, \w+: |\)(?: \(| …|;|$)).)*)/g, (_, before, field, value) =>
        before === '(' || rankOf(field, value) >= rankMin
          ? `${before}${field}: ${rankOf(field, value) > 1 ? value : shortValue(value)}`
          : ', …',
      )
      .replace(/(, …)+/g, ', …');
  const short = keeping(1);
  return cut(short.length > briefMax && writes.length > 0 ? keeping(2) : short, lengthMax);
}

/** Whether a write leaves a column as it is, even if it stores the same value again, as an ORM does that saves a whole row. */
function keeps({ store, syntax, parameters = [] }: Write, field: string, value: string): boolean {
  if (syntax?.assigned === undefined) return store === 'sqlite' && parameters.includes(value);
  return Object.entries(syntax.assigned).every(
    ([column, number]) => !isColumn(field, column) || parameters[number - 1] === value,
  );
}

/** ORMs put the name of the table before that of the column. */
const isColumn = (field: string, column: string): boolean => field === column || field.endsWith(`_${column}`);

const valueMax = 40;

const shortValue = (value: string): string => cut(value, valueMax);

/** `db#3`: the machine that has carried out a statement, and the number of the connection if there is one. */
export const placeText = ({ host, connection }: TraceEventOf<'statement'>): string =>
  connection === undefined ? host : `${host}#${connection}`;

/** `c2's "book"`, or `POST /hooks` for a request that is no named operation. Undefined for background work. */
export function requestText({ request, task }: TraceEventOf<'statement'>): string | undefined {
  if (request !== undefined) return `${request.client}'s "${request.name}"`;
  return task.name === 'background' ? undefined : task.name;
}

/** `c2's "book", api1 on db#3`: the request, the program, and the place. */
export function sessionText(statement: TraceEventOf<'statement'>): string {
  const { client, host } = statement;
  const session = client === host ? client : `${client} on ${placeText(statement)}`;
  return [requestText(statement) ?? [], session].flat().join(', ');
}
