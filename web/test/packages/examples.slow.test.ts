/** The services in web/examples/ do what their READMEs say. They get their packages from scenarios/packages instead of the registry. */

import { spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { delimiter, join } from 'node:path';
import { quote } from 'shell-quote';
import { describe, expect, test } from 'vitest';
import { main, oneProcessor, workplace } from '../../../test/cli/skerry.ts';
import { hasPackages, inPackages, withoutPackages } from '../../../test/packages/installed.ts';
import { hasServers, withoutServers } from '../../../test/programs/databases/servers.ts';
import { isRelease } from '../../../test/release.ts';
import { commandsOf, fencesOf } from '../../../test/reports/fences.ts';
import { v8Flags } from '../../../test/v8-flags.ts';
import { wording } from '../wording.ts';

/**
 * The searches of each example take minutes, so only a release follows all READMEs. `http/recovery.slow.test.ts` has a smaller saga and a
 * smaller worker.
 */
const isFollowed = (name: string) => isRelease || name === 'fastify-drizzle';

const jsonIn = (file: string) => JSON.parse(readFileSync(file, 'utf8'));
const { folder } = workplace();

function run(command: string, cwd: string) {
  const env = {
    ...process.env,
    PATH: `${join(cwd, 'bin')}${delimiter}${process.env.PATH}`,
    NODE_OPTIONS: `--require ${JSON.stringify(oneProcessor)}`,
    NO_COLOR: '1',
    FORCE_COLOR: undefined,
    // Prisma would check for updates, and download an engine that it does not use here.
    CHECKPOINT_DISABLE: '1',
    PRISMA_SCHEMA_ENGINE_BINARY: process.execPath,
  };
  return spawnSync(command, { cwd, env, shell: true, encoding: 'utf8' });
}

function installedCopy(name: string, copyName = name): string {
  const copy = join(folder, copyName);
  cpSync(join('web/examples', name), copy, { recursive: true });
  symlinkSync(inPackages('node_modules'), join(copy, 'node_modules'));
  mkdirSync(join(copy, 'bin'));
  const script = `#!/bin/sh\nexec ${quote([process.execPath, ...v8Flags, main])} "$@"\n`;
  writeFileSync(join(copy, 'bin/skerry'), script, { mode: 0o755 });
  return copy;
}

describe.each(readdirSync('web/examples').filter((name) => existsSync(`web/examples/${name}/fix.patch`)))(
  'examples/%s',
  (name) => {
    const [install, ...commands] = commandsOf(
      fencesOf(readFileSync(`web/examples/${name}/README.md`, 'utf8')),
    );
    const searches = commands.filter(({ line }) => line.startsWith('npm test'));

    test('asks for the versions that are tested, and takes skerry from its tarball', () => {
      const { dependencies, devDependencies } = jsonIn(`web/examples/${name}/package.json`);
      const { packages } = jsonIn(inPackages('package-lock.json'));
      for (const [dependency, version] of Object.entries({ ...dependencies, ...devDependencies }))
        expect(packages[`node_modules/${dependency}`]?.version, dependency).toBe(version);
      expect(install!.line).toBe(`npm install --save-dev ./skerry-${jsonIn('package.json').version}.tgz`);
    });

    test('has a fix that applies, and the same search before and after it', () => {
      const copy = installedCopy(name, `${name}-patched`);
      expect(run('git init && git apply fix.patch', copy).status).toBe(0);
      expect(searches.map(({ line }) => line)).toEqual([searches[0]!.line, searches[0]!.line]);
    });

    if (!isFollowed(name)) return;

    test.runIf(hasPackages && hasServers)(
      `fails${isRelease ? ', and passes with its fix' : ''} (${withoutPackages}; ${withoutServers})`,
      { timeout: 900_000 },
      () => {
        const copy = installedCopy(name);
        // Below the root of a repository, git would silently skip a patch that has a "diff --git" header.
        expect(run('git init', folder).status).toBe(0);
        // A search that passes takes longest. `races.slow.test.ts` shows that a row lock fixes a lost update.
        for (const command of isRelease ? commands : commands.slice(0, commands.indexOf(searches[0]!) + 1)) {
          const { status, stdout, stderr } = run(
            isRelease || !searches.includes(command) ? command.line : `${command.line} --seeds 1 --no-shrink`,
            copy,
          );
          expect(status, stdout + stderr).toBe(command === searches[0] ? 1 : 0);
          for (const part of command.output.split('…')) expect(wording(stdout)).toContain(wording(part));
        }
      },
    );
  },
);

test.skipIf(!hasPackages || !hasServers)(
  `skerry init says that it does not start a separate worker (${withoutPackages}; ${withoutServers})`,
  () => {
    const copy = installedCopy('bullmq-worker', 'without-scenario');
    rmSync(join(copy, 'skerry.yaml'));
    expect(run('skerry init', copy).stdout).toContain('run: npm run worker');
  },
);
