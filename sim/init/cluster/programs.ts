/** The programs of the project in the working directory that are not written in JavaScript. */
import { basename, dirname, resolve } from 'node:path';
import { shellWord } from '../../platform/shell.ts';
import { filesNamed, isElf, isFile, isLinuxFile } from '../../programs/commands/files.ts';
import { findCommand } from '../../programs/linux/command/search.ts';
import { commandsIn } from '../../programs/process/children/shell.ts';
import { asRelative, type NodeCommand } from '../reading/scripts.ts';
import { CargoPrograms } from './cargo-programs.ts';
import { GoPrograms } from './go-programs.ts';
import { javaPrograms } from './java-programs.ts';
import { isNodePackage, sourceFiles } from './languages.ts';
import type { LinuxPrograms } from './linux-program.ts';
import { ownFiles, ownSource } from './project-files.ts';
import { PythonPrograms } from './python-programs.ts';
import { describesCluster } from './readme.ts';
import { unquoted } from './shell-script.ts';
import { words } from './words.ts';

/** Whether an argument of `skerry init` is a program that runs on a simulated Linux, or a command that begins with one. */
export function isLinuxCommand(given: string): boolean {
  const [name = '', ...args] = commandsIn(given)[0]?.words ?? [];
  if (isLinuxFile(name)) return true;
  if (args.length === 0 || /^(node|npm|npx|pnpm|yarn|tsx|(ba)?sh|make|go)$/.test(name)) return false;
  return /^(cargo|python[\d.]*)$|\btarget\//.test(name) || isElf(findCommand(name, resolve('.')) ?? '');
}

/** @param includesInstalled whether a command may also be found in PATH, where most are mere tools */
const executables = (includesInstalled: boolean): LinuxPrograms => ({
  servers: [],
  programOf([command = '', ...args], folder) {
    const isPath = /^\.|^\w.*\//.test(command);
    const mayBeServer =
      includesInstalled && !words.tool.test(basename(command)) && words.serverSetting.test(args.join(' '));
    if (!(isPath || mayBeServer) || words.notNode.test(basename(command))) return undefined;
    const entry = command.includes('/') ? resolve(folder, command) : findCommand(command, resolve(folder));
    return entry !== undefined && isElf(entry)
      ? { run: shellWord(isPath ? asRelative(command) : command), entry, args, env: {} }
      : undefined;
  },
});

/** Projects in JavaScript and Go often have tools in other languages, and those must not be taken for nodes. */
function kindsOfProject(named: string | undefined, hasGo: boolean): LinuxPrograms[] {
  const cargo = new CargoPrograms();
  if (named !== undefined && isLinuxCommand(named))
    return [cargo, new PythonPrograms(), javaPrograms, executables(true)];
  const isNode = isNodePackage('.') || filesNamed(sourceFiles.javascript, ['.']).length > 0;
  const hasNode =
    isNode ||
    ownFiles(/^package\.json$/)
      .map(dirname)
      .some(isNodePackage);
  if (hasNode && !describesCluster()) return [];
  if (isNode || hasGo) return isFile('Cargo.toml') ? [cargo] : [];
  if (cargo.packages.length > 0) return [cargo];
  if (hasNode && !words.listensInPython.test(ownSource(sourceFiles.python))) return [javaPrograms];
  return [new PythonPrograms(), javaPrograms, executables(named !== undefined)];
}

/** A variable that nothing has set is empty. */
const literal = (word: string): string =>
  unquoted(
    word.replace(
      /('[^']*')|\$\{?PWD\b\}?|(\$\{?\w+\}?)/g,
      (_, quoted, unset) => quoted ?? (unset ? '' : '.'),
    ),
  );

export class ProjectPrograms {
  readonly go = new GoPrograms();
  readonly #kinds: readonly LinuxPrograms[];

  /** @param named the script or command that the user has named */
  constructor(named?: string) {
    this.#kinds = kindsOfProject(named, this.go.servers.length > 0);
  }

  /** Whether there can be any. */
  get mayExist(): boolean {
    return this.go.servers.length > 0 || this.#kinds.length > 0;
  }

  /** The commands that may start a node, the likeliest first. They lack its arguments. */
  get servers(): string[] {
    return [
      ...this.go.servers.map((folder) => `go run ${asRelative(folder)}`),
      ...this.#kinds.flatMap(({ servers }) => servers),
    ];
  }

  /**
   * What a command starts on a simulated Linux. Undefined if it starts no node there.
   * @param line its words, still quoted
   * @param folder where it is run
   */
  onLinux(line: readonly string[], folder: string): NodeCommand | undefined {
    const at = line.findIndex((word) => !/^\w+=|^(exec|sudo|env|time)$/.test(word));
    const command = line
      .slice(at)
      .flatMap((word) => (literal(word) === '' && word.startsWith('$') ? [] : literal(word)));
    const program = this.#kinds.flatMap((kind) => kind.programOf(command, folder) ?? [])[0];
    if (program === undefined) return undefined;
    const variables = line.slice(0, at).flatMap((word) => {
      const [, name, value] = /^(?!PATH=)(\w+)=(.*)/s.exec(word) ?? [];
      return name === undefined ? [] : [[name, literal(value!)]];
    });
    return {
      ...program,
      run:
        folder === '.'
          ? program.run
          : `cd ${JSON.stringify(folder).replace(/^"([\w./+-]+)"$/, '$1')} && ${program.run}`,
      env: { ...Object.fromEntries(variables), ...program.env },
    };
  }
}
