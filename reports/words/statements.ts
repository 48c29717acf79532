/** SQL statements and Redis commands in words. */
import type { TraceEventOf } from '../../sim/index.ts';
import { moment } from '../numbers.ts';

const lengthMax = 240;

const cut = (text: string): string => (text.length > lengthMax ? `${text.slice(0, lengthMax)}…` : text);

/** `update stock set n = $1 [4] → UPDATE 1  (api.ts:12)`. */
export function statementText(statement: TraceEventOf<'statement'>): string {
  const { stage, text, parameters, result, overlapsFromUs, where } = statement;
  const values = parameters === undefined ? '' : ` [${cut(parameters.join(', '))}]`;
  const isObvious = result?.toLowerCase() === text.toLowerCase().replace(/\s*;$/, '');
  const outcome = stage === 'wait' ? ' … waits' : isObvious ? '' : ` → ${cut(result ?? '')}`;
  const overlap = overlapsFromUs === undefined ? '' : `, running since ${moment(overlapsFromUs)}`;
  return `${cut(text)}${values}${outcome}${overlap}${where === undefined ? '' : `  (${where})`}`;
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

/** `api1 on db#3`: the client, the service, and the number of the connection. */
export const sessionText = ({ client, host, connection }: TraceEventOf<'statement'>): string =>
  `${client} on ${host}#${connection}`;
