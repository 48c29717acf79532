/** Finds out what creates the tables in one of the databases of a stack. */

import { isCommand } from '../../../sim/engine/scenario/machines/command.ts';
import { guesses } from '../../../sim/http/guesses.ts';
import { preparations, scriptsAt } from '../../../sim/init/reading/databases.ts';
import { asRelative, migrationCommands, readManifest, runnable } from '../../../sim/init/reading/scripts.ts';
import { shellLine } from '../../../sim/init/stack/dockerfile.ts';
import { fromFolder, type StackMember, within } from '../../../sim/init/stack/member.ts';
import { foldersBelow, textIn } from '../../../sim/programs/commands/files.ts';
import { connectedDatabases, partForDatabase } from '../../../sim/programs/databases/sql-migrations.ts';
import { isNamedAfter } from './addresses.ts';
import { type DatabaseUse, firstLogin } from './connections.ts';

/**
 * The values of `init` that may prepare a database, the likeliest first.
 * @param uses how the members of the stack connect to this database
 * @param strangers the members that use another Postgres
 */
export function preparationsFor(
  uses: readonly DatabaseUse[],
  tasks: readonly StackMember[],
  strangers: readonly StackMember[],
): string[][] {
  const mounted = mountedScripts(uses[0]!);
  const users = uses.map(({ member }) => member);
  const folders = [...new Set(users.map(({ folder }) => folder))];
  const isShared = (folder: string) => strangers.some((other) => other.folder === folder);
  const isMounted = (step: string) =>
    (uses[0]!.container?.initScripts ?? [])
      .map(asRelative)
      .some((path) => `${path}/`.startsWith(`${step}/`) || step.startsWith(`${path}/`));
  const isOfStranger = (step: string) => strangers.some(({ folder }) => step.startsWith(`./${folder}/`));
  const waysIn = (folder: string) =>
    within(folder, () => preparations(undefined)).map((steps) =>
      steps.map((step) => fromFolder(folder, step)).filter((step) => !isMounted(step) && !isOfStranger(step)),
    );
  const ofPackages = folders.filter((folder) => !isShared(folder)).map(waysIn);
  const certain = [
    inOrder(tasks.filter((task) => users.includes(task))).map(commandOf),
    [...new Set(ofPackages.flatMap(([first = []]) => first))],
    ...ofPackages.flat(),
  ];
  const doubtful = [
    ...(strangers.length > 0 ? users.flatMap(({ name }) => namedAfter(name)) : []),
    ...[...folders.filter(isShared), '.'].flatMap(waysIn),
  ];
  const afterMounted = (ways: readonly string[][]) =>
    ways.filter(({ length }) => length > 0).map((steps) => [...new Set([...mounted, ...steps])]);
  const all = [...afterMounted(certain), mounted, ...afterMounted(doubtful)].filter(
    ({ length }) => length > 0,
  );
  return [...new Map(all.map((steps) => [steps.join(), steps])).values()];
}

/** The migration commands of a package. They leave the working directory as it is, so that the program can follow. */
export const migrationsIn = (folder: string): string[] =>
  within(folder, migrationCommands).map((command) =>
    folder === '.' ? command : shellLine(['sh', '-c', fromFolder(folder, command)]),
  );

/** Each task comes after those that it waits for, as a seed comes after a migration. */
function inOrder(tasks: readonly StackMember[]): StackMember[] {
  const next = tasks.find(({ dependencies }) => !tasks.some(({ name }) => dependencies.includes(name)));
  return next === undefined ? [...tasks] : [next, ...inOrder(tasks.filter((task) => task !== next))];
}

const commandOf = ({ program: { run, args } }: StackMember): string =>
  args.length === 0 ? run : `${isCommand(run) ? run : shellLine(['node', run])} ${shellLine(args)}`;

const sqlFilesAt = (path: string): string[] => scriptsAt(path, '.sql');

/**
 * The init scripts of a Postgres container that apply to this database. A container runs them in its first database, unless they connect to
 * another. Scripts that only create databases are skipped, since each simulated machine creates its own.
 */
function mountedScripts({ container, login: { database } }: DatabaseUse): string[] {
  const isMeant = (file: string) => {
    const text = textIn(file);
    const onlyCreatesDatabases =
      /create\s+database/i.test(text) && !/create\s+table/i.test(partForDatabase(text, database));
    return (
      connectedDatabases(text).includes(database!) ||
      (database === firstLogin(container).database && !onlyCreatesDatabases)
    );
  };
  return (container?.initScripts ?? []).flatMap((path) => {
    const files = sqlFilesAt(path);
    return files.length > 0 && files.every(isMeant) ? asRelative(path) : files.filter(isMeant);
  });
}

/** The script, such as `migrate:orders`, and the SQL files that have the name of a service. */
function namedAfter(name: string): string[][] {
  const scripts = Object.keys(readManifest().scripts ?? {}).filter((script) => {
    const rest = script.split(':').filter((part) => !isNamedAfter(part, name));
    return isNamedAfter(script, name) && guesses.migrationScript.test(rest.join(':'));
  });
  const paths = foldersBelow('.', 3)
    .filter((folder) => !guesses.notProgram.test(folder) && sqlFilesAt(folder).length > 0)
    .map((folder) =>
      isNamedAfter(folder, name)
        ? [asRelative(folder)]
        : sqlFilesAt(folder).filter((file) => isNamedAfter(file, name)),
    );
  return [runnable(scripts.map((script) => `npm run ${script}`)).slice(0, 1), ...paths];
}
