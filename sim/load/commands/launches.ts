/** Finds the Node programs behind a command such as `npm start`. It only reads files, and runs nothing. */
import { realpathSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { parseEnv } from 'node:util';
import { quote } from 'shell-quote';
import { near } from '../../loader/module-error.ts';
import { parseNodeArguments } from '../../process/node-arguments.ts';
import type { NodeLaunch } from '../../process/process.ts';
import { isCommand } from '../../scenario/machines/command.ts';
import { hintFor } from '../../scenario/nearest.ts';
import {
  installedTool,
  isFile,
  isFolder,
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
  afterOptions,
  CommandError,
  commandsIn,
  type ShellVariables,
  separateMachines,
  takeOption,
} from './shell.ts';
import { replacements } from './tools.ts';

/** What a command inherits from those around it. */
interface Shell {
  readonly folder: string;
  readonly env: ShellVariables;
  /** The variables from files and from the package manager, which all others override. */
  readonly defaults: ShellVariables;
  readonly depth: number;
}

const depthMax = 20;
const assignment = /^([A-Za-z_]\w*)=(.*)$/s;
const build =
  /^(tsc|tsc-alias|tsup|swc|babel|esbuild|webpack|rollup|(nest|next|vite|turbo( run)?) build)( |$)/;
/** Commands that prepare a developer's computer, and that a simulation does not need. */
const chore =
  /^(echo|true|set|clear|sleep|rimraf|rm|wait-on|wait-port|docker[ -]compose up|(prisma|drizzle-kit) generate)( |$)/;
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
 * @throws CommandError
 */
export function launchesOf(run: string, folder: string, env: ShellVariables = {}): NodeLaunch[] {
  const file = resolve(folder, run);
  if (isFile(file) && !file.endsWith('.sh')) return [{ file }];
  if (!isCommand(run) && /\.[cm]?[jt]s$/.test(run) && !isFile(resolve(folder, run.split(' ')[0]!)))
    throw missingFile(run, folder);
  const shell = { folder: realpathSync(folder), env: {}, defaults: {}, depth: 0 };
  const launches = new Interpreter(env).lines(run, shell);
  if (launches.length === 0) throw new CommandError(`"${run}" starts no Node program`);
  return launches;
}

class Interpreter {
  readonly #given: ShellVariables;
  /** Once a build has been left out, what it would have written may be out of date. */
  #prefersSources = false;

  constructor(given: ShellVariables) {
    this.#given = given;
  }

  lines(text: string, outer: Shell): NodeLaunch[] {
    if (outer.depth > depthMax) throw new CommandError(`"${text}" calls itself without an end`);
    let shell = { ...outer, depth: outer.depth + 1 };
    const launches: NodeLaunch[] = [];
    let isPiped = false;
    for (const { operator, words } of text.replaceAll('\\\n', ' ').split('\n').flatMap(commandsIn)) {
      // What follows handles a failure or formats the output, and the report shows both as they are.
      if (operator === '||' || (operator === '|' && isPiped)) continue;
      const all = words({ ...shell.defaults, ...shell.env, ...this.#given });
      const [name, ...args] = all;
      const before = launches.length;
      if (name === 'cd') shell = inFolder(shell, args[0] ?? '.');
      else if (name === 'export' || all.every((word) => assignment.test(word))) shell = assigning(shell, all);
      else launches.push(...this.#command(all, shell));
      isPiped = launches.length > before;
    }
    return launches;
  }

  #command([first, ...args]: readonly string[], shell: Shell): NodeLaunch[] {
    if (first === undefined) return [];
    if (assignment.test(first)) return this.#command(args, assigning(shell, [first]));
    const name = first.replace(/^.*node_modules\/\.bin\/|(?<=\w)@[\w.^~]+$/g, '');
    const line = [name, ...args].join(' ');
    this.#prefersSources ||= build.test(line);
    if (build.test(line) || chore.test(line)) return [];
    if (/^(npx|pnpx|exec|env|cross-env|dumb-init|tini)$/.test(name))
      return this.#command(afterOptions(args, /^(-p|--package)$/), shell);
    if (/^(npm|pnpm|yarn|turbo)$/.test(name)) return this.#packageManager(name, args, shell);
    if (/^(dotenvx?|env-cmd)$/.test(name))
      return this.#withEnvFiles(args.slice(Number(args[0] === 'run')), shell);
    if (/^(ba)?sh$/.test(name))
      return args[0] === '-c' ? this.lines(args[1] ?? '', shell) : this.#command(afterOptions(args), shell);
    if (/^(concurrently|run-p|npm-run-all.* (-p|--parallel))( |$)/.test(line))
      throw new CommandError(`${name} runs several programs at once`, separateMachines);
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

  #withEnvFiles(words: readonly string[], shell: Shell): NodeLaunch[] {
    const command = words.includes('--')
      ? words.slice(words.indexOf('--') + 1)
      : afterOptions(words, /^(-[efv]|--(env-)?file)$/);
    const options = words.slice(0, words.length - command.length);
    const { values } = takeOption(options, /^(-[ef]|--(env-)?file)$/);
    return this.#command(
      command,
      reading(assigning(shell, options), values.length > 0 ? values.reverse() : ['.env']),
    );
  }

  #packageManager(manager: string, words: readonly string[], outer: Shell): NodeLaunch[] {
    const selected = takeOption(words, manager === 'npm' ? /^(-w|--workspace)$/ : selector);
    // npm takes its options anywhere. The others pass on those that follow the script.
    const tail = manager === 'npm' ? [] : afterOptions(selected.rest, directory);
    const moved = takeOption(selected.rest.slice(0, selected.rest.length - tail.length), directory);
    const [command = 'install', ...rest] = afterOptions([...moved.rest, ...tail]);
    if (command === 'workspace') return this.#packageManager(manager, ['--workspace', ...rest], outer);
    const isRun = /^run(-script)?$/.test(command);
    const [script = '', ...args] = isRun ? afterOptions(rest) : [command, ...rest];
    this.#prefersSources ||= /^build\b/.test(script);
    if (/^(build\b|(install|ci)$)/.test(script)) return [];
    const isAll =
      manager === 'turbo' || moved.rest.some((word) => /^(-r|--recursive|--workspaces)$/.test(word));
    if (selected.values.length > 1 || (isAll && selected.values.length === 0))
      throw new CommandError(
        `"${manager} ${words.join(' ')}" runs several packages at once`,
        separateMachines,
      );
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

  #script(name: string, args: readonly string[], outer: Shell): NodeLaunch[] {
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

  #node(launcher: string, words: readonly string[], outer: Shell): NodeLaunch[] {
    if (words[0] === '--run') return this.#packageManager('npm', ['run', ...words.slice(1)], outer);
    const isNode = launcher === 'node';
    const { path, text, args, execArgv, envFiles, refused } = parseNodeArguments(
      words.slice(Number(!isNode && /^(watch|start)$/.test(words[0] ?? ''))),
      isNode ? undefined : launcherOption,
    );
    if (refused !== undefined)
      throw new CommandError(`Node's option ${refused} is not simulated`, 'write the command without it');
    if (path === undefined && text === undefined) throw new CommandError(`${launcher} is given no program`);
    const { folder, env, defaults } = reading(outer, envFiles);
    const file = path === undefined ? join(folder, '[eval].cjs') : this.#program(path, folder);
    const hasTypeScript =
      typeScriptLauncher.test(launcher) || execArgv.some((word) => /\b(tsx|ts-node)\b/.test(word));
    const place = { root: workspaceAround(folder), folder };
    // A child would otherwise inherit the code, and run it again.
    return [
      {
        file,
        text,
        args,
        execArgv: execArgv.filter((word) => word !== text && !/^(-[ep]|--eval|--print)\b/.test(word)),
        env,
        defaults,
        hasTypeScript,
        place,
      },
    ];
  }

  #program(path: string, folder: string): string {
    const named = resolve(folder, path === '.' ? (manifestIn(folder).main ?? '.') : path);
    const built = path.includes('node_modules/.bin/')
      ? installedTool(basename(path), folder)
      : moduleAt(named, folder);
    const source = sourceOf(named, folder);
    const file = this.#prefersSources ? (source ?? built) : (built ?? source);
    if (file === undefined) throw missingFile(path, folder);
    return file;
  }

  #executable(name: string, args: readonly string[], shell: Shell): NodeLaunch[] {
    const isPath = /\/|\.([cm]?[jt]s|sh)$/.test(name);
    const file = isPath ? resolve(shell.folder, name) : installedTool(name, shell.folder);
    if (isPath && !isFile(file!)) throw missingFile(name, shell.folder);
    const text = file === undefined ? '' : textIn(file);
    if (/\.[cm]?[jt]s$/.test(file ?? '') || /^#!.*\b(node|tsx)\b/.test(text))
      return this.#node('node', [file!, ...args], shell);
    if (name.endsWith('.sh') || /^#!.*sh\b/.test(text)) return this.lines(text, shell);
    throw new CommandError(
      `"${name}" is not a Node program that the project has installed`,
      "install the project's packages, or write the command without it; for migrations, name the folder of SQL files",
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

/** Later files override earlier ones. A missing file counts as empty, because `.env` is rarely committed. */
function reading(shell: Shell, files: readonly string[]): Shell {
  const contents = files.map((file) => parseEnv(textIn(resolve(shell.folder, file))));
  return { ...shell, defaults: Object.assign({}, ...contents, shell.defaults) };
}
