/** Decides what the machines of a command can read. Its project appears in /app on the simulated disk, and software where it is installed. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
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
  '/var/tmp',
];

/** Where servers keep their state. A simulation must not begin with what a real run has left there. */
const leftOvers = /^\/(data|run|var\/(lib|log|run))\/|^(\/var)?\/tmp\/[^/]+$/;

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
  /** The real files outside the project that are on the disk from the start. */
  readonly copiedFiles: readonly string[];
}

export function imageFor({ folder, mentions, env, binaries }: ImageRequest): CommandImage {
  const root = foldersFrom(folder)[stepsAbove(mentions)] ?? folder;
  const pathOf = (real: string) => (isInside(real, root) ? projectPath + real.slice(root.length) : real);
  const isOutside = (real: string) => !isInside(real, root) && !isInside(root, real);
  const environments = environmentsOf(folder, mentions).filter((real) => isInside(real, root));
  const programs = [
    ...mentions.programs,
    ...environments.map((real) => join(real, 'bin/python')).filter(existsSync),
  ];
  const installations = [...programs.flatMap(installationsOf), ...softwareIn(env)].filter(isOutside);
  const software = new InstalledSoftware([
    ...[...new Set([...systemFolders.filter(existsSync), ...installations])].map((real) => ({
      path: real,
      realPath: real,
      origin: 'installed' as const,
    })),
    ...environments.map((real) => ({ path: pathOf(real), realPath: real, origin: 'project' as const })),
    ...binaries,
  ]);
  // The scripts of a virtual environment name their interpreter by its real path.
  const links = environments.length > 0 && root !== projectPath ? { [root]: { link: projectPath } } : {};
  const project = new Project(join(root, 'main'), root, root);
  /** The other files that the command names are copied to the simulated disk, where the program may change them. */
  const copies = new Map(
    [...mentions.files]
      .filter((real) => isOutside(real) && !leftOvers.test(real) && software.realPathOf(real) === undefined)
      .map((real) => [real, readFileSync(real)]),
  );
  const parents = [...software.mounts.map(({ path }) => path), ...Object.keys(links), ...copies.keys()].map(
    posix.dirname,
  );
  const find = (path: string) => {
    if (isInside(path, projectPath)) return project.find(path.slice(projectPath.length) || '/');
    return [...emptyFolders, ...parents].some((other) => isInside(other, path))
      ? usualNamesIn(path)
      : copies.get(path);
  };
  return {
    software,
    initialFiles: {
      find,
      noteRead(path) {
        if (isInside(path, projectPath)) project.noteRead(path.slice(projectPath.length) || '/');
      },
      realPathOf: (path) => (copies.has(path) ? path : root + path.slice(projectPath.length)),
    },
    links,
    cwd: pathOf(folder),
    searchPath: [...[...mentions.pathFolders].map(pathOf), ...systemPath].join(':'),
    project,
    copiedFiles: [...copies.keys()],
  };
}

/** How far a command reaches into the folders above its own. */
function stepsAbove({ texts }: Mentions): number {
  const climbs = texts.flatMap((text) => text.match(/(?<![\w./$})-])(\.\.\/)+/g) ?? []);
  return Math.max(0, ...climbs.map(({ length }) => length / '../'.length));
}

/** The virtual environments of Python in a folder, and the active one. They count as software, since they hold thousands of files, and links. */
const environmentsOf = (folder: string, { pathFolders }: Mentions): string[] =>
  [
    ...new Set([...readdirSync(folder).map((name) => join(folder, name)), ...[...pathFolders].map(dirname)]),
  ].filter((path) => isReadable(path) && existsSync(join(path, 'pyvenv.cfg')));

/** What a folder holds on every machine. */
const usualNamesIn = (folder: string): string[] =>
  [...emptyFolders, projectPath].flatMap((path) =>
    path !== folder && isInside(path, folder) ? posix.relative(folder, path).split('/', 1) : [],
  );
