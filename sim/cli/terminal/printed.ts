/** Shows what the machines of a protocol printed with `console.log` in one run, with the time and machine of each line. */
import { counted, logLines } from '../../../reports/index.ts';
import type { Outcome } from '../../engine/index.ts';
import { shellArguments } from '../../platform/shell.ts';
import type { Loaded } from '../../sweep/load/load.ts';
import { runFully } from '../../sweep/runner/one-run.ts';
import type { JobRunner } from '../../sweep/runner/worker-pool.ts';
import type { Terminal } from './terminal.ts';

/** For a sweep with several seeds, only the last lines are shown, up to this many. */
const linesMax = 40;

export function printedLines({ record }: Outcome): string[] {
  const { trace = [], hosts = [] } = record ?? {};
  const printed = trace.filter((event) => event.type === 'log' && event.name === 'console');
  const machines = hosts.map(({ host }) => host);
  return logLines(printed, machines);
}

/** Repeats the first failed run that has printed something, or else the first such run, and writes its lines to standard error. */
export async function sayPrinted(
  loaded: Loaded,
  outcomes: readonly Outcome[],
  pool: JobRunner,
  terminal: Terminal,
): Promise<void> {
  const printing = outcomes.filter(({ hasPrinted }) => hasPrinted);
  const chosen = printing.find(({ verdict }) => verdict === 'failed') ?? printing[0];
  if (chosen === undefined) return;
  const lines = printedLines(await runFully(loaded, chosen.seed, { pool }));
  const shown = outcomes.length === 1 ? lines : lines.slice(-linesMax);
  const { faint } = terminal.sayPalette;
  terminal.say(faint(`${loaded.name} printed with seed ${chosen.seed}:`));
  if (shown.length < lines.length) {
    const words = shellArguments([loaded.file, '--seed', chosen.seed], loaded.set);
    const hidden = counted(lines.length - shown.length, 'earlier line');
    terminal.say(faint(`… ${hidden}: skerry replay ${words} --no-shrink`));
  }
  for (const line of shown) terminal.say(line);
}
