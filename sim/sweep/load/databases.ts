import type { Role } from '../../../protocols/protocol.ts';
import type { Catalogue } from '../../engine/index.ts';
import type { DatabaseSpec, Machines } from '../../engine/scenario/machines/spec.ts';
import { sha256 } from '../../platform/program-hash.ts';
import { DatabaseError, type Instance } from '../../programs/databases/engine.ts';
import { kinds } from '../../programs/databases/kinds.ts';
import { recorded, replaying } from '../../programs/databases/replies.ts';
import type { ServerFacts } from '../../programs/databases/server-facts.ts';
import { ModuleError } from '../../sandbox/modules/module-error.ts';
import type { LoadedModule } from '../../sandbox/modules/modules.ts';
import { databaseRole } from './migrations/migration.ts';
import { findEngine, imageOf, loadSteps } from './migrations/preparation.ts';

type Sources = Pick<LoadedModule, 'file' | 'sources' | 'hash' | 'modules'>;

export interface DatabaseContext {
  readonly machines: Machines;
  /** The absolute path of the folder that relative paths start from. */
  readonly folder: string;
  readonly catalogue: Catalogue;
  readonly date: string | undefined;
  /** What a failure file says about the database. */
  readonly recorded: ServerFacts | undefined;
}

/** @throws ModuleError the server is missing, or `init` has failed */
export async function loadDatabase(
  name: string,
  entry: DatabaseSpec,
  context: DatabaseContext,
): Promise<{ readonly role: Role; readonly module: Sources; readonly server: ServerFacts }> {
  const primaryName = entry.replicaOf ?? name;
  const primary = context.machines[primaryName] as DatabaseSpec;
  const spec = { ...primary, ...entry, settings: { ...primary.settings, ...entry.settings } };
  try {
    const steps = await loadSteps(primaryName, primary, context);
    const hash = sha256(JSON.stringify([primary, steps.map((step) => step.hash)]));
    const { server, instantiate } = await findServer({ spec, primaryName, hash }, context);
    const role = databaseRole(name, {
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
    if (!(error instanceof DatabaseError)) throw error;
    const { message, hint } = error;
    throw new ModuleError([{ file: `service ${name}`, code: 'unsupported', message, ...(hint && { hint }) }]);
  }
}

interface Wanted {
  readonly spec: DatabaseSpec;
  readonly primaryName: string;
  /** SHA-256 of the settings and the `init` of the database. */
  readonly hash: string;
}

/** The engine that the scenario names; or the replies of a failure file, if that engine is not the one that gave them. */
async function findServer(
  { spec, primaryName, hash }: Wanted,
  context: DatabaseContext,
): Promise<{ readonly server: ServerFacts; instantiate(): Instance }> {
  const { folder, recorded: then } = context;
  const engine = await findEngine(spec, folder).catch((error) => {
    if (error instanceof DatabaseError) return error;
    throw error;
  });
  const isMissing = engine instanceof DatabaseError;
  if (then?.replies !== undefined && (isMissing || engine.title !== then.version)) {
    if (then.hash === hash) return { server: then, instantiate: replaying(then.replies, then.version) };
    const message = 'its "init" has changed, so the replies in the failure file do not apply';
    if (isMissing) throw new DatabaseError(`${message}, and ${engine.message}`, engine.hint);
  }
  if (isMissing) throw engine;
  const image = await imageOf(primaryName, context);
  return {
    server: { engine: spec.engine ?? 'installed', version: engine.title, hash },
    instantiate: () => engine.instantiate(image, spec),
  };
}
