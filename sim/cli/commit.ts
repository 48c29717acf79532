/** The commit that is being tested. */

import { execFileSync } from 'node:child_process';
import { unlessFailed } from '../check/plain.ts';

/** Where CI systems name the commit: GitHub, GitLab, Jenkins and images that you build yourself, Buildkite, CircleCI. */
export const commitVariables = [
  'GITHUB_SHA',
  'CI_COMMIT_SHA',
  'GIT_COMMIT',
  'BUILDKITE_COMMIT',
  'CIRCLE_SHA1',
] as const;

/** The hash of the checked-out commit, or else of the one that the CI system names; undefined without either. */
export function currentCommit(environment: NodeJS.ProcessEnv = process.env): string | undefined {
  const checkedOut = unlessFailed(() =>
    execFileSync('git', ['rev-parse', 'HEAD'], { encoding: 'utf8', stdio: 'pipe' }),
  )?.trim();
  return [checkedOut, ...commitVariables.map((name) => environment[name])].find(
    (commit) => commit !== undefined && /^[0-9a-f]{40,64}$/.test(commit),
  );
}
