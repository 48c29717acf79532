/** The container that ships with skerry, for computers that cannot run the real servers. */
import { shippedPath } from '../../platform/installation.ts';
import { relativePath, withSlashes } from '../../platform/paths.ts';
import { shellWord } from '../../platform/shell.ts';
import { installRootOf } from '../../sandbox/modules/package-manager.ts';

/** The commands that build the container and run the project's scenario in it. They work in POSIX shells and in PowerShell. */
export function containerCommands(folder = '.'): string[] {
  const root = installRootOf(folder);
  const below = relativePath(root, folder);
  // A package in a workspace can only be installed together with the others.
  const mount =
    below === ''
      ? `-v "\${PWD}:/work"`
      : `-v ${shellWord(`${withSlashes(root)}:/work`)} -w ${shellWord(`/work/${below}`)}`;
  return [
    `docker build -t skerry ${shellWord(shippedPath('container'))}`,
    `docker run --rm -it ${mount} skerry`,
  ];
}
