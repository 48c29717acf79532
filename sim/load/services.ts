import { isMainThread } from 'node:worker_threads';
import type { Role } from '../../protocols/protocol.ts';
import type { Catalogue } from '../index.ts';
import { ModuleError } from '../loader/module-error.ts';
import type { LoadedModule } from '../loader/modules.ts';
import type { Machines, ProgramSpec, ServiceSpec } from '../scenario/machines/spec.ts';
import type { Problem } from '../scenario/problem.ts';
import { embeddedEngine } from '../services/embedded/engine.ts';
import { type Image, type Instance, type ServiceEngine, ServiceError } from '../services/engine.ts';
import { buildImage, type InitScript, type Migration, readSteps, sharedImage } from '../services/init.ts';
import { kinds } from '../services/kinds.ts';
import { recorded, replaying } from '../services/replies.ts';
import { type MigrationContext, migrate, migrator, serviceRole } from './migration.ts';
import { sha256 } from './program-hash.ts';
import { loadRole } from './programs.ts';
import type { ServerFacts } from './server-facts.ts';
import { performWatched } from './watched.ts';

type Sources = Pick<LoadedModule, 'file' | 'sources' | 'hash' | 'modules'>;

export interface ServiceContext {
  readonly machines: Machines;
  /** The absolute path of the folder that relative paths start from. */
  readonly folder: string;
  readonly catalogue: Catalogue;
  /** What a failure file says about the service. */
  readonly recorded: ServerFacts | undefined;
}

/** @throws ModuleError the server is missing, or `init` has failed */
export async function loadService(
  name: string,
  entry: ServiceSpec,
  context: ServiceContext,
): Promise<{ readonly role: Role; readonly module: Sources; readonly server: ServerFacts }> {
  const primaryName = entry.replicaOf ?? name;
  const primary = context.machines[primaryName] as ServiceSpec;
  const spec = { ...primary, ...entry, settings: { ...primary.settings, ...entry.settings } };
  try {
    const steps = await loadSteps(primaryName, primary, context);
    const hash = sha256(JSON.stringify([primary, steps.map((step) => step.hash)]));
    const { server, instantiate } = await findServer({ spec, primaryName, primary, steps, hash }, context);
    const role = serviceRole(name, {
      ...kinds[spec.service],
      spec,
      instantiate: () => recorded(name, instantiate()),
    });
    const module = {
      file: context.folder,
      sources: () => [],
      hash: sha256(server.version + hash),
      modules: [],
    };
    return { role, module, server };
  } catch (error) {
    if (!(error instanceof ServiceError)) throw error;
    const { message, hint } = error;
    throw new ModuleError([{ file: `service ${name}`, code: 'unsupported', message, ...(hint && { hint }) }]);
  }
}

interface Step {
  readonly task: (engine: ServiceEngine) => InitScript | Migration;
  readonly hash: string;
}

interface Wanted {
  readonly spec: ServiceSpec;
  readonly primaryName: string;
  readonly primary: ServiceSpec;
  readonly steps: readonly Step[];
  /** SHA-256 of the settings and the `init` of the service. */
  readonly hash: string;
}

/** The engine that the scenario names; or the replies of a failure file, if that engine is not the one that gave them. */
async function findServer(
  { spec, primaryName, primary, steps, hash }: Wanted,
  { folder, recorded: then }: ServiceContext,
): Promise<{ readonly server: ServerFacts; instantiate(): Instance }> {
  const engine = await findEngine(spec, folder).catch((error) => {
    if (error instanceof ServiceError) return error;
    throw error;
  });
  const isMissing = engine instanceof ServiceError;
  if (then?.replies !== undefined && (isMissing || engine.title !== then.version)) {
    if (then.hash === hash) return { server: then, instantiate: replaying(then.replies, then.version) };
    const message = 'its "init" has changed, so the replies in the failure file do not apply';
    if (isMissing) throw new ServiceError(`${message}, and ${engine.message}`, engine.hint);
  }
  if (isMissing) throw engine;
  const tasks = steps.map(({ task }) => task(engine));
  // The files that a migration program reads are not known, so another project must not get its image.
  const project = tasks.some((task) => typeof task === 'function') ? folder : '';
  // A migration program may never return, so the main thread leaves it to a worker. A worker is already being watched.
  const build = () =>
    project !== '' && isMainThread
      ? prepareInWorker({ name: primaryName, spec: primary, folder })
      : buildImage(engine, kinds[spec.service].dialect, primary, tasks);
  const image = await sharedImage(sha256(engine.title + hash + project), build, spec.engine === 'embedded');
  return {
    server: { engine: spec.engine ?? 'installed', version: engine.title, hash },
    instantiate: () => engine.instantiate(image, spec),
  };
}

export interface MigrationJob {
  readonly name: string;
  readonly spec: ServiceSpec;
  readonly folder: string;
}

/** The image, or what a `ModuleError` or a `ServiceError` says. */
export type MigrationResult =
  | { readonly image: Image }
  | { readonly problems: readonly Problem[] }
  | { readonly message: string; readonly hint: string | undefined };

async function prepareInWorker(job: MigrationJob): Promise<Image> {
  const watched = await performWatched<MigrationResult>('migration-job', import.meta.url, job);
  if ('reason' in watched) throw new ServiceError(`"init" has failed: ${watched.reason}`);
  const { result } = watched;
  if ('image' in result) return result.image;
  throw 'problems' in result
    ? new ModuleError(result.problems)
    : new ServiceError(result.message, result.hint);
}

/** Runs the `init` of a primary in this thread. */
export async function prepareImage(
  name: string,
  spec: ServiceSpec,
  context: MigrationContext,
): Promise<Image> {
  const engine = await findEngine(spec, context.folder);
  const tasks = (await loadSteps(name, spec, context)).map(({ task }) => task(engine));
  return buildImage(engine, kinds[spec.service].dialect, spec, tasks);
}

async function findEngine(spec: ServiceSpec, folder: string): Promise<ServiceEngine> {
  if (spec.engine === 'embedded') return embeddedEngine(spec, folder);
  try {
    return kinds[spec.service].installed();
  } catch (error) {
    if (!(error instanceof ServiceError)) throw error;
    const embedded = 'give the service "engine: embedded", which runs anywhere but shows less';
    throw new ServiceError(
      error.message,
      error.hint === undefined ? embedded : `${error.hint}; or ${embedded}`,
    );
  }
}

async function loadSteps(name: string, spec: ServiceSpec, context: MigrationContext) {
  const { dialect } = kinds[spec.service];
  await dialect.load();
  const steps: Step[] = [];
  for (const step of readSteps(spec, dialect, context.folder)) {
    if ('text' in step) {
      steps.push({ task: () => step, hash: sha256(step.text) });
      continue;
    }
    const env = { ...dialect.environment(name, spec), ...step.env };
    const program: ProgramSpec = { kind: 'program', ...step, env, count: 1, disk: 'own' };
    const { role, module } = await loadRole(migrator, program, context.folder);
    const seed = String(steps.length + 1);
    const task =
      (engine: ServiceEngine): Migration =>
      (image, current) =>
        migrate({ name, engine, spec: current, program, role, seed }, image, context);
    steps.push({ task, hash: module.hash });
  }
  return steps;
}
