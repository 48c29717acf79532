/** The services among the entries of `machines`, as roles. Loading one runs its `init`. */
import { resolve } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { isMainThread } from 'node:worker_threads';
import type { Protocol, Role } from '../../protocols/protocol.ts';
import { type Catalogue, type Outcome, readScenario } from '../index.ts';
import type { Heartbeat } from '../kernel/heartbeat.ts';
import { ModuleError, near } from '../loader/module-error.ts';
import type { LoadedModule } from '../loader/modules.ts';
import type { Driver } from '../run/driver.ts';
import type { Problem } from '../scenario/problem.ts';
import { type Machines, machinesProtocol, type ProgramSpec } from '../scenario/scenario.ts';
import type { InitProgram, ServiceSpec } from '../scenario/machines/service.ts';
import { embeddedEngine } from '../services/embedded/engine.ts';
import { type Engine, type Image, type Instance, ServiceError } from '../services/engine.ts';
import { buildImage, type Migration, readSteps, type Script, sharedImage } from '../services/init.ts';
import { kinds } from '../services/kinds.ts';
import { type ServicePlan, serviceProgram } from '../services/machine.ts';
import { createLineFinder } from '../services/origin.ts';
import { recorded, replaying } from '../services/replies.ts';
import type { Output } from '../world/process-host.ts';
import { runGuarded } from './guarded.ts';
import type { ServerFacts } from '../runner/job-data.ts';
import { sha256 } from './program-hash.ts';
import { performWatched } from './watched.ts';

type Sources = Pick<LoadedModule, 'file' | 'sources' | 'hash' | 'modules'>;

export interface ServiceContext {
  readonly machines: Machines;
  /** The absolute path from which files are named. */
  readonly folder: string;
  readonly catalogue: Catalogue;
  /** What a failure file says about the service. */
  readonly recorded: ServerFacts | undefined;
  /** The absolute paths of the sources of all programs. It is not called before they are loaded. */
  files(): readonly string[];
  loadProgram(name: string, spec: ProgramSpec): Promise<{ readonly role: Role; readonly module: Sources }>;
}

/** What the steps of `init` need. */
type InitContext = Pick<ServiceContext, 'folder' | 'catalogue' | 'loadProgram'> & {
  readonly heartbeat?: Heartbeat;
};

/** The machine of a migration program. */
const migrator = 'skerry-init';
const migrationTimeMax = '10m';
const linesShown = 5;

