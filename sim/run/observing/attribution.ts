/** Adds to the statements of a trace what only the whole run shows: the names of their requests, and which lines are shared helpers. */
import { groupBy } from '../../check/collections.ts';
import type { History } from '../../check/index.ts';
import { locationText, type SourceLocation } from '../../kernel/stack.ts';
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

/** @param depth how many helpers the statements have in common */
function* firstOwnLines(
  statements: readonly Statement[],
  depth: number,
): Generator<[Statement, SourceLocation]> {
  for (const passing of byCaller(statements, depth)) {
    for (const statement of passing) yield [statement, statement.callers![depth]!];
    if (isHelper(passing, depth)) yield* firstOwnLines(passing, depth + 1);
  }
}

/** A line is a helper if what it sends depends on who calls it. One that makes an ORM send the same few statements for all is not. */
function isHelper(passing: readonly Statement[], depth: number): boolean {
  const texts = byCaller(passing, depth + 1).map((sent) => new Set(sent.map(({ text }) => text)));
  const all = new Set(texts.flatMap((ofCaller) => [...ofCaller]));
  return texts.some(({ size }) => size < all.size);
}

function byCaller(statements: readonly Statement[], depth: number) {
  const called = statements.filter(({ callers = [] }) => depth < callers.length);
  return [...groupBy(called, ({ callers }) => locationText(callers![depth]!)).values()];
}
