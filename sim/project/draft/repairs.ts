/** Gives a program that fails to start what it complains about: environment variables, a database, or a different database name or user. */
import { problemLines } from '../../scenario/problem.ts';
import { preparations } from '../reading/databases.ts';
import { type Database, plausibleValue, settingOf, settingsOf } from '../reading/environment.ts';
import type { ServiceProject } from '../reading/project.ts';
import { installed } from '../reading/scripts.ts';
import type { StartResult, TriedDraft } from './tried.ts';

/** Many programs report only the first thing that is missing, so several repairs may be needed. */
const repairsMax = 6;

/** Tries a draft again for as long as a repair changes the complaint. */
export async function tryWithRepairs<Result extends StartResult>(
  project: ServiceProject,
  deadlineMs: number,
  tryDraft: (project: ServiceProject) => Promise<TriedDraft<Result>>,
): Promise<TriedDraft<Result>> {
  let last = await tryDraft(project);
  let repairs = repairsOf(last);
  for (let tried = 0; tried < repairsMax && repairs.length > 0 && Date.now() < deadlineMs; tried += 1) {
    const next = await tryDraft(repairs.shift()!);
    if (next.trial?.port !== undefined || complaintIn(next) !== complaintIn(last))
      [last, repairs] = [next, repairsOf(next)];
  }
  return last;
}

/** The repaired projects to try, the likeliest first. */
function repairsOf(draft: TriedDraft): ServiceProject[] {
  const database = wantedDatabase(draft);
  if (database !== undefined) return [withDatabase(draft, database)];
  if (draft.trial?.port !== undefined) return [];
  const isLocal = draft.trial?.health?.listened?.some(({ address }) => address === '127.0.0.1');
  return [
    ...(isLocal && !draft.project.isLocal ? [{ ...draft.project, isLocal }] : []),
    ...withVariables(draft),
  ];
}

function complaintIn({ trial, problems }: TriedDraft): string {
  const { stdout = [], stderr = [], crash = [] } = trial?.health ?? {};
  const ofMigrations = problems.flatMap(problemLines).filter((line) => !line.includes('found no value'));
  return [...stdout, ...stderr, ...crash, ...ofMigrations].join('\n');
}

/** A variable with which a program chooses among the kinds of databases that it supports. */
const kindVariable = /^(DB|DATABASE)_(CONNECTION|TYPE|DIALECT|CLIENT)$/;

function wantedDatabase(draft: TriedDraft): Database | undefined {
  const [{ project, trial }, complaint] = [draft, complaintIn(draft)];
  const [postgres, redis] = ['postgres', 'redis'].map((wanted) =>
    project.databases.find(({ service }) => service === wanted),
  );
  if (redis === undefined && trial?.refusedPorts?.includes(6379))
    return { name: 'cache', service: 'redis', init: [] };
  if (postgres === undefined) {
    const canSwitch =
      /sqlite/.test(trial?.unsupported?.capability ?? '') &&
      trial?.unset?.some((name) => kindVariable.test(name)) &&
      installed('pg/package.json');
    const isWanted = canSwitch || trial?.refusedPorts?.includes(5432);
    return isWanted
      ? {
          name: 'db',
          service: 'postgres',
          user: 'postgres',
          database: 'postgres',
          init: preparations(undefined)[0] ?? [],
        }
      : undefined;
  }
  const [, kind, name] = /\b(database|role) \\?"([\w-]+)\\?" does not exist/.exec(complaint) ?? [];
  const key = kind === 'role' ? 'user' : 'database';
  return name === undefined || postgres[key] === name ? undefined : { ...postgres, [key]: name };
}

function withDatabase({ project, trial }: TriedDraft, database: Database): ServiceProject {
  const { program, databases } = project;
  const env = { ...program.env };
  const isNew = databases.every(({ service }) => service !== database.service);
  for (const name of [...Object.keys(env), ...(isNew ? (trial?.unset ?? []) : [])]) {
    const value =
      name === 'DB_CONNECTION' && isNew && database.service === 'postgres'
        ? 'postgres'
        : settingsOf(database)[settingOf(name, env[name]) ?? ''];
    if (value) env[name] = value;
  }
  return {
    ...project,
    program: { ...program, env },
    databases: [...databases.filter(({ service }) => service !== database.service), database],
  };
}

function withVariables(draft: TriedDraft): ServiceProject[] {
  const { program, databases, unset, variables } = draft.project;
  const read = draft.trial?.unset ?? [];
  const mentioned = new Set(complaintIn(draft).match(/\b[A-Z][A-Z\d]*_[A-Z\d_]+\b|\b(PORT|HOST|SECRET)\b/g));
  const named = [...mentioned].filter((name) => read.includes(name) || variables.includes(name));
  // A library that lacks a key throws an error that names no variable, so also try the likely ones.
  const suspects = read.filter(
    (name) => unset.includes(name) || /SECRET|^(APP_|API_|SERVER_)?HOST$/.test(name),
  );
  const changesTo = (names: readonly string[]) =>
    names
      .map((name) => [name, plausibleValue(name, program.env[name], databases)] as const)
      .filter(([name, value]) => value !== program.env[name]);
  const withoutTls = /not support SSL/.test(complaintIn(draft))
    ? read.filter((name) => settingOf(name) === 'postgres ssl').map((name) => [name, 'false'] as const)
    : [];
  const mode = read.includes('NODE_ENV') ? [['NODE_ENV', 'production'] as const] : [];
  return [withoutTls, ...[named, suspects].map(changesTo), mode]
    .filter(({ length }) => length > 0)
    .map((changes) => ({
      ...draft.project,
      program: { ...program, env: { ...program.env, ...Object.fromEntries(changes) } },
    }));
}
