/** What the files in the working directory say about an application. */

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { guesses } from '../../http/guesses.ts';
import { foldersBelow } from '../../programs/commands/files.ts';
import { Code } from './code.ts';
import { exampleVariables, readContainers } from './compose.ts';
import { findDatabases } from './databases.ts';
import { type Database, environmentOf } from './environment.ts';
import type { OmittedPart } from './omitted.ts';
import { type EnvironmentVariables, isFile, type NodeCommand } from './scripts.ts';
import { storeRefusal, unsupportedStoreOf } from './unsupported-stores.ts';

/** A program with a machine of its own. */
export interface DraftProgram extends NodeCommand {
  readonly name: string;
  /** The folder of its package. */
  readonly folder: string;
  /** Whether it listens only on localhost. */
  readonly isLocal?: boolean;
}

export interface ApplicationProject {
  /** The application to which clients send their requests. */
  readonly program: DraftProgram;
  /** The workers and the other applications that run beside it. */
  readonly companions: readonly DraftProgram[];
  readonly omitted: readonly OmittedPart[];
  /** Set if the program is only a stand-in: the start command, which cannot be simulated. */
  readonly commandToWatch?: string;
  /** Set if it comes from watching a command, and not from the project's files. */
  readonly isWatched?: true;
  /** The variables whose values were private, and have been made up. */
  readonly madeUp?: readonly string[];
  readonly databases: readonly Database[];
  /** The variables that the program reads, and for which no value was found. */
  readonly unset: readonly string[];
  /** Every word in its code and example files that looks like the name of an environment variable. */
  readonly variables: readonly string[];
}

export const programsOf = ({ program, companions }: ApplicationProject): DraftProgram[] => [
  program,
  ...companions,
];

/** The machine of a project's only application. */
export const programName = 'app';

/** @throws UsageError one of its files is invalid, or its database cannot be simulated */
export function readProject(start: NodeCommand): ApplicationProject {
  const code = codeOf(start);
  const store = unsupportedStoreOf(code);
  if (store !== undefined) throw storeRefusal('the application', store);
  const examples = exampleVariables();
  const containers = readContainers();
  const application = containers.find(({ image }) => image === '' || /^node(:|$)/.test(image));
  const given = { ...examples, ...application?.env, ...start.env };
  const databases = findDatabases(code, containers, given);
  const { env, unset } = environmentOf(given, code.source, databases);
  return {
    program: { ...start, name: programName, folder: '.', env },
    companions: [],
    omitted: [],
    databases,
    unset,
    variables: variableNames(given, code),
  };
}

/** Like `readProject`, for a command whose programs are only known once it has been watched. */
export const projectToWatch = (command: string): ApplicationProject => ({
  ...readProject({ run: 'node -e 0', entry: undefined, args: [], env: {} }),
  commandToWatch: command,
});

export const variableNames = (given: EnvironmentVariables, { source }: Code): string[] => [
  ...Object.keys(given),
  ...new Set(source.match(/\b[A-Z][A-Z\d_]{3,}\b/g)),
];

/** The program's code. Without an entry file, a framework such as Next.js finds the project's files itself, so all are read. */
export function codeOf({ entry }: NodeCommand): Code {
  if (entry !== undefined) return new Code(entry);
  const files = foldersBelow(process.cwd(), 6).flatMap((folder) =>
    readdirSync(folder)
      .filter((name) => !guesses.notProgram.test(name))
      .map((name) => join(folder, name)),
  );
  return new Code(...files.filter((file) => /\.[cm]?[jt]s$/.test(file) && isFile(file)));
}
