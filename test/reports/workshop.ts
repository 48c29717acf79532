/** A project in which the files and commands of a page of the documentation run. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parse } from 'shell-quote';
import { expect } from 'vitest';
import { oneProcessor } from '../cli/skerry.ts';
import { hasPackages, inPackages } from '../packages/installed.ts';
import { v8Flags } from '../v8-flags.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));

/** A project with skerry, vitest and fast-check installed. */
export function workshop(): string {
  const folder = join(mkdtempSync(join(tmpdir(), 'skerry-docs-')), 'try');
  const modules = join(folder, 'node_modules');
  mkdirSync(join(modules, '.bin'), { recursive: true });
  const { bin } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  symlinkSync(join(root, bin.skerry), join(modules, '.bin/skerry'));
  symlinkSync(join(root, 'node_modules/vitest/vitest.mjs'), join(modules, '.bin/vitest'));
  symlinkSync(root, join(modules, 'skerry'), 'dir');
  for (const name of ['fast-check', 'vitest', '@types'])
    symlinkSync(join(root, 'node_modules', name), join(modules, name), 'dir');
  for (const name of hasPackages ? ['express', 'pg', 'ioredis', 'jose', 'redlock', 'lru-cache'] : [])
    symlinkSync(inPackages(`node_modules/${name}`), join(modules, name), 'dir');
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  // Vitest does not transform an installed package, but it takes a linked one for source code.
  const server = '{ deps: { external: [/\\/dist\\/[^/]+\\.js$/] } }';
  // On a busy machine, an example may take longer than the five seconds that vitest allows by default.
  const config = `export default { test: { server: ${server}, testTimeout: 120_000 } };`;
  writeFileSync(join(folder, '../vitest.config.mjs'), config);
  return folder;
}

/** Installs a package that is too large for `scenarios/packages`, beside the project, where Node finds it, too. */
export function install(name: string, folder: string): void {
  const { status, stderr } = run(`npm install --ignore-scripts --prefix .. ${name}`, folder);
  expect(status, stderr).toBe(0);
}

export function run(command: string, folder: string, variables: Record<string, string> = {}) {
  const NODE_OPTIONS = `--require ${JSON.stringify(oneProcessor)}`;
  const env = {
    ...process.env,
    NODE_OPTIONS,
    NO_COLOR: '1',
    FORCE_COLOR: undefined,
    VITEST: undefined,
    CI: 'true',
    ...variables,
  };
  // npx would take longer to find a program than most of them take to run.
  const direct = command.replace(/^npx /, `node ${v8Flags.join(' ')} node_modules/.bin/`);
  return spawnSync('bash', ['-c', direct], { cwd: folder, encoding: 'utf8', env });
}

/** The arguments of a `skerry run` that only needs files of its page, without what follows for the shell. */
export function argumentsOfRun(line: string): string[] | undefined {
  if (!line.startsWith('npx skerry run') || /run \S*(\.json|regressions)/.test(line)) return undefined;
  const words = parse(line);
  const end = words.findIndex((word) => typeof word !== 'string');
  return words.slice(2, end < 0 ? undefined : end) as string[];
}

/** What the compiler says about the TypeScript files of these projects. */
export function typeErrorsIn(folders: readonly string[]): string {
  const options = {
    compilerOptions: {
      noEmit: true,
      strict: true,
      target: 'ES2022',
      module: 'NodeNext',
      skipLibCheck: true,
      allowImportingTsExtensions: true,
      preserveSymlinks: true,
      types: ['node'],
      typeRoots: [join(root, 'node_modules/@types')],
    },
    include: folders.map((folder) => join(folder, '*.ts')),
  };
  const config = join(dirname(folders[0]!), 'tsconfig.json');
  writeFileSync(config, JSON.stringify(options));
  const compiler = join(root, 'node_modules/@typescript/native/bin/tsc');
  const { stdout } = spawnSync(process.execPath, [compiler, '-p', config], { encoding: 'utf8' });
  return stdout;
}
