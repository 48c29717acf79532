/** A `RequestTable` for the terminal. */

import { moment } from '../numbers.ts';
import { pluginsIn } from '../plugin.ts';
import { type Style, wrapped } from '../style.ts';
import { packageRelativeText, shortLocationText } from '../words/locations.ts';
import { listingsOf, type RequestRow, type RequestTable } from './table.ts';

/** The width for files and pipes. */
const columnsDefault = 120;
/** In narrower columns, statements cannot be read. */
const widthMin = 30;

/** Paragraphs, with an empty line before each. */
export function requestLines(table: RequestTable, style: Style): string[] {
  const paragraphs = [
    timeline(table, style),
    sideLines(table, style),
    ...pluginsIn(style).flatMap((plugin) =>
      table.comparison ? plugin.comparisonLines(table.comparison, style) : [],
    ),
    markLines(table, style),
    adviceLines(table, style),
  ];
  return paragraphs.flatMap((lines) => (lines.length === 0 ? [] : ['', ...lines]));
}

/** The requests side by side, or one below the other if there is no room for that. */
function timeline({ columns, rows }: RequestTable, style: Style): string[] {
  const { palette, isAscii, columns: total = columnsDefault } = style;
  const timeWidth = Math.max(0, ...rows.map(({ atUs }) => moment(atUs).length));
  const margin = ' '.repeat(timeWidth + 4);
  const whole = Math.max(widthMin, total - margin.length);
  const share = Math.floor((whole + 3) / columns.length) - 3;
  const areSideBySide = share >= widthMin;
  const rule = ` ${palette.faint(isAscii ? '|' : '│')} `;
  const beside = (cells: readonly (readonly string[])[], paint: (text: string) => string) =>
    Array.from({ length: Math.max(...cells.map(({ length }) => length)) }, (_, at) =>
      cells
        .map(({ [at]: text = '' }) => (text && paint(text)) + ' '.repeat(Math.max(0, share - text.length)))
        .join(rule)
        .trimEnd(),
    );
  const heading = areSideBySide
    ? [
        ...beside(
          columns.map(({ name, title }) => folded(`${name}: ${title}`, share)),
          palette.strong,
        ),
        ...beside(
          columns.map(({ path }) => folded(path, share)),
          palette.faint,
        ),
      ]
    : columns.flatMap(({ name, title, path }) =>
        folded(`${name}: ${title} (${path})`, whole).map((line) => palette.strong(line)),
      );
  const linesOf = (row: RequestRow): string[] => {
    const { column, kind, isWrong, mark, effects = [] } = row;
    const plain = kind === 'store' ? palette.command : (text: string) => text;
    const paint = isWrong || kind === 'crash' ? palette.bad : mark ? palette.caution : plain;
    const effectLines = (width: number) =>
      effects
        .flatMap((effect) => folded(`${isAscii ? '+' : '↳'} ${effect}`, width - 2))
        .map((line) => `  ${line}`);
    if (column !== undefined && areSideBySide) {
      const inColumn = (lines: string[]) => columns.map((_, at) => (at === column ? lines : []));
      return [
        ...beside(inColumn(folded(cellText(row), share)), paint),
        ...beside(inColumn(effectLines(share)), palette.command),
      ];
    }
    const text = `${column === undefined ? '' : `${columns[column]!.name}: `}${cellText(row)}`;
    const isFolded = style.columns !== undefined || (kind === 'store' && areSideBySide);
    return [
      ...(isFolded ? folded(text, whole) : [text]).map((line) => paint(line)),
      ...effectLines(whole).map((line) => palette.command(line)),
    ];
  };
  const first = rows.find(({ column }) => column !== undefined);
  return rows.flatMap((row) => [
    ...(row === first ? heading.map((line) => margin + line) : []),
    ...linesOf(row).map(
      (line, at) => (at === 0 ? `  ${palette.faint(moment(row.atUs).padStart(timeWidth))}  ` : margin) + line,
    ),
  ]);
}

/** A cell shows only the name of the file, since a full path would fill the column. The list of marks has the path. */
const cellText = ({ mark, text, outcome, where }: RequestRow): string =>
  [mark && `<${mark}>`, text, outcome, where && `(${shortLocationText(where)})`].filter(Boolean).join(' ');

function sideLines({ sides }: RequestTable, { palette, columns }: Style): string[] {
  return sides.flatMap(({ name, title, holds, waitsFor }) => [
    `  ${palette.strong(name === undefined ? title : `${name}: ${title}`)}`,
    ...Object.entries({ holds, 'waits for': waitsFor }).flatMap(([label, claim]) =>
      claim === undefined
        ? []
        : `    ${label.padEnd(11)}${wrapped(claim.text, 15, 15, columns)}${claim.mark ? palette.caution(` <${claim.mark}>`) : ''}`,
    ),
  ]);
}

function markLines({ marks, rows }: RequestTable, { palette, columns = columnsDefault }: Style): string[] {
  const notes = marks.map(({ note, where, caller }, at) => {
    const isNew = caller !== undefined && marks.findIndex((other) => other.caller === caller) === at;
    const place = where === undefined ? '' : `: ${palette.command(packageRelativeText(where))}`;
    return `  ${palette.caution(`<${at + 1}>`)} ${note}${place}${isNew ? palette.faint(`, called from ${caller}`) : ''}`;
  });
  // A statement goes on below its line, but the reason for a crash is usually above it.
  const before = rows.some(({ kind }) => kind === 'crash') ? 3 : 0;
  const code = listingsOf(marks, before, 2).flatMap(({ file, lines }, _, all) => [
    ...(all.length > 1 ? [palette.faint(`      ${file}`)] : []),
    ...lines.map(({ number, text, marks: here }) => {
      const line =
        `    ${here.length > 0 ? '>' : ' '} ${String(number).padStart(3)} | ${text.replaceAll('\t', '  ')}`.trimEnd();
      const cut = line.length > columns ? `${line.slice(0, columns - 1)}…` : line;
      return here.length > 0 ? cut : palette.faint(cut);
    }),
  ]);
  return [...notes, ...code];
}

function adviceLines({ advice }: RequestTable, { palette, columns = columnsDefault }: Style): string[] {
  if (advice === undefined) return [];
  const { pattern, about, fix, link } = advice;
  const paragraph = (label: string, text: string) =>
    `  ${palette.strong(label)} ${wrapped(text, 2, label.length + 3, columns)}`.split('\n');
  return [
    ...paragraph(`Pattern: ${pattern}.`, about),
    ...paragraph('Usual fix:', fix),
    ...(link === undefined ? [] : [`  ${palette.faint('examples:')} ${palette.command(link)}`]),
  ];
}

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
