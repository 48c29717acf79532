/** SQL statements and Redis commands in words. */
import type { TraceEventOf } from '../../sim/index.ts';

const lengthMax = 240;

const cut = (text: string): string => (text.length > lengthMax ? `${text.slice(0, lengthMax)}…` : text);

/** `update stock set n = $1 [4] → UPDATE 1  (api.ts:12)`. */
export function statementText({ stage, text, parameters, result, where }: TraceEventOf<'statement'>): string {
  const values = parameters === undefined ? '' : ` [${cut(parameters.join(', '))}]`;
  const isObvious = result?.toLowerCase() === text.toLowerCase().replace(/\s*;$/, '');
  const outcome = stage === 'wait' ? ' … waits' : isObvious ? '' : ` → ${cut(result ?? '')}`;
  return `${cut(text)}${values}${outcome}${where === undefined ? '' : `  (${where})`}`;
}

/** `api1 on db#3`: the client, the service, and the number of the connection. */
export const sessionText = ({ client, host, connection }: TraceEventOf<'statement'>): string =>
  `${client} on ${host}#${connection}`;
