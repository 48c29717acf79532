/** The steps that explain a failed invariant: what was done about the rows that it names, however long ago. */
import { groupBy } from '../check/collections.ts';
import type { TraceEventOf } from '../world/events.ts';
import type { Candidate } from './candidates.ts';
import { eventStep, operationStep } from './race.ts';
import type { Scene } from './scene.ts';
import { statementsMax, withoutRepetitions, withoutScriptLoading } from './statements.ts';

type Statement = TraceEventOf<'statement'>;

const logsMax = 4;
/** A program may print the outcome of a statement this long after the server has carried it out. */
const printedUsMax = 20_000;

/**
 * Undefined if the violation names no rows, or no statement is seen to write them; then the last statements say more. So they do in a
 * shrunk run that can be shown whole, where the requests about other rows are needed, too.
 * @param usual the steps that were chosen as for any violation. Their faults stay, and so does what has survived shrinking.
 */
export function rowSteps(usual: readonly Candidate[], scene: Scene): Candidate[] | undefined {
  const { about, trace, record, isShrunk, seenUs } = scene;
  const { rows = [], queries = [] } = about;
  if (rows.length === 0) return undefined;
  const sent = withoutScriptLoading(trace.filter((event) => event.type === 'statement'));
  if (isShrunk && withoutRepetitions(sent).length <= statementsMax) return undefined;
  const statements = statementsAboutRows(rows, queries, sent, seenUs);
  if (statements.length === 0) return undefined;

  const ids = new Set(statements.flatMap(({ task }) => task.operation ?? []));
  const operations = record.history.filter(({ id }) => ids.has(id!));
  const kept = usual.filter(({ step, hasSurvived }) =>
    step.type === 'operation'
      ? hasSurvived && !ids.has(step.operation.id!)
      : step.type !== 'event' || step.event.type !== 'log',
  );
  const values = rows.flatMap(identifiersOf).filter(isUnique);
  const printed = trace
    .filter((event) => event.type === 'log')
    .filter(({ name }) => name === 'stdout' || name === 'stderr');
  const naming = printed.filter(({ fields }) =>
    values.some(({ value }) => String(fields.line).includes(value)),
  );
  const following = printed.filter(({ host, atUs }) =>
    statements.some(
      (event) => event.client === host && event.atUs <= atUs && atUs <= event.atUs + printedUsMax,
    ),
  );
  return [
    ...kept,
    ...[...statements, ...[...new Set([...naming, ...following])].slice(0, logsMax)].map((event) =>
      eventStep(event),
    ),
    ...operations.map((operation) => {
      const candidate = operationStep(operation, trace.length);
      const { returnUs, callUs = 0 } = operation;
      const isOpen = (returnUs ?? 0) > seenUs;
      return isOpen ? { ...candidate, step: { ...candidate.step, atUs: callUs } } : candidate;
    }),
  ];
}

/**
 * The statements that name the first row, with the rest of their requests and the ends of their transactions. Those of further rows are
 * added while there is room for all of them. Empty unless one of them writes.
 * @param queries those of the invariant
 * @param seenUs a statement at this instant has broken the invariant, and is kept even if it names no row
 */
export function statementsAboutRows(
  rows: readonly unknown[],
  queries: readonly string[],
  sent: readonly Statement[],
  seenUs: number,
): Statement[] {
  const words = new Set(queries.flatMap((query) => query.toLowerCase().split(/\W+/)));
  const isAsked = ({ reads, writes }: Statement) =>
    [...reads, ...writes].some((name) => words.has(name.toLowerCase().replace(/.*[/.]/, '')));
  const last = sent.filter(
    ({ atUs, writes, syntax }) => atUs === seenUs && (writes.length > 0 || syntax?.command === 'end'),
  );
  let naming: Statement[] = [];
  let chosen: Statement[] = [];
  for (const row of rows) {
    const tests = identifiersOf(row).map((identifier) => testOf(identifier, isAsked));
    const [first, ...others] = tests.map((test) => sent.filter(test));
    // A value that many rows share, such as a customer's id, only helps if the row's own is unknown to its statements.
    const ofRow = [first ?? [], ...others].find((found) => found.some(({ writes }) => writes.length > 0));
    if (ofRow === undefined) continue;
    naming = [...naming, ...ofRow];
    const all = withoutRepetitions(withSurroundings(new Set([...naming, ...last]), sent));
    if (chosen.length > 0 && all.length > statementsMax) break;
    chosen = all;
  }
  if (chosen.length <= statementsMax) return chosen;
  const isEssential = (event: Statement) =>
    naming.includes(event) || last.includes(event) || event.isError || event.syntax?.command === 'end';
  const rest = chosen.filter(isEssential);
  // The first statements show where the row has come from.
  return rest.length <= statementsMax
    ? rest
    : [...rest.slice(0, firstMax), ...rest.slice(firstMax - statementsMax)];
}

