/** Runs a migration program in a small simulation without faults. So its result is the same each time, and it can reach no real database. */

import { resolve } from 'node:path';
import type { Host } from '../../../../protocols/host.ts';
import type { Role } from '../../../../protocols/protocol.ts';
import { evidenceLines } from '../../../../reports/terminal/unhealthy.ts';
import { type Catalogue, type Outcome, readScenario } from '../../../engine/index.ts';
import type { Heartbeat } from '../../../engine/kernel/heartbeat.ts';
import type { Driver } from '../../../engine/run/driver.ts';
import { healthOf } from '../../../engine/run/judging/unhealthy.ts';
import { testHostId } from '../../../engine/scenario/hosts.ts';
import { isCommand } from '../../../engine/scenario/machines/command.ts';
import {
  entriesOf,
  type Machines,
  type ProgramSpec,
  withoutMachineFaults,
} from '../../../engine/scenario/machines/spec.ts';
import type { Machine } from '../../../engine/world/machines/machine.ts';
import { mockProgram } from '../../../http/servers/mock.ts';
import type { MockSpec } from '../../../http/servers/notation.ts';
import type { Image, Instance } from '../../../programs/databases/engine.ts';
import type { ImageBuilder } from '../../../programs/databases/init.ts';
import { type DatabasePlan, databaseProgram } from '../../../programs/databases/machine.ts';
import { LoopError } from '../../../sandbox/guards/endless-loop.ts';
import { runGuarded } from '../../../sandbox/harness/guarded.ts';
import { reasonOf } from '../../../sandbox/harness/watched.ts';
import { ModuleError, near } from '../../../sandbox/modules/module-error.ts';
import { infrastructureRole } from '../programs.ts';

/** The machine of a migration program. */
export const migrator = 'skerry-init';
const migrationTimeMax = '10m';
/**
 * Tools such as TypeORM import many files at once, and a cycle among them may work in only some orders. The migration is not what is
 * being tested, so it gets further attempts with other seeds.
 */
const importCycle = { error: /before initialization|Class extends value undefined/, attemptsMax: 5 };

export const databaseRole = (name: string, plan: DatabasePlan): Role => ({
  prefix: name,
  isNamed: true,
  count: 1,
  program: () => databaseProgram(plan),
});

export interface Migration {
  readonly program: ProgramSpec;
  readonly role: Role;
}

export interface MigrationContext {
  readonly machines: Machines;
  /** The absolute path of the folder that relative paths start from. */
  readonly folder: string;
  readonly catalogue: Catalogue;
  /** See `Scenario.date`. */
  readonly date?: string | undefined;
  readonly heartbeat?: Heartbeat;
}

/**
 * Runs a program next to the databases and mocks, and leaves each database with its new data.
 * @throws ModuleError the program has failed
 */
