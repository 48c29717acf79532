/** Finds out what a worker thread is doing, even if it is in an endless loop: diagnostic reports interrupt all threads. */
import { findSourceMap } from 'node:module';
import type { Worker } from 'node:worker_threads';

interface Report {
  readonly workers?: readonly {
    readonly header: { readonly threadId: number };
    readonly javascriptStack?: { readonly stack?: readonly string[] };
  }[];
}

/** The stack of a thread, with the lines of the sources; undefined if it runs no JavaScript. */
export function stackOf({ threadId }: Worker): string | undefined {
  const { workers = [] } = process.report.getReport() as Report;
  const thread = workers.find(({ header }) => header.threadId === threadId);
  return thread?.javascriptStack?.stack?.map((frame) => `    ${inSource(frame)}`).join('\n');
}

/** Only modules that this thread has loaded, too, have a source map here. */
function inSource(frame: string): string {
  const [whole, file, line, column] = /([^(]+):(\d+):(\d+)\)$/.exec(frame) ?? [];
  if (file === undefined) return frame;
  const entry = findSourceMap(file)?.findEntry(Number(line) - 1, Number(column) - 1);
  if (entry === undefined || !('originalSource' in entry)) return frame;
  return frame.replace(
    whole!,
    `${entry.originalSource}:${entry.originalLine + 1}:${entry.originalColumn + 1})`,
  );
}
