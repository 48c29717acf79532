/** Tables of end states for the terminal. */
import type { Result } from '../result.ts';
import { indented, type Style, wrapped } from '../style.ts';
import type { EndStateGrid, EndStateRow } from '../words/end-states.ts';
import { endStateSummaries, standingSigns } from '../words/end-states.ts';

/** The width for files and pipes. */
const columnsDefault = 140;
const gap = '   ';

/** A paragraph for each request whose work was followed. */
export const endStateParagraphs = (result: Result, style: Style): string[] =>
  endStateSummaries(result).map((summary) =>
    [
      '',
      indented(`${summary.title}:`, style, style.palette.strong),
      ...gridLines(summary, style),
      indented(summary.about, style, style.palette.faint),
    ].join('\n'),
  );

/** If the columns do not fit side by side, each row only lists the places in which it differs from the first one. */
export function gridLines(
  { columns, rows }: EndStateGrid,
  { palette, columns: most = columnsDefault }: Style,
): string[] {
  const headWidth = 2 + Math.max(...rows.map(({ verdict }) => verdict.length));
  const margin = ' '.repeat(2 + headWidth + gap.length);
  const widths = columns.map((name, at) =>
    Math.max(name.length, ...rows.flatMap(({ cells }) => cells[at]!.lines.map(({ length }) => length))),
  );
  const fits = widths.reduce((sum, width) => sum + width + gap.length, margin.length - gap.length) <= most;
  const paints = { good: palette.good, open: palette.doubt, bad: palette.bad, unjudged: palette.faint };
  const fold = (text: string) => wrapped(text, margin.length + 2, margin.length, most);
  const beside = ({ cells, standing }: EndStateRow) =>
    Array.from({ length: Math.max(...cells.map(({ lines }) => lines.length)) }, (_, line) =>
      cells
        .map(
          ({ lines: { [line]: text = '' }, isUnusual }, at) =>
            (text && isUnusual && standing !== 'good' ? palette.strong(text) : text) +
            ' '.repeat(widths[at]! - text.length),
        )
        .join(gap)
        .trimEnd(),
    );
  const below = (row: EndStateRow) =>
    row.cells.flatMap(({ lines, isUnusual }, at) =>
      at === 0 || isUnusual || row === rows[0] ? fold(`${columns[at]}: ${lines.join('; ')}`) : [],
    );
  const heading = fits
    ? columns
        .map((name, at) => name.padEnd(widths[at]!))
        .join(gap)
        .trimEnd()
    : 'Each state lists what differs from the first one.';
  return [
    margin + palette.faint(heading),
    ...rows.flatMap((row) => {
      const { standing, verdict, cause, command } = row;
      const head = `  ${paints[standing](`${standingSigns[standing]} ${verdict}`.padEnd(headWidth))}${gap}`;
      const notes = [
        palette.faint(wrapped(cause, margin.length + 2, margin.length + 2, most)),
        ...(command ? [`${palette.faint('if that is right:')} ${palette.command(command)}`] : []),
      ];
      return [...(fits ? beside : below)(row), ...notes.map((note) => `  ${note}`)].map(
        (line, at) => (at === 0 ? head : margin) + line,
      );
    }),
  ];
}
