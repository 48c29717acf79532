/** What plug-ins may import of the command line, `skerry init` and test runners. */

export { near, quoted } from '../sim/cli/arguments.ts';
export { type Command, type CommandContext, ParsedArgs } from '../sim/cli/command.ts';
export { type ExitCode, exitCodes } from '../sim/cli/exit.ts';
export { activityOn } from '../sim/cli/init/activity.ts';
export { jsonOption } from '../sim/cli/options.ts';
export type { CommandPlugin, InitRequest } from '../sim/cli/plugins.ts';
export { scenarioFiles } from '../sim/cli/targets.ts';
export type { Terminal } from '../sim/cli/terminal/terminal.ts';
export { Code } from '../sim/init/reading/code.ts';
export {
  findDatabases,
  preparations,
  scriptsAt,
  serviceOfImage,
  shellScriptsOf,
} from '../sim/init/reading/databases.ts';
export {
  confidential,
  type Database,
  databasesFor,
  environmentOf,
  missedAmong,
  override,
  plausibleValue,
  pointedAt,
  serviceAt,
  settingFor,
  settingOf,
  usualDatabases,
  usualPorts,
} from '../sim/init/reading/environment.ts';
export { omittedLines } from '../sim/init/reading/omitted.ts';
export {
  type ApplicationProject,
  codeOf,
  type DraftProgram,
  programName,
  programsOf,
  projectToWatch,
  readProject,
  variableNames,
} from '../sim/init/reading/project.ts';
export {
  asRelative,
  type EnvironmentVariables,
  isFile,
  migrationCommands,
  NeedsWatching,
  type NodeCommand,
  programOf,
  readManifest,
  runnable,
  schemaLine,
  startProgram,
  workerScript,
} from '../sim/init/reading/scripts.ts';
export { storeRefusal, unsupportedStoreOf } from '../sim/init/reading/unsupported-stores.ts';
export { applicationFolders, nearbyFolders } from '../sim/init/reading/workspaces.ts';
export { type ComposeService, readComposeServices } from '../sim/init/stack/compose-services.ts';
export { containerPart } from '../sim/init/stack/containers.ts';
export { shellLine } from '../sim/init/stack/dockerfile.ts';
export {
  type Addressee,
  fromFolder,
  mentions,
  type Outsider,
  packageOf,
  type StackMember,
  type StackPart,
  variablesWhere,
  within,
} from '../sim/init/stack/member.ts';
export { hasFrontEnd, isProxy, portExpressions, servesHttp, writeCount } from '../sim/init/stack/signs.ts';
export { defaultsIn, surroundingVariables, variablesInFolder } from '../sim/init/stack/variables.ts';
export { errorLike, SimulationError } from '../sim/testing/check.ts';
export { calledByTest, warnOnce } from '../sim/testing/exits.ts';
export { ScenarioError } from '../sim/testing/input.ts';
export type { TestLocation } from '../sim/testing/location.ts';
export { checkOptionNames } from '../sim/testing/option-names.ts';
export { runTest, type TestOptions } from '../sim/testing/run-test.ts';
export { loadForTest } from '../sim/testing/test-inputs.ts';
