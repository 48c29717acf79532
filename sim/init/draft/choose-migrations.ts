/** Finds out by experiment what prepares the database of a service. */
import { problemLines } from '../../engine/scenario/problem.ts';
import type { ServiceProject } from '../reading/project.ts';
import type { StartResult, TriedDraft } from './tried.ts';

const createsTablesAgain = (draft: TriedDraft | undefined): boolean =>
  JSON.stringify(draft?.trial?.health ?? {}).includes('already exists');

const hasTables = ({ trial }: TriedDraft): boolean =>
  Boolean(trial?.tables) && trial?.trouble?.cause.kind !== 'tables';

/**
 * Returns the first draft with which the service starts and has tables, or else the one that says most about what is wrong.
 * `notes` explains why a likelier one was given up.
 */
export async function chooseMigrations<Result extends StartResult>(
  project: ServiceProject,
  tryDraft: (project: ServiceProject) => Promise<TriedDraft<Result>>,
): Promise<TriedDraft<Result> & { readonly notes: readonly string[] }> {
  const first = await tryDraft(project);
  const postgres = project.databases.find(({ init }) => init.length > 0);
  if (postgres === undefined) return { ...first, notes: [] };
  let last = first;
  let loaded = first.trial && first;
  // A service that migrates itself needs an empty database.
  for (const init of [...(postgres.alternatives ?? []), []]) {
    const { trial } = last;
    if (hasTables(last) || trial?.unsupported || trial?.failure) break;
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
  const details = first.problems.flatMap(problemLines).map((line) => `  ${line}`);
  return {
    ...chosen,
    notes: [`${postgres.name}: the first guess, ${postgres.init.join(' and ')}, ${fate}`, ...details],
  };
}
