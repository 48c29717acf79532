/** Runs the `init` of databases. A migration program may use every database, so a scenario that has one prepares them all together. */

import { isMainThread } from 'node:worker_threads';
import {
  type DatabaseSpec,
  entriesOf,
  type InitProgram,
  type Machines,
  type ProgramSpec,
  withoutMachineFaults,
} from '../../../engine/scenario/machines/spec.ts';
import type { Problem } from '../../../engine/scenario/problem.ts';
import { databaseCodeHash, sha256 } from '../../../platform/program-hash.ts';
import { withVariable } from '../../../platform/shell.ts';
import { containerCommands } from '../../../programs/databases/container.ts';
import { embeddedEngine } from '../../../programs/databases/embedded/engine.ts';
import { type DatabaseEngine, DatabaseError, type Image } from '../../../programs/databases/engine.ts';
import {
  cacheStore,
  type ImageStore,
  type Prepared,
  processStore,
  storedImages,
} from '../../../programs/databases/image-stores.ts';
import {
  ImageBuilder,
  type InitScript,
  readSteps,
  readsOtherFiles,
} from '../../../programs/databases/init.ts';
import { kinds } from '../../../programs/databases/kinds.ts';
import { installationOf } from '../../../programs/databases/real/instance.ts';
import { hashOfFiles } from '../../../programs/process/project.ts';
import { performWatched } from '../../../sandbox/harness/watched.ts';
import { ModuleError } from '../../../sandbox/modules/module-error.ts';
import { loadCommand, roleOf } from '../programs.ts';
import { type Migration, type MigrationContext, migrate, migrator } from './migration.ts';

type Step = (InitScript | Migration) & { readonly hash: string; filesUsed?(): string[] };

interface Planned {
  readonly name: string;
  readonly spec: DatabaseSpec;
  readonly engine: DatabaseEngine;
  readonly steps: readonly Step[];
}

export type MigrationJob = Pick<MigrationContext, 'machines' | 'folder' | 'date'>;

/** The images, or what a `ModuleError` or a `DatabaseError` says. */
export type MigrationResult =
  | Prepared
  | { readonly problems: readonly Problem[] }
  | { readonly message: string; readonly hint: string | undefined };

const primariesOf = (machines: Machines) =>
  entriesOf(machines, 'service').filter(([, spec]) => spec.replicaOf === undefined);

/**
 * The data with which a primary starts.
 * @throws ModuleError a statement or a migration has failed
 * @throws DatabaseError a server does not start
 */
export async function imageOf(name: string, context: MigrationContext): Promise<Image> {
  const { machines, folder, date } = context;
  const all = await planDatabases(context);
  const hasProgram = all.some(({ steps }) => steps.some((step) => 'role' in step));
  const planned = all.filter((service) => hasProgram || service.name === name);
  const inputs = planned.map(({ engine, steps, ...entry }) => [
    entry,
    engine.title,
    engine.command && installationOf(engine.command),
    date,
    // We do not know yet which files a migration program reads, so the key includes the folder to keep projects apart.
    steps.map((step) =>
      'role' in step
        ? [step.hash, step.program, folder, entriesOf(withoutMachineFaults(machines), 'mock')]
        : step.hash,
    ),
  ]);
  // A migration program may never return, so the main thread leaves it to a worker. A worker is already being watched.
  const build = () =>
    (hasProgram && isMainThread
      ? prepareInWorker({ machines, folder, date })
      : prepare(planned, context)
    ).catch(async (error) => {
      // If a server is not installed, report that instead, as the likelier cause.
      for (const [, spec] of hasProgram ? primariesOf(machines) : []) await findEngine(spec, folder);
      throw error;
    });
  for (let key = sha256(JSON.stringify([await databaseCodeHash(), inputs])); ;) {
    let isFresh = false;
    const buildNow = () => {
      isFresh = true;
      return build();
    };
    const { images, files, filesHash } = await storedImages(key, buildNow, storeFor(planned));
    const currentHash = isFresh ? filesHash : hashOfFiles(files);
    if (currentHash === filesHash) return images[name]!;
    key = sha256(key + currentHash);
  }
}

/** An image only outlives this command if its key covers everything that it depends on. With an embedded engine, each thread builds its own. */
function storeFor(planned: readonly Planned[]): ImageStore | undefined {
  if (planned.some(({ spec }) => spec.engine === 'embedded')) return undefined;
  const steps = planned.flatMap((database) => database.steps);
  return steps.some((step) => 'role' in step || readsOtherFiles(step)) ? processStore : cacheStore();
}

