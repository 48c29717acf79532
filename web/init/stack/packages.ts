/** Finds the services and workers among the packages of a workspace. */
import { basename } from 'node:path';
import { parseDocument } from 'yaml';
import { propertiesOf } from '../../../sim/check/plain.ts';
import { guesses } from '../../../sim/http/guesses.ts';
import type { Code } from '../../../sim/init/reading/code.ts';
import { findDatabases } from '../../../sim/init/reading/databases.ts';
import { codeOf } from '../../../sim/init/reading/project.ts';
import { type EnvironmentVariables, readManifest, startProgram } from '../../../sim/init/reading/scripts.ts';
import { applicationFolders, nearbyFolders } from '../../../sim/init/reading/workspaces.ts';
import { fromFolder, type StackPart, within } from '../../../sim/init/stack/member.ts';
import { hasFrontEnd, portExpressions, servesHttp } from '../../../sim/init/stack/signs.ts';
import { defaultsIn, surroundingVariables, variablesInFolder } from '../../../sim/init/stack/variables.ts';
import { UsageError } from '../../../sim/platform/usage-error.ts';
import { foldersBelow, isFile, textIn } from '../../../sim/programs/commands/files.ts';

/** The workspace's services and workers, plus the applications that are omitted, such as front ends. Skips libraries and tools. */
export function packageParts(): StackPart[] {
  const manifests = new Map(packageFolders().map((folder) => [folder, within(folder, readManifest)]));
  const imported = [...manifests.values()].flatMap(({ dependencies }) => Object.keys(dependencies ?? {}));
  return [...manifests].flatMap(([folder, { name = '', scripts }]) =>
    imported.includes(name) && !scripts?.start && !scripts?.dev
      ? []
      : (partIn(folder, imported.includes(name)) ?? []),
  );
}

/** The packages that the workspace lists, or without a list those in the usual places. */
function packageFolders(): string[] {
  const { workspaces } = readManifest();
  const listed =
    parseDocument(textIn('pnpm-workspace.yaml')).toJS()?.packages ??
    propertiesOf(workspaces).packages ??
    workspaces;
  const globs = Array.isArray(listed) ? listed.map(String) : [];
  const isListed = (folder: string) =>
    globs.findLast((glob) => patternOf(glob).test(folder))?.startsWith('!') === false;
  return (globs.length > 0 ? foldersBelow('.', 3).slice(1).filter(isListed) : nearbyFolders()).filter(
    (folder) => isFile(`${folder}/package.json`) && !guesses.notProgram.test(folder),
  );
}

function patternOf(glob: string): RegExp {
  const wildcards: Readonly<Record<string, string>> = { '*': '[^/]*', '**': '.*' };
  const path = glob.replace(/^!?(\.\/)?|\/$/g, '');
  return new RegExp(`^${path.replace(/\*\*|\W/g, (sign) => wildcards[sign] ?? RegExp.escape(sign))}$`);
}

/** @param isImported whether other packages depend on it */
function partIn(folder: string, isImported: boolean): StackPart | undefined {
  const name = basename(folder);
  const at = (port: number | undefined) => ({
    name,
    hosts: [name],
    ports: new Map(port ? [[port, port]] : []),
  });
  const omitted = (reason: string, more?: { isNeeded: true }): StackPart | undefined =>
    isImported
      ? undefined
      : { role: 'omitted', reason, ...more, ...at(Number(variablesInFolder(folder).PORT)) };
  const start = within(folder, startProgram) ?? new UsageError('no script starts it');
  if ((start instanceof UsageError || start.entry === undefined) && hasFrontEnd(folder))
    return omitted('it is a front end');
  if (start instanceof UsageError)
    return applicationFolders().includes(folder) ? omitted(start.message, { isNeeded: true }) : undefined;
  const code = within(folder, () => codeOf(start));
  const env = { ...surroundingVariables(folder, code), ...start.env };
  const isWorker = () =>
    !isImported &&
    !guesses.taskContainer.test(name) &&
    within(folder, () => findDatabases(code, [], env)).length > 0;
  if ((isImported && start.entry === undefined) || !(servesHttp(code) || isWorker())) return undefined;
  return {
    ...{ role: 'application', folder, code, dependencies: [] },
    ...at(servesHttp(code) ? portOf(code, env) : undefined),
    program: { ...start, run: fromFolder(folder, start.run), env },
  };
}

function portOf(code: Code, env: EnvironmentVariables): number | undefined {
  const known = { ...defaultsIn(code), ...env };
  return [...portExpressions(code), 'PORT'].map((word) => Number(known[word] ?? word)).find(Boolean);
}
