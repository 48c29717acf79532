/**
 * Annotates each database statement in a trace with the request that caused it and the line of code that sent it. This is done after the
 * run, because it takes all statements to recognize shared helper functions, whose callers are shown instead.
 */
import type { History } from '../../../check/index.ts';
import { locationText, type SourceLocation } from '../../source-location.ts';
import type { TraceEvent, TraceEventOf } from '../../world/events.ts';
import type { CallingLine } from '../../world/programs/accesses.ts';
import type { RunRecord } from '../outcome.ts';

type Statement = TraceEventOf<'statement'>;

/** @param responses the user's line that has ended the response to each operation */
export function attributed(
  traced: TraceEvent[],
  history: History,
  responses: Readonly<Record<string, CallingLine>> = {},
): Pick<RunRecord, 'trace' | 'responseLines'> {
  const mounts = mountsOf(
    traced.filter((event) => event.type === 'statement'),
    Object.values(responses),
  );
  const trace = traced.map((event) =>
    event.type === 'statement' && event.callers
      ? { ...event, callers: shownOf(event.callers, mounts) }
      : event,
  );
  const answered = Object.entries(responses).flatMap(([operation, { file, line }]) =>
    mounts.has(locationText({ file, line })) ? [] : [[operation, { file, line }]],
  );
  return {
    trace: withLines(trace, history),
    ...(answered.length > 0 && { responseLines: Object.fromEntries(answered) }),
  };
}

const isOwn = ({ quoted }: CallingLine): boolean => quoted === undefined;

/**
 * The user's lines that hand a whole request over to a package, as opposed to lines that tell an ORM what to do. A line counts if the same
 * call into the package has also sent a response, or if the package's own code names the table.
 */
function mountsOf(statements: readonly Statement[], responses: readonly CallingLine[]): Set<string> {
  const callOf = (caller: CallingLine) => `${locationText(caller)} ${caller.called}`;
  const responding = new Set(responses.filter(({ called }) => called !== undefined).map(callOf));
  return new Set(
    statements.flatMap(({ callers = [], syntax, reads, writes }) => {
      const lines: readonly CallingLine[] = callers;
      const ofUser = lines.find(isOwn);
      const tables =
        syntax === undefined ? [] : [...reads, ...writes].map((name) => name.replace(/.*[/.]/, ''));
      const namesTable = lines.some(({ quoted }) => quoted?.some((word) => tables.includes(word)));
      return ofUser !== undefined && (namesTable || responding.has(callOf(ofUser)))
        ? locationText(ofUser)
        : [];
    }),
  );
}

function shownOf(callers: readonly CallingLine[], mounts: ReadonlySet<string>): SourceLocation[] {
  const ofUser = callers.filter(isOwn);
  const shown = ofUser[0] === undefined || mounts.has(locationText(ofUser[0])) ? callers : ofUser;
  return shown.map(({ file, line }) => ({ file, line }));
}

function withLines(trace: TraceEvent[], history: History): TraceEvent[] {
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

/**
 * Yields each statement with the line that sent it. If that line is in a shared helper, the statement is yielded again with the helper's
 * caller, and the last pair wins. `depth` is the number of stack frames to skip.
 */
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
  return [...Map.groupBy(called, ({ callers }) => locationText(callers![depth]!)).values()];
}