/** The primaries whose servers are available. A missing server is reported, or replayed, when its own entry is loaded. */
export async function planDatabases(context: MigrationContext): Promise<Planned[]> {
  const planned: Planned[] = [];
  for (const [name, spec] of primariesOf(context.machines)) {
    const engine = await findEngine(spec, context.folder).catch(() => undefined);
    if (engine !== undefined)
      planned.push({ name, spec, engine, steps: await loadSteps(name, spec, context) });
  }
  return planned;
}

/** Runs the scripts with which each `init` begins, and then the other steps, database by database. */
export async function prepare(planned: readonly Planned[], context: MigrationContext): Promise<Prepared> {
  const builders = new Map<string, ImageBuilder>();
  for (const { name, spec, engine, steps } of planned) {
    builders.set(name, new ImageBuilder(engine, kinds[spec.service].dialect, spec, context.date));
    builders.get(name)!.run(leadingScripts(steps));
  }
  let seed = 0;
  for (const { name, steps } of planned) {
    for (const [index, step] of steps.entries()) {
      seed += 1;
      if (!('role' in step)) continue;
      await migrate(step, String(seed), builders, context);
      builders.get(name)!.run(leadingScripts(steps.slice(index + 1)));
    }
  }
  const images = Object.fromEntries([...builders].map(([name, { image }]) => [name, image]));
  const files = planned.flatMap(({ steps }) => steps.flatMap((step) => step.filesUsed?.() ?? []));
  return { images, files, filesHash: hashOfFiles(files) };
}

function leadingScripts(steps: readonly Step[]): InitScript[] {
  const end = steps.findIndex((step) => 'role' in step);
  return steps.slice(0, end < 0 ? undefined : end) as InitScript[];
}

async function prepareInWorker(job: MigrationJob): Promise<Prepared> {
  const watched = await performWatched<MigrationResult>('migration-job', import.meta.url, job);
  if ('reason' in watched) throw new DatabaseError(`"init" has failed: ${watched.reason}`);
  const { result } = watched;
  if ('images' in result) return result;
  throw 'problems' in result
    ? new ModuleError(result.problems)
    : new DatabaseError(result.message, result.hint);
}

export async function findEngine(spec: DatabaseSpec, folder: string): Promise<DatabaseEngine> {
  if (spec.engine === 'embedded') return embeddedEngine(spec, folder);
  try {
    return kinds[spec.service].installed();
  } catch (error) {
    if (!(error instanceof DatabaseError)) throw error;
    const ways = [
      ...(error.hint === undefined ? [] : [error.hint]),
      `use skerry's container: ${containerCommands().join(', then ')}`,
      `use the embedded engines, which find fewer bugs: ${withVariable('SKERRY_ENGINE', 'embedded', 'npx skerry run')}`,
    ];
    throw new DatabaseError(error.message, ways.join('; or '));
  }
}

export async function loadSteps(name: string, spec: DatabaseSpec, { machines, folder }: MigrationJob) {
  const { dialect } = kinds[spec.service];
  await dialect.load();
  const steps: Step[] = [];
  for (const step of readSteps(spec, dialect, folder)) {
    if ('text' in step) {
      steps.push({ ...step, hash: sha256(step.text) });
      continue;
    }
    const program = programOf(step, name, machines);
    const index = spec.init.findIndex((written) => written === step || written === step.run);
    const { start, modules, filesUsed } = await loadCommand(program, { folder, isMigration: true }, [
      'machines',
      name,
      'init',
      index,
    ]);
    steps.push({
      program,
      filesUsed,
      role: roleOf(migrator, program, () => ({ current: start })),
      hash: modules.map(({ hash }) => hash).join(),
    });
  }
  return steps;
}

/** A migration often loads the configuration of the application, so it gets the variables and mocks of the program that uses its database. */
function programOf(step: InitProgram, service: string, machines: Machines): ProgramSpec {
  const programs = entriesOf(machines, 'program').map(([, spec]) => spec);
  const asHost = new RegExp(`(^|@|//)${service}($|[:/])`);
  const application =
    programs.find(({ env }) => Object.values(env).some((value) => asHost.test(value))) ??
    (programs.length === 1 ? programs[0] : undefined);
  const addresses = new Map(
    primariesOf(machines).map(([name, spec]) => [name, kinds[spec.service].dialect.environment(name, spec)]),
  );
  const env = Object.assign({}, ...addresses.values(), application?.env, addresses.get(service), step.env);
  // The application's address may have parameters, such as the schema for Prisma.
  const url = application?.env.DATABASE_URL ?? '';
  if (asHost.test(url) && step.env.DATABASE_URL === undefined)
    env.DATABASE_URL += /\?.*/.exec(url)?.[0] ?? '';
  const { modules = {}, commands = {} } = application ?? {};
  return { kind: 'program', ...step, env, modules, commands, count: 1, disk: 'own' };
}
