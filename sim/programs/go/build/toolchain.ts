/** The user's installation of Go. */
import { spawn } from 'node:child_process';
import { existsSync, realpathSync, symlinkSync } from 'node:fs';
import { delimiter, join, sep } from 'node:path';
import { createInterface } from 'node:readline';
import { relativePath } from '../../../platform/paths.ts';
import { CommandError } from '../../commands/shell.ts';

/** The version on which skerry is tested. A newer one may well work. */
export const requiredMinor = 27;

/** What `go list` says about a package. See `go help list`. */
export interface GoPackage {
  readonly ImportPath: string;
  readonly Name?: string;
  readonly Dir?: string;
  readonly Standard?: boolean;
  /** False for the package that was asked for. */
  readonly DepOnly?: boolean;
  readonly Module?: {
    readonly Path: string;
    readonly Dir?: string;
    readonly GoMod?: string;
    readonly Main?: boolean;
  };
  readonly GoFiles?: readonly string[];
  /** The files that build constraints exclude. */
  readonly IgnoredGoFiles?: readonly string[];
  readonly IgnoredOtherFiles?: readonly string[];
  readonly SFiles?: readonly string[];
  readonly EmbedFiles?: readonly string[];
  readonly Imports?: readonly string[];
  readonly Error?: { readonly Err: string; readonly Pos?: string };
}

const packageFields =
  'ImportPath,Name,Dir,Standard,DepOnly,Module,GoFiles,IgnoredGoFiles,IgnoredOtherFiles,SFiles,EmbedFiles,Imports,Error';

const settingNames = ['GOROOT', 'GOVERSION', 'GOMODCACHE', 'GOMOD', 'GOWORK', 'GOENV', 'GOFLAGS'] as const;
type Settings = Readonly<Record<(typeof settingNames)[number], string>>;

type Variables = Readonly<Record<string, string>>;

export interface Finished {
  readonly isOk: boolean;
  readonly stdout: string;
  readonly stderr: string;
}

/** @throws CommandError Go is not installed */
export function findGo(): string {
  const file = (process.env.PATH ?? '')
    .split(delimiter)
    .map((folder) => join(folder, process.platform === 'win32' ? 'go.exe' : 'go'))
    .find((candidate) => existsSync(candidate));
  if (file !== undefined) return file;
  throw new CommandError(
    'this is a Go program, and there is no go in PATH',
    `install Go 1.${requiredMinor} or later, from https://go.dev/dl`,
  );
}

export class Toolchain {
  #binary: string;
  #env: Variables = { GOOS: 'js', GOARCH: 'wasm', CGO_ENABLED: '0' };
  readonly #folder: string;
  settings!: Settings;

  private constructor(binary: string, folder: string) {
    this.#binary = binary;
    this.#folder = folder;
  }

  /** Go begins an error with a path from its own folder, and the user needs one from theirs. */
  relocated(error: string): string {
    return error.replace(/^\.\S*\.go(?=:)/, (path) => relativePath('.', join(this.#folder, path)));
  }

  /**
   * The toolchain that `go` chooses in a folder.
   * @param scratch an empty folder
   * @throws CommandError it does not work there, or is too old
   */
  static async in(folder: string, scratch: string): Promise<Toolchain> {
    const go = new Toolchain(findGo(), folder);
    go.settings = JSON.parse(await go.output(['env', '-json', ...settingNames]));
    const { GOROOT, GOVERSION } = go.settings;
    if (go.minor < requiredMinor)
      throw new CommandError(
        `skerry needs Go 1.${requiredMinor} or later, and this is ${GOVERSION}`,
        'install a newer one, from https://go.dev/dl',
      );
    if (go.isInModuleCache(GOROOT)) {
      // A toolchain that Go has downloaded is in its module cache, where it refuses overlays. So it gets another name.
      const root = join(scratch, 'go');
      symlinkSync(GOROOT, root, 'junction');
      go.#binary = join(root, 'bin', 'go');
      go.#env = { ...go.#env, GOROOT: root, GOTOOLCHAIN: 'local' };
      go.settings = { ...go.settings, GOROOT: root };
    }
    return go;
  }

  get minor(): number {
    return Number(/go1\.(\d+)/.exec(this.settings.GOVERSION)?.[1] ?? 0);
  }

  /** The `go.work` or else the `go.mod` that decides which modules are used. Undefined outside a module. */
  get manifest(): string | undefined {
    const { GOWORK, GOMOD } = this.settings;
    return [GOWORK, GOMOD].find((file) => /go\.(work|mod)$/.test(file));
  }

  /** The files that decide which toolchain is used, and how. */
  get ownFiles(): string[] {
    return [realpathSync(findGo()), this.settings.GOENV, join(realpathSync(this.settings.GOROOT), 'VERSION')];
  }

  isInModuleCache(path: string): boolean {
    return this.settings.GOMODCACHE !== '' && path.startsWith(this.settings.GOMODCACHE + sep);
  }

  /** Lists packages, including those that have errors. */
  async list(args: readonly string[], env?: Variables): Promise<GoPackage[]> {
    const text = await this.output(['list', '-e', `-json=${packageFields}`, ...args], env);
    return JSON.parse(`[${text.replace(/^\}\n\{$/gm, '},{')}]`);
  }

  /** @throws CommandError the command has failed */
  async output(args: readonly string[], env?: Variables): Promise<string> {
    const { isOk, stdout, stderr } = await this.run(args, env);
    if (!isOk) throw new CommandError(`go ${args[0]} has failed: ${stderr.trim()}`);
    return stdout;
  }

  /** @param onLine receives each line of the command's standard error */
  run(args: readonly string[], env: Variables = {}, onLine?: (line: string) => void): Promise<Finished> {
    const child = spawn(this.#binary, args, {
      cwd: this.#folder,
      env: { ...process.env, PWD: this.#folder, ...this.#env, ...env },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    let [stdout, stderr] = ['', ''];
    child.stdout.setEncoding('utf8').on('data', (text) => {
      stdout += text;
    });
    createInterface({ input: child.stderr }).on('line', (line) => {
      stderr += `${line}\n`;
      onLine?.(line);
    });
    return new Promise((resolve) => {
      child.on('error', ({ message }) => resolve({ isOk: false, stdout, stderr: message }));
      child.on('close', (status) => resolve({ isOk: status === 0, stdout, stderr }));
    });
  }
}
