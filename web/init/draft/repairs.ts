/** Gives a program what it lacks to start or to answer at all: variables, tables, a database, or another address, name or user for one. */

import { insistsOnSsl } from '../../../reports/words/known-errors.ts';
import { problemLines } from '../../../sim/engine/scenario/problem.ts';
import { guesses } from '../../../sim/http/guesses.ts';
import { preparations } from '../../../sim/init/reading/databases.ts';
import {
  type Database,
  databasesFor,
  plausibleValue,
  settingFor,
  settingOf,
  usualDatabases,
  usualPorts,
} from '../../../sim/init/reading/environment.ts';
import { type ApplicationProject, type DraftProgram, programsOf } from '../../../sim/init/reading/project.ts';
import { migrationsIn } from '../stack/schemas.ts';
import { type StartResult, subjectOf, type TriedDraft } from './tried.ts';
import { afterMigration, keepsData } from './trouble.ts';

/** Many programs report only the first thing that is missing, so several repairs may be needed. */
const repairsMax = 6;

/** Tries a draft again for as long as a repair changes the complaint. */
export async function tryWithRepairs<Result extends StartResult>(
  project: ApplicationProject,
  deadlineMs: number,
  tryDraft: (project: ApplicationProject) => Promise<TriedDraft<Result>>,
): Promise<TriedDraft<Result>> {
  let last = await tryDraft(project);
  let repairs = repairsOf(last);
  const triesMax = repairsMax * programsOf(project).length;
  for (let tried = 0; tried < triesMax && repairs.length > 0 && Date.now() < deadlineMs; tried += 1) {
    const next = await tryDraft(repairs.shift()!);
    if (isProgress(last, next)) [last, repairs] = [next, repairsOf(next)];
  }
  return last;
}

/**
 * Whether a repair helped: the service now starts, or its error has changed or gone. A repair that stops the service from starting only
 * counts if it changed the databases, since the new one may need repairs of its own.
 */
function isProgress(last: TriedDraft, next: TriedDraft): boolean {
  const [before, after] = [last.trial, next.trial];
  if (after?.port !== undefined)
    return (
      before?.port === undefined ||
      !after.trouble ||
      JSON.stringify(after.trouble) !== JSON.stringify(before.trouble)
    );
  return before?.port === undefined
    ? complaintIn(next) !== complaintIn(last) || subjectOf(next).name !== subjectOf(last).name
    : next.project.databases !== last.project.databases;
}

/** The repaired projects to try, the likeliest first. */
function repairsOf(draft: TriedDraft): ApplicationProject[] {
  const database = wantedDatabase(draft);
  if (database !== undefined) return [withDatabase(draft, database)];
  const { project, trial: { port, trouble, health } = {} } = draft;
  if (port !== undefined && trouble === undefined) return [];
  const { cause, cure } = trouble ?? {};
  const program = subjectOf(draft);
  if (cause?.kind === 'tables') {
    const asker = programsOf(project).find(({ name }) => cure?.[name]) ?? program;
    return (cause.store === 'sqlite' ? migrationsIn(asker.folder) : [])
      .filter((command) => keepsData(command) && !asker.run.includes(command))
      .map((command) => withProgram(project, { ...asker, run: afterMigration(command, asker.run) }));
  }
  const callers = programsOf(project).filter(({ name }) => cause?.kind === 'address' && cure?.[name]?.env);
  const isLocal = port === undefined && health?.listened.some(({ address }) => address === '127.0.0.1');
  return [
    ...callers.map((caller) => withEnv(project, caller, cure![caller.name]!.env!)),
    ...(isLocal && !program.isLocal ? [withProgram(project, { ...program, isLocal })] : []),
    ...withVariables(draft),
  ];
}

function withProgram(project: ApplicationProject, changed: DraftProgram): ApplicationProject {
  const [program, ...companions] = programsOf(project).map((other) =>
    other.name === changed.name ? changed : other,
  );
  return { ...project, program: program!, companions };
}

