/** The output of `skerry analyze compare`: how several implementations do with each kind of fault. */
import type { ComparisonRow } from '../../sim/engine/index.ts';
import { counted, percent, virtual } from '../numbers.ts';
import { withoutLineBreaks } from '../printable.ts';
import { type Style, spoken, wrapped } from '../style.ts';

const usual = ['fault', '', 'safe', 'live', 'served', 'messages', 'syncs', 'p50', 'p99'] as const;

/**
 * @param rows rows with the same fault must be adjacent
 * @param meanings explanations of compared values, by value
 * @param showsClients whether each row is followed by one for each client
 */
export function comparisonText(
  rows: readonly ComparisonRow[],
  { palette, columns }: Pick<Style, 'palette' | 'columns'>,
  meanings: Readonly<Record<string, string>> = {},
  showsClients = false,
): string {
  const printable = withoutLineBreaks(rows);
  const figures = [...new Set(printable.flatMap((row) => Object.keys(row.figures)))];
  const titles = [...usual, ...figures];
  const latency = (us: number | null) => (us === null ? '-' : virtual(us));
  const share = (served: number | null) => (served === null ? '-' : percent(served));
  const cells = printable.flatMap((row, index) => [
    [
      row.fault === printable[index - 1]?.fault ? '' : row.fault,
      row.subject,
      formatVerdict(row, row.unsafe),
      formatVerdict(row, row.late),
      share(row.served),
      ...[row.messages, row.syncs].map(amount),
      ...[row.latencyUsP50, row.latencyUsP99].map(latency),
      ...figures.map((name) => amount(row.figures[name] ?? null)),
    ],
    ...(showsClients ? row.clients : []).map(({ client, served, latencyUsP50, latencyUsP99 }) => [
      ...['', `  ${client}`, '', '', share(served), '', '', latency(latencyUsP50), latency(latencyUsP99)],
      ...figures.map(() => ''),
    ]),
  ]);
  const widths = titles.map((title, column) =>
    Math.max(title.length, ...cells.map((line) => line[column]!.length)),
  );
  const lineOf = (line: readonly string[]) =>
    line
      .map((cell, column) => (column < 4 ? cell.padEnd(widths[column]!) : cell.padStart(widths[column]!)))
      .join('  ')
      .trimEnd();
  const explained = Object.entries(meanings);
  const indent = Math.max(0, ...explained.map(([value]) => value.length)) + 2;
  const legend = explained.map(
    ([value, meaning]) => value.padEnd(indent) + wrapped(meaning, indent, indent, columns),
  );
  return [
    palette.faint(lineOf(titles)),
    ...cells.map(lineOf),
    ...(legend.length > 0 ? ['', ...legend] : []),
  ].join('\n');
}

const amount = (value: number | null): string =>
  value === null ? '-' : value.toFixed(value > 0 && value < 10 ? 1 : 0);

/** `yes`, or what was violated in how many seeds. */
function formatVerdict(
  { seeds, inconclusive }: ComparisonRow,
  violated: Readonly<Record<string, number>>,
): string {
  const checks = Object.entries(violated).sort(([, left], [, right]) => right - left);
  if (checks.length > 0)
    return `no: ${checks.map(([check, count]) => `${spoken(check)} ${count}/${seeds}`).join(', ')}`;
  return inconclusive * 2 > seeds ? `inconclusive in ${counted(inconclusive, 'seed')}` : 'yes';
}
