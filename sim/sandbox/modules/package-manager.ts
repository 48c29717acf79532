/** The package manager of a project, for the commands that skerry suggests. */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { readTextSync } from '../../platform/text.ts';
import { foldersFrom } from './resolver.ts';

const managers = [
  { name: 'pnpm', files: ['pnpm-lock.yaml', 'pnpm-workspace.yaml'], add: 'pnpm add --save-dev' },
  { name: 'yarn', files: ['yarn.lock'], add: 'yarn add --dev' },
  { name: 'bun', files: ['bun.lock', 'bun.lockb'], add: 'bun add --dev' },
  { name: 'npm', files: ['package-lock.json'], add: 'npm install --save-dev' },
];

/** The nearest `packageManager` field or lockfile decides. The default is npm. */
export const packageManagerOf = (folder: string) =>
  foldersFrom(resolve(folder)).map(managerIn).find(Boolean) ?? managers.at(-1)!;

/** The command that adds development dependencies, such as `bullmq@5`, to the package in a folder. */
export function installCommand(packages: readonly string[], folder: string): string {
  const flags = existsSync(join(folder, 'pnpm-workspace.yaml')) ? ['--workspace-root'] : [];
  return [packageManagerOf(folder).add, ...flags, ...packages].join(' ');
}

/** The root of the workspace that installs a folder's packages, or the folder itself if there is no such workspace. */
export function installRootOf(folder: string): string {
  const root = foldersFrom(resolve(folder)).find(lockingManagerIn);
  const isWorkspace =
    root !== undefined &&
    (existsSync(join(root, 'pnpm-workspace.yaml')) || /"workspaces"\s*:/.test(manifestIn(root)));
  return isWorkspace ? root : resolve(folder);
}

function manifestIn(folder: string): string {
  const file = join(folder, 'package.json');
  return existsSync(file) ? readTextSync(file) : '';
}

const lockingManagerIn = (folder: string) =>
  managers.find(({ files }) => files.some((file) => existsSync(join(folder, file))));

function managerIn(folder: string) {
  const declared = /"packageManager"\s*:\s*"(\w+)/.exec(manifestIn(folder))?.[1];
  return managers.find(({ name }) => name === declared) ?? lockingManagerIn(folder);
}
