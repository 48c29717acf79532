/** Reports bugs in skerry itself. */
import { existsSync, readFileSync } from 'node:fs';
import { SourceMap } from 'node:module';
import { version } from '../platform/installation.ts';
import type { Terminal } from './terminal/terminal.ts';

/** Prints a stack trace and asks for a report. */
export function sayInternalError(stack: string, argv: readonly string[], terminal: Terminal): void {
  const { bad, faint } = terminal.sayPalette;
  terminal.say(`${bad('internal error:')} this is a bug in skerry, not in your code`);
  for (const line of sourcePositions(stack).split('\n')) terminal.say(line);
  terminal.say(
    faint(
      `Please report it with the output above and these details: skerry ${version()}, Node ${process.version} on ` +
        `${process.platform}, skerry ${argv.join(' ')}`,
    ),
  );
}

/** Replaces positions in bundles by those in the sources. */
function sourcePositions(stack: string): string {
  return stack.replace(/(file:\S+\.js):(\d+):(\d+)/g, (position, file, line, column) => {
    const map = new URL(`${file}.map`);
    if (!existsSync(map)) return position;
    const origin = new SourceMap(JSON.parse(readFileSync(map, 'utf8'))).findOrigin(+line, +column);
    if (!('fileName' in origin)) return position;
    return `${origin.fileName.replace(/^(\.\.\/)+/, '')}:${origin.lineNumber}:${origin.columnNumber}`;
  });
}
