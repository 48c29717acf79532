/** The programs that run on the machines of clients, and on that of the operator. Their failures say nothing about the system, so they are never violations. */

import { unreadyText } from '../../engine/scenario/called-functions.ts';
import type { SetUpFailure } from '../../engine/scenario/catalogue/workload.ts';
import type { ProcessHost } from '../../engine/world/programs/process-host.ts';
import type { CommandHooks, ProcessEnd, StartCommand } from '../process/system/supervision.ts';
import { BadLine, LineClient } from './line-client.ts';

const lineLengthMax = 200;

/** Completes a sentence whose subject is the program. */
function endText({ status, error }: ProcessEnd): string {
  if (error === undefined) return `exited with status ${status}`;
  const { name, message, stack = '' } = error as Partial<Error>;
  const place = /[^\s(/]+\.(?:[cm]?[jt]s|go):\d+/.exec(stack.replace(/.*(node:|node_modules).*/g, ''))?.[0];
  return `crashed with ${name === undefined ? String(error) : `${name}: ${message}`}${place ? ` (${place})` : ''}`;
}

/** Starts the program of `workload.run`, which either exports functions or speaks in lines of JSON. If it breaks down, the run ends. */
export function startClientProgram(start: StartCommand, host: ProcessHost): void {
  const { exported } = host.run;
  const lines = new LineClient(host, (line) => writeLine(line));
  // Calls must wait for this process, whatever the last one on the machine has offered.
  exported.byMachine.delete(host.id);
  exported.clients.add(host.id);
  const writeLine = start(host, {
    onLine(line) {
      try {
        if (!lines.take(line)) host.print('stdout', line);
        else exported.byMachine.set(host.id, lines);
      } catch (error) {
        if (!(error instanceof BadLine)) throw error;
        const shown = line.length > lineLengthMax ? `${line.slice(0, lineLengthMax)}…` : line;
        host.run.giveUpOnClient(host.id, `printed ${shown}, but ${error.message}`);
      }
    },
    takesEnd(end) {
      // A module calls its library directly, so an error that nothing catches is that library's bug.
      const isFinding = end.error !== undefined && exported.byMachine.has(host.id) && !lines.isReady;
      const isIdle = end.status === 0 && !exported.byMachine.has(host.id);
      // A program may answer `close` by exiting.
      const life = host.run.clientLives.get(host.id);
      if (end.status === 0 && life?.isClosing) host.clock.after(0, () => life.endClosing());
      else if (!isFinding)
        host.run.giveUpOnClient(host.id, isIdle ? `${unreadyText}, and has exited` : endText(end));
      return !isFinding;
    },
  });
}

/** The servers may still be starting, so the program of the set-up is repeated after these pauses, for at most this long. */
const [pauseMsMin, pauseMsMax, setUpMsMax] = [250, 4000, 60_000];
const outputLinesMax = 8;

/** Returns a function that gives the last lines which programs have printed on this machine from now on, as a report quotes them. */
function outputFromNow({ output }: ProcessHost): () => string[] {
  const printed = { stdout: output.stdout.length, stderr: output.stderr.length };
  return () =>
    [...output.stdout.slice(printed.stdout), ...output.stderr.slice(printed.stderr)]
      .slice(-outputLinesMax)
      .map((line) => `  │ ${line}`);
}

/** Runs a command once. Unless that exits with status 0, it resolves with the end of a sentence about the command, and its output. */
export async function runCommand(start: StartCommand, host: ProcessHost): Promise<string | undefined> {
  const lastLines = outputFromNow(host);
  const end = await runOnce(start, host);
  if (end?.status === 0) return undefined;
  return [end ? endText(end) : 'did not end', ...lastLines()].join('\n');
}

/** Runs the program of `workload.setup` until it exits with status 0. Resolves with a failure if it never does. */
export async function runSetUpProgram(
  start: StartCommand,
  host: ProcessHost,
): Promise<SetUpFailure | undefined> {
  const { clock } = host;
  const untilMs = clock.elapsed() + setUpMsMax;
  for (let pauseMs = pauseMsMin; ; pauseMs = Math.min(2 * pauseMs, pauseMsMax)) {
    const lastLines = outputFromNow(host);
    const end = await runOnce(start, host);
    if (end?.status === 0) return undefined;
    if (end !== undefined && clock.elapsed() + pauseMs < untilMs) {
      await clock.sleep(pauseMs);
      continue;
    }
    return {
      path: ['workload', 'setup', 'run'],
      message: end
        ? `the program of the set-up has not succeeded in ${setUpMsMax / 1000} s, and last ${endText(end)}`
        : `the program of the set-up was still running after ${setUpMsMax / 1000} s`,
      hint: 'it must exit with status 0 once the cluster is ready',
      notes: lastLines(),
    };
  }
}

/** Resolves with undefined if the program does not end in time. */
const runOnce = (start: StartCommand, host: ProcessHost): Promise<ProcessEnd | undefined> =>
  new Promise((resolve) => {
    const timer = host.clock.after(setUpMsMax, () => resolve(undefined));
    const takesEnd: CommandHooks['takesEnd'] = (end) => {
      timer.cancel();
      host.clock.after(0, () => resolve(end));
      return true;
    };
    start(host, { takesEnd });
  });
