/** Measures a Node program on Linux together with all processes below it, including those that it never waits for. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { unlessFailed } from '../../sim/check/plain.ts';

const [sampleMs, ticksPerSecond] = [250, 100];

const textOf = (path: string): string => unlessFailed(() => readFileSync(path, 'utf8')) ?? '';

/** The living processes below one, however deep. */
export const descendantsOf = (pid: number): number[] =>
  (unlessFailed(() => readdirSync(`/proc/${pid}/task`)) ?? [])
    .flatMap((task) => textOf(`/proc/${pid}/task/${task}/children`).match(/\d+/g) ?? [])
    .flatMap((child) => [Number(child), ...descendantsOf(Number(child))]);

/** Its processor time, with that of the children that it has waited for. See the fields 14 to 17 in proc(5). */
const ticksOf = (pid: number): number =>
  textOf(`/proc/${pid}/stat`)
    .replace(/.*\) /s, '')
    .split(' ')
    .slice(11, 15)
    .reduce((sum, field) => sum + Number(field), 0);

/** Pages that processes share are divided among them. */
const bytesOf = (pid: number): number =>
  1024 * Number(/^Pss: +(\d+)/m.exec(textOf(`/proc/${pid}/smaps_rollup`))?.[1] ?? 0);

/** Both figures come from samples, so they miss the last quarter of a second. @throws Error the program does not succeed */
export async function measuredRun(
  words: readonly string[],
  cwd: string,
): Promise<{ seconds: number; peakBytes: number }> {
  const child = spawn(process.execPath, words, { cwd, stdio: 'ignore' });
  let [ticks, peakBytes] = [0, 0];
  const timer = setInterval(() => {
    const sumOf = (measure: (pid: number) => number) =>
      [child.pid!, ...descendantsOf(child.pid!)].reduce((sum, pid) => sum + measure(pid), 0);
    [ticks, peakBytes] = [Math.max(ticks, sumOf(ticksOf)), Math.max(peakBytes, sumOf(bytesOf))];
  }, sampleMs);
  const [status] = await once(child, 'exit');
  clearInterval(timer);
  if (status !== 0) throw new Error(`node ${words.join(' ')} exited with ${status}`);
  return { seconds: ticks / ticksPerSecond, peakBytes };
}
