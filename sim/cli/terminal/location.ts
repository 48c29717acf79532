/** The line to which an annotation points. */
import { existsSync, readFileSync } from 'node:fs';
import { isAbsolute } from 'node:path';
import { fileURLToPath } from 'node:url';
import { conflictingLines } from '../../../reports/requests/table.ts';
import { expectedIn, type Result } from '../../../reports/result.ts';
import type { Outcome, SourceLocation } from '../../engine/index.ts';
import { relativePath } from '../../platform/paths.ts';

type Location = NonNullable<Result['location']>;

/** Adds the line of a result, and the lines of each of its findings. */
export function withLocations(result: Result): Result {
  const isExpected = expectedIn(result);
  const findings = result.findings.map((finding) => {
    const lines = conflictingLines(finding).flatMap((where) => inProject(where) ?? []);
    return { ...finding, locations: lines.length > 0 ? lines : [locate(result, finding.outcome)] };
  });
  return {
    ...result,
    findings,
    location: locate(
      result,
      result.sweep.outcomes.find((outcome) => !isExpected(outcome)),
    ),
  };
}

/** The line of user code that threw, asserted or was not deterministic; otherwise the line of the scenario that was violated. */
function locate({ sweep, scenario }: Result, outcome: Outcome | undefined): Location {
  const [violation] = outcome?.violations ?? [];
  const evidence = violation?.evidence;
  const where =
    (outcome?.nondeterminismSource ?? outcome?.unsupported)?.where ??
    (evidence && 'where' in evidence ? evidence.where : undefined);
  const code = where && inProject(where);
  if (code !== undefined) return code;
  const patterns = [
    ...(scenario.expect.verdict === 'failed' ? [key('expect')] : []),
    ...['checks', 'workload', 'protocol', 'machines', 'extends'].map(key),
  ];
  const lines = existsSync(sweep.file) ? readFileSync(sweep.file, 'utf8').split('\n') : [];
  const [start = 0] = patterns
    .map((pattern) => lines.findIndex((line) => pattern.test(line)))
    .filter((at) => at >= 0);
  const namesCheck = (line: string) =>
    line
      .replace(/#.*/, '')
      .split(/[^\w-]+/)
      .includes(violation?.check ?? '#');
  const check = lines.slice(start).findIndex(namesCheck);
  return { file: sweep.file, line: start + Math.max(0, check) + 1 };
}

/** Matches a key in YAML, JSON and modules alike. */
const key = (name: string): RegExp => new RegExp(`^\\s*"?${name}"?:`);

function inProject({ file: path, line }: SourceLocation): Location | undefined {
  const file = relativePath('.', path.startsWith('file:') ? fileURLToPath(path) : path);
  const isOwn = !isAbsolute(file) && !/^\.\.\/|node_modules\//.test(file) && existsSync(file);
  return isOwn ? { file, line } : undefined;
}
