/** Finds the program of a project in which nothing starts several nodes, and tells whether it seems to be a node nevertheless. */
import { UsageError } from '../../platform/usage-error.ts';
import { codeOf } from '../reading/project.ts';
import { type NodeCommand, readManifest, startProgram } from '../reading/scripts.ts';
import { isNodePackage, languageOf, languageOfProject, sourceFiles } from './languages.ts';
import { cannotBeApplication, runsOnLinux } from './linux-program.ts';
import { startsIn, usesDatabase } from './nodes.ts';
import { ProjectPrograms } from './programs.ts';
import { ownSource } from './project-files.ts';
import { codeIn, describesCluster, readmeText } from './readme.ts';
import { words } from './words.ts';

export interface LoneProgram {
  /** Undefined if none was found. */
  readonly program: NodeCommand | undefined;
  /** Its code, or else that of the project. */
  readonly source: string;
  /** If so, the project must not be tested as an application on one machine. */
  readonly seemsToBeNode: boolean;
}

/** @param named the script or command that the user has named */
export function loneProgram(named: string | undefined): LoneProgram {
  const program = programOfProject(named);
  const source = sourceOf(program);
  const isDescribed = describesCluster();
  const isForeign =
    program === undefined
      ? (languageOfProject() ?? 'javascript') !== 'javascript'
      : cannotBeApplication(program);
  // Any folder may have a script in Python, so that alone does not make it a cluster.
  const mayBeTool = named === undefined && !isDescribed && (program?.entry?.endsWith('.py') ?? true);
  const namesPeers = words.peers.test(source) || (isDescribed && words.otherNodes.test(source));
  const mayBeNode = named === undefined && !(program !== undefined && usesDatabase(program));
  return { program, source, seemsToBeNode: (isForeign && !mayBeTool) || (mayBeNode && namesPeers) };
}

function programOfProject(named: string | undefined): NodeCommand | undefined {
  const started = named === undefined ? startProgram() : undefined;
  if (started !== undefined && !(started instanceof UsageError)) return started;
  const programs = new ProjectPrograms(named);
  const startedBy = (commands: readonly string[]) => startsIn(commands.join('\n'), '.', programs);
  // In a project without JavaScript, whatever was named cannot be an application, and must not be run as one.
  if (named !== undefined) return startedBy([named, ...(isNodePackage('.') ? [] : programs.servers)])[0];
  const scripts = Object.keys(readManifest().scripts ?? {}).map((name) => `npm run ${name}`);
  // The README may show how to start one node, with its arguments.
  return startedBy(codeIn(readmeText())).find(runsOnLinux) ?? startedBy([...scripts, ...programs.servers])[0];
}

function sourceOf(program: NodeCommand | undefined): string {
  const language = languageOf([program?.entry ?? '']) ?? languageOfProject();
  if (language !== 'javascript') return language === undefined ? '' : ownSource(sourceFiles[language]);
  return program?.entry === undefined || runsOnLinux(program) ? '' : codeOf(program).source;
}
