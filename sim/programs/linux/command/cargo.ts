/** Builds what a command asks of Cargo, on the real machine, and puts the binary in the place of `cargo run`. */
import { spawn } from 'node:child_process';
import { channel } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { basename } from 'node:path';
import { createInterface } from 'node:readline';
import { unlessFailed } from '../../../check/plain.ts';
import { type BuildProgress, buildChannel } from '../../../platform/build-progress.ts';
import { near } from '../../../sandbox/modules/module-error.ts';
import { textIn } from '../../commands/files.ts';
import { CommandError } from '../../commands/shell.ts';
import { commandsIn, joinLine, splitLine } from '../../process/children/shell.ts';
import type { SoftwareMount } from '../files/installed.ts';
import type { LinuxLaunch } from './launch.ts';

/** The options of `cargo run` that take a value. */
const withValue =
  /^(-[pFjZ]|--(package|bin|example|features|jobs|profile|target|target-dir|manifest-path|config|color|message-format))$/;
const errorLinesMax = 12;

/** A target that Cargo has built, from one line of its `--message-format=json`. */
interface Artifact {
  readonly executable: string;
  readonly manifest_path: string;
  readonly target: { readonly name: string };
}

/**
 * The command without its steps for Cargo, and the binaries that it now names.
 * @throws CommandError Cargo is missing, or the program does not compile
 */
export async function buildWithCargo({
  command,
  folder,
  binaries: built = [],
}: LinuxLaunch): Promise<{ command: string; binaries: SoftwareMount[] }> {
  const steps = splitLine(command);
  const binaries = [...built];
  for (const { words } of steps) {
    const at = words.indexOf('cargo');
    const rest = commandsIn(words.slice(at).join(' '))[0]?.words.slice(1) ?? [];
    const toolchain = rest.splice(0, rest[0]?.startsWith('+') ? 1 : 0);
    const verb = at < 0 ? undefined : rest.shift();
    if (verb === 'build') {
      await build([...toolchain, 'build', ...rest], folder);
      words.splice(0, words.length, ':');
    } else if (verb === 'run') {
      const { options, args } = optionsOfCargoRun(rest);
      const realPath = chosenAmong(await build([...toolchain, 'build', ...options], folder), folder);
      // The name of the real folder must not affect a run.
      binaries.push({ path: `/usr/local/bin/${basename(realPath)}`, realPath });
      words.splice(at, 2 + toolchain.length + rest.length - args.length, binaries.at(-1)!.path);
    }
  }
  return { command: /\bcargo /.test(command) ? joinLine(steps) : command, binaries };
}

/** Splits the words after `cargo run` into the options for the build, and the arguments of the binary. */
export function optionsOfCargoRun(words: readonly string[]): { options: string[]; args: string[] } {
  let count = 0;
  while (words[count]?.startsWith('-') && words[count] !== '--')
    count += withValue.test(words[count]!) ? 2 : 1;
  return {
    options: words.slice(0, count).filter((word) => !/^(-q|--quiet)$/.test(word)),
    args: words.slice(count + Number(words[count] === '--')),
  };
}

/** The binary that `cargo run` would choose. */
function chosenAmong(artifacts: readonly Artifact[], folder: string): string {
  const defaults = artifacts.filter(
    ({ manifest_path, target }) =>
      /^default-run *= *"(.*)"/m.exec(textIn(manifest_path))?.[1] === target.name,
  );
  const [chosen, other] = defaults.length > 0 ? defaults : artifacts;
  if (chosen !== undefined && other === undefined) return chosen.executable;
  const names = artifacts.map(({ target }) => target.name).sort();
  if (chosen === undefined)
    throw new CommandError(
      `the Cargo project in ${near(folder)} has no binary`,
      'name a package or an example, as in cargo run --example server',
    );
  throw new CommandError(
    `Cargo has built several binaries: ${names.join(', ')}`,
    `name one, as in cargo run --bin ${names[0]}`,
  );
}

async function build(args: readonly string[], folder: string): Promise<Artifact[]> {
  const cargo = spawn('cargo', [...args, '--message-format=json-render-diagnostics'], {
    cwd: folder,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const show = (progress: Omit<BuildProgress, 'name'>) =>
    channel(buildChannel).publish({ name: basename(folder), ...progress });
  const [artifacts, messages]: [Artifact[], string[]] = [[], []];
  let compiled = 0;
  createInterface(cargo.stderr).on('line', (line) => messages.push(line));
  createInterface(cargo.stdout).on('line', (line) => {
    const message = unlessFailed(() => JSON.parse(line));
    if (message?.executable) artifacts.push(message);
    if (message?.fresh === false) show({ compiled: ++compiled, isOver: false });
  });
  const [status] = await once(cargo, 'close').catch(() => {
    throw new CommandError(
      'this is a Rust program, and there is no cargo in PATH',
      'install Rust, from https://rustup.rs',
    );
  });
  show({ compiled: 0, isOver: true });
  if (status === 0) return artifacts;
  const first = Math.max(
    0,
    messages.findIndex((line) => line.startsWith('error')),
  );
  throw new CommandError(
    [`cargo ${args.join(' ')} has failed:`, ...messages.slice(first, first + errorLinesMax)].join('\n'),
  );
}
