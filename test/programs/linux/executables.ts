/** Compiles C programs, and runs commands on real Linux and in the simulator. */
import { execFile, execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { onTestFinished } from 'vitest';
import { assertBody } from '../../results.ts';

export const canRunExecutables =
  process.platform === 'linux' && process.arch === 'x64' && spawnSync('cc', ['--version']).status === 0;
export const withoutExecutables = 'needs Linux on x86-64, and a C compiler';

/** Whether Linux can trap `cpuid` here, which skerry needs in order to hide the processor's random numbers. On many AMD processors, it cannot. */
export const canTrapCpuid =
  canRunExecutables && readFileSync('/proc/cpuinfo', 'utf8').includes('cpuid_fault');

/** An empty folder, which is removed when the current test ends. */
export function temporaryFolder(): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'skerry-linux-')));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

/** Returns the path of the executable, which is alone in a temporary folder. @param source the path of a C file */
export function compile(source: string, ...flags: string[]): string {
  const executable = join(temporaryFolder(), basename(source, '.c'));
  execFileSync('cc', ['-D_GNU_SOURCE', '-pthread', source, '-o', executable, ...flags], { stdio: 'pipe' });
  return executable;
}

/** Like `compile`, for the text of a program. */
export function compileText(name: string, text: string, ...flags: string[]): string {
  const source = join(temporaryFolder(), `${name}.c`);
  writeFileSync(source, text);
  return compile(source, ...flags);
}

export interface CommandResult {
  readonly stdout: readonly string[];
  readonly stderr: readonly string[];
  /** As in a shell, where a signal counts as 128 and its number. Undefined if the command does not end. */
  readonly status: number | undefined;
}

const linesOf = (text: string) => (text === '' ? [] : text.replace(/\n$/, '').split('\n'));

/** Runs an executable on this computer, in an empty folder. */
export function runForReal(executable: string, ...args: string[]): Promise<CommandResult> {
  const options = { cwd: temporaryFolder(), env: {}, timeout: 60_000, maxBuffer: 2 ** 28 };
  return new Promise((resolve) => {
    execFile(executable, args, options, (error, stdout, stderr) => {
      const status = error?.signal ? 128 + constants.signals[error.signal] : Number(error?.code ?? 0);
      resolve({
        stdout: linesOf(stdout),
        stderr: linesOf(stderr),
        status: error?.killed ? undefined : status,
      });
    });
  });
}

/**
 * Runs a command on a simulated machine, for up to two minutes of its time.
 * @throws if the run fails, as it does when the command needs something that is unsupported
 */
export async function simulate(run: string, seed = '1'): Promise<CommandResult> {
  let result: CommandResult = { stdout: [], stderr: [], status: undefined };
  const options = { machines: { program: { run, mayCrash: true } }, seeds: [seed] };
  await assertBody({ ...options, twice: false }, async (sim) => {
    for (const time of ['1s', '10s', '2m'] as const) if (sim.isUp('program')) await sim.sleep(time);
    const { stdout, stderr, exitStatus } = sim.outputOf('program');
    result = { stdout, stderr, status: exitStatus };
  });
  return result;
}
