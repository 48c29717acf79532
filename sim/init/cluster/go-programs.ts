/** The Go programs of the project in the working directory, and the names of their binaries. */
import { basename, dirname, resolve } from 'node:path';
import { relativePath } from '../../platform/paths.ts';
import { isFile, textIn } from '../../programs/commands/files.ts';
import { binaryNameOf, mainFilesIn, parseGoCommand } from '../../programs/commands/go.ts';
import { CommandError } from '../../programs/commands/shell.ts';
import { asRelative } from '../reading/scripts.ts';
import { asScript } from './makefile.ts';
import { ownFiles, ownFolders } from './project-files.ts';
import { commandsOf, unquoted } from './shell-script.ts';
import { words } from './words.ts';

/** The files that may say how a binary is built. */
const buildFile = /^(readme|makefile|dockerfile)|\.(sh|dockerfile)$/i;

export class GoPrograms {
  /** The folders that have a `func main`, and whose names do not rule out a node. */
  readonly servers: readonly string[];
  /** For the name of each binary, the path of its package or its file. */
  readonly #binaries = new Map<string, string>();

  constructor() {
    const mains = ownFolders().filter((folder) => mainFilesIn(folder).length > 0);
    this.servers = mains.filter((folder) => !words.notNode.test(basename(folder)));
    for (const folder of mains)
      this.#binaries.set(binaryNameOf({ folder: resolve(folder), packages: ['.'] }), folder);
    for (const file of mains.length > 0 ? ownFiles(buildFile) : []) this.#readBuilds(file);
  }

  #readBuilds(file: string): void {
    for (const { words: line, folder } of commandsOf(asScript(file, textIn(file)), dirname(file))) {
      const at = line.findIndex((word, index) => word === 'build' && line[index - 1] === 'go');
      // A Dockerfile often builds from the root of the project, wherever it lies.
      for (const from of at < 0 ? [] : [folder, '.']) {
        try {
          const { target, output } = parseGoCommand(line.slice(at + 1).map(unquoted), resolve(from));
          const files = target.packages.filter((name) => name.endsWith('.go'));
          const isLocal = target.packages[0] === '.' || files.length > 0;
          if (isLocal)
            this.#binaries.set(
              basename(output),
              relativePath('.', resolve(target.folder, files[0] ?? '.')) || '.',
            );
          break;
        } catch (error) {
          if (!(error instanceof CommandError)) throw error;
        }
      }
    }
  }

  /**
   * The words of a command with `go run` in place of a binary that the project builds. Undefined if it starts no such binary.
   * @param folder where it is run
   */
  withSource(line: readonly string[], folder: string): string[] | undefined {
    const at = line.findIndex((word) => !/^\w+=|^(exec|sudo|env)$/.test(word));
    const command = unquoted(line[at] ?? '').replace(/\.exe$/, '');
    const isOnlyChoice =
      this.servers.length === 1 &&
      /^[./].*\/[\w-]+$|^\.?\/[\w-]+$/.test(command) &&
      !/\/(ba)?sh$/.test(command) &&
      !isFile(resolve(folder, command)) &&
      !words.notNode.test(command);
    const path = this.#binaries.get(basename(command)) ?? (isOnlyChoice ? this.servers[0] : undefined);
    if (path === undefined) return undefined;
    const source = path.endsWith('.go') && mainFilesIn(dirname(path)).length === 1 ? dirname(path) : path;
    return [
      ...line.slice(0, at).filter((word) => word.includes('=')),
      'go',
      'run',
      asRelative(relativePath(folder, source) || '.'),
      ...line.slice(at + 1),
    ];
  }
}

/** Whether the HTTP server in some code only carries `net/rpc`, and has no routes. */
export const hasRpcOnly = (source: string): boolean =>
  source.includes('.HandleHTTP(') && !/\.Handle(Func)?\(/.test(source);
