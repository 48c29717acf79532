/** Decides what the machines of a command can read. Its project appears in /app on the simulated disk, and software where it is installed. */
import { existsSync, readdirSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { foldersFrom } from '../../../sandbox/modules/resolver.ts';
import { isReadable } from '../../commands/files.ts';
import { Project } from '../../process/project.ts';
import { InstalledSoftware, type SoftwareMount } from '../files/installed.ts';
import { machineFacts } from '../files/system-files.ts';
import type { MachineImage } from '../kernel.ts';
import { installationsOf, isInside, type Mentions, softwareIn, systemFolders, systemPath } from './search.ts';

const projectPath = '/app';
const emptyFolders = [
  '/data',
  '/dev/shm',
  machineFacts.home,
  '/proc',
  '/run',
  '/sys',
  '/tmp',
  '/var/lib',
  '/var/log',
  '/var/run',
  '/var/tmp',
];

interface ImageRequest {
  /** The real folder in which the command starts. */
  readonly folder: string;
  readonly mentions: Mentions;
  readonly env: Readonly<Record<string, string>>;
  /** What was built for the command. */
  readonly binaries: readonly SoftwareMount[];
}

export interface CommandImage extends MachineImage {
  readonly cwd: string;
  /** The value of PATH. */
  readonly searchPath: string;
  readonly project: Project;
}

export function imageFor({ folder, mentions, env, binaries }: ImageRequest): CommandImage {
  // A command may reach into the folders above its own.
  const steps = Math.max(
    0,
    ...mentions.texts
      .flatMap((text) => text.match(/(?<![\w./$})-])(\.\.\/)+/g) ?? [])
      .map(({ length }) => length / 3),
  );
  const root = foldersFrom(folder)[steps] ?? folder;
  const pathOf = (real: string) => (isInside(real, root) ? projectPath + real.slice(root.length) : real);
  // A virtual environment of Python holds thousands of files, and links to its interpreter.
  const environments = [
    ...readdirSync(folder).map((name) => join(folder, name)),
    ...[...mentions.pathFolders].map(dirname),
  ].filter((path) => isInside(path, root) && isReadable(path) && existsSync(join(path, 'pyvenv.cfg')));
  const programs = [
    ...mentions.programs,
    ...environments.map((path) => join(path, 'bin/python')).filter(existsSync),
  ];
  const outside = [
    ...systemFolders.filter(existsSync),
    ...[...programs.flatMap(installationsOf), ...mentions.files, ...softwareIn(env)].filter(
      (path) => !isInside(path, root) && !isInside(root, path),
    ),
  ];
  const mounts = [...new Set([...outside, ...environments])].map((realPath) => ({
    path: systemFolders.includes(realPath) ? realPath : pathOf(realPath),
    realPath,
  }));
  // The scripts of a virtual environment name their interpreter by its real path.
  const links = environments.length > 0 && root !== projectPath ? { [root]: { link: projectPath } } : {};
  const folders = [
    ...emptyFolders,
    ...[...mounts.map(({ path }) => path), ...Object.keys(links)].map(posix.dirname),
  ];
  const project = new Project(join(root, 'main'), root, root);
  const find = (path: string) => {
    if (isInside(path, projectPath)) return project.find(path.slice(projectPath.length) || '/');
    if (!folders.some((other) => isInside(other, path))) return undefined;
    return [...emptyFolders, projectPath].flatMap((other) =>
      other !== path && isInside(other, path)
        ? other.slice(path.length).replace(/^\//, '').split('/', 1)
        : [],
    );
  };
  return {
    software: new InstalledSoftware([...mounts, ...binaries]),
    initialFiles: { find, realPathOf: (path) => root + path.slice(projectPath.length) },
    links,
    cwd: pathOf(folder),
    searchPath: [...[...mentions.pathFolders].map(pathOf), ...systemPath].join(':'),
    project,
  };
}
