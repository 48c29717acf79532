/** Finds the programs behind a command such as `npm start`. It only reads files, and runs nothing. */

import { existsSync, realpathSync, statSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { parseEnv } from 'node:util';
import { quote } from 'shell-quote';
import { hintFor } from '../../check/names/nearest.ts';
import { isCommand } from '../../engine/scenario/machines/command.ts';
import type { MissingFeature } from '../../engine/world/programs/missing-features.ts';
import { relativePath } from '../../platform/paths.ts';
import { near } from '../../sandbox/modules/module-error.ts';
import { parseNodeArguments } from '../process/node-arguments.ts';
import type { NodeLaunch } from '../process/process.ts';
import { noteEnvFile } from '../secrets/secrets.ts';
import {
  headOf,
  installedTool,
  isFile,
  isFolder,
  isLinuxFile,
  manifestIn,
  missingFile,
  moduleAt,
  packageAround,
  sourceOf,
  textIn,
  workspaceAround,
  workspacePackage,
} from './files.ts';
import {
  type GoLaunch,
  type GoTarget,
  goLaunchAt,
  isGoPath,
  parseGoCommand,
  placeAt,
  withoutPattern,
} from './go.ts';
import {
  afterOptions,
  CommandError,
  NeedsShell,
  type ShellVariables,
  scriptCommands,
  separateMachines,
  takeOption,
  withArguments,
} from './shell.ts';
import { fileCommand, replacements } from './tools.ts';

export type ProgramLaunch = NodeLaunch | GoLaunch;

export const isGoLaunch = (launch: ProgramLaunch): launch is GoLaunch => 'target' in launch;

/** What a command inherits from those around it. */
interface Shell {
  readonly folder: string;
  readonly env: ShellVariables;
  /** The variables from env files and from the package manager. They have the lowest precedence. */
  readonly defaults: ShellVariables;
  readonly depth: number;
  /** The next script is run with `sh -e`. */
  readonly stopsAtFailure?: boolean;
}

const depthMax = 20;
const assignment = /^([A-Za-z_]\w*)=(.*)$/s;
/** A line break within a command. */
const continuation = /\\\n|(?<=^[^#\n]*(?:&&|\|))[ \t]*\n\s*/gm;
const build =
  /^(tsc|tsc-alias|tsup|swc|babel|esbuild|webpack|rollup|(nest|next|vite|turbo( run)?) build)( |$)/;
/** Commands that prepare a developer's computer, and that a simulation does not need. */
const chore = /^(sleep|rimraf|rm|wait-on|wait-port|docker[ -]compose up|(prisma|drizzle-kit) generate)( |$)/;
const trivial = /^(echo|true|:|set|clear)$/;
const failing = /^(exit|false)$/;
/** Files that only a build or a real shell could make sense of. */
const builtOrPattern = /\*|^(\.\/)?(dist|build|lib|out|\.next|node_modules)\b/;
const formatter = /^(npx )?(\S*\/)?(pino-\w+|bunyan|roarr|tee|jq|cat)( |$)/;
const typeScriptLauncher = /^(tsx|tsnd|ts-node(-dev|-esm|-transpile-only)?)$/;
const otherLauncher = /^(node|babel-node|node-dev|pm2|pm2-runtime|forever)$/;
const launcherOption =
  /^(-[POi]|--(project|tsconfig|compiler-options|ignore|ignore-watch|include|exclude|extensions|name))$/;
const selector = /^(--filter|-F|--workspace)$/;
const directory = /^(--prefix|-C|--dir|--cwd)$/;

/**
 * The programs that a file or a command runs, one after the other. There is at least one.
 * @param folder the absolute path from which it is run
 * @param env overrides the variables that the command sets
 * @param missingFeatures receives what the report must mention
 * @throws CommandError
 */
export function launchesOf(
  run: string,
  folder: string,
  env: ShellVariables = {},
  missingFeatures: MissingFeature[] = [],
): ProgramLaunch[] {
  const file = resolve(folder, run);
  if (isGoPath(file)) return [goLaunchAt(run, folder)];
  if (isLinuxFile(file))
    throw new CommandError(`${run} is neither a JavaScript program nor the source of a Go program`);
  if (isFile(file) && !file.endsWith('.sh') && !/^#!.*sh\b/.test(headOf(file))) return [{ file }];
  if (!isCommand(run) && /\.([cm]?[jt]s|go)$/.test(run) && !isFile(resolve(folder, run.split(' ')[0]!)))
    throw missingFile(run, folder);
  const shell = { folder: realpathSync(folder), env: {}, defaults: {}, depth: 0 };
  const launches = new Interpreter(env, missingFeatures).lines(run, shell);
  // Drop trailing clean-up such as `rm`, which would otherwise receive the entry's arguments and hide the real exit status.
  while (launches.length > 1 && 'isFileCommand' in launches.at(-1)!) launches.pop();
  if (launches.length === 0) throw new CommandError(`"${run}" does not start a program in JavaScript or Go`);
  return launches;
}

class Interpreter {
  readonly #given: ShellVariables;
  readonly #missingFeatures: MissingFeature[];
  /** Set once a build step has been skipped, because its output may then be out of date. */
  #prefersSources = false;
  /** How long the commands since the last program sleep. */
  #sleepSeconds = 0;
  /** What `go build` has been asked for, by the path of its output. */
  readonly #built = new Map<string, GoTarget>();

  constructor(given: ShellVariables, missingFeatures: MissingFeature[]) {
    this.#missingFeatures = missingFeatures;
    this.#given = given;
  }

  /** @param parameters the values of `$1` and so on */
  lines(text: string, outer: Shell, parameters: readonly string[] = []): ProgramLaunch[] {
    if (outer.depth > depthMax) throw new CommandError(`"${text}" calls itself endlessly`);
    let shell: Shell = { ...outer, depth: outer.depth + 1, stopsAtFailure: false };
    const numbered = Object.fromEntries(parameters.map((value, at) => [at + 1, value]));
    const launches: ProgramLaunch[] = [];
    /** The programs since the last operator other than `&&`. */
    const chain: ProgramLaunch[] = [];
    let stopsAtFailure = outer.stopsAtFailure || /^#!.* -\w*e/.test(text);
    for (const { operator, words } of text
      .replaceAll('\r\n', '\n')
      .replace(continuation, ' ')
      .split('\n')
      .flatMap(scriptCommands)) {
      const all = words({ PWD: '.', ...shell.defaults, ...shell.env, ...this.#given, ...numbered });
      const [name, ...args] = all;
      const line = all.join(' ');
      if (name === undefined) continue;
      if (operator === '|' && !formatter.test(line))
        throw new NeedsShell(`the pipe to "${line}" needs a real shell`, 'write the command without it');
      if (operator === ';' || operator === '||') {
        const goesOn = operator === ';' ? !stopsAtFailure : !failing.test(name);
        launches.push(...(goesOn ? optional(chain.splice(0)) : chain.splice(0)));
      }
      stopsAtFailure ||= /^set (.* )?(-\w*e|-\w*o errexit)/.test(line);
      if (operator.startsWith('|')) {
        if (!trivial.test(name) && !failing.test(name)) this.#leaveOut(`${operator} ${line}`);
      } else if (name === 'cd') shell = inFolder(shell, args[0] ?? '.');
      else if (name === 'export' || all.every((word) => assignment.test(word))) shell = assigning(shell, all);
      else chain.push(...this.#command(all, shell));
    }
    return [...launches, ...chain];
  }

  #leaveOut(name: string): [] {
    this.#missingFeatures.push({ kind: 'step', name });
    return [];
  }

  /** Later files override earlier ones. A missing file counts as empty, because `.env` is rarely committed. */
  #reading(shell: Shell, files: readonly string[]): Shell {
    for (const file of files) if (!isFile(resolve(shell.folder, file))) this.#leaveOut(`${file} (not found)`);
    for (const file of files) noteEnvFile(resolve(shell.folder, file));
    const contents = files.map((file) => parseEnv(textIn(resolve(shell.folder, file))));
    return { ...shell, defaults: Object.assign({}, ...contents, shell.defaults) };
  }

  #command([first, ...args]: readonly string[], shell: Shell): ProgramLaunch[] {
    if (first === undefined) return [];
    if (assignment.test(first)) return this.#command(args, assigning(shell, [first]));
    const name = first.replace(/^.*node_modules\/\.bin\/|(?<=\w)@[\w.^~]+$/g, '');
    const line = [name, ...args].join(' ');
    this.#prefersSources ||= build.test(line);
    if (trivial.test(name)) return [];
    if (name === 'mkdir' || (/^(rm|rimraf)$/.test(name) && !args.some((path) => builtOrPattern.test(path))))
      return this.#command(fileCommand(name, afterOptions(args)), shell).map((launch) => ({
        isFileCommand: true,
        ...launch,
      }));
    if (/^sleep \d+(\.\d+)?s?$/.test(line)) {
      this.#sleepSeconds += Number.parseFloat(args[0]!);
      return [];
    }
    if (build.test(line) || chore.test(line)) return this.#leaveOut(line);
    if (/^(if|for|while|until|case|test|\[+|source|\.|shift|trap)$/.test(name))
      throw new NeedsShell(`"${name}" needs a real shell`, 'name the Node programs that the script starts');
    if (/^pm2.* (-i|--instances|\S+\.config\.c?js)\b/.test(line))
      throw new NeedsShell(
        `"${line}" may run several processes`,
        'name the program, and give its entry a "count"',
      );
    if (/^(npx|pnpx|exec|env|cross-env|dumb-init|tini)$/.test(name))
      return this.#command(afterOptions(args, /^(-p|--package)$/), shell);
    if (/^(npm|pnpm|yarn|turbo)$/.test(name)) return this.#packageManager(name, args, shell);
    if (name === 'go') return this.#go(args, shell);
    if (/^(dotenvx?|env-cmd)$/.test(name))
      return this.#withEnvFiles(args.slice(Number(args[0] === 'run')), shell);
    if (/^(ba)?sh$/.test(name)) {
      const rest = afterOptions(args);
      const options = args
        .slice(0, args.length - rest.length)
        .filter((word) => !word.startsWith('--'))
        .join();
      const inner = { ...shell, stopsAtFailure: options.includes('e') };
      return options.includes('c') ? this.lines(rest[0] ?? '', inner) : this.#command(rest, inner);
    }
    if (/^(concurrently|run-p|npm-run-all.* (-p|--parallel))( |$)/.test(line))
      throw new NeedsShell(`${name} runs several programs at once`, separateMachines);
    if (/^(run-s|npm-run-all)$/.test(name))
      return afterOptions(args).flatMap((script) => this.#script(script, [], shell));
    if (/^(bunx?|deno)$/.test(name))
      throw new CommandError(
        `"${line}" needs ${name}, and skerry simulates only Node`,
        'if the program also runs on Node, name its file',
      );
    if (typeScriptLauncher.test(name) || otherLauncher.test(name)) return this.#node(name, args, shell);
    const replaced = replacements.get(name)?.(args, shell.folder);
    if (replaced === undefined) return this.#executable(name, args, shell);
    return typeof replaced === 'string' ? this.lines(replaced, shell) : this.#command(replaced, shell);
  }

  #withEnvFiles(words: readonly string[], shell: Shell): ProgramLaunch[] {
    const command = words.includes('--')
      ? words.slice(words.indexOf('--') + 1)
      : afterOptions(words, /^(-[efv]|--(env-)?file)$/);
    const options = words.slice(0, words.length - command.length);
    const { values } = takeOption(options, /^(-[ef]|--(env-)?file)$/);
    const stages = takeOption(options, /^-c$/).values.flatMap((stage) => [
      `.env.${stage}`,
      '.env.local',
      `.env.${stage}.local`,
    ]);
    return this.#command(
      command,
      this.#reading(
        assigning(shell, options),
        values.length > 0
          ? values.reverse()
          : ['.env', ...stages.filter((file) => isFile(join(shell.folder, file)))],
      ),
    );
  }

  #packageManager(manager: string, words: readonly string[], outer: Shell): ProgramLaunch[] {
    const selected = takeOption(words, manager === 'npm' ? /^(-w|--workspace)$/ : selector);
    // npm takes its options anywhere. The others pass on those that follow the script.
    const tail = manager === 'npm' ? [] : afterOptions(selected.rest, directory);
    const moved = takeOption(selected.rest.slice(0, selected.rest.length - tail.length), directory);
    const [command = 'install', ...rest] = afterOptions([...moved.rest, ...tail]);
    if (command === 'workspace') return this.#packageManager(manager, ['--workspace', ...rest], outer);
    const isRun = /^run(-script)?$/.test(command);
    const [script = '', ...args] = isRun ? afterOptions(rest) : [command, ...rest];
    this.#prefersSources ||= /^build\b/.test(script);
    if (/^build\b/.test(script) || /^(install|ci)$/.test(command))
      return this.#leaveOut([manager, ...words].join(' '));
    const isAll =
      manager === 'turbo' || moved.rest.some((word) => /^(-r|--recursive|--workspaces)$/.test(word));
    if (selected.values.length > 1 || (isAll && selected.values.length === 0))
      throw new NeedsShell(`"${manager} ${words.join(' ')}" runs several packages at once`, separateMachines);
    let shell = inFolder(outer, moved.values[0] ?? '.');
    for (const name of selected.values) shell = inFolder(shell, workspacePackage(name, shell.folder));
    const passed = args.filter((_, at) => at !== args.indexOf('--'));
    if (/^(exec|dlx)$/.test(command))
      return this.#command(afterOptions(manager === 'npm' ? passed : args), shell);
    const isScript = manifestIn(packageAround(shell.folder)).scripts?.[script] !== undefined;
    const isTool =
      manager !== 'npm' && !isScript && (script === 'node' || installedTool(script, shell.folder));
    return isTool ? this.#command([script, ...args], shell) : this.#script(script, passed, shell);
  }

  #script(name: string, args: readonly string[], outer: Shell): ProgramLaunch[] {
    const folder = packageAround(outer.folder);
    const manifest = manifestIn(folder);
    const scripts = {
      ...(isFile(join(folder, 'server.js')) && { start: 'node server.js' }),
      ...manifest.scripts,
    };
    if (typeof scripts[name] !== 'string') {
      const file = join(folder, 'package.json');
      const message = `${near(file)} ${isFile(file) ? `has no script "${name}"` : 'does not exist'}`;
      throw new CommandError(message, hintFor(name, Object.keys(scripts)));
    }
    const defaults = {
      ...outer.defaults,
      npm_lifecycle_event: name,
      npm_package_name: manifest.name ?? '',
      npm_package_version: manifest.version ?? '',
    };
    return [
      scripts[`pre${name}`],
      `${scripts[name]} ${quote([...args])}`.trim(),
      scripts[`post${name}`],
    ].flatMap((line) => this.lines(String(line ?? ''), { ...outer, folder, defaults }));
  }

  #node(launcher: string, words: readonly string[], outer: Shell): ProgramLaunch[] {
    if (words[0] === '--run') return this.#packageManager('npm', ['run', ...words.slice(1)], outer);
    const isNode = launcher === 'node';
    const { path, text, args, execArgv, envFiles, refused } = parseNodeArguments(
      words.slice(Number(!isNode && /^(watch|start)$/.test(words[0] ?? ''))),
      isNode ? undefined : launcherOption,
    );
    if (refused !== undefined)
      throw new CommandError(`Node's option ${refused} is not simulated`, 'write the command without it');
    if (path === undefined && text === undefined) throw new CommandError(`${launcher} needs a file to run`);
    const { folder, env, defaults } = this.#reading(outer, envFiles);
    const file = path === undefined ? join(folder, '[eval].cjs') : this.#program(path, folder);
    const hasTypeScript =
      typeScriptLauncher.test(launcher) || execArgv.some((word) => /\b(tsx|ts-node)\b/.test(word));
    const place = { root: workspaceAround(folder), folder };
    return [
      {
        file,
        text,
        args,
        // Remove `-e` and its code, or a child process would inherit them and run the code again.
        execArgv: execArgv.filter((word) => word !== text && !/^(-[ep]|--eval|--print)\b/.test(word)),
        env,
        defaults,
        hasTypeScript,
        place,
        ...this.#takeSleep(),
      },
    ];
  }

  #takeSleep(): Pick<ProgramLaunch, 'sleepSeconds'> {
    const sleepSeconds = this.#sleepSeconds;
    this.#sleepSeconds = 0;
    return sleepSeconds > 0 ? { sleepSeconds } : {};
  }

  #go([verb = '', ...words]: readonly string[], shell: Shell): ProgramLaunch[] {
    if (verb !== 'run' && verb !== 'build') return this.#leaveOut(['go', verb, ...words].join(' '));
    const parse = (some: readonly string[]) =>
      parseGoCommand([...(shell.env.GOFLAGS?.match(/\S+/g) ?? []), ...some], shell.folder);
    if (verb === 'run') {
      const { target, args } = parse(words);
      return [this.#goProgram(target, args, shell)];
    }
    for (const { output, target } of withoutPattern(words, shell.folder).map(parse))
      this.#built.set(output, target);
    return [];
  }

  #goProgram(target: GoTarget, args: readonly string[], { folder, env, defaults }: Shell): GoLaunch {
    return { target, args, env, defaults, place: placeAt(folder), ...this.#takeSleep() };
  }

  #program(path: string, folder: string): string {
    const named = resolve(folder, path === '.' ? (manifestIn(folder).main ?? '.') : path);
    const built = path.includes('node_modules/.bin/')
      ? installedTool(basename(path), folder)
      : moduleAt(named, folder);
    const source = sourceOf(named, folder);
    const file = this.#prefersSources ? (source ?? built) : (built ?? source);
    if (file === undefined) throw missingFile(path, folder);
    if (source !== undefined && statSync(source).mtimeMs > statSync(file).mtimeMs)
      this.#missingFeatures.push({ kind: 'build', name: relativePath(folder, file) });
    return file;
  }

  #executable(name: string, args: readonly string[], shell: Shell): ProgramLaunch[] {
    const isPath = /\/|\.([cm]?[jt]s|sh)$/.test(name);
    const file = isPath ? resolve(shell.folder, name) : installedTool(name, shell.folder);
    if (/^[\w-]+(\.[\w-]+)+\//.test(name) && !existsSync(file!))
      throw new CommandError(`there is no such file: ${name}`, `for a Go package, write go run ${name}`);
    const built = this.#built.get(file ?? '');
    if (built !== undefined) return [this.#goProgram(built, args, shell)];
    if (isPath && !isFile(file!)) throw missingFile(name, shell.folder);
    const text = file === undefined || isLinuxFile(file) ? '' : textIn(file);
    if (/\.[cm]?[jt]s$/.test(file ?? '') || /^#!.*\b(node|tsx)\b/.test(text))
      return this.#node('node', [file!, ...args], shell);
    if (name.endsWith('.sh') || /^#!.*sh\b/.test(text))
      return this.lines(withArguments(text, args), shell, args);
    throw new NeedsShell(
      `"${name}" is not a Node program that the project has installed`,
      "if it is an executable, install it, and do not combine it with Node in one command; otherwise install the project's packages, or write the command without it; for migrations, name the folder of SQL files",
    );
  }
}

function inFolder(shell: Shell, path: string): Shell {
  const folder = resolve(shell.folder, path);
  if (!isFolder(folder)) throw new CommandError(`there is no folder ${near(folder)}`);
  return { ...shell, folder: realpathSync(folder) };
}

function assigning(shell: Shell, words: readonly string[]): Shell {
  const pairs = words.filter((word) => assignment.test(word)).map((word) => assignment.exec(word)!.slice(1));
  return { ...shell, env: { ...shell.env, ...Object.fromEntries(pairs) } };
}

/** Lets the command go on after these programs if one of them fails. */
const optional = (launches: readonly ProgramLaunch[]): ProgramLaunch[] =>
  launches.map((launch, at) => ({ stepsAfterFailure: launches.length - at, ...launch }));
