/** Adds to each statement of a trace its request, and the line that sent it. Skipping shared helpers requires seeing the whole run. */
import { groupBy } from '../../check/collections.ts';
import type { History } from '../../check/index.ts';
import { locationText, type SourceLocation } from '../../source-location.ts';
import type { TraceEvent, TraceEventOf } from '../../world/events.ts';

type Statement = TraceEventOf<'statement'>;

export function attributed(trace: TraceEvent[], history: History): TraceEvent[] {
  const statements = trace.filter((event) => event.type === 'statement');
  if (statements.length === 0) return trace;
  const lines = new Map(firstOwnLines(statements, 0));
  const operations = new Map(history.map((operation) => [operation.id, operation]));
  operations.delete(undefined);
  return trace.map((event) => {
    if (event.type !== 'statement') return event;
    const { client, f: name = '' } = operations.get(event.task.operation) ?? {};
    const where = lines.get(event);
    return { ...event, ...(where && { where }), ...(client && { request: { client, name } }) };
  });
}

/** Pairs statements with their innermost line, and again with the caller if that is a helper. `depth` is the number of frames skipped. */
function* firstOwnLines(
  statements: readonly Statement[],
  depth: number,
): Generator<[Statement, SourceLocation]> {
  for (const passing of byCaller(statements, depth)) {
    for (const statement of passing) yield [statement, statement.callers![depth]!];
    if (isHelper(passing, depth)) yield* firstOwnLines(passing, depth + 1);
  }
}

/** A line is a shared helper if different callers make it send different SQL. If it sends the same statements for all, it is not. */
function isHelper(passing: readonly Statement[], depth: number): boolean {
  const texts = byCaller(passing, depth + 1).map((sent) => new Set(sent.map(({ text }) => text)));
  const all = new Set(texts.flatMap((ofCaller) => [...ofCaller]));
  return texts.some(({ size }) => size < all.size);
}

function byCaller(statements: readonly Statement[], depth: number) {
  const called = statements.filter(({ callers = [] }) => depth < callers.length);
  return [...groupBy(called, ({ callers }) => locationText(callers![depth]!)).values()];
}
