/** A Mermaid sequence diagram (https://mermaid.js.org/syntax/sequenceDiagram.html), which GitHub draws in Markdown. */
import { type Arrow, buildDiagram, type Mark } from '../diagram.ts';
import { moment } from '../numbers.ts';
import { cut } from '../printable.ts';
import { arrowText, markText } from '../words/diagram.ts';
import type { ShownRun } from './runs.ts';

/** Undefined if the run has no counterexample. */
export function mermaidDiagram(run: ShownRun): string | undefined {
  const diagram = buildDiagram(run);
  if (diagram === undefined) return undefined;
  const { lanes, marks, arrows } = diagram;
  if (lanes.length === 0) return undefined;
  /** Names could be keywords of the language. */
  const id = (lane: string): string => `h${lanes.indexOf(lane)}`;
  const ends = lanes.length === 1 ? id(lanes[0]!) : `${id(lanes[0]!)},${id(lanes.at(-1)!)}`;
  const noteOf = (mark: Mark): string => {
    const places = mark.hosts.map(id).sort();
    const over = places.length === 0 ? ends : [...new Set([places[0], places.at(-1)])].join(',');
    return `Note over ${over}: ${escaped(`${moment(mark.atUs)} ${markText(mark)}`)}`;
  };
  const arrowOf = (arrow: Arrow): string =>
    `${id(arrow.from)}${arrow.lost === undefined ? '->>' : '-x'}${id(arrow.to)}: ${escaped(arrowText(arrow))}`;
  const steps = [
    ...marks
      .filter(({ type }) => type !== 'exchange')
      .map((mark) => ({ event: mark.event, order: 0, line: noteOf(mark) })),
    ...arrows.map((arrow) => ({ event: arrow.sent.event, order: 1, line: arrowOf(arrow) })),
  ].sort((left, right) => left.event - right.event || left.order - right.order);
  return [
    'sequenceDiagram',
    ...lanes.map((lane) => `  participant ${id(lane)} as ${escaped(lane)}`),
    ...steps.map(({ line }) => `  ${line}`),
  ].join('\n');
}

/** Semicolons end a statement, and `#` begins a code. Long texts would make the diagram unreadable. */
const escaped = (text: string): string =>
  cut(text, 160).replace(/[#;<>"%]/g, (sign) => `#${sign.charCodeAt(0)};`);
