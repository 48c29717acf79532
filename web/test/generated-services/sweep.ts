/** Runs skerry on one service. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { Omission } from '../../races/results.ts';
import { isRight, judge, type Outcome, type ReportedViolation } from './outcome.ts';
import { writeService } from './scenario.ts';
import { labelOf, nameOf, type Spec } from './spec.ts';

export interface SweepSettings {
  /** The absolute path of `dist/skerry.js` in some build. */
  readonly skerry: string;
  /** Identifies the code of that build, and of the generator. */
  readonly build?: string;
  readonly workspace: string;
  readonly limitSeconds: number;
}

/** One line of the results file. */
export interface Measurement {
  readonly spec: string;
  readonly build?: string;
  readonly isDefective: boolean;
  readonly exception?: string;
  readonly outcome: Outcome;
  readonly cpuSeconds: number;
  readonly headline?: string;
  /** The exemptions that the sweep has listed. */
  readonly exemptions?: readonly string[];
  /** Where the service and the output of skerry are kept, unless the verdict was right. */
  readonly folder?: string;
}

interface Report {
  readonly results?: readonly {
    readonly methodResults?: { readonly notCompared?: readonly Omission[] };
  }[];
  readonly findings?: readonly {
    readonly violations: readonly ReportedViolation[];
    readonly isOpen?: boolean;
  }[];
  readonly sweeps?: readonly { readonly reasons: readonly { readonly type: string }[] }[];
}

/** `--seeds` only limits the random runs that follow the experiments. */
const options = '--jobs 1 --seeds 2 --bail --no-shrink --reporter default --reporter json:report.json'.split(
  ' ',
);

/** Node cannot measure the processor time of its children, but the shell can, and includes the database servers. */
const timed = 'timeout --foreground --kill-after=20 "$@" >output.txt 2>&1; status=$?; times; exit $status';

export async function sweep(
  spec: Spec,
  { skerry, build, workspace, limitSeconds }: SweepSettings,
): Promise<Measurement> {
  const folder = writeService(spec, workspace);
  const command = [String(limitSeconds), process.execPath, skerry, 'run', ...options];
  const shell = spawn('sh', ['-c', timed, 'sh', ...command], {
    cwd: folder,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const [times, [exitCode]] = await Promise.all([text(shell.stdout), once(shell, 'close')]);
  const { results = [], findings = [], sweeps = [] } = exitCode <= 2 ? reportIn(folder) : {};
  const reasons = sweeps.flatMap((each) => each.reasons);
  const label = labelOf(spec);
  const { outcome, violation } = judge(
    label,
    exitCode,
    findings.flatMap(({ violations, isOpen }) =>
      violations.slice(0, 1).map((first) => ({ ...first, isOpen })),
    ),
    reasons,
  );
  const headlines: Partial<Record<Outcome, string>> = {
    unfinished: exitCode === 124 ? `no verdict within ${limitSeconds} s` : `exit code ${exitCode}`,
    inconclusive: JSON.stringify(reasons),
  };
  if (isRight(outcome)) rmSync(folder, { recursive: true });
  return {
    spec: nameOf(spec),
    build,
    isDefective: label.defect !== undefined,
    // An exception only allows for a finding that names no pattern, and offers the line to write.
    exception:
      isRight(outcome) || violation?.cause?.identity?.kind === 'count of conflicts'
        ? label.exception
        : undefined,
    outcome,
    cpuSeconds: secondsIn(times),
    headline:
      headlines[outcome] ?? (violation && `${violation.cause?.severity ?? 'error'}: ${violation.message}`),
    exemptions: [
      ...new Set(
        results.flatMap(({ methodResults: { notCompared = [] } = {} }) =>
          notCompared.map(({ reason }) => reason),
        ),
      ),
    ],
    folder: isRight(outcome) ? undefined : folder,
  };
}

function reportIn(folder: string): Report {
  const file = join(folder, 'report.json');
  return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {};
}

/** Adds up the output of `times`, whose entries look like `1m2.5s`. */
function secondsIn(times: string): number {
  const entries = [...times.matchAll(/(\d+)m([\d.]+)s/g)];
  const total = entries.reduce(
    (sum, [, minutes, seconds]) => sum + 60 * Number(minutes) + Number(seconds),
    0,
  );
  return Math.round(total * 10) / 10;
}
