/** The log of a server: text or JSON lines. */
import { toJson } from '../../engine/run/observing/exposed.ts';
import type { Terminal } from '../terminal/terminal.ts';

export interface ServerLog {
  /** The server is listening. */
  listens(
    address: string,
    about: { readonly protocol: string; readonly role: string; readonly data: string },
  ): void;
  /** The protocol logged an event. */
  event(event: string, detail: object | undefined): void;
  /** The program did not catch an error. */
  uncaught(error: unknown, during: string): void;
  /** The server has stopped. */
  stopped(): void;
}

/** One line per event, with the wall-clock time. */
export function readableLog(id: string, { print, say, sayPalette, palette }: Terminal): ServerLog {
  const { faint, bad } = sayPalette;
  const time = () => faint(new Date().toISOString().slice(11, 23));
  return {
    listens: (address, { protocol, role, data }) =>
      print(
        `${palette.strong(id)} listens on ${address}  ${palette.faint(`${protocol}, ${role}; files in ${data}`)}`,
      ),
    event: (event, detail) =>
      say(`${time()} ${id}  ${event}${detail === undefined ? '' : ` ${faint(inline(detail))}`}`),
    uncaught: (error, during) => {
      const [first = '', ...more] = (error instanceof Error ? `${error.stack}` : String(error)).split('\n');
      say(`${time()} ${id}  ${bad(`its ${during} did not catch`)} ${first}`);
      // Indented, so that no line of the error looks like one of the log.
      for (const line of more) say(`    ${line}`);
    },
    stopped: () => say(`${time()} ${id}  stopped`),
  };
}

/** One JSON object per event. As with text, the first one goes to standard output. */
export function jsonLog(id: string, { print, say }: Terminal): ServerLog {
  const line = (event: string, more: object) =>
    JSON.stringify({ time: new Date().toISOString(), id, event, ...more });
  return {
    listens: (address, about) => print(line('listens', { address, ...about })),
    event: (event, detail) =>
      say(line(event, detail === undefined ? {} : { detail: JSON.parse(toJson(detail)) })),
    uncaught: (error, during) =>
      say(line('uncaught error', { during, error: error instanceof Error ? error.stack : String(error) })),
    stopped: () => say(line('stopped', {})),
  };
}

/** `term 3, to n2`. */
function inline(detail: object): string {
  const value = JSON.parse(toJson(detail)) as object;
  if (Array.isArray(value)) return JSON.stringify(value);
  return Object.entries(value)
    .map(([key, part]) => `${key} ${typeof part === 'string' ? part : JSON.stringify(part)}`)
    .join(', ');
}
