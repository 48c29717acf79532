/** The line to which an annotation points. */
import { existsSync, realpathSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { conflictingLines } from '../../../reports/requests/table.ts';
import { expectedIn, type Report, type Result } from '../../../reports/result.ts';
import type { Outcome, SourceLocation } from '../../engine/index.ts';
import { isInFolder, relativePath } from '../../platform/paths.ts';
import { readTextSync } from '../../platform/text.ts';

type Location = NonNullable<Result['location']>;

/**
 * The folder from which GitHub counts paths, whichever folder a step runs in. A container may lack the variable or have
 * the files elsewhere, and then it is the root of the repository.
 */
function workspace(): string {
  const named = process.env.GITHUB_WORKSPACE;
  if (named && existsSync(named) && isInFolder('.', realpathSync(named))) return realpathSync(named);
  for (let folder = process.cwd(); folder !== dirname(folder); folder = dirname(folder))
    if (existsSync(join(folder, '.git'))) return folder;
  return process.cwd();
}

const inWorkspace = (path: string): string => relativePath(workspace(), resolve(path));

/** Gives the file of accepted findings its path in the workspace. */
export const withWorkspacePaths = ({ absent, ...report }: Report): Report => ({
  ...report,
  ...(absent && { absent: { ...absent, acceptedFindings: inWorkspace(absent.acceptedFindings) } }),
});

/** Adds the line of a result, and the lines of each of its findings. Their paths count from the workspace. */
export function withLocations(result: Result): Result {
  const isExpected = expectedIn(result);
  const findings = result.findings.map((finding) => {
    const lines = conflictingLines(finding, result.plugins).flatMap((where) => inProject(where) ?? []);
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
  const lines = existsSync(sweep.file) ? readTextSync(sweep.file).split('\n') : [];
  const [start = 0] = patterns
    .map((pattern) => lines.findIndex((line) => pattern.test(line)))
    .filter((at) => at >= 0);
  const namesCheck = (line: string) =>
    line
      .replace(/#.*/, '')
      .split(/[^\w-]+/)
      .includes(violation?.check ?? '#');
  const check = lines.slice(start).findIndex(namesCheck);
  return { file: inWorkspace(sweep.file), line: start + Math.max(0, check) + 1 };
}

/** Matches a key in YAML, JSON and modules alike. */
const key = (name: string): RegExp => new RegExp(`^\\s*"?${name}"?:`);

function inProject({ file: path, line }: SourceLocation): Location | undefined {
  const local = path.startsWith('file:') ? fileURLToPath(path) : path;
  const file = inWorkspace(local);
  const isOwn = isInFolder(local, workspace()) && !file.includes('node_modules/') && existsSync(local);
  return isOwn ? { file, line } : undefined;
}
