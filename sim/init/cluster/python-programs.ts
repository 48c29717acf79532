/** The Python programs of the project in the working directory. */
import { basename, dirname, resolve } from 'node:path';
import { joinPath, relativePath } from '../../platform/paths.ts';
import { shellWord } from '../../platform/shell.ts';
import { isFile } from '../../programs/commands/files.ts';
import { findCommand } from '../../programs/linux/command/search.ts';
import type { NodeCommand } from '../reading/scripts.ts';
import type { LinuxPrograms } from './linux-program.ts';
import { ownFiles } from './project-files.ts';
import { words } from './words.ts';

const interpreter = /^(python[\d.]*|py)$/;
/** The servers that are given an application as `module:name`. */
const applicationServer = /^(uvicorn|gunicorn|hypercorn)$/;

/** The project's virtual environment has its packages. Without one, the command that was asked for is used if it exists. */
export function pythonFor(folder: string, asked = 'python3'): string {
  const ofProject = ['.venv', 'venv']
    .flatMap((name) => [joinPath(folder, name), name])
    .map((environment) => `${environment}/bin/python`)
    .find(isFile);
  if (ofProject !== undefined) return relativePath(folder, ofProject);
  return [asked, 'python3', 'python'].find((name) => findCommand(name, resolve(folder))) ?? 'python3';
}

export class PythonPrograms implements LinuxPrograms {
  readonly #files = ownFiles(/\.py$/);

  get servers(): string[] {
    return this.#files
      .filter((file) => words.node.test(basename(file)) || /(^|\/)(main|app|__main__)\.py$/.test(file))
      .map((file) =>
        file.endsWith('/__main__.py')
          ? `python3 -m ${dirname(file)
              .replace(/^src\//, '')
              .replaceAll('/', '.')}`
          : `python3 ${shellWord(file)}`,
      );
  }

  programOf(line: readonly string[], folder: string): NodeCommand | undefined {
    const [command = '', ...rest] = /^(uv|poetry|pipenv|pdm) run /.test(line.join(' '))
      ? line.slice(2)
      : line;
    // A line that begins with the bare name of a script is more often part of a list of files than a command.
    if (/^\.{0,2}\/.*\.py$/.test(command)) return this.programOf(['python3', command, ...rest], folder);
    if (applicationServer.test(command)) return this.programOf(['python3', '-m', command, ...rest], folder);
    if (!interpreter.test(basename(command))) return undefined;
    const at = rest.findIndex((word) => !/^-[uBO]+$/.test(word));
    const [first = '', ...more] = rest.slice(at);
    const found = first === '-m' ? this.#module(more, folder) : this.#script(first, more, folder);
    if (found === undefined || words.notNode.test(found.file) || basename(found.file) === 'setup.py')
      return undefined;
    const { file, target, args, env } = found;
    const run = [pythonFor(folder, basename(command)), ...target].map(shellWord).join(' ');
    return { run, entry: resolve(file), args, env };
  }

  /** In a container, the file may be in another place than in the project. */
  #script(path: string, args: readonly string[], folder: string) {
    const parts = path.split('/');
    const [file] = [
      ...this.#files.filter((each) => resolve(each) === resolve(folder, path)),
      ...parts.flatMap((_, at) => this.#endingIn(parts.slice(at).join('/'))),
    ];
    return file === undefined ? undefined : { file, target: [relativePath(folder, file)], args, env: {} };
  }

  /** A module outside the folder, such as one in `src`, is meant to be installed. PYTHONPATH makes that unnecessary. */
  #module([name = '', ...args]: readonly string[], folder: string) {
    const application = args.map((word) => /^([a-z_][\w.]*):[a-z_]/i.exec(word)?.[1]).find(Boolean);
    const stem = (applicationServer.test(name) ? (application ?? '') : name).replaceAll('.', '/');
    for (const path of [`${stem}.py`, `${stem}/__main__.py`]) {
      const [file] = [joinPath(folder, path)].filter(isFile).concat(this.#endingIn(path));
      if (file === undefined) continue;
      const root = relativePath(folder, file.slice(0, -path.length) || '.');
      return { file, target: ['-m', name], args, env: /^\.?$/.test(root) ? {} : { PYTHONPATH: root } };
    }
    return undefined;
  }

  #endingIn(path: string): string[] {
    return this.#files.filter((file) => `/${file}`.endsWith(`/${path}`));
  }
}
