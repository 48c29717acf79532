/** What a counterexample is compared with: the same requests one at a time, or the usual end state. */

import { counted } from '../../reports/numbers.ts';
import { cut } from '../../reports/printable.ts';
import { withShortTokens } from '../../reports/requests/table.ts';
import { indented, type Style, wrapped } from '../../reports/style.ts';
import { answerText, invocationText } from '../../reports/words/counterexample.ts';
import type { TablePart } from '../../reports/words/plugin.ts';
import { valueText } from '../../reports/words/values.ts';
import type { PluginData } from '../../sim/check/evidence.ts';
import type { Operation } from '../../sim/check/history.ts';
import type { Violation } from '../../sim/check/verdict.ts';
import type { CounterexampleStep } from '../../sim/engine/explain/candidates.ts';
import type { DifferingPart, SerialEvidence } from '../evidence.ts';
import { webEvidenceOf } from '../violations.ts';
import { gridLines } from './end-state-tables.ts';
import { type EndStateGrid, gridOf } from './end-states.ts';

export type ShownComparison =
  SerialComparison | { readonly type: 'web/end-state'; readonly grid: EndStateGrid };

export interface SerialComparison {
  readonly type: 'web/serial';
  /** The same requests one at a time, up to the answer that differs. */
  readonly serial: readonly {
    readonly request: string;
    readonly answer: string;
    readonly differs: boolean;
    /** The status that the request got in this run, if that is what differs. */
    readonly got?: string;
  }[];
  readonly differences: readonly {
    readonly field: string;
    readonly observed: string;
    readonly serial: string;
  }[];
  /** The rows, keys, files and calls that differ: before the requests, after the closest order, and after this run. */
  readonly changes: readonly Readonly<Record<'place' | 'before' | 'serial' | 'observed', string>>[];
}

export function tablePartOf(violation: Violation): TablePart | undefined {
  const evidence = webEvidenceOf(violation);
  if (evidence === undefined) return undefined;
  const why =
    violation.cause?.kind === 'stale replica'
      ? 'Another replica gives a different answer.'
      : 'This never happens when requests run one at a time.';
  if (evidence.type === 'web/end-state')
    return {
      wrong: { call: undefined, why },
      // Work that is followed to its end uses many connections.
      hasColumnPerProgram: true,
      comparison: (): ShownComparison => ({
        type: evidence.type,
        grid: gridOf([evidence.usual, evidence.state]),
      }),
    };
  const { rows, culprits, wrongPlace, differences, changes } = evidence;
  return {
    culprits,
    wrong: { call: rows.find(({ place }) => place === wrongPlace)?.operation.call, why },
    comparison: (steps, nameOf): ShownComparison => ({
      type: evidence.type,
      serial: serialRows(evidence, steps, nameOf),
      differences: differences.map(differenceOf),
      changes: changes.map(changeOf),
    }),
  };
}

export function comparisonLines(data: PluginData, style: Style): string[][] {
  const comparison = data as ShownComparison;
  if (comparison.type === 'web/serial') return [serialLines(comparison, style), dataLines(comparison, style)];
  // A sweep ends with the whole table.
  return style.isExplained ? [gridLines(comparison.grid, style)] : [];
}

function serialLines({ serial, differences }: SerialComparison, style: Style): string[] {
  const { palette, columns } = style;
  if (serial.length === 0) return [];
  return [
    indented('One at a time, in the order that comes closest:', style),
    ...serial.map(({ request, answer, differs, got }) => {
      const contrast = got === undefined ? '' : `, where this run got ${got}`;
      const text = wrapped(answer === '' ? request : `${request} → ${answer}${contrast}`, 6, 4, columns);
      return differs ? `  ${palette.bad('≠')} ${palette.strong(text)}` : `    ${text}`;
    }),
    ...differences.flatMap(({ field, observed, serial: expected }) => {
      const line = (label: string, value: string) =>
        `      ${wrapped(`${label} ${field && `${field}: `}${value}`, 8, 6, columns)}`;
      return [palette.good(line('expected', expected)), palette.bad(line('received', observed))];
    }),
  ];
}

function dataLines({ changes }: SerialComparison, { palette, columns }: Style): string[] {
  const line = (label: string, value: string) => `    ${label.padEnd(15)}${wrapped(value, 19, 19, columns)}`;
  return changes.flatMap(({ place, before, serial, observed }) => [
    `  ${palette.strong(place)}`,
    palette.faint(line('before', before)),
    palette.good(line('one at a time', serial)),
    palette.bad(line('in this run', observed)),
  ]);
}

