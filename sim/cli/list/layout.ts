/** The parts of which the pages of `skerry list` consist. */
import { type Style, wrapped } from '../../../reports/index.ts';

export type ListStyle = Pick<Style, 'palette' | 'columns'>;

export const title = (what: string, about: string, { palette, columns }: ListStyle): string =>
  `${palette.strong(what)}  ${wrapped(about, 2, what.length + 2, columns)}`;

export const paragraph = (text: string, { columns }: ListStyle): string[] => [
  '',
  wrapped(text, 0, 0, columns),
];

export function section(
  heading: string,
  rows: readonly (readonly [string, string])[],
  layout: ListStyle,
): string[] {
  if (rows.length === 0) return [];
  const width = Math.max(...rows.map(([name]) => name.length));
  const indent = width + 4;
  return [
    '',
    layout.palette.strong(heading),
    ...rows.map(
      ([name, text]) => `  ${name.padEnd(width)}  ${wrapped(text, indent, indent, layout.columns)}`,
    ),
  ];
}
