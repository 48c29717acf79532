/** Executables for Maelstrom. Those that the simulated Linux cannot run, such as a script that starts Node, run as child processes. */

import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, test } from 'vitest';
import { sweep } from '../../../sim/sweep/runner/sweep.ts';
import { loadScenario } from '../../load.ts';
import { canRunExecutables } from '../linux/executables.ts';

const folder = mkdtempSync(join(tmpdir(), 'skerry-children-'));
afterAll(() => rmSync(folder, { recursive: true }));
const echo = fileURLToPath(new URL('fixtures/echo.cjs', import.meta.url));
const answers = `exec "${process.execPath}" "${echo}"`;
const needsNode = `"${process.execPath}" --version >/dev/null\n`;

function loading(name: string, script: string, more = '', mode = 0o755) {
  const program = `${name}.sh`;
  writeFileSync(join(folder, program), `#!/bin/sh\n${script}\n`, { mode });
  const lines = [
    `schema: 1\nname: ${name}\nprotocol: ./${program}#maelstrom\nnodes: { node: 1 }`,
    'duration: 600ms\nrecovery: 0ms\ncore: all\nchecks: [echoed]',
    `workload: { type: echo, clients: 1, rate: 20 }\n${more}`,
  ];
  writeFileSync(join(folder, `${name}.yaml`), lines.join('\n'));
  return loadScenario(join(folder, `${name}.yaml`));
}

async function outcomeOf(...program: Parameters<typeof loading>) {
  const result = await loading(...program);
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  const { outcomes, nondeterministic } = await sweep(result.loaded, { seeds: ['1'] });
  expect(nondeterministic).toEqual([]);
  return outcomes[0]!;
}

test.skipIf(!canRunExecutables)(
  'an executable runs on the simulated Linux, with the same run for the same seed',
  async () => {
    const reply =
      's/"src":("[^"]*"),"dest":("[^"]*")/"src":\\2,"dest":\\1/; s/"type":"([a-z]*)"/"type":"\\1_ok"/; s/"msg_id"/"in_reply_to"/';
    const program = `exec sed -uE '${reply}'`;
    const [first, second] = [await outcomeOf('simulated', program), await outcomeOf('simulated', program)];
    expect(first).toMatchObject({ verdict: 'passed', fingerprint: second.fingerprint });
    expect(first.missingFeatures).toContainEqual(expect.objectContaining({ kind: 'thread-switches' }));
  },
);

test.skipIf(!canRunExecutables)('some seeds pause the threads of an executable at their locks', async () => {
  expect(await loading('paused', 'exec cat')).toHaveProperty('loaded.scenario.lockPauses', 'sometimes');
  expect(await loading('unpaused', answers)).not.toHaveProperty('loaded.scenario.lockPauses');
});

const withArguments = `options: { args: '["a b", "-c"]' }`;

test.skipIf(!canRunExecutables)('an executable gets its arguments', async () => {
  const { violations } = await outcomeOf('arguments', 'echo "$#:$1:$2"', withArguments);
  expect(violations[0]?.message).toContain('2:a b:-c');
});

describe.skipIf(process.platform === 'win32')('a child process', () => {
  test('gets its arguments', async () => {
    const { violations } = await outcomeOf('given', `${needsNode}echo "$#:$1:$2"; ${answers}`, withArguments);
    expect(violations[0]?.message).toContain('2:a b:-c');
  });

  test('answers in real time', async () => {
    const { verdict, operations, wallMs } = await outcomeOf('answers', answers);
    expect(verdict).toBe('passed');
    expect(operations.ok).toBeGreaterThan(3);
    expect(wallMs).toBeGreaterThan(500);
  });

  test('does not outlive a kill or the run, whatever it ignores and starts', async () => {
    const pids = join(folder, 'pids');
    const script = `trap '' TERM INT HUP\nsleep 600 &\necho "$$ $!" >> ${pids}\n${answers}`;
    const kill = 'faults: [{ at: 200ms, kill: { targets: [n0] }, restartAfter: 10ms }]';
    const { verdict } = await outcomeOf('stubborn', script, kill);
    expect(verdict).toBe('passed');
    const started = readFileSync(pids, 'utf8').split(/\s+/).filter(Boolean).map(Number);
    expect(started).toHaveLength(4);
    await expect.poll(() => started.filter(isRunning)).toEqual([]);
  });

  test('that exits breaks the run with its last words', async () => {
    const { violations } = await outcomeOf('exits', `${needsNode}echo "no such module" >&2; exit 3`);
    expect(violations).toMatchObject([{ check: 'no-uncaught-error', about: { hosts: ['n0'] } }]);
    expect(violations[0]!.message).toMatch(/exits\.sh .*3.*no such module/);
  });

  test('that floods its output with anything but messages breaks the run', async () => {
    const { violations } = await outcomeOf('floods', `${needsNode}yes words >&2 & yes garbage`);
    expect(violations).toMatchObject([{ check: 'no-uncaught-error' }]);
    expect(violations[0]!.message).toContain('garbage');
  });

  test('needs a file that can be executed', async () => {
    const result = await loading('plain', answers, '', 0o644);
    expect(result).toMatchObject({ ok: false, problems: [{ code: 'invalid-file' }] });
  });
});

/** A zombie, which no process has waited for yet, is not running. */
function isRunning(pid: number): boolean {
  const status = `/proc/${pid}/stat`;
  if (existsSync('/proc/self/stat')) return existsSync(status) && !/\) Z /.test(readFileSync(status, 'utf8'));
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}
