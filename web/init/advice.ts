/** Advice that would mislead unless the facts bear it out. */

import type { Problem } from '../../sim/engine/scenario/problem.ts';
import { guesses } from '../../sim/http/guesses.ts';
import { titleOf } from '../../sim/http/requests/routes.ts';
import type { ApplicationRoute } from '../../sim/http/routes/route.ts';
import type { Database } from '../../sim/init/reading/environment.ts';
import { isAboutStep } from './draft/choose-migrations.ts';
import type { RouteCoverage } from './learn/coverage.ts';
import type { LearntRequest, SignIn } from './learn/knowledge.ts';

/** @param variables those that the program has, or has looked for */
export function rateLimitAdvice(variables: readonly string[]): string {
  const names = variables.filter(guesses.aboutRateLimit.test);
  const cure =
    names.length > 0
      ? `see whether ${names.join(' or ')} under "env" raises it`
      : 'no variable seems to set it, so let your code read it from one';
  return `the service's rate limit will reject many requests: ${cure}`;
}

/** Whether a step of `init` has run and failed, and not merely for want of a package. */
export const hasFailedMigration = (problems: readonly Problem[], steps: readonly string[]): boolean =>
  problems.some(
    (problem) =>
      problem.code === 'invalid-file' &&
      steps.some((step) => isAboutStep(problem, step)) &&
      !problem.notes?.some((line) => line.includes('Cannot find ')),
  );

/** One piece of advice for each script, even if its server has become several machines. */
export function shellScriptAdvice(databases: readonly Database[]): string[] {
  return [...new Set(databases.flatMap(({ shellScripts = [] }) => shellScripts))].map((script) => {
    const names = databases
      .filter(({ shellScripts }) => shellScripts?.includes(script))
      .map(({ name }) => name);
    return `the shell script ${script} is not run. If it does more than create databases and their owners, copy its SQL into a file, and add "- ${script.replace(/sh$/, 'sql')}" under "init" of ${names.join(' or ')}`;
  });
}

/** Whether an update has only been accepted with nothing to update. */
export function isEmptyUpdate(
  route: ApplicationRoute,
  requests: readonly Pick<LearntRequest, 'route' | 'step' | 'changed'>[],
): boolean {
  const sent = requests.filter((request) => titleOf(request.route) === titleOf(route));
  return (
    ['PATCH', 'PUT'].includes(route.method) &&
    sent.length > 0 &&
    sent.every(({ step, changed }) => JSON.stringify(step.json) === '{}' && changed.length === 0)
  );
}

/**
 * What to do when the time has run out. Each command starts the service and signs in anew, so a budget that ends there never gets further.
 * @param learnt how many requests work, apart from signing in
 */
export const budgetAdvice = (learnt: number): string =>
  learnt > 0
    ? 'run skerry init again to go on, or raise --budget'
    : 'raise --budget, which was too small to learn a first request';

/** What to do about routes that a user with another role might have opened. */
export const sqliteRoleAdvice = (
  signIn: SignIn | undefined,
  { leftOut }: Pick<RouteCoverage, 'leftOut'>,
): string[] =>
  signIn?.sqliteRole && signIn.account === 'own' && leftOut.some(({ kind }) => kind === 'refused')
    ? [
        `the denied routes may need another value in ${signIn.sqliteRole}, but skerry only sets roles in Postgres. Seed such a user in SQLite, put ADMIN_EMAIL and ADMIN_PASSWORD under "env", and run skerry init again`,
      ]
    : [];
