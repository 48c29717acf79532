/** Published systems in Go, and the guide. The tests fetch their modules, as the docs tell users to. */

import { execFileSync, execSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'shell-quote';
import { beforeAll, describe, expect, test } from 'vitest';
import { Lecturer, serving } from '../../cli/live-page.ts';
import { workplace } from '../../cli/skerry.ts';
import { commandsOf, fencesOf } from '../../reports/fences.ts';
import { pages } from '../../sweep/pages/browser.ts';

const { folder, start, write } = workplace('built');
const timeout = 900_000;

const skerry = (within: string, ...words: string[]) => start(words, {}, within).ended;

/** @param fetch the command that fetches the modules */
function install(name: string, source: string, fetch: string): void {
  const copy = join(folder, name);
  cpSync(source, copy, { recursive: true });
  execSync(fetch, { cwd: copy, stdio: 'pipe' });
  if (!existsSync(join(copy, 'package.json'))) return;
  execFileSync('npm', ['install', '--ignore-scripts'], { cwd: copy });
  symlinkSync(process.cwd(), join(copy, 'node_modules/skerry'));
}

async function sweep(name: string, ...words: string[]) {
  const { out } = await skerry(name, 'run', '--no-shrink', '--reporter', 'json', ...words);
  return JSON.parse(out);
}

beforeAll(() => install('raft-in-go', 'examples/raft-in-go', 'go mod tidy'), timeout);

describe('the guide', () => {
  const fences = fencesOf(readFileSync('docs/guides/go.md', 'utf8'));

  test('shows the scenario of the example', () => {
    expect(fences[0]!.body.trim()).toBe(readFileSync('examples/raft-in-go/skerry.yaml', 'utf8').trim());
  });

  test.each(commandsOf(fences))('$line', { timeout }, async ({ line, output }) => {
    const { code, out } = await skerry('raft-in-go', ...(parse(line).slice(2) as string[]));
    expect(code, out).toBe(output.startsWith('✗') ? 1 : 0);
    expect(out).toMatch(/linearizable/i);
  });
});

describe('played by hand', () => {
  const { open } = pages();

  test('the example shows a stale read, and the saved scenario repeats it', { timeout }, async () => {
    const { address } = await serving(start(['play', 'skerry.yaml'], {}, 'raft-in-go'));
    const lecturer = new Lecturer((await open(address)).page);
    expect(await lecturer.causeStaleRead()).toContain('write of 77 had finished');
    write('raft-in-go/by-hand.yaml', await lecturer.saved());
    const { out } = await skerry('raft-in-go', 'replay', 'by-hand.yaml', '--no-shrink');
    expect(out).toContain('write of 77 had finished');
  });
});

test('NATS loses an acknowledged write, unless it always syncs', { timeout }, async () => {
  const [fetch] = /^go get .*/m.exec(readFileSync('examples/nats/README.md', 'utf8'))!;
  install('examples/nats', 'examples/nats', fetch);
  const commands = commandsOf(fencesOf(readFileSync('README.md', 'utf8')));
  const shown = commands.find(({ line }) => line.includes('examples/nats'))!;
  const { out: printed } = await skerry('.', ...(parse(shown.line).slice(2) as string[]));
  // Which seed fails depends on the binary.
  for (const text of [printed, shown.output])
    expect(text).toMatch(/^✗.*had (finished|already).*power failure/s);
  const { code, out } = await skerry(
    'examples/nats',
    'run',
    '--seeds',
    '20',
    '--no-shrink',
    '--set',
    'machines.n.env.SYNC=always',
  );
  expect(code, out).toBe(0);
});

test.each([
  ['etcd', 'go.etcd.io/etcd/server/v3@v3.5.16'],
  ['memberlist', 'github.com/hashicorp/memberlist@v0.5.1'],
])('%s passes, with the same fingerprints in two processes', { timeout }, async (name, release) => {
  install(name, `test/programs/go/products/${name}`, `go get ${release}`);
  const { code, out } = await skerry(name, 'run', '--seeds', '10', '--no-shrink');
  expect(code, out).toBe(0);
  const fingerprintsIn = (report: object) => JSON.stringify(report).match(/"fingerprint":"\w+"/g);
  const first = fingerprintsIn(await sweep(name, '--seed', '1'));
  expect(first).not.toBeNull();
  expect(fingerprintsIn(await sweep(name, '--seed', '1'))).toEqual(first);
});
