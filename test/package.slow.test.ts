/** The packed package, installed by npm, pnpm and yarn in projects with other packages. These tests need the npm registry. */

import { execFile } from 'node:child_process';
import { cp, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { homedir, tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { publint } from 'publint';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { plugins } from './plugins.ts';
import { forRelease, isRelease } from './release.ts';
import { commandsOf, fencesOf, fits, shape, writeFences } from './reports/fences.ts';

const root = fileURLToPath(new URL('..', import.meta.url));
const manifest = JSON.parse(await readFile(join(root, 'package.json'), 'utf8'));
const guide = fencesOf(await readFile(join(root, 'docs/guides/testing.md'), 'utf8'));
const installation = fencesOf(await readFile(join(root, 'docs/guides/installation.md'), 'utf8'));
const work = await mkdtemp(join(tmpdir(), 'skerry-package-'));
const tarball = join(work, `skerry-${manifest.version}.tgz`);
const stryker = '@stryker-mutator/instrumenter';
const newestPeers = Object.fromEntries(
  Object.keys(manifest.peerDependenciesMeta).map((name) => [name, 'latest']),
);
const installMs = 600_000;
/** Only a release needs the very newest versions, so other runs use what `npm ci` has downloaded. */
const caching = isRelease ? '' : '--prefer-offline';

/** A folder in which commands run. */
class Project {
  readonly folder: string;

  constructor(folder: string) {
    this.folder = folder;
  }

  run(command: string): Promise<{ code: unknown; stdout: string; stderr: string }> {
    // What npm and vitest tell their child processes is about this repository.
    const inherited = Object.entries(process.env).filter(
      ([name]) => !/^(VITEST|FORCE_COLOR|NODE_PATH|npm_config_local_prefix)/.test(name),
    );
    const env = { ...Object.fromEntries(inherited), NO_COLOR: '1' };
    return new Promise((resolve) => {
      execFile(
        'bash',
        ['-c', command],
        { cwd: this.folder, env, maxBuffer: 1 << 26 },
        (error, stdout, stderr) => resolve({ code: error?.code ?? 0, stdout, stderr }),
      );
    });
  }

  /** The output of a command that must succeed. */
  async output(command: string): Promise<string> {
    const { code, stdout, stderr } = await this.run(command);
    expect(code, `${command}\n${stdout}${stderr}`).toBe(0);
    return stdout;
  }

  write(file: string, text: string): Promise<void> {
    return writeFile(join(this.folder, file), text);
  }

  async create(devDependencies: Record<string, string>): Promise<void> {
    await mkdir(this.folder, { recursive: true });
    await this.write('package.json', JSON.stringify({ type: 'module', private: true, devDependencies }));
  }

  /** Adds skerry to a project that depends on these versions of other packages. */
  async install(devDependencies: Record<string, string>, flags = ''): Promise<void> {
    await this.create(devDependencies);
    await this.output(
      `npm install --save-dev --no-audit --no-fund --no-legacy-peer-deps ${caching} ${flags} ${tarball}`,
    );
  }

  /** The errors that TypeScript finds in files of a strict project. */
  async typeErrors(files: string, flags: string): Promise<string> {
    const compiler = join(root, 'node_modules/@typescript/native/bin/tsc');
    const types = `--typeRoots ${join(root, 'node_modules/@types')} --types node`;
    const options = '--noEmit --strict --module NodeNext --target ESNext --allowImportingTsExtensions';
    const { stdout, stderr } = await this.run(`node ${compiler} ${options} ${types} ${flags} ${files}`);
    return stdout + stderr;
  }
}

beforeAll(async () => {
  // The test commands have built dist.
  await new Project(root).output(`npm pack --ignore-scripts --pack-destination ${work}`);
});

afterAll(() => rm(work, { recursive: true }));

test('the package contains none of the dependencies that are installed for the scenarios', async () => {
  expect(await new Project(work).output(`tar -tzf ${tarball}`)).not.toContain('/node_modules/');
});

test('the package has no script that a package manager would ask to run', async () => {
  const { scripts } = JSON.parse(await new Project(work).output(`tar -xOzf ${tarball} package/package.json`));
  expect(Object.keys(scripts).filter((name) => /^(pre|post)?(install|prepare)$/.test(name))).toEqual([]);
});

test('publint finds no fault with the package', async () => {
  const pack = { tarball: new Uint8Array(await readFile(tarball)).buffer };
  expect((await publint({ pack, level: 'warning' })).messages).toEqual([]);
});

/** Follows the guide to testing, but only its commands that match. */
function followGuide(project: Project, wanted: RegExp): void {
  const commands = commandsOf(guide).filter(
    ({ line }) => /skerry init ledger/.test(line) || wanted.test(line),
  );
  let written = 0;
  test('the guide has examples', () => expect(commands.length).toBeGreaterThan(2));
  test.each(commands.map((command) => [command.line, command] as const))(
    '%s',
    async (line, { output, after }) => {
      writeFences(guide.slice(written, after), project.folder);
      written = after;
      if (output === '') await project.output(line);
      else {
        const { stdout, stderr } = await project.run(line);
        if (!fits(stdout, output)) expect(shape(stdout), stderr).toBe(shape(output));
      }
    },
  );
  test('the examples have the right types', async () => {
    expect(await project.typeErrors('*.test.ts', '--skipLibCheck')).toBe('');
  });
}

/** Faster than npx, which one test tries. */
const skerry = 'node_modules/.bin/skerry';
const mutate = `${skerry} analyze mutate ledger.yaml --seeds 1 --budget 2s`;
/** Nothing listens on this port. */
const queue = `${skerry} cluster work redis://127.0.0.1:1`;

async function expectAdvice(project: Project, command: string, ...parts: string[]): Promise<void> {
  const { code, stderr } = await project.run(command);
  expect(code, stderr).toBe(64);
  for (const part of parts) expect(stderr).toContain(part);
  expect(stderr).not.toMatch(/^\s+at /m);
}

describe.skipIf(process.platform !== 'linux' || process.arch !== 'x64')(
  'for a cluster in Python (needs Linux on x86-64)',
  () => {
    const home = join(work, 'home');
    /** What skerry has compiled for executables. */
    const cache = process.env.XDG_CACHE_HOME || join(homedir(), '.cache');

    /** Runs `skerry init` after this command of the installation guide, and returns the scenario and the files of the project. */
    async function initAfter(command: RegExp, name: string, skerry: string) {
      const project = new Project(join(work, name));
      await cp(join(root, 'test/cli/fixtures/python-store'), project.folder, { recursive: true });
      const { line } = commandsOf(installation).find((each) => command.test(each.line))!;
      const asNewcomer = `export HOME=${home} XDG_CACHE_HOME=${cache} PATH=${home}/.local/bin:$PATH ${await npmSettings()}`;
      await project.output(`cp ${tarball} . && ${asNewcomer} && ${line} ${caching} && ${skerry} init`);
      const scenario = await readFile(join(project.folder, 'skerry.yaml'), 'utf8');
      return { scenario: parse(scenario), files: await readdir(project.folder) };
    }

    /** The settings with which npm still finds its registry and its cache in another home folder. */
    async function npmSettings(): Promise<string> {
      const settingOf = async (name: string) =>
        `npm_config_${name}=${(await new Project(work).output(`npm config get ${name}`)).trim()}`;
      return `${await settingOf('userconfig')} ${await settingOf('cache')}`;
    }

    test('init finds the cluster if skerry is installed outside the project, and the same one if it is inside', {
      timeout: installMs,
    }, async () => {
      const outside = await initAfter(/^npm install --global/, 'outside', 'skerry');
      expect(outside.files.filter((file) => /node_modules|\.(json|m?[jt]s)$/.test(file))).toEqual([]);
      expect(outside.scenario).toMatchObject({
        machines: { node1: { args: ['5001', '5002'] }, node2: { args: ['5002', '5001'] } },
        workload: { model: 'kv' },
      });
      // `test/init/cluster/programs.test.ts` has a project whose only package is skerry.
      if (!isRelease) return;
      const inside = await initAfter(/^npm install --save-dev/, 'inside', 'npx skerry');
      expect(inside.scenario).toEqual(outside.scenario);
    });
  },
);

describe('in an empty project', () => {
  const project = new Project(join(work, 'empty'));
  const installed = join(project.folder, 'node_modules/skerry');
  beforeAll(() => project.install({}), installMs);

  test('it installs at most 50 packages', async () => {
    const [_project, ...packages] = (await project.output('npm ls --all --parseable')).trim().split('\n');
    expect(packages.length, packages.join('\n')).toBeLessThanOrEqual(50);
  });

  test('it contains the built files, not the sources', async () => {
    const files = await readdir(installed, { recursive: true });
    expect(files.filter((name) => dirname(name) === '.').sort()).toEqual([
      'CHANGELOG.md',
      'LICENSE',
      'README.md',
      'container',
      'dist',
      'docs',
      'examples',
      'package.json',
      'report.schema.json',
      'scenarios',
      'schema.json',
      'sim',
      ...plugins,
    ]);
    // It is compiled on first use.
    for (const name of ['real/preload.c', 'real/preload.h', 'postgres/hooks.c', 'redis/module.c'])
      expect(files).toContain(join('sim', 'programs', 'databases', name));
    // Examples and starters are there to be copied.
    expect(
      files.filter((name) => /^(?!(\w+.)?examples|sim.init.protocol.starters).*(?<!\.d)\.ts$/.test(name)),
    ).toEqual([]);
    expect(files).toContain(join('docs', 'guides', 'machines.md'));
    for (const plugin of plugins) expect(files).toContain(join(plugin, 'docs', 'patterns.md'));
    expect(files).toContain(join('scenarios', 'raft', 'partition.yaml'));
  });

  test('every export can be imported', async () => {
    const files = await readdir(join(installed, 'dist/protocols'));
    const protocols = files.filter((name) => name.endsWith('.js')).map((name) => name.slice(0, -3));
    expect(protocols).toContain('raft');
    const specifiers = Object.keys(manifest.exports)
      .filter((key) => !(key.slice(2) in manifest.peerDependenciesMeta))
      .map((key) => key.replace('.', 'skerry'))
      .flatMap((key) => (key.includes('*') ? protocols.map((name) => key.replace('*', name)) : [key]));
    const lines = specifiers.map((specifier) => {
      const attributes = specifier.endsWith('.json') ? `, { with: { type: 'json' } }` : '';
      return `console.log('${specifier}', Object.keys(await import('${specifier}'${attributes})).length > 0);`;
    });
    await project.write('imports.mjs', lines.join('\n'));
    expect(await project.output('node imports.mjs')).toBe(
      specifiers.map((name) => `${name} true\n`).join(''),
    );
  });

  test.each([
    ['skerry/dist/main.js', 'ERR_PACKAGE_PATH_NOT_EXPORTED'],
    ['skerry/fast-check', "Cannot find package 'fast-check'"],
  ])('%s cannot be imported', async (specifier, reason) => {
    expect((await project.run(`node -e "import('${specifier}')"`)).stderr).toContain(reason);
  });

  test('its types work in a strict project', async () => {
    const source = `
      import { loadScenario, type Outcome, sweep } from 'skerry';
      import { checkers, historyOf } from 'skerry/check';
      import type { Host, Program } from 'skerry/host';
      import { Refused } from 'skerry/host';
      import * as node from 'skerry/node';
      import { raft } from 'skerry/protocols/raft';

      type Wire = { ping(ask: { round: number }): { round: number } };
      export const program: Program<Wire> = async (host: Host<Wire>) => {
        host.on('ping', ({ round }) => ({ round: round + 1 }));
        const { round } = await host.call('n2', 'ping', { round: 1 }, { timeoutMs: 100 });
        // @ts-expect-error an answer has the type that the wire says
        const text: string = round;
        if (text === '') throw new Refused();
      };

      export async function seeds(file: string): Promise<readonly Outcome[]> {
        const loading = await loadScenario(file);
        if (!loading.ok) return [];
        const { outcomes } = await sweep(loading.loaded, { seeds: ['1'], jobs: 1 });
        return outcomes;
      }
      export const verdict: 'passed' | 'failed' | 'inconclusive' = checkers.get('kv')!.judge(historyOf([])).verdict;
      export const rest = { node, raft: raft.options };
    `;
    await project.write('consumer.ts', source);
    const flags = '--exactOptionalPropertyTypes';
    expect(await project.typeErrors('consumer.ts', flags)).toBe('');
  });

  test('the program runs a built-in scenario', async () => {
    const report = await project.output('npx skerry run election/swarm --seed 1 --reporter json');
    expect(JSON.parse(report)).toMatchObject({
      tool: 'skerry',
      version: manifest.version,
      ok: true,
      results: [{ scenario: 'election/swarm', seed: '1', verdict: 'passed' }],
    });
  });

  test("the program runs a user's own protocol", async () => {
    const seeds = isRelease ? 20 : 2;
    await project.output(`${skerry} init ledger`);
    const { results } = JSON.parse(
      await project.output(`${skerry} run ledger.yaml --seeds ${seeds} --reporter json`),
    );
    expect(results).toMatchObject(Array(seeds).fill({ verdict: 'passed' }));
  });

  test('a failure under node:test is saved under the name of its test', async () => {
    const source = `
      import { test } from 'node:test';
      import { simulate } from 'skerry/sim';

      test('it fails', () => simulate({ scenario: { protocol: 'raft' } }, () => Promise.reject(new Error('no'))));
    `;
    await project.write('raft.test.mjs', source);
    const { stdout } = await project.run('node --test raft.test.mjs');
    expect(stdout).toMatch(/fail 1\b/);
    expect(stdout).toMatch(/saved in: +__skerry__\/raft\.test\.mjs\.json\n.*SKERRY_SEED=1 node --test/);
    expect(await project.output('cat __skerry__/raft.test.mjs.json')).toContain('"it fails"');
  });

  test('commands that need another package say what to install', async () => {
    await expectAdvice(project, mutate, 'not installed', `npm install --save-dev ${stryker}@10`);
    await expectAdvice(project, queue, 'not installed', 'npm install --save-dev bullmq@6 ioredis@6');
  });
});

if (isRelease)
  describe('next to the newest versions of its peers', () => {
    const project = new Project(join(work, 'newest'));
    beforeAll(async () => {
      await project.install({ ...newestPeers, jest: 'latest' });
    }, installMs);

    followGuide(project, /\b(npx vitest|npx jest|node --test)\b/);

    test('mutation testing gets mutants from Stryker', async () => {
      const { stdout } = await project.run(`${mutate} --reporter json`);
      expect(stdout).toMatch(/"kind": ?"negated"/);
    });

    test('a queue gets as far as connecting to Redis', () => expectAdvice(project, queue, 'ECONNREFUSED'));

    test('in jest, which has its own globals, runs are the same, and guards and failures work', async () => {
      const source = `
      import { randomUUID } from 'node:crypto';
      import { loadScenario, sweep } from 'skerry';
      import { simulate } from 'skerry/sim';
      import { setTimeout as sleep } from 'node:timers/promises';

      test('named imports, before and after that of skerry', async () => {
        const ids = new Set();
        await simulate({ faults: [], seeds: 1 }, () => sleep(500).then(() => void ids.add(randomUUID())));
        expect(ids.size).toBe(1);
      });
      const running = (task) => ({
        name: 'bad', about: '', guarantee: '', options: {}, clients: {},
        roles: { node: { prefix: 'n', count: 1, program: () => (host) => void host.clock.after(5, task) } },
      });
      test.each([
        ['WeakRef', () => new WeakRef({})],
        ['did not catch Error: 2026', () => setTimeout(() => { throw new Error(new Date().getUTCFullYear()); }, 200)],
        ['process.hrtime', () => process.hrtime()],
        ['did not catch Error: lost', () => void Promise.reject(new Error('lost'))],
      ])('%s', async (what, task) => {
        const body = simulate({ scenario: { protocol: running(task) }, faults: [], seeds: 1 }, (sim) => sim.sleep('1s'));
        const { message } = await body.catch((error) => error);
        expect(message).toContain(what);
        expect(message).toContain('guards.jest.mjs');
      });
      test('an endless loop', async () => {
        const body = simulate({ faults: [], seeds: 1 }, () => { for (;;); });
        expect((await body.catch((error) => error)).message).toContain('guards.jest.mjs:');
        await new Promise((resolve) => setTimeout(resolve, 10));
      }, 300_000);
      test('a fingerprint', async () => {
        const { outcomes } = await sweep((await loadScenario('ledger.yaml')).loaded, { seeds: ['1'], jobs: 1 });
        expect(outcomes[0].fingerprint).toBe(process.env.FINGERPRINT);
      });
    `;
      await project.write('guards.jest.mjs', source);
      await project.write('__skerry__/renamed.jest.mjs.json', JSON.stringify({ before: [] }));
      await project.write(
        'renamed.jest.mjs',
        `import { simulate } from 'skerry/sim'; test('after', () => simulate({ faults: [] }, () => {}));`,
      );
      const renamed = await project.run(
        `CI=true NODE_OPTIONS=--experimental-vm-modules npx jest --testMatch '**/renamed.jest.mjs'`,
      );
      expect(renamed.stderr).toContain('has no test "before"');
      const { stdout } = await project.run('npx skerry run ledger.yaml --seed 1 --no-shrink --reporter json');
      const [{ fingerprint }] = JSON.parse(stdout).results;
      await project.output(
        `FINGERPRINT=${fingerprint} NODE_OPTIONS=--experimental-vm-modules npx jest --testMatch '**/guards.jest.mjs'`,
      );
    });
  });

// npm may resolve the peers of an optional peer too, and BullMQ asks for a newer redis.
test("npm installs it beside packages that BullMQ's peers conflict with", {
  timeout: installMs,
}, async () => {
  const project = new Project(join(work, 'conflict'));
  const others = { 'cache-manager-redis-yet': '5.1.5', typeorm: '0.3.26' };
  const lockedPackages = async () =>
    JSON.parse(await readFile(join(project.folder, 'package-lock.json'), 'utf8')).packages;
  await project.create(others);
  await project.output(`npm install --package-lock-only --no-audit ${caching}`);
  const { version } = (await lockedPackages())['node_modules/redis'];
  await project.install(others, '--package-lock-only');
  expect(await lockedPackages()).toMatchObject({
    'node_modules/redis': { version },
    'node_modules/skerry': {},
  });
});

/** Yarn does not read npm's settings. */
const yarnSettings =
  'YARN_NPM_REGISTRY_SERVER=$(npm config get registry) YARN_UNSAFE_HTTP_WHITELIST="*" YARN_NODE_LINKER=node-modules';

const managers = {
  npm: `npx -y ${caching} npm@12`,
  pnpm: `npx -y ${caching} pnpm@12`,
  yarn: `${yarnSettings} npx -y ${caching} -p @yarnpkg/cli-dist@4 yarn`,
};

/** Runs the command of the installation guide that matches, in a project that has the guide's files. */
async function installAsGuideSays(project: Project, pattern: RegExp, more = ''): Promise<void> {
  // Only a commit can be cloned, so this installs the latest one.
  const here = (text: string) =>
    text.replace('git+https://example.com/skerry.git', `git+file://${resolve(root)}`);
  const { line, after } = commandsOf(installation).find((each) => pattern.test(each.line))!;
  writeFences(installation.slice(0, after), project.folder, here);
  const command = here(line).replace(/^\w+/, (name) => managers[name as keyof typeof managers]);
  await project.output(`cp ${tarball} . && ${command} ${more}`);
  await project.output(`${skerry} init ledger && ${skerry} run ledger.yaml --seeds 2`);
}

// Of these, pnpm is the strictest about peers. The tests above install with npm.
test.each<[string, RegExp, string]>([
  ...forRelease<[string, RegExp, string]>(
    ['npm', /^npm install --save-dev \S+tgz$/, caching],
    ['yarn', /^yarn .*tgz$/, ''],
  ),
  // That script is BullMQ's.
  [
    'pnpm',
    /^pnpm .*tgz$/,
    `${caching} --strict-peer-dependencies --config.hoist=false --allow-build=msgpackr-extract`,
  ],
])(
  "%s installs it beside a program's older BullMQ, and it finds its peers",
  { timeout: installMs },
  async (name, pattern, flags) => {
    const project = new Project(join(work, name));
    await project.create({ 'fast-check': '5', bullmq: '5', ioredis: '5' });
    await installAsGuideSays(project, pattern, flags);
    await project.output(`node -e "import('skerry/fast-check')"`);
    await expectAdvice(project, queue, '(5.', 'bullmq@6 ioredis@6');
  },
);

// Each builds skerry, which takes a minute.
if (isRelease)
  test.each(['npm', 'pnpm'])('%s installs it from a git URL', { timeout: installMs }, async (name) => {
    const project = new Project(join(work, `${name}-git`));
    await project.create({});
    await installAsGuideSays(project, new RegExp(`^${name} .*git\\+`));
  });
