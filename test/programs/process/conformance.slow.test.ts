/** Real Node is the specification: each program in `conformance/` must print the same, and end the same way, when it is simulated. */
import { execFile } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { assertBody } from '../../results.ts';

const folder = fileURLToPath(new URL('conformance/', import.meta.url));
const programs = readdirSync(folder, { recursive: true, encoding: 'utf8' })
  .filter((path) => /^[^/_][^/]*\/[^/_][^/]*\.[cm]js$/.test(path))
  .sort();

interface Result {
  readonly stdout: readonly string[];
  /** 128 and the number of a signal, as in a shell. */
  readonly status: unknown;
}

const signals: Readonly<Record<string, number>> = { SIGHUP: 1, SIGINT: 2, SIGKILL: 9, SIGTERM: 15 };

function real(path: string): Promise<Result> {
  const cwd = mkdtempSync(join(tmpdir(), 'skerry-conformance-'));
  const options = { cwd, env: { TZ: 'UTC', LANG: 'en_US.UTF-8' }, timeout: 60_000 };
  return new Promise((resolve) => {
    execFile(process.execPath, [path], options, (error, stdout) => {
      rmSync(cwd, { recursive: true });
      const status = error?.signal ? 128 + signals[error.signal]! : (error?.code ?? 0);
      resolve({ stdout: stdout === '' ? [] : stdout.replace(/\n$/, '').split('\n'), status });
    });
  });
}

async function simulated(path: string): Promise<Result & { readonly stderr: readonly string[] }> {
  let result = { stdout: [] as string[], stderr: [] as string[], status: 'it does not end' as unknown };
  const options = { machines: { program: { run: path, mayCrash: true } }, seeds: ['1'] };
  await assertBody(options, async (sim) => {
    for (const time of ['1s', '2m'] as const) if (sim.isUp('program')) await sim.sleep(time);
    const { stdout, stderr, exitStatus = result.status } = sim.outputOf('program');
    result = { stdout, stderr, status: exitStatus };
  });
  return result;
}

test.each(programs)('%s', async (name) => {
  const path = join(folder, name);
  const [expected, { stderr, ...actual }] = await Promise.all([real(path), simulated(path)]);
  expect(expected.stdout).not.toEqual([]);
  expect(actual, stderr.join('\n')).toEqual(expected);
});
