/** Finds the Node program that a container runs among the files of the project. */
import { posix } from 'node:path';
import { isCommand } from '../../engine/scenario/machines/command.ts';
import { guesses, wordsOf } from '../../http/guesses.ts';
import { joinPath, relativePath } from '../../platform/paths.ts';
import { UsageError } from '../../platform/usage-error.ts';
import { isFile, isFolder, sourceOf, textIn } from '../../programs/commands/files.ts';
import { filledIn } from '../reading/interpolation.ts';
import { codeOf } from '../reading/project.ts';
import { asRelative, type NodeCommand, programOf, startProgram } from '../reading/scripts.ts';
import type { ComposeService } from './compose-services.ts';
import { shellLine } from './dockerfile.ts';
import { fromFolder, mentions, packageOf, type StackPart, variablesWhere, within } from './member.ts';
import { hasFrontEnd, nodeCommand, nodeImage, servesHttp } from './signs.ts';
import { surroundingVariables, withheldIn } from './variables.ts';

export function containerPart(container: ComposeService): StackPart {
  const { name, hosts, ports, dependencies, base } = container;
  const omitted = (reason: string) => ({ role: 'omitted', name, hosts, ports, reason }) as const;
  const folders = foldersOf(container);
  if (container.hasProfile) return omitted('Compose only starts it with a profile');
  if (guesses.notProgram.test(wordsOf(name))) return omitted('it is for tests');
  if (folders.length === 0)
    return omitted(base ? `it runs the image ${base}` : 'its code is not in this project');
  const isNode =
    nodeCommand.test(`${container.entrypoint} ${container.command}`) ||
    (base === '' ? container.command === '' && isFile(`${folders[0]}/package.json`) : nodeImage.test(base));
  const start = isNode ? startOf(container, folders) : new UsageError('it is not a Node program');
  const isNamedAsTask = container.isAwaited || guesses.taskContainer.test(name);
  if (
    (start instanceof UsageError || start.program.entry === undefined) &&
    !isNamedAsTask &&
    hasFrontEnd(folders[0]!)
  )
    return omitted('it is a front end');
  if (start instanceof UsageError) return { ...omitted(start.message), isNeeded: true };
  const folder = packageOf(start.program, start.folder);
  const code = within(folder, () => codeOf(start.program));
  const isTask = container.isAwaited || (isNamedAsTask && !(start.program.entry && servesHttp(code)));
  if (!isTask && start.program.entry === undefined && folder === '.') return omitted('it only runs a tool');
  const env = {
    ...surroundingVariables(folder, code),
    ...variablesWhere(container.env, (variable) => variable !== 'PATH'),
    ...start.program.env,
  };
  const privateFiles = container.envFiles.filter((file) =>
    withheldIn(file).some((variable) => !(variable in env) && mentions(code, variable)),
  );
  const run = withEnvFiles(fromFolder(start.folder, start.program.run), privateFiles, folder);
  return {
    ...{ name, hosts, ports, dependencies, folder, code },
    role: isTask ? 'task' : 'application',
    program: { ...start.program, run, env },
  };
}

/** The project folders that may correspond to the container's working directory, the likeliest first. */
function foldersOf({ workdir, originsOf, buildFolders, base }: ComposeService): string[] {
  const packages = originsOf(posix.join(workdir, 'package.json')).filter(isFile).map(posix.dirname);
  const isOfProject = buildFolders.length > 0 || nodeImage.test(base);
  const all = isOfProject ? [...packages, ...originsOf(workdir), ...buildFolders] : [];
  const folders = all.filter(isFolder).map((folder) => relativePath('.', folder) || '.');
  return folders.length === 0 && nodeImage.test(base) ? ['.'] : [...new Set(folders)];
}

function startOf(
  container: ComposeService,
  folders: readonly string[],
): { readonly folder: string; readonly program: NodeCommand } | UsageError {
  const { entrypoint, command, env } = container;
  const whole = filledIn(`${entrypoint} ${command}`.trim(), env);
  // Also try the last Node command on its own. The commands before it often just wait for a database, and would need a real shell.
  const last = nodeCommand.exec(whole.split(/&&|;|\n/).findLast((part) => nodeCommand.test(part)) ?? '');
  const lines = [whole, last?.[0].replace(/^([^"']*)["']$/, '$1')].flatMap((line) => line || []);
  let refusal: UsageError | undefined;
  for (const line of lines)
    for (const folder of folders) {
      const local = line.replace(/(?<![^\s"'])[\w./@-]*[./][\w./@-]+/g, (word) =>
        localPath(word, container, folder),
      );
      const program = within(folder, () => programOf(local));
      if (!(program instanceof UsageError)) return { folder, program };
      refusal ??= program;
    }
  // The start script at the root belongs to one service at most, so it cannot stand in for a command.
  for (const folder of folders.filter((other) => other !== '.' || whole === '')) {
    const program = within(folder, startProgram);
    if (program !== undefined && !(program instanceof UsageError)) return { folder, program };
  }
  // A script may prepare the container with tools that skerry lacks, before it starts the program with its own arguments.
  const [script = '', ...args] = whole.split(' ');
  const text = script.endsWith('.sh')
    ? textIn(joinPath(folders[0]!, localPath(script, container, folders[0]!)))
    : '';
  const [final] = nodeCommand.exec(text.split('\n').findLast((line) => nodeCommand.test(line)) ?? '') ?? [];
  if (final !== undefined && !final.includes('.sh'))
    return startOf(
      { ...container, entrypoint: '', command: final.replace(/"?\$@"?/, args.join(' ')) },
      folders,
    );
  return refusal ?? new UsageError('no command starts it');
}

/** The path from `folder` to what a word names in the container. Any other word stays as it is. */
function localPath(word: string, { workdir, originsOf }: ComposeService, folder: string): string {
  const found = originsOf(posix.resolve(workdir, word))
    // NestJS and Nx build apps/api/src/main.ts into dist/apps/api/main.js.
    .flatMap((path) => [path, path.replace(/\bdist\/([^/]+\/[^/]+)\//, '$1/dist/')])
    .find(
      (path) =>
        isFile(path) ||
        isFile(`${path}.js`) ||
        sourceOf(path, '.') ||
        (word.startsWith('/') && isFolder(path)),
    );
  return found === undefined ? word : asRelative(relativePath(folder, found));
}

/**
 * Wraps a command in `dotenv` so that it loads its env files itself, which keeps secrets out of the scenario. The files are reversed
 * because dotenv gives the first one priority.
 */
function withEnvFiles(run: string, files: readonly string[], folder: string): string {
  if (files.length === 0) return run;
  const dotenv = (from: string, ...command: string[]) =>
    shellLine([
      'dotenv',
      ...files.toReversed().flatMap((file) => ['-e', relativePath(from, file)]),
      '--',
      ...command,
    ]);
  return isCommand(run)
    ? dotenv('.', 'sh', '-c', run)
    : fromFolder(folder, dotenv(folder, 'node', relativePath(folder, run)));
}
