/** Building Go programs: modules, shims for dependencies, the cache, and what is said when a build fails. */
import { execFileSync } from 'node:child_process';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { chmodSync, cpSync, readdirSync, readFileSync, statSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { strToU8, zipSync } from 'fflate';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { type BuildProgress, buildChannel } from '../../../sim/platform/build-progress.ts';
import { goLaunchAt } from '../../../sim/programs/commands/go.ts';
import { buildGo } from '../../../sim/programs/go/build/build.ts';
import { findGo } from '../../../sim/programs/go/build/toolchain.ts';
import { isLinuxAvailable } from '../../../sim/programs/linux/load.ts';
import { workplace } from '../../cli/skerry.ts';
import { hasGo, running, withoutGo } from './installed.ts';

const { folder, write, skerry } = workplace('built');

type Files = Readonly<Record<string, string>>;

function project(name: string, files: Files): string {
  for (const [file, text] of Object.entries({ 'go.mod': 'module example.com/app\ngo 1.27\n', ...files }))
    write(join(name, file), text);
  return name;
}

const build = (path: string) => buildGo(goLaunchAt(path, folder).target);
const go = (within: string, ...args: string[]) =>
  execFileSync('go', args, { cwd: join(folder, within), stdio: 'pipe' });
const mainWith = (imported: string, statement: string) =>
  `package main\nimport "${imported}"\nfunc main() { ${statement} }\n`;

const contentsOf = (name: string) =>
  readdirSync(join(folder, name), { recursive: true, withFileTypes: true }).map((entry) =>
    entry.isFile() ? readFileSync(join(entry.parentPath, entry.name), 'utf8') : entry.name,
  );

/** Adds a module to a proxy that consists of files. See https://go.dev/ref/mod#goproxy-protocol. */
function publish(path: string, files: Files): void {
  const all = { 'go.mod': `module ${path}\ngo 1.27\n`, ...files };
  const zipped = zipSync(
    Object.fromEntries(Object.entries(all).map(([name, text]) => [`${path}@v1.0.0/${name}`, strToU8(text)])),
  );
  for (const [name, content] of Object.entries({
    list: 'v1.0.0',
    'v1.0.0.info': '{"Version":"v1.0.0"}',
    'v1.0.0.mod': all['go.mod'],
    'v1.0.0.zip': zipped,
  }))
    write(`proxy/${path}/@v/${name}`, content as string);
}

describe.skipIf(!hasGo)(`a build (${withoutGo})`, () => {
  beforeAll(() => {
    vi.stubEnv('GOPROXY', pathToFileURL(join(folder, 'proxy')).href);
    vi.stubEnv('GOSUMDB', 'off');
    vi.stubEnv('GOMODCACHE', join(folder, 'modules'));
    vi.stubEnv('GOFLAGS', '-modcacherw');
    vi.stubEnv('XDG_CACHE_HOME', join(folder, 'cache'));
    publish('golang.org/x/sys', {
      'unix/flock_linux.go': 'package unix\nfunc Flock(fd, how int) error { return nil }\n',
    });
    publish('example.com/locks', {
      'locks.go':
        'package locks\nimport _ "embed"\n//go:embed name.txt\nvar Name string\nfunc Lock() { lock() }\n',
      'lock_linux.go': 'package locks\nimport "golang.org/x/sys/unix"\nfunc lock() { unix.Flock(0, 0) }\n',
      'name.txt': 'locks',
      'empty.s': '',
    });
    project('module', { 'main.go': mainWith('example.com/locks', 'locks.Lock()') });
    go('module', 'mod', 'tidy');
  });
  afterAll(() => void vi.unstubAllEnvs());

  test('adapts dependencies in the module cache, changes no file, and does not depend on paths', async () => {
    const before = contentsOf('module');
    const { hash } = await build('module');
    expect(contentsOf('module')).toEqual(before);
    cpSync(join(folder, 'module'), join(folder, 'deeper/copy'), { recursive: true });
    expect((await build('deeper/copy')).hash).toBe(hash);
  });

  test('works with a vendor folder, and in a workspace', async () => {
    for (const name of ['vendored', 'workspace/app'])
      cpSync(join(folder, 'module'), join(folder, name), { recursive: true });
    go('vendored', 'mod', 'vendor');
    go('workspace', 'work', 'init', './app');
    for (const name of ['vendored', 'workspace/app'])
      expect((await build(name)).ownFiles).toEqual([join(folder, name, 'main.go')]);
  });

  test('works with a toolchain that Go has downloaded into its module cache, where it refuses overlays', async () => {
    const { hash } = await build('module');
    const root = join(folder, 'modules/golang.org/toolchain@v0.0.1');
    symlinkSync(String(go('.', 'env', 'GOROOT')).trim(), root);
    const usual = process.env.GOROOT;
    vi.stubEnv('GOROOT', root);
    onTestFinished(() => void vi.stubEnv('GOROOT', usual));
    expect((await build('module')).hash).toBe(hash);
  });

  test('reports its progress under the name of the binary, if the path is only a dot', async () => {
    const names = new Set<string>();
    const note = (progress: unknown) => names.add((progress as BuildProgress).name);
    subscribe(buildChannel, note);
    onTestFinished(() => void unsubscribe(buildChannel, note));
    const within = join(folder, project('dot', { 'main.go': 'package main\nfunc main() {}\n' }));
    await buildGo(goLaunchAt('.', within).target);
    expect([...names]).toEqual(['app']);
  });

  test('is reused until a source file changes or is added', async () => {
    write('loose/main.go', 'package main\nfunc main() {}\n');
    const { file, hash } = await build('loose');
    const builtMs = statSync(file).mtimeMs;
    write('loose/notes.txt', '');
    expect(statSync((await build('loose')).file).mtimeMs).toBe(builtMs);
    write('loose/more.go', 'package main\nfunc init() { println() }\n');
    expect((await build('loose')).hash).not.toBe(hash);
  });

  test('is repeated when a file is added to an embedded folder', async () => {
    const main =
      'package main\nimport "embed"\n//go:embed static\nvar files embed.FS\nfunc main() { files.Open("a") }\n';
    const { hash } = await build(project('embeds', { 'main.go': main, 'static/a': '' }));
    write('embeds/static/b', '');
    expect((await build('embeds')).hash).not.toBe(hash);
  });

  test('takes the files for Linux of a package that compiles, but lacks a name or a method', async () => {
    const { ownFiles } = await build(
      project('incomplete', {
        'main.go':
          'package main\nimport ("example.com/app/a"; renamed "example.com/app/b")\nfunc main() { a.T{}.Use(renamed.Max) }\n',
        'a/a.go': 'package a\ntype T struct{}\n',
        'a/a_linux.go': 'package a\nfunc (T) Use(int) {}\n',
        'b/b.go': 'package b\n',
        'b/b_linux.go': 'package b\nconst Max = 1\n',
        'b/empty.s': '',
      }),
    );
    expect(ownFiles).toContain(join(folder, 'incomplete/b/b.go'));
  });

  test('names the modules whose assembly it leaves out', async () => {
    const files = { 'main.go': 'package main\nfunc main() {}\n', 'sum_amd64.s': '' };
    expect((await build(project('assembly', files))).withoutAssembly).toEqual(['example.com/app']);
    expect((await build('module')).withoutAssembly).toEqual([]);
  });

  const importing = {
    'main.go': mainWith('example.com/app/a', 'a.F()'),
    'a/a.go': 'package a\nimport "example.com/app/b"\nvar F = b.F\n',
  };
  const chain = '\nIt is imported by example.com/app/a, which is imported by example.com/app.';

  test.each([
    [
      'cgo',
      { ...importing, 'b/b.go': 'package b\nimport "C"\nfunc F() {}\n' },
      `package example.com/app/b needs cgo, which skerry does not simulate${chain}`,
    ],
    [
      'epoll',
      { ...importing, 'b/b_linux.go': 'package b\nimport "syscall"\nfunc F() { syscall.EpollCreate1(0) }\n' },
      `package example.com/app/b needs syscall.EpollCreate1, which skerry does not simulate${chain}`,
    ],
    [
      'typo',
      { 'main.go': mainWith('os', 'os.Exti(0)') },
      /package example.com\/app cannot be built:\n.*main.go:3:\d+: undefined: os.Exti/,
    ],
    ['library', { 'a.go': 'package app\n' }, 'library is not a program, but package app'],
  ])('that fails says why: %s', async (name, files, message) => {
    await expect(build(project(name, files))).rejects.toThrow(message);
  });

  test.runIf(isLinuxAvailable())('that only works natively runs as an executable, and says so', async () => {
    project('native', { ...importing, 'b/b.go': 'package b\nimport "C"\nfunc F() {}\n' });
    // A real native build would compile the standard library again, so a shell stands in for its result.
    write(
      'stand-in/go',
      `#!/bin/sh
      [ "$GOOS" = linux ] && [ "$1" = build ] || exec ${findGo()} "$@"
      while [ "$1" != -o ]; do shift; done
      [ -e "$2" ] || cp /bin/sh "$2"`,
    );
    chmodSync(join(folder, 'stand-in/go'), 0o755);
    vi.stubEnv('PATH', `${join(folder, 'stand-in')}:${process.env.PATH}`);
    onTestFinished(() => void vi.unstubAllEnvs());
    const scenario = write('native.yaml', running(`STATUS=7 go run ./native -c 'exit $STATUS'`));
    const { out, error } = await skerry('run', scenario, '--seed', '1', '--no-shrink');
    expect(error).toContain('runs as a Linux executable, because package example.com/app/b needs cgo');
    expect(out).toMatch(/exit\D+7\b/);
  });
});

test('an older Go is refused by its version', async () => {
  write('old/bin/go', `#!/bin/sh\necho '{ "GOVERSION": "go1.26.8" }'\n`);
  chmodSync(join(folder, 'old/bin/go'), 0o755);
  vi.stubEnv('PATH', join(folder, 'old/bin'));
  write('old/main.go', 'package main\n');
  await expect(build('old').finally(() => vi.unstubAllEnvs())).rejects.toThrow(
    'skerry needs Go 1.27 or later, and this is go1.26.8',
  );
});

test('without Go, the error says what to install', async () => {
  vi.stubEnv('PATH', '');
  write('lonely/main.go', 'package main\n');
  await expect(build('lonely').finally(() => vi.unstubAllEnvs())).rejects.toMatchObject({
    hint: expect.stringContaining('install Go 1.27'),
  });
});