export async function migrate(
  { program, role }: Migration,
  seed: string,
  databases: ReadonlyMap<string, ImageBuilder>,
  context: MigrationContext,
  attempt = 1,
): Promise<void> {
  // A run may start again, so these variables belong to its last attempt.
  const instances = new Map<string, Instance>();
  const images = new Map<string, Image>();
  let machine: Machine | undefined;
  const roles = new Map([[migrator, () => role]]);
  const machines: Record<string, object> = {};
  for (const [name, { engine, dialect, spec, image }] of databases) {
    const instantiate = () => instances.set(name, engine.instantiate(image, spec)).get(name)!;
    roles.set(name, () => databaseRole(name, { spec, dialect, instantiate }));
    machines[name] = { service: spec.service };
  }
  const mocks = entriesOf(withoutMachineFaults(context.machines), 'mock');
  for (const [name, spec] of mocks)
    roles.set(name, () => infrastructureRole(name, () => mockProgram(spec as MockSpec)));
  const catalogue = { ...context.catalogue, roles, clients: {} };
  const written = {
    schema: 1,
    name: 'init',
    machines: { ...machines, [migrator]: program.run },
    ...(context.date !== undefined && { date: context.date }),
    duration: migrationTimeMax,
    workload: { type: 'none', clients: 1 },
    checks: [],
  };
  const parsed = readScenario(written, { file: 'init', catalogue });
  if (!parsed.ok) throw new ModuleError(parsed.problems);
  const driver = untilExit(
    [...databases.keys()],
    (started) => (machine = started),
    (name) => images.set(name, instances.get(name)!.snapshot()),
  );
  const failure = (text: string, notes: readonly string[] = []) =>
    new ModuleError([
      {
        file: isCommand(program.run) ? program.run : near(resolve(context.folder, program.run)),
        code: 'invalid-file',
        message: `"init" has failed: ${text}`,
        notes,
      },
    ]);
  const outcome = await runGuarded(
    { ...parsed.scenario, machines: { ...parsed.scenario.machines, ...Object.fromEntries(mocks) } },
    seed,
    catalogue,
    { driver },
    context.heartbeat,
  ).catch((error) => {
    throw error instanceof LoopError ? failure(reasonOf({ cause: 'hang', error })) : error;
  });
  const reason = failureOf(outcome, machine?.output.exitStatus) ?? swallowedIn(outcome, machine);
  if (reason !== undefined) {
    // If the cause is a limit of skerry, the output and the variables would only hide it.
    if (outcome.unsupported) throw failure(reason);
    const evidence =
      machine && evidenceLines(healthOf(machine, outcome.violations), 'the "env" of this step');
    if (attempt === importCycle.attemptsMax || !importCycle.error.test(String(evidence)))
      throw failure(reason, evidence);
    return migrate({ program, role }, `${seed}00`, databases, context, attempt + 1);
  }
  for (const [name, image] of images) databases.get(name)!.image = image;
}

/** Waits for the migration to exit, shuts the databases down, and ends the run. */
const untilExit = (
  databases: readonly string[],
  onStarted: (machine: Machine) => unknown,
  onStopped: (service: string) => unknown,
): Driver => ({
  controlsRun: true,
  isScripted: true,
  hasMachine: true,
  start({ world, end }) {
    const machine = world.machine(migrator);
    onStarted(machine);
    const stop = (name: string) =>
      world
        .machine(name)
        .stop()
        .then(() => onStopped(name));
    const stopDatabases = () => Promise.all(databases.map(stop)).then(() => end());
    const unfinished = `it did not exit within ${migrationTimeMax} of virtual time; it must close its connections`;
    let hasExited = false;
    return {
      boot(host: Host<never>) {
        if (host.id !== testHostId) return;
        const look = () => {
          hasExited = machine.boots > 0 && !machine.up;
          if (hasExited) void stopDatabases();
          else host.clock.after(100, look);
        };
        look();
      },
      report: () => (hasExited ? {} : { unfinished }),
    };
  },
});

/** Many seed scripts log an error and exit with 0. If a command was missing only because of the simulation, the data is incomplete. */
function swallowedIn({ missingFeatures = [] }: Outcome, machine: Machine | undefined): string | undefined {
  const logged = machine?.output.stderr.join('\n') ?? '';
  const command = missingFeatures.find(
    ({ kind, name }) =>
      kind === 'command' &&
      [`Command failed: ${name}`, `${name} ENOENT`].some((sign) => logged.includes(sign)),
  );
  return command && `it could not run ${command.name}, which is not simulated`;
}

function failureOf(
  { verdict, violations, reasons, unsupported, nondeterminismSource }: Outcome,
  exitStatus = 0,
): string | undefined {
  if (unsupported !== undefined)
    return `it needs ${unsupported.capability}, which is not simulated; ${unsupported.instead}`;
  if (nondeterminismSource !== undefined)
    return `it used ${nondeterminismSource.what}, which the simulator does not control`;
  const status = exitStatus === 0 ? undefined : `it exited with status ${exitStatus}`;
  const [reason] = reasons;
  if (verdict === 'passed') return status;
  if (violations[0]?.check === 'no-uncaught-error') return status ?? 'it has crashed';
  return (
    violations[0]?.message ?? (reason && 'text' in reason ? reason.text : 'it exceeded the limits of a run')
  );
}
