/** The output of `skerry check`: text and JSON. */
import type { Availability, Budget, CheckerOption, Violation, Witness } from '../../sim/engine/index.ts';
import { compact, counted, duration, grouped } from '../numbers.ts';
import { withoutLineBreaks } from '../printable.ts';
import { indented, type Style, wrapped } from '../style.ts';
import { historyTexts } from '../words/availability.ts';

export interface CheckReport {
  readonly version: string;
  readonly file: string;
  readonly format: string | undefined;
  /** Whether the format was detected by the content. */
  readonly isFormatDetected: boolean;
  readonly model: string;
  readonly verdict: 'passed' | 'failed' | 'inconclusive';
  /** The first violations; `violationCount` counts all. */
  readonly violations: readonly CheckViolation[];
  readonly violationCount: number;
  /** Why the verdict is inconclusive. */
  readonly reason?: string;
  /** The budget that ran out, if one did. */
  readonly budget?: Budget;
  readonly operations: number;
  readonly keys?: number;
  readonly steps?: number;
  /** The algorithms that decided something. */
  readonly engines: readonly string[];
  readonly skipped: ReadonlyMap<string, number>;
  /** Absent if the operations have no times. */
  readonly availability?: Availability;
  readonly readMs: number;
  readonly judgeMs: number;
  readonly wallMs: number;
  /** Further results of the checker. */
  readonly details?: Readonly<Record<string, unknown>>;
  /** The next command to type, and what it does. */
  readonly next?: { readonly command: string; readonly about: string };
}

/** A violation, with the lines of its operations in the file. */
export interface CheckViolation extends Violation {
  readonly witnesses: readonly CheckWitness[];
}

interface CheckWitness extends Witness {
  /** The lines of call and return in the file, from 1. */
  readonly line: number | undefined;
  readonly returnLine: number | undefined;
}

/** At most `shownMax` violations are shown with their operations. Further ones get a sentence each, up to `toldMax` in all. */
const shownMax = 3;
const toldMax = 10;

export function checkText(data: CheckReport, style: Style): string {
  const report = withoutLineBreaks(data);
  const { palette } = style;
  const lines: string[] = [];
  const name = palette.strong(report.file);
  switch (report.verdict) {
    case 'passed':
      lines.push(`${palette.good('✓')} ${name}  passed: ${figures(report)}`);
      break;
    case 'inconclusive':
      lines.push(`${palette.caution('?')} ${name}  ${palette.caution('inconclusive')}: ${figures(report)}`);
      lines.push(indented(report.reason ?? '', style));
      break;
    case 'failed':
      lines.push(`${palette.bad('✗')} ${name}  ${palette.bad('failed')}: ${figures(report)}`);
      for (const violation of report.violations.slice(0, shownMax)) lines.push('', ...told(violation, style));
      lines.push(...others(report, style), '');
  }
  const served = report.availability === undefined ? [] : historyTexts(report.availability);
  lines.push(...served.map((text) => indented(text, style)));
  lines.push(indented(origin(report), style, palette.faint));
  if (report.next !== undefined) {
    const { command, about } = report.next;
    // The command gets a line of its own if that keeps it in one piece for copying.
    const fits = `  ${about}: ${command}`.length <= (style.columns ?? Number.POSITIVE_INFINITY);
    lines.push(`  ${about}:${fits ? ' ' : '\n    '}${palette.command(command)}`);
  }
  return lines.join('\n');
}

/** `kv, 3 operations on 1 key, 12ms`. */
function figures({ model, operations, keys, wallMs }: CheckReport): string {
  const on = keys === undefined ? '' : ` on ${counted(keys, 'key')}`;
  return `${model}, ${counted(operations, 'operation')}${on}, ${duration(wallMs)}`;
}

/** Format and algorithm: `json-lines (detected), 2 events of the nemesis left out; zones, …`. */
function origin({ format, isFormatDetected, skipped, engines, steps, readMs, judgeMs }: CheckReport): string {
  const read = format === undefined ? [] : [`format ${format}${isFormatDetected ? ' (auto-detected)' : ''}`];
  const without = [...skipped].map(([what, count]) => `${grouped(count)} × ${what} left out`);
  const effort = steps === undefined || steps === 0 ? '' : `, ${compact(steps)} steps`;
  const by = engines.length === 0 ? [] : [`checked by ${engines.join(', ')} in ${whole(judgeMs)}${effort}`];
  return [...read, ...without, `read in ${whole(readMs)}`, ...by].join(' · ');
}

/** Rounds to whole milliseconds, and to at least one. */
const whole = (ms: number): string => duration(Math.max(1, Math.round(ms)));

function told(violation: CheckViolation, style: Style): string[] {
  const { palette, columns } = style;
  const lines = [indented(violation.message, { columns }, palette.bad)];
  const { witnesses, explanation = [] } = violation;
  if (witnesses.length > 0) lines.push('', ...table(witnesses, style));
  if (explanation.length > 0) {
    lines.push('', ...explanation.map((step) => `  - ${wrapped(step, 4, 4, columns)}`));
  }
  return lines;
}

function others({ violations, violationCount }: CheckReport, style: Style): string[] {
  const { palette, columns } = style;
  const rest = violations.slice(shownMax, toldMax);
  if (violationCount <= shownMax) return [];
  return [
    '',
    `  ${palette.strong(`${grouped(violationCount)} violations`)}; the others${rest.length < violationCount - shownMax ? ' begin with' : ''}:`,
    ...rest.map(({ message }) => `  - ${wrapped(message, 4, 4, columns)}`),
  ];
}

