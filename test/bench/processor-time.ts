import { spawnSync } from 'node:child_process';

/** The processor time of a Node program, with all its threads and child processes. Its output must match `expected`. */
export function processorSeconds(words: readonly string[], cwd: string, expected = /^/): number {
  const script = 'LC_ALL=C; TIMEFORMAT="%U %S"; time "$@" 2>&1';
  const { status, stdout, stderr } = spawnSync('bash', ['-c', script, 'bash', process.execPath, ...words], {
    cwd,
    encoding: 'utf8',
  });
  if (!expected.test(stdout)) throw new Error(`node ${words.join(' ')} exited with ${status}:\n${stdout}`);
  return stderr.split(' ').reduce((sum, seconds) => sum + Number(seconds), 0);
}

/** The median of each measurement, over rounds in which they take turns. */
export function sideBySide(measurements: readonly (() => number)[], rounds: number): number[] {
  const all = Array.from({ length: rounds }, () => measurements.map((measure) => measure()));
  return measurements.map((_, at) => all.map((round) => round[at]!).sort((a, b) => a - b)[rounds >> 1]!);
}
