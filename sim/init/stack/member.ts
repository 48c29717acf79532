/** One of several Node applications in a project, as its files describe it. */
import { dirname, resolve } from 'node:path';
import { withRunPath } from '../../engine/scenario/machines/command.ts';
import { joinPath, relativePath } from '../../platform/paths.ts';
import { packageAround } from '../../programs/commands/files.ts';
import type { Code } from '../reading/code.ts';
import type { OmittedPart } from '../reading/omitted.ts';
import { asRelative, type EnvironmentVariables, type NodeCommand } from '../reading/scripts.ts';

/** How the applications of a project reach one of them. */
export interface Addressee {
  /** The application's name, as written in the project's files. */
  readonly name: string;
  readonly hosts: readonly string[];
  /** For each port of localhost that leads to it, the port on which it listens. */
  readonly ports: ReadonlyMap<number, number>;
}

export interface StackMember extends Addressee {
  /** The folder of its package. Like all paths of a stack, it is relative to the working directory. */
  readonly folder: string;
  /** How the application is started. Its environment variables still hold the project's original addresses, not the simulated ones. */
  readonly program: NodeCommand;
  readonly code: Code;
  /** The containers that it waits for. */
  readonly dependencies: readonly string[];
}

export type Outsider = Addressee & OmittedPart;

/** A container or a package, tagged with its role in the simulation. A task, such as a migration, runs once. */
export type StackPart =
  ({ readonly role: 'application' | 'task' } & StackMember) | ({ readonly role: 'omitted' } & Outsider);

/** Calls `read` with the working directory temporarily changed to `folder`. */
export function within<Result>(folder: string, read: () => Result): Result {
  const home = process.cwd();
  process.chdir(folder);
  try {
    return read();
  } finally {
    process.chdir(home);
  }
}

/** Rewrites a path or command that is relative to `folder`, so that it works from the working directory. */
export const fromFolder = (folder: string, run: string): string =>
  withRunPath(run, (path) => asRelative(joinPath(folder, path).replace(/\/$/, '')));

/** @param folder where the command is run */
export const packageOf = ({ entry }: NodeCommand, folder: string): string =>
  relativePath('.', packageAround(entry === undefined ? resolve(folder) : dirname(entry))) || '.';

export const mentions = ({ source }: Pick<Code, 'source'>, word: string): boolean =>
  new RegExp(`(?<![\\w-])${RegExp.escape(word)}(?![\\w-])`).test(source);

export const variablesWhere = (
  env: EnvironmentVariables,
  isKept: (name: string, value: string) => boolean,
): EnvironmentVariables => Object.fromEntries(Object.entries(env).filter((entry) => isKept(...entry)));
