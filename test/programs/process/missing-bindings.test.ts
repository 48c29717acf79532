/** What a later Node may bring is played by changing the bindings and globals of this one. */
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { knownBindings } from '../../../sim/programs/process/missing-bindings.ts';
import { NodeLibrary } from '../../../sim/programs/process/node-library.ts';
import { languageGlobals } from '../../../sim/programs/process/realm/allow-list.ts';
import { nodeInternals } from '../../../sim/sandbox/modules/node-internals.ts';
import { projectOf, simulated } from './projects.ts';

const outcomeOf = async (main: string) =>
  (await simulated(join(projectOf({ 'main.mjs': main }), 'main.mjs'))).outcome;

async function expectUnsupported(main: string, capability: string): Promise<void> {
  const outcome = await outcomeOf(main);
  expect(outcome).toMatchObject({ verdict: 'inconclusive', violations: [] });
  expect(outcome.unsupported?.capability).toContain(capability);
}

/** Removes something from a simulated binding of every process, for the rest of the test. */
function change(name: string, remove: (binding: Record<string, { prototype: object }>) => object): void {
  const { add } = NodeLibrary.prototype;
  NodeLibrary.prototype.add = function (part) {
    add.call(this, part);
    return part.bindings?.[name]
      ? add.call(this, { bindings: { [name]: (below) => remove(below()) } })
      : this;
  };
  onTestFinished(() => {
    NodeLibrary.prototype.add = add;
  });
}

/** Removes a name from a list of what skerry knows, for the rest of the test. */
function forget(known: ReadonlySet<string>, name: string): void {
  (known as Set<string>).delete(name);
  onTestFinished(() => void (known as Set<string>).add(name));
}

test('an exit that needs nothing missing is reported as one, and not as an uncaught error', async () => {
  const { violations } = await outcomeOf('setTimeout(() => process.exit(3), 10);');
  expect(violations[0]!.message).toContain('went down: the process exited with status 3');
});

test.each([
  ['does not catch the error', 'os.hostname();'],
  ['catches the error and goes on', 'try { os.hostname(); } catch {}'],
  ['catches the error and fails', 'try { os.hostname(); } catch { process.exit(1); }'],
])('a function that a binding lacks is unsupported if the program %s', async (_, use) => {
  change('os', ({ getHostname, ...rest }) => rest);
  await expectUnsupported(`import os from 'node:os'; ${use}`, 'os.getHostname');
});

test('a class that a binding lacks is unsupported', async () => {
  change('udp_wrap', ({ UDP, ...rest }) => rest);
  await expectUnsupported(`(await import('node:dgram')).createSocket('udp4');`, 'udp_wrap.UDP');
});

test('a method that a class of a binding lacks is unsupported', async () => {
  change('tcp_wrap', (binding) => ({ ...binding, TCP: class {} }));
  await expectUnsupported(`(await import('node:net')).createServer().listen(80);`, 'tcp_wrap.TCP.bind');
});

test('a binding that skerry does not know is unsupported', async () => {
  forget(knownBindings, 'util');
  await expectUnsupported(`(await import('node:util')).parseEnv('A=1');`, 'util.');
});

test('a missing binding that Node only looks at leaves the verdict to the program', async () => {
  change('os', ({ getHostname, ...rest }) => rest);
  const start = `import os from 'node:os'; os.uptime();`;
  expect((await outcomeOf(start)).verdict).toBe('passed');
  for (const mistake of [`os.setPriority('high');`, 'os.hostName();', 'new os.uptime.Missing();', 'missing;'])
    expect((await outcomeOf(start + mistake)).violations).toMatchObject([{ check: 'no-uncaught-error' }]);
});

test('tests for features give the answers of the real binding', () => {
  const library = new NodeLibrary({ process }).add({ bindings: { fs: () => ({}) } });
  const { kFsStatsFieldsNumber, open, ofAnotherVersion } = library.binding('fs');
  expect(kFsStatsFieldsNumber).toBe(nodeInternals().binding('fs').kFsStatsFieldsNumber);
  expect([typeof open, typeof ofAnotherVersion]).toEqual(['function', 'undefined']);
});

test('a global variable that skerry does not know is unsupported', async () => {
  forget(languageGlobals, 'escape');
  await expectUnsupported(`escape('a b');`, 'escape');
});

test('a global variable of the test runner is none of Node’s', async () => {
  Reflect.set(globalThis, 'ofRunner', () => {});
  onTestFinished(() => void Reflect.deleteProperty(globalThis, 'ofRunner'));
  expect((await outcomeOf(`if ('ofRunner' in globalThis || process.send) process.exit(1);`)).verdict).toBe(
    'passed',
  );
});

test('any member of a module that is refused as a whole is unsupported', async () => {
  await expectUnsupported(`new (process.getBuiltinModule('wasi').Later)();`, 'wasi.Later');
});

test('process has every function of the real one', async () => {
  const names = Object.keys(process).filter(
    (name) => typeof Reflect.get(process, name) === 'function' && !/^(_|send|disconnect)/.test(name),
  );
  const main = `console.log(${JSON.stringify(names)}.filter((name) => !(name in process)).join());`;
  expect((await simulated(join(projectOf({ 'main.mjs': main }), 'main.mjs'))).printed).toEqual([['']]);
});
