/** What plug-ins may import of this computer, the sandbox, and simulated programs and databases. */

export {
  fieldName,
  fieldNames,
  fieldValues,
  Guess,
  guesses,
  someList,
  suggestedBy,
  wordsOf,
} from '../sim/http/guesses.ts';
export { titleOf } from '../sim/http/requests/routes.ts';
export { RouteFinder } from '../sim/http/routes/finder.ts';
export { flattened, type Schema } from '../sim/http/routes/json-schema.ts';
export { parametersIn, shapeOf } from '../sim/http/routes/paths.ts';
export { type ApplicationRoute, isWrite, type RouteLink } from '../sim/http/routes/route.ts';
export { defined } from '../sim/http/routes/schemas.ts';
export { mailConnectionEvent } from '../sim/http/servers/mock.ts';
export { placesOf, providersIn } from '../sim/http/servers/openid.ts';
export { findRoute, parseBody } from '../sim/http/servers/routes.ts';
export { SmtpSession } from '../sim/http/servers/smtp.ts';
export { shippedPath, version } from '../sim/platform/installation.ts';
export { isInPackage, joinPath, relativePath, withSlashes } from '../sim/platform/paths.ts';
export { sha256 } from '../sim/platform/program-hash.ts';
export { shellWord } from '../sim/platform/shell.ts';
export { createTemporaryFolder } from '../sim/platform/temporary-folder.ts';
export { badScenarios, UsageError, unwritable } from '../sim/platform/usage-error.ts';
export { foldersBelow, isFile, textIn, workspaceAround } from '../sim/programs/commands/files.ts';
export { containerCommands } from '../sim/programs/databases/container.ts';
export { commandsToInstall } from '../sim/programs/databases/embedded/engine.ts';
export {
  DatabaseError,
  directAddress,
  type Instance,
  type Server,
} from '../sim/programs/databases/engine.ts';
export { kinds } from '../sim/programs/databases/kinds.ts';
export { protocolVersion } from '../sim/programs/databases/postgres/wire.ts';
export { DatabaseSession } from '../sim/programs/databases/session.ts';
export { connectedDatabases, partForDatabase } from '../sim/programs/databases/sql-migrations.ts';
export { mailPorts } from '../sim/programs/process/missing.ts';
export { preloadsOf, typeScriptHooks } from '../sim/programs/process/node-arguments.ts';
export { mockCredentials } from '../sim/programs/process/web/mock-certificate.ts';
export { masked, maskedExcept, noteProject } from '../sim/programs/secrets/secrets.ts';
export { LoopError, whereItLoops } from '../sim/sandbox/guards/endless-loop.ts';
export { unguarded } from '../sim/sandbox/guards/guards.ts';
export { runGuarded, withGuards } from '../sim/sandbox/harness/guarded.ts';
export { WatchedWorker } from '../sim/sandbox/harness/watched.ts';
export { ModuleError, near } from '../sim/sandbox/modules/module-error.ts';
export type { Untyped } from '../sim/sandbox/modules/node-internals.ts';
export { writeWhole, writeWithFolder } from '../sim/sandbox/modules/whole-file.ts';
export type { JobContext } from '../sim/sandbox/threads/job.ts';