/** @throws ModuleError the server is missing, or `init` has failed */
export async function loadService(
  name: string,
  own: ServiceSpec,
  context: ServiceContext,
): Promise<{ readonly role: Role; readonly module: Sources; readonly server: ServerFacts }> {
  const primaryName = own.replicaOf ?? name;
  const primary = context.machines[primaryName] as ServiceSpec;
  const spec = { ...primary, ...own, settings: { ...primary.settings, ...own.settings } };
  try {
    const steps = await loadSteps(primaryName, primary, context);
    const hash = sha256(JSON.stringify([primary, steps.map((step) => step.hash)]));
    const { server, instantiate } = await findServer({ spec, primaryName, primary, steps, hash }, context);
    const role = roleOf(name, {
      ...kinds[spec.service],
      spec,
      findLine: createLineFinder(context.files, spec.service),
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
  readonly task: (engine: Engine) => Script | Migration;
  readonly hash: string;
}

interface Wanted {
  readonly spec: ServiceSpec;
  readonly primaryName: string;
  readonly primary: ServiceSpec;
  readonly steps: readonly Step[];
  /** See `ServerFacts`. */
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
  // Workers are watched already.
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
  if ('obstacle' in watched) throw new ServiceError(`"init" has failed: ${watched.obstacle}`);
  const { result } = watched;
  if ('image' in result) return result.image;
  throw 'problems' in result
    ? new ModuleError(result.problems)
    : new ServiceError(result.message, result.hint);
}

/** Runs the `init` of a primary in this thread. */
export async function prepareImage(name: string, spec: ServiceSpec, context: InitContext): Promise<Image> {
  const engine = await findEngine(spec, context.folder);
  const tasks = (await loadSteps(name, spec, context)).map(({ task }) => task(engine));
  return buildImage(engine, kinds[spec.service].dialect, spec, tasks);
}

async function findEngine(spec: ServiceSpec, folder: string): Promise<Engine> {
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

const roleOf = (name: string, plan: ServicePlan): Role => ({
  prefix: name,
  isNamed: true,
  count: 1,
  program: () => serviceProgram(plan),
});

async function loadSteps(name: string, spec: ServiceSpec, context: InitContext) {
  const { dialect } = kinds[spec.service];
  const steps: Step[] = [];
  for (const step of readSteps(spec, dialect, context.folder)) {
    if ('text' in step) {
      steps.push({ task: () => step, hash: sha256(step.text) });
      continue;
    }
    const env = { ...dialect.environment(name, spec), ...step.env };
    const { role, module } = await context.loadProgram(migrator, { ...step, env, count: 1, disk: 'own' });
    const seed = String(steps.length + 1);
    const task =
      (engine: Engine): Migration =>
      (image, own) =>
        migrate({ name, engine, spec: own, step, role, seed }, image, context);
    steps.push({ task, hash: module.hash });
  }
  return steps;
}

interface MigrationRun {
  readonly name: string;
  readonly spec: ServiceSpec;
  readonly engine: Engine;
  readonly step: InitProgram;
  readonly role: Role;
  readonly seed: string;
}

/** Runs the program in a small simulation without faults. So its result is the same each time, and it can reach no real database. */
async function migrate(run: MigrationRun, image: Image, context: InitContext): Promise<Image> {
  const { name, engine, spec, step, role, seed } = run;
  const { dialect } = kinds[spec.service];
  // Of the last attempt: a run may start again.
  let instance: Instance | undefined;
  const instantiate = () => {
    instance = engine.instantiate(image, spec);
    return instance;
  };
  const service = roleOf(name, { spec, dialect, instantiate });
  const protocol: Protocol = {
    name: machinesProtocol,
    about: 'A migration.',
    options: {},
    roles: { [name]: service, [migrator]: role },
    clients: {},
  };
  const catalogue = { ...context.catalogue, protocols: new Map([[machinesProtocol, protocol]]) };
  const machines = { [name]: { service: spec.service }, [migrator]: step.run };
  const written = {
    schema: 1,
    name: 'init',
    machines,
    duration: migrationTimeMax,
    workload: { type: 'none', clients: 1 },
    checks: [],
  };
  const parsed = readScenario(written, { file: 'init', catalogue });
  if (!parsed.ok) throw new ModuleError(parsed.problems);
  let output: Output | undefined;
  let result = image;
  const driver = () =>
    untilExit(
      name,
      (own) => (output = own),
      () => (result = instance!.snapshot()),
    );
  const outcome = await runGuarded(
    parsed.scenario,
    seed,
    catalogue,
    () => ({
      driver: driver(),
      record: 'full',
    }),
    context.heartbeat,
  );
  const reason = failureOf(outcome, (output?.stderr.length ?? 0) > 0);
  if (reason === undefined) return result;
  const lines = (output?.stderr.length ? output.stderr : (output?.stdout ?? []))
    .map(stripVTControlCharacters)
    .filter((line) => /\w/.test(line))
    .slice(0, linesShown);
  const printed = lines.length === 0 ? '' : `. It printed: ${lines.map((line) => line.trim()).join(' | ')}`;
  const message = `"init" has failed: ${reason}${printed}`;
  throw new ModuleError([{ file: near(resolve(context.folder, step.run)), code: 'invalid-file', message }]);
}

/** Waits for the migration to exit, shuts the service down, and ends the run. */
function untilExit(service: string, onOutput: (output: Output) => unknown, onStopped: () => unknown): Driver {
  let hasExited = false;
  return {
    start(host, { world, end }) {
      const machine = world.machine(migrator);
      onOutput(machine.output);
      const check = () => {
        hasExited = machine.boots > 0 && !machine.up;
        if (hasExited)
          void world
            .machine(service)
            .stop()
            .then(onStopped)
            .then(() => end());
        else host.clock.after(100, check);
      };
      check();
    },
    clientBooted() {},
    unfinished: () =>
      hasExited
        ? undefined
        : `it did not exit within ${migrationTimeMax} of virtual time; it must close its connections`,
  };
}

/** @param hasExplained whether the program has printed an error. Its status then says the rest */
function failureOf(
  { verdict, violations, reasons, unsupported, nondeterminismSource, record }: Outcome,
  hasExplained: boolean,
): string | undefined {
  if (unsupported !== undefined)
    return `it needs ${unsupported.capability}, which is not simulated; ${unsupported.instead}`;
  if (nondeterminismSource !== undefined)
    return `it used ${nondeterminismSource.what}, which the simulator does not control`;
  const exit = record?.trace.find((event) => event.type === 'halt');
  const status = exit?.type === 'halt' && exit.code !== 0 ? `it exited with status ${exit.code}` : undefined;
  const [reason] = reasons;
  if (verdict === 'passed' || (hasExplained && status !== undefined)) return status;
  return (
    violations[0]?.message ??
    (reason && 'text' in reason ? reason.text : 'it has exceeded the limits of a run')
  );
}