const columnsDefault = 100;
/** The chart needs at least this many columns to show how operations overlap. */
const barColumnsMin = 8;
const whatMax = 44;
const keyMax = 20;

/** One row per operation, sorted by call, with a chart of its time. Calls and returns are spaced evenly, in their order. */
function table(witnesses: readonly CheckWitness[], { palette, columns = columnsDefault }: Style): string[] {
  const keys = new Set(witnesses.map(({ operation }) => operation.key));
  const rows = witnesses.map(({ name, line, returnLine, who, what, called, returned, operation }) => [
    linesText(line, returnLine),
    name === undefined ? who : `${name} ${who}`,
    // If there is only one key, the message names it.
    keys.size > 1 ? cut(operation.key ?? '', keyMax) : '',
    cut(what, whatMax),
    called,
    returned,
  ]);
  const heads = ['line', 'who', 'key', 'operation', 'called', 'returned'];
  const isRight = [true, false, false, false, true, true];
  const widths = heads.map((head, at) => Math.max(head.length, ...rows.map((row) => row[at]!.length)));
  const isShown = heads.map((_, at) => rows.some((row) => row[at] !== ''));
  const lay = (cells: readonly string[]): string =>
    cells
      .map((cell, at) => (isRight[at] ? cell.padStart(widths[at]!) : cell.padEnd(widths[at]!)))
      .filter((_, at) => isShown[at])
      .join('  ');
  const used = 4 + lay(heads).length;
  const bars = drawBars(witnesses, Math.min(columns, 110) - used - 2);
  return [
    `    ${palette.faint(lay(heads).trimEnd())}`,
    ...rows.map((row, at) => `    ${lay(row)}  ${bars[at] ?? ''}`.trimEnd()),
  ];
}

/** `12`, or `12–17` if the return is on another line. */
function linesText(line: number | undefined, returnLine: number | undefined): string {
  if (line === undefined) return '';
  return returnLine === undefined || returnLine === line ? String(line) : `${line}–${returnLine}`;
}

const cut = (text: string, length: number): string =>
  text.length <= length ? text : `${text.slice(0, length - 1)}…`;

/** `├───┤` from call to return, or `├╌╌` if the end is unknown. Empty if there is no room. */
function drawBars(witnesses: readonly CheckWitness[], columns: number): string[] {
  const lasts = ({ operation }: CheckWitness): number =>
    operation.type === 'ok' && operation.return !== null ? operation.return : Number.POSITIVE_INFINITY;
  const moments = [...new Set(witnesses.flatMap((witness) => [witness.operation.call, lasts(witness)]))];
  const ranks = new Map(moments.sort((left, right) => left - right).map((moment, rank) => [moment, rank]));
  const step = Math.min(4, Math.floor((columns - 1) / Math.max(1, moments.length - 1)));
  if (step < 1 || columns < barColumnsMin) return [];
  return witnesses.map((witness) => {
    const from = ranks.get(witness.operation.call)! * step;
    const to = ranks.get(lasts(witness))! * step;
    const isOpen = lasts(witness) === Number.POSITIVE_INFINITY;
    const inside = Math.max(0, to - from - 1);
    return `${' '.repeat(from)}${to === from ? '│' : `├${(isOpen ? '╌' : '─').repeat(inside)}${isOpen ? '╌' : '┤'}`}`;
  });
}

/** One JSON object. Fields may be added, but are never renamed or removed. */
export function checkJson(report: CheckReport): string {
  const { next, violations, readMs, judgeMs, wallMs, skipped, details, ...rest } = report;
  const [first] = violations;
  const { version, file, format, isFormatDetected, verdict, model, operations, engines } = rest;
  const rounded = (ms: number): number => Math.round(ms * 1000) / 1000;
  return JSON.stringify(
    {
      tool: 'skerry',
      version,
      verdict,
      model,
      file,
      format: format ?? null,
      formatDetected: isFormatDetected,
      operations,
      keys: rest.keys,
      engines,
      steps: rest.steps,
      wallMs: rounded(wallMs),
      readMs: rounded(readMs),
      judgeMs: rounded(judgeMs),
      skipped: Object.fromEntries(skipped),
      availability: rest.availability,
      reason: rest.reason,
      message: first?.message,
      evidence: first?.evidence ?? null,
      violationCount: rest.violationCount,
      violations: violations.map(({ witnesses, ...violation }) => ({
        ...violation,
        operations: witnesses.map(({ operation, line, returnLine }) => ({ line, returnLine, ...operation })),
      })),
      details,
      next: next?.command,
    },
    undefined,
    2,
  );
}

/** An option in help: `The guaranteed isolation level: serializable, …. Default: strict-serializable`. */
export function checkerOptionText(option: CheckerOption): string {
  const text = option.about.replace(/\.$/, '');
  switch (option.type) {
    case 'choice':
      return `${text}: ${option.of.join(', ')}. Default: ${option.default}`;
    case 'duration':
      return `${text}. Default: ${duration(option.default)}`;
    case 'integer':
      return `${text}. Default: ${option.default}`;
    default:
      return text;
  }
}
