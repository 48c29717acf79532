/** The progress of `skerry check` on standard error, if it takes long. */
import { compact, duration } from '../../../reports/numbers.ts';
import type { JudgingProgress } from '../../histories/judging.ts';
import type { Terminal } from '../terminal/terminal.ts';

const quickMs = 500;
const redrawMs = 100;
const lineMs = 10_000;
const barWidth = 16;

/** One line of at most `columns` characters. */
function checkProgressLine(
  file: string,
  progress: JudgingProgress,
  elapsedMs: number,
  columns: number,
  withBar: boolean,
): string {
  const { phase, bytesRead, bytes, operations, judged } = progress;
  const done = phase === 'reading' ? (bytes ? bytesRead / bytes : 0) : judged / Math.max(1, operations);
  const what =
    phase === 'reading'
      ? `reading ${file}   ${compact(operations)} operations`
      : `checking ${file}   ${compact(judged)} of ${compact(operations)} operations`;
  const share = Math.min(1, done);
  const full = Math.floor(share * barWidth);
  const bar = withBar ? `${'━'.repeat(full)}${'╌'.repeat(barWidth - full)}   ` : '';
  const line = `${bar}${what}   ${duration(Math.floor(elapsedMs / 100) * 100)}`;
  return line.length <= columns ? line : `${line.slice(0, Math.max(0, columns - 1))}…`;
}

/** Shows the progress until it is stopped. */
export class CheckProgress {
  readonly #terminal: Terminal;
  readonly #timer: NodeJS.Timeout;

  constructor(terminal: Terminal, file: string, progress: () => JudgingProgress) {
    this.#terminal = terminal;
    const { isLive, sayColumns, sayPalette } = terminal;
    const startMs = performance.now();
    const show = (): void => {
      const elapsedMs = performance.now() - startMs;
      if (elapsedMs < quickMs) return;
      const line = checkProgressLine(file, progress(), elapsedMs, sayColumns - 1, isLive);
      if (isLive) terminal.rewrite(sayPalette.faint(line));
      else terminal.say(line);
    };
    this.#timer = setInterval(show, isLive ? redrawMs : lineMs);
    this.#timer.unref();
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#terminal.rewrite('');
  }
}
