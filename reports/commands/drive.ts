/** The output of `skerry cluster drive`: text and JSON. */
import type { Availability } from '../../sim/engine/index.ts';
import { counted, duration, grouped } from '../numbers.ts';
import { withoutLineBreaks } from '../printable.ts';
import { indented, type Style } from '../style.ts';
import { gapText, isLong } from '../words/availability.ts';

export interface DriveReport {
  readonly version: string;
  readonly protocol: string;
  readonly workload: string;
  readonly clients: number;
  /** Operations that were started, and how they ended: `ok`, `fail` (no effect) or `info` (outcome unknown). */
  readonly operations: {
    readonly begun: number;
    readonly ok: number;
    readonly fail: number;
    readonly info: number;
  };
  readonly end: 'operations' | 'duration' | 'workload' | 'stalled' | 'interrupted' | 'no server';
  /** Servers that never answered. */
  readonly silent: readonly string[];
  /** Uncaught errors of clients. */
  readonly uncaught: readonly string[];
  /** Latencies of successful operations in milliseconds, in any order. */
  readonly latenciesMs: readonly number[];
  /** From the first operation to the last one. */
  readonly loadMs: number;
  /** Absent if the clients called nothing. */
  readonly availability?: Availability;
  /** The history file. */
  readonly history: string;
  /** The command that checks the history. It has the placeholder `MODEL` if the workload has no model. Absent if the history is empty. */
  readonly next?: string;
}

export function driveText(report: DriveReport, { palette, columns }: Style): string {
  const { protocol, workload, operations, loadMs, silent, uncaught, end, next } = withoutLineBreaks(report);
  const { begun, ok, fail, info } = operations;
  const figures = [
    `${counted(begun, 'operation')} in ${duration(loadMs)}: ${grouped(ok)} ok`,
    ...(fail > 0 ? [`${grouped(fail)} refused`] : []),
    ...(info > 0 ? [`${grouped(info)} with unknown outcome`] : []),
  ];
  const isGood = ok > 0 && uncaught.length === 0 && !['stalled', 'no server'].includes(end);
  const sign = isGood ? palette.good('✓') : uncaught.length > 0 ? palette.bad('✗') : palette.caution('?');
  const lines = [`${sign} ${palette.strong(`${protocol} ${workload}`)}  ${figures.join(', ')}`];
  const latencies = latenciesOf(report);
  if (latencies !== undefined) {
    const { p50, p99, max } = latencies;
    const rate = grouped((ok * 1000) / Math.max(1, loadMs));
    lines.push(
      `  ${rate} per second · 50% within ${duration(p50)}, 99% within ${duration(p99)}, all within ${duration(max)}`,
    );
  }
  const gap = report.availability?.longestGap;
  if (gap !== undefined && isLong(gap)) lines.push(`  ${palette.caution(gapText(gap))}`);
  if (silent.length > 0) {
    lines.push(`  ${palette.caution(`${silent.join(', ')} never answered`)}`);
  }
  const why = reasons[end];
  if (why !== undefined) lines.push(indented(why, { columns }, palette.caution));
  for (const error of uncaught) lines.push(`  ${palette.bad(error)}`);
  if (next !== undefined) lines.push(`  the history is not checked yet; run: ${palette.command(next)}`);
  return lines.join('\n');
}

/** Why the drive ended early, if it did. */
const reasons: Readonly<Record<DriveReport['end'], string | undefined>> = {
  operations: undefined,
  duration: undefined,
  workload: 'the workload ended: its options limit the number of operations',
  interrupted: 'interrupted: the outcome of pending operations is unknown',
  stalled: 'stopped: no operation completed for a minute',
  'no server': 'no server answered, so no operations were sent',
};

/** One JSON object with stable names. */
export function driveData(report: DriveReport): object {
  const { version, latenciesMs: _, loadMs, ...rest } = report;
  return {
    tool: 'skerry',
    version,
    ...rest,
    loadMs: Math.round(loadMs),
    latenciesMs: latenciesOf(report) ?? null,
  };
}

function latenciesOf({ latenciesMs }: DriveReport): { p50: number; p99: number; max: number } | undefined {
  if (latenciesMs.length === 0) return undefined;
  const sorted = [...latenciesMs].sort((a, b) => a - b);
  const at = (percent: number): number => {
    const index = Math.ceil((sorted.length * percent) / 100) - 1;
    return Math.round(sorted[Math.max(0, index)]! * 1000) / 1000;
  };
  return { p50: at(50), p99: at(99), max: at(100) };
}