const firstMax = 4;

/** A value by which a statement can name a row. */
interface Identifier {
  readonly column: string;
  readonly value: string;
}

const keyColumn = /(^|_)(id|key|uuid)$|[a-z]I[dD]$/;

/** A value that is unlikely to appear by chance, wherever it does. */
const isUnique = ({ value }: Identifier): boolean => value.length >= 8 && /[\d@]/.test(value);

/** The likeliest first: columns that are called like keys, and then texts. Other numbers are amounts, which other rows have, too. */
function identifiersOf(row: unknown): Identifier[] {
  const fields = typeof row === 'object' && row !== null ? Object.entries(row) : [['id', row] as const];
  const isText = (value: unknown) => typeof value === 'string' && Number.isNaN(Number(value));
  return [
    ...fields.filter(([column]) => keyColumn.test(column)),
    ...fields.filter(([column, value]) => !keyColumn.test(column) && isText(value)),
  ].flatMap(([column, value]) =>
    value !== '' && (typeof value === 'string' || typeof value === 'number')
      ? { column, value: String(value) }
      : [],
  );
}

const escaped = (text: string): string => text.replace(/[^\w\s]/g, '\\$&');

/** Whether a statement names a value. A short one, such as `7`, must stand next to its column, and in a table of the invariant. */
function testOf(
  identifier: Identifier,
  isAsked: (statement: Statement) => boolean,
): (statement: Statement) => boolean {
  const value = `(?<![\\w$.])${escaped(identifier.value)}(?!\\w|\\.\\d)`;
  if (isUnique(identifier)) {
    const anywhere = new RegExp(value);
    return ({ text, parameters = [], result = '', scriptWrites = [] }) =>
      [text, ...parameters, result, ...scriptWrites.map((write) => write.text)].some((part) =>
        anywhere.test(part),
      );
  }
  // One table's `id` is another's `order_id`.
  const column = /id$/i.test(identifier.column) ? `\\b(?:\\w*id)` : `\\b${escaped(identifier.column)}`;
  const compared = new RegExp(`${column}"? ?(?:=|:|in|= any) ?[({']*(?:[\\w'"-]+, ?)*['"]?${value}`, 'i');
  const isColumn = new RegExp(`${column}$`, 'i');
  const isInserted = (text: string) => {
    const [, columns, tuples = ''] = /^insert into [^(]*?(?:\(([^)]*)\))? ?values ?(.*)/i.exec(text) ?? [];
    const names = columns?.split(',').map((name) => name.replace(/[" ]/g, ''));
    return [...tuples.matchAll(/\(((?:[^()]|\([^()]*\))*)\)/g)].some(([, tuple]) =>
      tuple!
        .split(',')
        .some(
          (part, at) =>
            part.replace(/^[ ']+|[ ']+$/g, '') === identifier.value &&
            (names === undefined || isColumn.test(names[at] ?? '')),
        ),
    );
  };
  return (statement) => {
    if (!isAsked(statement)) return false;
    const text = withParameters(statement);
    return compared.test(text) || compared.test(statement.result ?? '') || isInserted(text);
  };
}

/** Postgres numbers its parameters, and SQLite may not. */
function withParameters({ text, parameters = [] }: Statement): string {
  let next = 0;
  return text.replace(/\$(\d+)|\?/g, (whole, number) => parameters[number ? number - 1 : next++] ?? whole);
}

/** Adds the other statements of the same requests. For background work, adds what begins, ends or fails the same transactions. */
function withSurroundings(naming: ReadonlySet<Statement>, sent: readonly Statement[]): Statement[] {
  const operations = new Set([...naming].flatMap(({ task }) => task.operation ?? []));
  const frames = new Set<Statement>();
  for (const session of groupBy(
    sent,
    ({ host, client, connection }) => `${host} ${client} ${connection}`,
  ).values()) {
    let open: Statement[] | undefined;
    const close = () => {
      if (open?.some((event) => naming.has(event)))
        for (const event of open) if (event.isError || isControl(event)) frames.add(event);
      open = undefined;
    };
    for (const event of session) {
      if (event.syntax?.command === 'begin') open ??= [];
      open?.push(event);
      if (event.syntax?.command === 'end' && event.stage === 'done') close();
    }
    close();
  }
  return sent.filter(
    (event) => naming.has(event) || frames.has(event) || operations.has(event.task.operation!),
  );
}

const isControl = ({ syntax }: Statement): boolean =>
  syntax?.command === 'begin' || syntax?.command === 'end';
