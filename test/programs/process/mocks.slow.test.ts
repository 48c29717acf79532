/** What a machine lacks does no harm until a program fails because of it, and a scenario can supply it. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { missingFeatureLines } from '../../../reports/words/missing-features.ts';
import { checkBody } from '../../results.ts';
import { projectOf } from './projects.ts';

/** Runs `main.mjs`, and asks it for these paths. */
async function run(files: Record<string, string>, entry = (_folder: string) => ({}), paths: string[] = []) {
  const folder = projectOf(files);
  const machines = { app: { run: join(folder, 'main.mjs'), ...entry(folder) } };
  let printed: string[] = [];
  const { outcomes } = await checkBody({ machines, seeds: 1 }, async (sim) => {
    printed = sim.outputOf('app').stdout;
    await sim.sleep('1s');
    for (const path of paths) await sim.fetch(`http://app${path}`);
  });
  return { ...outcomes[0]!, printed };
}

const withCommands = (code: string) => ({
  'main.mjs': `import { exec, execSync, spawn, spawnSync } from 'node:child_process';
    import { createServer } from 'node:http';
    ${code}`,
});

const images = {
  'node_modules/images/images.node': '',
  'node_modules/images/index.js': `const addon = require('./images.node');
    addon.formats().jpeg.alias = 'jpg';
    module.exports = addon;`,
};

test("the advice for a project's own addon names it by its path", async () => {
  const files = {
    'own.node': '',
    'use.cjs': `require('./own.node').go();`,
    'main.mjs': `import './use.cjs';`,
  };
  expect((await run(files)).unsupported?.instead).toContain('modules: { "./own.node"');
});

test('an addon may be set up by its package, and is refused when the program uses it', async () => {
  const main = `import { resize } from 'images';`;
  const imported = await run({ ...images, 'main.mjs': main });
  expect(imported).toMatchObject({ verdict: 'passed', missingFeatures: [{ kind: 'addon', name: 'images' }] });
  expect(missingFeatureLines([imported])).toEqual([expect.stringContaining('images')]);
  const used = await run({ ...images, 'main.mjs': `${main} try { resize(); } catch {}` });
  expect(used.unsupported?.instead).toContain('modules: { "images"');
});

test('copying the members of an addon neither hides their use nor excuses other errors', async () => {
  const calling = (code: string) =>
    run({
      'node_modules/images/images.node': 'resize\0',
      'node_modules/images/index.js': `module.exports = { ...require('./images.node') };`,
      'main.mjs': `import images from 'images'; ${code}`,
    });
  expect((await calling('try { images.resize(); } catch {}')).unsupported).toBeDefined();
  expect((await calling('[].mapp();')).verdict).toBe('failed');
});

test('after a fault, a missing command is not blamed for a request that fails', async () => {
  const folder = projectOf(
    withCommands(
      `createServer((_, response) => exec('convert', () => response.writeHead(500).end())).listen(80);`,
    ),
  );
  const { outcomes } = await checkBody(
    { machines: { app: join(folder, 'main.mjs') }, seeds: 1 },
    async (sim) => {
      sim.fault({ pause: ['app'], for: '10ms' });
      await sim.sleep('1s');
      await sim.fetch('http://app/');
    },
  );
  expect(outcomes[0]!.unsupported).toBeUndefined();
});

test('files replace packages, built-in modules and other files, also inside packages', async () => {
  const files = {
    ...images,
    'main.mjs': `import a from 'uploads'; import b from 'absent'; import c from './real.cjs'; console.log(a, b, c);`,
    'node_modules/uploads/index.js': `module.exports = require('images') + require('node:inspector');`,
    'real.cjs': '',
    'mock.cjs': 'module.exports = 1;',
  };
  const { printed, missingFeatures } = await run(files, (folder) => {
    const names = ['images', 'absent', 'inspector', join(folder, 'real.cjs')];
    return { modules: Object.fromEntries(names.map((name) => [name, join(folder, 'mock.cjs')])) };
  });
  expect([printed, missingFeatures]).toEqual([['2 1 1'], undefined]);
});

test('a command gets the output of the longest mock that it begins with', async () => {
  const commands = { git: { stderr: 'no', status: 3 }, 'git rev-parse': 'abc' };
  const code = `console.log(JSON.stringify(String(execSync('hg id || cd / && which git >/dev/null && /usr/bin/git rev-parse HEAD'))));
    spawnSync('git', ['rev-parse'], { stdio: 'inherit' });
    exec('git push', ({ code }, _, stderr) => console.log(code, stderr)).stdin.end('ignored');`;
  expect(await run(withCommands(code), () => ({ commands }))).toMatchObject({
    verdict: 'passed',
    printed: ['"abc\\n"', 'abc', '3 no'],
    missingFeatures: [{ kind: 'command', name: 'hg' }],
  });
});

test.each([
  [`spawn('ffmpeg');`, 'the command ffmpeg'],
  [`execSync('ffmpeg -i a');`, 'the command ffmpeg'],
  [`spawnSync('ffmpeg').stdout.toString();`, 'the command ffmpeg'],
  [
    `spawnSync('ffmpeg'); console.error('FFmpeg is required\\nExiting'); process.exit(1);`,
    'the command ffmpeg',
  ],
  [`await fetch('https://api.example.com');`, 'the outside host api.example.com'],
  [`(await import('node:net')).connect(1025);`, 'a mail server at localhost:1025'],
])('%s is unsupported, not a failure', async (code, capability) => {
  expect(await run(withCommands(code))).toMatchObject({ violations: [], unsupported: { capability } });
});

test.each([
  `throw new Error('file not found');`,
  `setTimeout(() => { console.log('corrupt'); process.exit(1); }, 500);`,
  `console.error('no SECRET'); process.exit(1);`,
])('a missing command does not excuse %s', async (code) => {
  expect((await run(withCommands(`try { execSync('file a'); } catch {} ${code}`))).verdict).toBe('failed');
});

test('a request that fails without a command is unsupported, unless it has also succeeded without', async () => {
  const server = withCommands(
    `createServer(({ url }, response) => exec('convert', () => response.writeHead(url.slice(1)).end())).listen(80);`,
  );
  expect((await run(server, undefined, ['/500'])).unsupported?.capability).toBe('the command convert');
  expect((await run(server, undefined, ['/200', '/500'])).unsupported).toBeUndefined();
});

test('a package does not see the files of another version further up', async () => {
  const files = {
    'node_modules/twice/old.node': '',
    'api/package.json': '{}',
    'api/node_modules/twice/index.js': `console.log(require('fs').existsSync(__dirname + '/old.node'));`,
    'api/main.js': `require('twice');`,
  };
  expect((await run(files, (folder) => ({ run: join(folder, 'api/main.js') }))).printed).toEqual(['false']);
});
