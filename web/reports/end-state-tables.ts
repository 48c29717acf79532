/** Tables of end states for the terminal. */

import type { Result } from '../../reports/result.ts';
import { indented, type Style, wrapped } from '../../reports/style.ts';
import { briefList } from '../../reports/words/lists.ts';
import type { EndStateGrid, EndStateRow } from './end-states.ts';
import { endStateSummaries, standingSigns } from './end-states.ts';

/** The width for files and pipes. */
const columnsDefault = 140;
const gap = '   ';
const placesMax = 6;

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

/** A line for each text, with all the places that have it. */
const cellTexts = (
  cells: readonly { readonly name: string; readonly lines: readonly string[] }[],
): string[] =>
  [...Map.groupBy(cells, ({ lines }) => lines.join('; '))].map(
    ([text, alike]) =>
      `${briefList(
        alike.map(({ name }) => name),
        placesMax,
      )}: ${text}`,
  );

/** If the columns do not fit side by side, each row lists its places, beginning with those in which it differs from the first one. */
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
  const paints = { good: palette.good, open: palette.caution, bad: palette.bad, unjudged: palette.faint };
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
  const below = (row: EndStateRow) => {
    const [told, ...places] = row.cells.map((cell, at) => ({ ...cell, name: columns[at]! }));
    const unusual = places.filter(({ isUnusual, isEmpty }) => isUnusual || (row === rows[0] && !isEmpty));
    // What is wrong with a state may be what it still has, such as the payment for a cancelled order.
    const kept = row === rows[0] ? [] : places.filter(({ isUnusual, isEmpty }) => !isUnusual && !isEmpty);
    const asUsual =
      unusual.length === 0 && kept.length > 0
        ? ['all data as usual']
        : cellTexts(kept).map((text) => `${text} (as usual)`);
    return [...cellTexts([told!]), ...cellTexts(unusual), ...asUsual].map(fold);
  };
  const heading = fits
    ? margin +
      palette.faint(
        columns
          .map((name, at) => name.padEnd(widths[at]!))
          .join(gap)
          .trimEnd(),
      )
    : `  ${palette.faint('(Each state begins with what differs from the first one.)')}`;
  return [
    heading,
    ...rows.flatMap((row) => {
      const { standing, verdict, cause, replay, command } = row;
      const head = `  ${paints[standing](`${standingSigns[standing]} ${verdict}`.padEnd(headWidth))}${gap}`;
      const notes = [
        palette.faint(wrapped(cause, margin.length + 2, margin.length + 2, most)),
        ...(replay ? [`${palette.faint('replay:')} ${palette.command(replay)}`] : []),
        ...(command ? [`${palette.faint('if that is right:')} ${palette.command(command)}`] : []),
      ];
      return [...(fits ? beside : below)(row), ...notes.map((note) => `  ${note}`)].map(
        (line, at) => (at === 0 ? head : margin) + line,
      );
    }),
  ];
}
