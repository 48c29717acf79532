/** SQL statements and Redis commands in words. */
import type { TraceEventOf } from '../../sim/index.ts';
import { moment } from '../numbers.ts';

const lengthMax = 240;

const cut = (text: string): string => (text.length > lengthMax ? `${text.slice(0, lengthMax)}…` : text);

/** `update stock set n = $1 [4] → UPDATE 1  (api.ts:12)`. */
export function statementText(statement: TraceEventOf<'statement'>): string {
  const { stage, text, parameters, result, overlapsFromUs, where } = statement;
  const values = parameters === undefined ? '' : ` [${cut(parameters.join(', '))}]`;
  const isObvious = result === undefined || result.toLowerCase() === text.toLowerCase().replace(/\s*;$/, '');
  const outcome = stage === 'wait' ? ` … ${waitingText(statement)}` : isObvious ? '' : ` → ${cut(result)}`;
  const overlap = overlapsFromUs === undefined ? '' : `, running since ${moment(overlapsFromUs)}`;
  return `${cut(text)}${values}${outcome}${overlap}${where === undefined ? '' : `  (${where})`}`;
}

function waitingText({ unanswered, host, connection }: TraceEventOf<'statement'>): string {
  if (unanswered === undefined) return 'waits';
  const place = connection === undefined ? `a new connection to ${host}` : `${host}#${connection}`;
  const cause = unanswered.isForgotten ? `, which ${host} has forgotten; set a keep-alive or a time-out` : '';
  return `has waited since ${moment(unanswered.sinceUs)} for a reply on ${place}${cause}`;
}

/** Longer statements were probably generated. */
const briefMax = 100;
const name = '"?\\w+"?';
const column = `(?:${name}\\.){0,2}${name}(?: as "?[\\w.]+"?)?`;
const columnList = new RegExp(`\\b(select|returning) ${column}(?:, ?${column}){3,}(?=;|$| from\\b)`, 'gi');

/** Without what makes the SQL of an ORM long: lists of columns, quotes, and the usual schema. Long results are cut. */
export function briefly(statement: TraceEventOf<'statement'>): TraceEventOf<'statement'> {
  const { text, result } = statement;
  const isSql = /^(select|insert|update|delete|with) /i.test(text);
  const short = text.length > briefMax ? text.replace(columnList, '$1 …') : text;
  const unquoted = short.replace(/'[^']*'|(?:"public"\.)?"(\w+)"/g, (whole, word) => word ?? whole);
  const isLong = result !== undefined && result.length > briefMax && statement.isError !== true;
  return {
    ...statement,
    ...(isSql && { text: unquoted }),
    ...(isLong && { result: `${result.slice(0, briefMax)}…` }),
  };
}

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