function serialRows(
  { rows, finalRead, wrongPlace, differences }: SerialEvidence,
  steps: readonly CounterexampleStep[],
  nameOf: (operation: Operation) => string | undefined,
): SerialComparison['serial'] {
  const isShown = ({ call }: Operation) =>
    steps.some((step) => step.type === 'operation' && !step.isFinalRead && step.operation.call === call);
  const placed = [
    ...rows.filter(({ operation }) => isShown(operation)),
    ...(finalRead === undefined ? [] : [finalRead]),
  ]
    .filter(({ serial }) => serial !== undefined)
    .sort((left, right) => left.place! - right.place!);
  // What comes before the requests that conflict is the same in both runs.
  const first = placed.findIndex((row) => row !== finalRead && nameOf(row.operation) !== undefined);
  return placed.slice(Math.max(0, first)).map((row) => {
    const { operation, place } = row;
    const [serial, differs] = [row.serial!, place === wrongPlace];
    const isLabelled = serial.answer?.label !== undefined;
    // Most bodies are omitted, because they only repeat those of the timeline with other ids.
    const hasBody = (differs && differences.length === 0) || (!isLabelled && operation.title === undefined);
    const answer =
      serial.type === 'ok' || isLabelled
        ? answerText(hasBody ? serial : { answer: serial.answer })
        : 'no answer';
    const who = row === finalRead ? 'in the end' : (nameOf(operation) ?? operation.client);
    const label = operation.answer?.label;
    return {
      request: `${who}: ${withShortTokens(invocationText(operation))}`,
      answer,
      differs,
      ...(differs && label !== undefined && label !== serial.answer?.label && { got: label }),
    };
  });
}

function changeOf({
  place,
  qualifiedPlace = place,
  key = {},
  before,
  serial,
  observed,
  additions,
}: SerialEvidence['changes'][number]): SerialComparison['changes'][number] {
  const textOf = (value: unknown, other?: unknown) => {
    if (value === undefined) return '(none)';
    const whole = withShortTokens(JSON.stringify(value));
    if (whole.length <= rowLengthMax) return whole;
    const text = withShortTokens(
      JSON.stringify(differingFirst(value, other), other ? undefined : withShortFields),
    );
    return cut(text, rowLengthMax);
  };
  const sideOf = (side: 'serial' | 'observed', value: unknown, other: unknown) => {
    if (additions === undefined) return textOf(value, other);
    const count = counted(additions[side], additions.kind === 'call' ? 'call' : 'new row');
    return value === undefined ? count : `${count}, including ${textOf(value, other)}`;
  };
  const row = Object.entries(key)
    .map(([column, value]) => `${column} = ${textOf(value)}`)
    .join(' and ');
  return {
    place: withShortTokens(qualifiedPlace) + (row && ` where ${row}`),
    before: textOf(before, observed),
    serial: sideOf('serial', serial, observed ?? before),
    observed: sideOf('observed', observed, serial ?? before),
  };
}

const rowLengthMax = 200;
const fieldLengthMax = 40;

const withShortFields = (key: string, value: unknown): unknown =>
  key !== '' && typeof value === 'string' ? cut(value, fieldLengthMax) : value;

function differenceOf({ field, observed, serial }: DifferingPart): SerialComparison['differences'][number] {
  const textOf = (value: unknown, other: unknown) =>
    value === undefined ? '(none)' : valueText(differingFirst(value, other));
  return {
    field: field.filter((step) => step !== '*').join('.'),
    observed: textOf(observed, serial),
    serial: textOf(serial, observed),
  };
}

/** Moves the differing fields forward, so that they survive truncation. The first field stays first, since it usually names the row. */
function differingFirst(value: unknown, other: unknown): unknown {
  if ([value, other].some((side) => typeof side !== 'object' || side === null || Array.isArray(side)))
    return value;
  const [first, ...entries] = Object.entries(value as object);
  const isSame = ([key, part]: [string, unknown]) =>
    JSON.stringify(part) === JSON.stringify(Reflect.get(other as object, key));
  return Object.fromEntries([
    ...(first ? [first] : []),
    ...entries.filter((entry) => !isSame(entry)),
    ...entries.filter(isSame),
  ]);
}
