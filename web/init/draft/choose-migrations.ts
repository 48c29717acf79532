/** Finds out by experiment what prepares the databases of a project. */

import { type Problem, problemLines } from '../../../sim/engine/scenario/problem.ts';
import { type Database, databasesFor } from '../../../sim/init/reading/environment.ts';
import type { ApplicationProject } from '../../../sim/init/reading/project.ts';
import { type StartResult, subjectOf, type TriedDraft } from './tried.ts';

const createsTablesAgain = (draft: TriedDraft | undefined): boolean =>
  JSON.stringify(draft?.trial?.health ?? {}).includes('already exists');

/** @param step a command, a file or a folder under `init` */
export const isAboutStep = ({ file }: Problem, step: string): boolean =>
  file === step || `./${file}/`.startsWith(`${step}/`);

/** Whether the `init` of a database may be what is wrong with a draft. */
function isSuspect(draft: TriedDraft, { name }: Database): boolean {
  const { project, problems, trial } = draft;
  const isAmong = (some: readonly Database[]) => some.some((other) => other.name === name);
  if (trial === undefined) {
    const hasFailed = (step: string) => problems.some((problem) => isAboutStep(problem, step));
    const failed = project.databases.filter(({ init }) => init.some(hasFailed));
    return failed.length === 0 || isAmong(failed);
  }
  const { tables, emptyDatabases = [], trouble } = trial;
  if (tables === undefined) return isAmong(databasesFor(subjectOf(draft).env, project.databases));
  const lacksTable = trouble?.cause.kind === 'tables' && (trouble.cure === undefined || name in trouble.cure);
  return tables === 0 || emptyDatabases.includes(name) || lacksTable;
}

/** A problem with only the first error that its step has printed. That is enough once another guess works. */
function briefLines(problem: Problem): string[] {
  const output = problem.notes?.filter((line) => line.includes('│')) ?? [];
  const error = output.find((line) => /error\b/i.test(line)) ?? output.at(-1);
  return problemLines({ ...problem, notes: error === undefined ? [] : [error.trim()] });
}

type ChosenDraft<Result extends StartResult> = TriedDraft<Result> & { readonly notes: readonly string[] };

/**
 * Returns the first draft with which the service starts and has tables, or else the one that says most about what is wrong.
 * `notes` explains why a likelier one was given up.
 */
export async function chooseMigrations<Result extends StartResult>(
  project: ApplicationProject,
  tryDraft: (project: ApplicationProject) => Promise<TriedDraft<Result>>,
): Promise<ChosenDraft<Result>> {
  let chosen: ChosenDraft<Result> = { ...(await tryDraft(project)), notes: [] };
  const open = new Set(project.databases.filter(({ init }) => init.length > 0));
  for (;;) {
    const postgres = [...open].find((database) => isSuspect(chosen, database));
    if (postgres === undefined) return chosen;
    open.delete(postgres);
    const next = await chooseFor(postgres, chosen, tryDraft);
    chosen = { ...next, notes: [...chosen.notes, ...next.notes] };
  }
}

async function chooseFor<Result extends StartResult>(
  postgres: Database,
  first: TriedDraft<Result>,
  tryDraft: (project: ApplicationProject) => Promise<TriedDraft<Result>>,
): Promise<ChosenDraft<Result>> {
  const hasTables = (draft: TriedDraft) => !isSuspect(draft, postgres);
  let last = first;
  let loaded = first.trial && first;
  // A service that migrates itself needs an empty database.
  for (const init of [...(postgres.alternatives ?? []), []]) {
    const { trial } = last;
    if (hasTables(last) || trial?.unsupported || trial?.failure || trial?.trouble?.cause.kind === 'ssl')
      break;
    // If the service does not start, other migrations are unlikely to help, so only try an empty database.
    if (
      trial !== undefined &&
      trial.port === undefined &&
      trial.trouble?.cause.kind !== 'tables' &&
      init.length > 0
    )
      continue;
    const databases = last.project.databases.map((found) =>
      found.name === postgres.name
        ? { ...found, init, rejected: postgres.init.filter((step) => !init.includes(step)) }
        : found,
    );
    last = await tryDraft({ ...last.project, databases });
    if (init.length > 0) loaded ??= last.trial && last;
  }
  // If the service failed because its tables already existed, the later draft shows the real problem, even if it fails too.
  const isBetter = hasTables(last) || (last.trial && createsTablesAgain(loaded) && !createsTablesAgain(last));
  const chosen = isBetter ? last : (loaded ?? first);
  if (chosen === first) return { ...first, notes: [] };
  const fate =
    first.trial === undefined
      ? 'has failed'
      : first.trial.port === undefined
        ? 'keeps the service from starting'
        : 'does not create all tables';
  const details = first.problems
    .flatMap(hasTables(chosen) ? briefLines : problemLines)
    .map((line) => `  ${line}`);
  return {
    ...chosen,
    notes: [`${postgres.name}: the first guess, ${postgres.init.join(' and ')}, ${fate}`, ...details],
  };
}
