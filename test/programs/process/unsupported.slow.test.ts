/** What skerry cannot simulate is a result of its own, and programs that fail to start explain themselves. */
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { ScenarioValue } from '../../../sim/main.ts';
import { check } from '../../results.ts';
import { printedBy, projectOf, simulated } from './projects.ts';

const outcomeOf = (files: Readonly<Record<string, string | object>>) =>
  simulated(join(projectOf(files), 'main.js'));

test('a refusal names the capability, the package and the way round, even if it is caught', async () => {
  const { outcome, text } = await outcomeOf({
    'main.js': 'const run = require("@tools/runner"); setTimeout(() => { try { run(); } catch {} }, 10);',
    'node_modules/@tools/runner/index.js':
      'const { open } = require("inspector");\nmodule.exports = () => open();',
  });
  expect(outcome).toMatchObject({
    verdict: 'inconclusive',
    violations: [],
    unsupported: { capability: 'inspector.open', package: '@tools/runner', host: 'app' },
  });
  expect(outcome.nondeterminismSource).toBeUndefined();
  for (const part of ['index.js:2', '@tools/runner', outcome.unsupported!.instead])
    expect(text).toContain(part);
});

test('looking at what is refused, or extending it, is no use of it', async () => {
  const main = `import * as all from 'node:child_process';
    import { promisify } from 'node:util';
    import { Session } from 'node:inspector';
    class Mine extends Session {}
    new Mine().on('inspectorNotification', process.binding('tty_wrap').TTY);
    console.log(typeof promisify(all.exec), typeof Mine);`;
  expect(await printedBy(join(projectOf({ 'main.mjs': main }), 'main.mjs'))).toEqual(['function function']);
});

test('clients can ask for the name of the system', async () => {
  const run = (command: string) => ({
    'main.js': `require('node:child_process').exec('${command}', (_, name) => console.log(name.trim()));`,
  });
  expect(await printedBy(join(projectOf(run('uname -a')), 'main.js'))).toEqual(['Linux 6.1.0 x86_64']);
});

describe('a native addon', () => {
  const native = {
    'node_modules/native/build/Release/native.node': '',
    'node_modules/native/package.json': {},
  };
  const load = 'require("./build/Release/native.node")';

  test('looks absent to a package that can do without it', async () => {
    const { printed, outcome } = await outcomeOf({
      ...native,
      'main.js': 'console.log(require("fast"));',
      'node_modules/fast/index.js':
        'try { module.exports = require("native"); } catch { module.exports = "slow"; }',
      'node_modules/native/index.js': `module.exports = ${load};`,
    });
    expect([outcome.verdict, printed]).toEqual(['passed', [['slow']]]);
  });

  test.each([
    ['while it is loaded', `const addon = ${load}; module.exports = () => addon.run();`],
    ['when it is first used', `module.exports = () => ${load}.run();`],
    ['through the package bindings', 'module.exports = () => require("bindings")("native.node").run();'],
  ])('is unsupported when it is called, if a package asks for it %s', async (_, index) => {
    const { outcome } = await outcomeOf({
      ...native,
      'main.js': '(async () => require("native")())().catch(() => process.exit(1));',
      'node_modules/native/index.js': index,
      'node_modules/bindings/package.json': { main: 'bindings.js' },
      'node_modules/bindings/bindings.js': '',
    });
    expect(outcome.unsupported).toMatchObject({ capability: 'the native addon native', package: 'native' });
  });
});

test.each([
  [
    'never listens',
    'console.log("waiting for MongoDB"); setInterval(() => {}, 1000);',
    { listened: [], stdout: ['waiting for MongoDB'] },
  ],
  [
    'listens elsewhere',
    'require("http").createServer().listen(3000, () => console.log("up"));',
    { listened: [{ port: 3000 }], stdout: ['up'] },
  ],
])('a program that %s is reported with its own output', async (_, main, facts) => {
  const machines = { api: join(projectOf({ 'main.js': main }), 'main.js') };
  const workload = { clients: 1, rate: 2, requests: { home: 'GET http://api:8080/' } };
  const scenario = { machines, workload, duration: '2s' };
  const { outcomes, text } = await check(scenario as unknown as ScenarioValue, { seeds: 1, shrink: false });
  expect(outcomes[0]?.unhealthy).toMatchObject([{ host: 'api', ...facts }]);
  expect(text).toContain(facts.stdout[0]);
});

test('a program that dies at its start is reported with its own output, before any seed runs', async () => {
  const main = 'console.error("no licence"); process.exit(2);';
  const machines = { api: join(projectOf({ 'main.js': main }), 'main.js') };
  const scenario = { machines, workload: { requests: { home: 'GET http://api:8080/' } } };
  await expect(check(scenario as unknown as ScenarioValue, { seeds: 1 })).rejects.toThrow('no licence');
});

test('a failed assertion is a failure, although Node reads a real file to explain it', async () => {
  const machines = { api: join(projectOf({ 'main.js': 'require("assert").ok(1 > 2);' }), 'main.js') };
  const { outcomes } = await check({ machines, duration: '1s' }, { seeds: 1, shrink: false, jobs: 1 });
  expect(outcomes[0]?.violations).toMatchObject([{ check: 'no-uncaught-error' }]);
});

test('a server at localhost is reported as out of reach', async () => {
  const main = 'require("http").createServer().listen(8080, "localhost");';
  const machines = { api: join(projectOf({ 'main.js': main }), 'main.js') };
  const workload = { clients: 1, rate: 2, requests: { home: 'GET http://api:8080/' } };
  const scenario = { machines, workload, duration: '2s' } as unknown as ScenarioValue;
  const { text } = await check(scenario, { seeds: 1, shrink: false });
  expect(text.replace(/\s+/g, ' ')).toContain('port 8080 of 127.0.0.1, which other machines cannot reach');
});