const withEnv = (project: ApplicationProject, program: DraftProgram, changes: object): ApplicationProject =>
  withProgram(project, { ...program, env: { ...program.env, ...changes } });

const databasesIn = (draft: TriedDraft): Database[] =>
  databasesFor(subjectOf(draft).env, draft.project.databases);

function complaintIn({ trial, problems }: TriedDraft): string {
  const { stdout = [], stderr = [], crash = [] } = trial?.health ?? {};
  const ofMigrations = problems.flatMap(problemLines).filter((line) => !line.includes('found no value'));
  return [...stdout, ...stderr, ...crash, ...ofMigrations, trial?.trouble?.detail].join('\n');
}

function wantedDatabase(draft: TriedDraft): Database | undefined {
  const [{ trial }, complaint] = [draft, complaintIn(draft)];
  const having = (wanted: string) => databasesIn(draft).find(({ service }) => service === wanted);
  const absent = (['redis', 'postgres'] as const).find(
    (service) =>
      !having(service) &&
      (trial?.symptoms?.unreached.some(({ port }) => port === usualPorts[service]) ||
        Object.values(trial?.trouble?.cure ?? {}).some((entry) => entry.service === service)),
  );
  if (absent !== undefined)
    return { ...usualDatabases[absent], init: (absent === 'postgres' && preparations(undefined)[0]) || [] };
  const postgres = having('postgres');
  const [, kind, name] = /\b(database|role) \\?"([\w-]+)\\?" does not exist/.exec(complaint) ?? [];
  const key = kind === 'role' ? 'user' : 'database';
  return name === undefined || postgres === undefined || postgres[key] === name
    ? undefined
    : { ...postgres, [key]: name };
}

function withDatabase(draft: TriedDraft, database: Database): ApplicationProject {
  const [{ project, trial }, program] = [draft, subjectOf(draft)];
  const { databases } = project;
  const env = { ...program.env };
  const isNew = databases.every(({ service }) => service !== database.service);
  for (const name of [...Object.keys(env), ...(isNew ? (trial?.unset ?? []) : [])]) {
    const value = settingFor(database, name, env[name]);
    if (value) env[name] = value;
  }
  return {
    ...withEnv(project, program, env),
    databases: [...databases.filter(({ name }) => name !== database.name), database],
  };
}

function withVariables(draft: TriedDraft): ApplicationProject[] {
  const [{ unset, variables }, program, databases] = [draft.project, subjectOf(draft), databasesIn(draft)];
  const read = draft.trial?.unset ?? [];
  const mentioned = new Set(guesses.variableInMessage.matchesIn(complaintIn(draft)).map(([name]) => name));
  const named = [...mentioned].filter((name) => read.includes(name) || variables.includes(name));
  // A library that lacks a key throws an error that names no variable, so also try the likely ones.
  const suspects = read.filter(
    (name) => unset.includes(name) || guesses.neededSecret.test(name) || guesses.listeningHost.test(name),
  );
  const changesTo = (names: readonly string[]) =>
    names
      .map((name) => [name, plausibleValue(name, program.env[name], databases)] as const)
      .filter(([name, value]) => value !== program.env[name]);
  const withoutTls = insistsOnSsl(complaintIn(draft))
    ? read.filter((name) => settingOf(name) === 'postgres ssl').map((name) => [name, 'false'] as const)
    : [];
  const mode =
    draft.trial?.port === undefined && read.includes('NODE_ENV') ? [['NODE_ENV', 'production'] as const] : [];
  // Made-up secrets and the production mode do not switch SSL off.
  const hunches = draft.trial?.trouble?.cause.kind === 'ssl' ? [] : [changesTo(suspects), mode];
  return [withoutTls, changesTo(named), ...hunches]
    .filter(({ length }) => length > 0)
    .map((changes) => withEnv(draft.project, program, Object.fromEntries(changes)));
}
