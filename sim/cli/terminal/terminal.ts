/** Results go to standard output, everything else to standard error. */

import { Chalk, type ChalkInstance } from 'chalk';
import { type Palette, plainPalette } from '../../../reports/palette.ts';
import { onOneLine, printable } from '../../../reports/printable.ts';
import { fileTrouble } from '../../platform/usage-error.ts';
import { masked } from '../../programs/secrets/secrets.ts';
import { exitCodes } from '../exit.ts';
import { detectTerminal } from './features.ts';

/** Wider lines are hard to read. */
const columnsMax = 110;
const clearLine = '\r\x1b[2K';

export interface Terminal {
  /** One line of results. Line breaks in it become visible. */
  print(line: string): void;
  /** Results of several lines. Data in them must have gone through `withoutLineBreaks`. */
  printText(text: string): void;
  /** Writes one line of anything other than results, to standard error. */
  say(line: string): void;
  /** Waits until all results are written. False if standard output has failed, so that some went to standard error instead. */
  flush(): Promise<boolean>;
  /** Replaces the current line on standard error, if `isLive`. An empty text removes it. */
  rewrite(line: string): void;
  /** Whether standard error is a terminal that can rewrite lines. */
  readonly isLive: boolean;
  /** Colours of standard output. */
  readonly palette: Palette;
  /** Colours of standard error. */
  readonly sayPalette: Palette;
  /** The width of standard output if it is a terminal. Other output is not wrapped. */
  readonly columns: number | undefined;
  /** Whether diagrams on standard output may only contain ASCII characters. */
  readonly isAscii: boolean;
  /** Width of standard error. */
  readonly sayColumns: number;
}

type Stream = Pick<NodeJS.WritableStream, 'write' | 'on'> & {
  readonly isTTY?: boolean;
  readonly columns?: number;
};

/** By default, the terminal of this process. */
export function openTerminal({
  stdout,
  stderr,
}: Readonly<Record<'stdout' | 'stderr', Stream>> = process): Terminal {
  const out = detectTerminal(stdout);
  const error = detectTerminal(stderr);
  let isRewritten = false;
  const endRewriting = (): void => {
    if (isRewritten) stderr.write(clearLine);
    isRewritten = false;
  };
  const say = (line: string): void => {
    endRewriting();
    stderr.write(`${rendered(onOneLine(masked(line)))}\n`);
  };
  for (const stream of [stdout, stderr]) {
    stream.on('error', ({ code }: NodeJS.ErrnoException) => {
      // The reader of the results has closed the pipe. Unless everything is done, this counts as an interrupt.
      if (code === 'EPIPE') process.exit(process.exitCode ?? exitCodes.interrupted);
    });
  }
  let hasOutputFailed = false;
  const divert = (text: string, error: NodeJS.ErrnoException): void => {
    if (error.code === 'EPIPE') return;
    if (!hasOutputFailed)
      say(`error: standard output cannot be written, so the results follow here: ${fileTrouble(error)}`);
    hasOutputFailed = true;
    stderr.write(text);
  };
  const printText = (text: string): void => {
    endRewriting();
    const lines = `${rendered(masked(text))}\n`;
    stdout.write(lines, (error) => error && divert(lines, error));
  };
  return {
    print: (line) => printText(onOneLine(masked(line))),
    printText,
    say,
    flush: () => new Promise((resolve) => stdout.write('', () => resolve(!hasOutputFailed))),
    rewrite: (line) => {
      if (!error.isLive) return;
      if (line === '') return endRewriting();
      stderr.write(`${clearLine}${rendered(onOneLine(masked(line)))}`);
      isRewritten = true;
    },
    isLive: error.isLive,
    isAscii: out.isAscii,
    palette: out.hasColor ? colors : plainPalette,
    sayPalette: error.hasColor ? colors : plainPalette,
    columns: stdout.isTTY ? Math.min(out.columns, columnsMax) : undefined,
    sayColumns: stderr.isTTY ? error.columns : columnsMax,
  };
}

/**
 * Stands for the escape character in our own colours until the text is written. It cannot be guessed, so no other text can
 * contain it: every other escape character is shown instead of being interpreted.
 */
const ownEscape = `\x1b${Math.random()}${Math.random()}`;

const rendered = (text: string): string => text.split(ownEscape).map(printable).join('\x1b');

/** `detectTerminal` decides about colour for each stream. The sixteen basic colours are readable in every theme. */
const chalk = new Chalk({ level: 1 });

const paint = (style: ChalkInstance) => (text: string) => style(rendered(text)).replaceAll('\x1b', ownEscape);

const colors: Palette = {
  good: paint(chalk.green),
  bad: paint(chalk.red),
  caution: paint(chalk.yellow),
  strong: paint(chalk.bold),
  faint: paint(chalk.dim),
  command: paint(chalk.cyan),
};
