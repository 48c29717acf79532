/** Runs a migration program in a small simulation without faults. So its result is the same each time, and it can reach no real database. */

import { resolve } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import type { Host } from '../../protocols/host.ts';
import type { Role } from '../../protocols/protocol.ts';
import { LoopError } from '../guards/endless-loop.ts';
import { type Catalogue, type Outcome, readScenario } from '../index.ts';
import type { Heartbeat } from '../kernel/heartbeat.ts';
import { ModuleError, near } from '../loader/module-error.ts';
import type { Driver } from '../run/driver.ts';
import { testHostId } from '../scenario/hosts.ts';
import type { ProgramSpec, ServiceSpec } from '../scenario/machines/spec.ts';
import type { Image, Instance, ServiceEngine } from '../services/engine.ts';
import { kinds } from '../services/kinds.ts';
import { type ServicePlan, serviceProgram } from '../services/machine.ts';
import type { ProgramOutput } from '../world/process-host.ts';
import { runGuarded } from './guarded.ts';
import { reasonOf } from './watched.ts';

/** The machine of a migration program. */
export const migrator = 'skerry-init';
const migrationTimeMax = '10m';
const linesShown = 5;

export const serviceRole = (name: string, plan: ServicePlan): Role => ({
  prefix: name,
  isNamed: true,
  count: 1,
  program: () => serviceProgram(plan),
});

interface MigrationRun {
  /** The name of the service. */
  readonly name: string;
  readonly spec: ServiceSpec;
  readonly engine: ServiceEngine;
  readonly program: ProgramSpec;
  readonly role: Role;
  readonly seed: string;
}

export interface MigrationContext {
  /** The absolute path of the folder that relative paths start from. */
  readonly folder: string;
  readonly catalogue: Catalogue;
  readonly heartbeat?: Heartbeat;
}

/**
 * Returns the data of the service after the migration.
 * @throws ModuleError the program has failed
 */
export async function migrate(run: MigrationRun, image: Image, context: MigrationContext): Promise<Image> {
  const { name, engine, spec, program, role, seed } = run;
  const { dialect } = kinds[spec.service];
  // A run may start again, so these variables belong to its last attempt.
  let instance: Instance | undefined;
  let output: ProgramOutput | undefined;
  let result = image;
  const instantiate = () => {
    instance = engine.instantiate(image, spec);
    return instance;
  };
  const roles = new Map([
    [name, () => serviceRole(name, { spec, dialect, instantiate })],
    [migrator, () => role],
  ]);
  const catalogue = { ...context.catalogue, roles, clients: {} };
  const written = {
    schema: 1,
    name: 'init',
    machines: { [name]: { service: spec.service }, [migrator]: program.run },
    duration: migrationTimeMax,
    workload: { type: 'none', clients: 1 },
    checks: [],
  };
  const parsed = readScenario(written, { file: 'init', catalogue });
  if (!parsed.ok) throw new ModuleError(parsed.problems);
  const driver = untilExit(
    name,
    (printed) => (output = printed),
    () => (result = instance!.snapshot()),
  );
  const failure = (text: string) =>
    new ModuleError([
      {
        file: near(resolve(context.folder, program.run)),
        code: 'invalid-file',
        message: `"init" has failed: ${text}`,
      },
    ]);
  const outcome = await runGuarded(
    parsed.scenario,
    seed,
    catalogue,
    { driver, record: 'full' },
    context.heartbeat,
  ).catch((error) => {
    throw error instanceof LoopError ? failure(reasonOf({ cause: 'hang', error })) : error;
  });
  const reason = failureOf(outcome, (output?.stderr.length ?? 0) > 0);
  if (reason === undefined) return result;
  const lines = (output?.stderr.length ? output.stderr : (output?.stdout ?? []))
    .map(stripVTControlCharacters)
    .filter((line) => /\w/.test(line))
    .slice(0, linesShown);
  const printed = lines.length === 0 ? '' : `. It printed: ${lines.map((line) => line.trim()).join(' | ')}`;
  throw failure(reason + printed);
}

/** Waits for the migration to exit, shuts the service down, and ends the run. */
const untilExit = (
  service: string,
  onOutput: (output: ProgramOutput) => unknown,
  onStopped: () => unknown,
): Driver => ({
  controlsRun: true,
  isScripted: true,
  hasMachine: true,
  start({ world, end }) {
    const machine = world.machine(migrator);
    const stopService = () =>
      world
        .machine(service)
        .stop()
        .then(onStopped)
        .then(() => end());
    const unfinished = `it did not exit within ${migrationTimeMax} of virtual time; it must close its connections`;
    let hasExited = false;
    return {
      boot(host: Host<never>) {
        if (host.id !== testHostId) return;
        onOutput(machine.output);
        const look = () => {
          hasExited = machine.boots > 0 && !machine.up;
          if (hasExited) void stopService();
          else host.clock.after(100, look);
        };
        look();
      },
      report: () => (hasExited ? {} : { unfinished }),
    };
  },
});

/**
 * @param hasExplained whether the program has printed an error, in which case its exit status is all that needs to be
 * added
 */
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
