/** The steps that explain a failed invariant: what was done about the rows that it names, however long ago. */

import type { Subject } from '../../check/index.ts';
import type { TraceEventOf } from '../world/events.ts';
import { type Candidate, eventStep, operationStep } from './candidates.ts';
import { identifiersOf, isUnique, statementsNaming, usingTablesOf } from './row-names.ts';
import type { Scene } from './scene.ts';
import { statementsMax, withoutRepetitions, withoutScriptLoading } from './statements.ts';

type Statement = TraceEventOf<'statement'>;
type Period = readonly Statement[];

const logsMax = 4;
/** A program may print the outcome of a statement this long after the server has carried it out. */
const printedUsMax = 20_000;
/** Of a long story, this many statements show where the row has come from. The others are the latest. */
const firstMax = 4;

/**
 * Undefined if the violation names no rows, or no statement is seen to write them; then the last statements say more. So they do in a
 * shrunk run that can be shown whole, where the requests about other rows are needed, too.
 * @param usual the steps that were chosen as for any violation. Their faults stay, and so does what has survived shrinking.
 */
export function rowSteps(usual: readonly Candidate[], scene: Scene): Candidate[] | undefined {
  const { about, trace, record, isShrunk, seenUs } = scene;
  const { rows = [] } = about;
  if (rows.length === 0) return undefined;
  const sent = withoutScriptLoading(trace.filter((event) => event.type === 'statement'));
  if (isShrunk && withoutRepetitions(sent).length <= statementsMax) return undefined;
  const statements = statementsAboutRows(about, sent, seenUs);
  if (statements.length === 0) return undefined;

  const ids = operationsOf(statements);
  const kept = usual.filter(({ step, hasSurvived }) =>
    step.type === 'operation' ? hasSurvived : step.type !== 'event' || step.event.type !== 'log',
  );
  const operations = record.history.filter(
    (operation) =>
      ids.has(operation.id) &&
      (operation.returnUs ?? 0) <= seenUs &&
      !kept.some(({ step }) => step.type === 'operation' && step.operation === operation),
  );
  const values = identifiersOf(rows[0]).filter(isUnique);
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
  const logs = [...new Set([...naming, ...following])].slice(0, logsMax);
  return [
    ...kept,
    ...[...statements, ...logs].map((event) => eventStep(event)),
    ...operations.map((operation) => operationStep(operation, trace.length)),
  ];
}

/**
 * The statements that name the first row, with the rest of their requests and the ends of their transactions. Empty unless one of them
 * writes. While there is room, it adds what may have conflicted with them: other rows that share a key with it or were used at the same
 * time, and the requests that wrote the invariant's tables during the request that has broken it.
 * @param seenUs a write at this instant has broken the invariant, and is kept even if it names no row
 */
export function statementsAboutRows(
  { rows = [], queries = [] }: Subject,
  sent: Period,
  seenUs: number,
): Period {
  const [first, ...others] = rows
    .map((row) => ({
      keys: identifiersOf(row).flatMap(({ isKey, column, value }) => (isKey ? `${column} ${value}` : [])),
      naming: statementsOfRow(row, queries, sent),
    }))
    .filter(({ naming }) => naming.length > 0);
  if (first === undefined) return [];
  const last = sent.filter(
    ({ atUs, writes, syntax }) => atUs === seenUs && (writes.length > 0 || syntax?.command === 'end'),
  );
  const whole = (naming: Period) => withSurroundings(new Set(naming), sent);
  const related = others.filter(
    ({ keys, naming }) =>
      keys.some((key) => first.keys.includes(key)) || overlap(whole(naming), whole(first.naming)),
  );
  const [breaking, usesTables] = [whole(last), usingTablesOf(queries)];
  const rivals = sent.filter(
    (event) => event.writes.length > 0 && usesTables(event) && overlap([event], breaking),
  );

  let naming = [...first.naming, ...last];
  for (const more of [...related.map((row) => row.naming), ...rivals.reverse().map((event) => [event])]) {
    if (withoutRepetitions(whole([...naming, ...more])).length <= statementsMax)
      naming = [...naming, ...more];
  }
  const all = withoutRepetitions(whole(naming));
  if (all.length <= statementsMax) return all;
  const essential = new Set(naming);
  const rest = all.filter(
    (event) => essential.has(event) || event.isError || event.syntax?.command === 'end',
  );
  return rest.length <= statementsMax
    ? rest
    : [...rest.slice(0, firstMax), ...rest.slice(firstMax - statementsMax)];
}

/** Those that name the first of its keys that somebody writes. If there is none, those that name the rarest of its other values. */
function statementsOfRow(row: unknown, queries: readonly string[], sent: Period): Period {
  const found = identifiersOf(row)
    .map((identifier) => ({ ...identifier, naming: statementsNaming(identifier, queries, sent) }))
    .filter(({ naming }) => naming.some(({ writes }) => writes.length > 0));
  const [rarest] = found.toSorted((left, right) => left.naming.length - right.naming.length);
  return (found.find(({ isKey }) => isKey) ?? rarest)?.naming ?? [];
}

const overlap = (left: Period, right: Period): boolean =>
  right.length > 0 && left[0]!.atUs <= right.at(-1)!.atUs && right[0]!.atUs <= left.at(-1)!.atUs;

const operationsOf = (statements: Iterable<Statement>): ReadonlySet<string | undefined> =>
  new Set([...statements].flatMap(({ task }) => task.operation ?? []));

/** Adds the other statements of the same requests. For background work, adds what begins, ends or fails the same transactions. */
function withSurroundings(naming: ReadonlySet<Statement>, sent: Period): Period {
  const operations = operationsOf(naming);
  const sessions = Map.groupBy(sent, ({ host, client, connection }) => `${host} ${client} ${connection}`);
  const frames = new Set(
    [...sessions.values()]
      .flatMap(transactionsIn)
      .filter((transaction) => transaction.some((event) => naming.has(event)))
      .flatMap((transaction) =>
        transaction.filter(
          ({ isError, syntax }) => isError || syntax?.command === 'begin' || syntax?.command === 'end',
        ),
      ),
  );
  return sent.filter(
    (event) => naming.has(event) || frames.has(event) || operations.has(event.task.operation),
  );
}

function transactionsIn(session: Period): Period[] {
  const transactions: Statement[][] = [];
  let isOpen = false;
  for (const event of session) {
    if (!isOpen && event.syntax?.command === 'begin') {
      transactions.push([]);
      isOpen = true;
    }
    if (isOpen) transactions.at(-1)!.push(event);
    if (event.syntax?.command === 'end' && event.stage === 'done') isOpen = false;
  }
  return transactions;
}
