/** The statements of a counterexample side by side, with a column for each request of a client, and for each other connection. */
import type { CounterexampleStep, TraceEventOf } from '../sim/index.ts';
import type { Style } from './style.ts';
import { briefly, placeText, requestText, sessionText, statementText } from './words/statements.ts';

type Statement = TraceEventOf<'statement'>;

/** The width for files and pipes. */
const columnsDefault = 120;
/** In narrower columns, statements cannot be read. */
const widthMin = 30;

export const statementOf = (step: CounterexampleStep): Statement | undefined =>
  step.type === 'event' && step.event.type === 'statement' ? step.event : undefined;

export interface SessionColumns {
  readonly heading: string;
  linesOf(statement: Statement): string[];
}

/**
 * Undefined if there is only one column, or no room for all of them.
 * @param used the columns to the left of them
 */
export function sessionColumns(
  steps: readonly CounterexampleStep[],
  used: number,
  style: Style,
): SessionColumns | undefined {
  const { palette, columns = columnsDefault, isAscii } = style;
  const statements = steps.flatMap((step) => statementOf(step) ?? []);
  // One client may send the same request twice at once.
  const columnOf = (statement: Statement): string => {
    const namesakes = statements.filter(
      (other) => other.request !== undefined && titleOf(other) === titleOf(statement),
    );
    const place = [...new Set(namesakes.map(({ task }) => task.operation))].indexOf(statement.task.operation);
    return place > 0 ? `${titleOf(statement)} (${place + 1})` : titleOf(statement);
  };
  const sessions = [...new Set(statements.map(columnOf))];
  const width = Math.floor((columns - used + 3) / sessions.length) - 3;
  if (sessions.length < 2 || width < widthMin) return undefined;
  const rule = palette.faint(isAscii ? '|' : '│');
  const row = (cellOf: (session: string) => string) =>
    sessions
      .map((session) => cellOf(session).padEnd(width))
      .join(` ${rule} `)
      .trimEnd();
  // The place goes into the heading if it is always the same, and fits.
  const headingOf = (column: string) => {
    const [first, second] = new Set(
      statements.filter((statement) => columnOf(statement) === column).map(sessionText),
    );
    return second === undefined && first!.length <= width ? first! : column;
  };
  return {
    heading: row(headingOf),
    linesOf(statement) {
      const column = columnOf(statement);
      const place = headingOf(column) === sessionText(statement) ? '' : `${placeText(statement)}: `;
      return folded(place + statementText(withoutFolders(briefly(statement))), width).map((line) =>
        row((session) => (session === column ? line : '')),
      );
    },
  };
}

const titleOf = (statement: Statement): string =>
  statement.request === undefined ? sessionText(statement) : requestText(statement)!;

/** A path would fill a column. */
const withoutFolders = (statement: Statement): Statement => ({
  ...statement,
  where: statement.where?.replace(/.*\//, ''),
});

/** Breaks between words if it can, and indents all lines but the first. */
function folded(text: string, width: number): string[] {
  const lines: string[] = [];
  let rest = text.replace(/\s+/g, ' ');
  while (rest.length > width) {
    const space = rest.lastIndexOf(' ', width);
    const end = space > 2 ? space : width;
    lines.push(rest.slice(0, end));
    rest = `  ${rest.slice(end).trimStart()}`;
  }
  return [...lines, rest];
}
