/** Watches which commands a program starts, as a launcher does for the nodes of a cluster. */
import type childProcess from 'node:child_process';
import type { InspectedThread, ProgramInspector } from '../../engine/world/programs/inspector.ts';
import { masked } from '../../programs/secrets/secrets.ts';
import { shellLine } from '../stack/dockerfile.ts';
import { publicForm } from '../stack/variables.ts';

type Options = { readonly env?: NodeJS.ProcessEnv; readonly cwd?: string; readonly shell?: unknown };

export class LauncherWatch implements ProgramInspector {
  /** The commands that the program started, as shell lines to run from the project's folder. */
  readonly commands: string[] = [];
  #hasBegun = false;

  started({ global, builtin }: InspectedThread): void {
    // Later threads belong to the nodes.
    if (this.#hasBegun) return;
    this.#hasBegun = true;
    const module = builtin('child_process') as typeof childProcess;
    const { fork, spawn } = module;
    const inherited = { ...global.process.env };
    // A simulated program sees the project's folder as `/`.
    const local = (word: string) =>
      word === global.process.execPath ? 'node' : word.replace(/^\/(?=.*\.[cm]?[jt]s$)/, './');
    const note = (command: string, rest: readonly unknown[], isLine = false) => {
      const args = (rest.find(Array.isArray) ?? []).map(String).map(local);
      const {
        env = global.process.env,
        cwd = '/',
        shell,
      } = (rest.find((part) => typeof part === 'object' && !Array.isArray(part)) ?? {}) as Options;
      const assignments = Object.entries(env).flatMap(([name, given]) => {
        if (inherited[name] === given || given === undefined) return [];
        // Keep secrets out: the launcher may pass on values from an env file, and the scenario will be committed.
        const value =
          masked(String(given)) === String(given) ? String(given) : publicForm(name, String(given));
        return value === undefined ? [] : `${name}=${shellLine([value])}`;
      });
      const start = isLine || shell ? command : shellLine([local(command)]);
      const line = [...assignments, masked(start), shellLine(masked(args))].join(' ');
      this.commands.push(cwd === '/' || line.includes(' ./') ? line : `cd ./${cwd} && ${line}`);
    };
    // A launcher may wait for what a node prints, so nodes really start. A process that idles stands in for any other command.
    const idle = () => spawn('node', ['-e', 'setInterval(() => {}, 1e6)']);
    Object.assign(module, {
      fork(file: string, ...rest: never[]) {
        note('node', [[file, ...(rest.find(Array.isArray) ?? [])], ...rest]);
        return fork(file, ...rest);
      },
      spawn(command: string, ...rest: never[]) {
        note(command, rest);
        return local(command) === 'node' ? spawn(command, ...rest) : idle();
      },
      exec(command: string, ...rest: never[]) {
        note(command, rest, true);
        return idle();
      },
    });
  }
}
