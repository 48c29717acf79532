/** Selects the SQL statements and Redis commands that explain a race. */

import { statementsMax, withoutRepetitions, writtenIn } from '../../sim/engine/explain/statements.ts';
import type { TraceEventOf } from '../../sim/engine/world/events.ts';
import { intersect } from '../../sim/engine/world/programs/read-write-sets.ts';

type StatementEvent = TraceEventOf<'statement'>;
type Period = readonly StatementEvent[];

/** If there are at most this many statements, all are shown, whatever they are about. */
const fewMax = 10;
/** In a long period, at most this many statements are shown after its conflict. */
const afterConflictMax = 4;

/**
 * The statements that explain a race. Further periods are added as a whole while there is room: first those with a conflict, and then
 * the later ones.
 * @param periods the statements during each group of overlapping operations, in the order of time
 * @param endsWrongly whether the last period contains the wrong answer
 */
export function statementsOfRace(periods: readonly Period[], endsWrongly: boolean): StatementEvent[] {
  const written = writtenIn(periods.flat());
  const isFew = periods.flat().length <= fewMax;
  const all = periods
    .map((period) => (isFew ? period : withoutBystanders(period, written)))
    .map(withoutPolling)
    .reverse();
  const hasConflict = (period: Period) => conflictIn(period) >= 0;
  const rank = (period: Period) => (endsWrongly && period === all[0] ? 0 : hasConflict(period) ? 1 : 2);
  const [first = [], ...others] = all.toSorted((left, right) => rank(left) - rank(right));
  const end = hasConflict(first)
    ? Math.max(statementsMax, conflictIn(first) + 1 + afterConflictMax)
    : first.length;
  const chosen = first.slice(0, end).slice(-statementsMax);
  for (const period of others) {
    const isRelevant = hasConflict(period) || !hasConflict(first);
    if (isRelevant && chosen.length + period.length <= statementsMax) chosen.push(...period);
  }
  return chosen;
}

/**
 * Drops repeated statements if they make up most of a long period, which indicates polling. Otherwise they stay, since two requests may
 * simply have sent the same statement on one connection.
 */
function withoutPolling(period: Period): Period {
  const rest = withoutRepetitions(period);
  return period.length > statementsMax && rest.length < period.length / 2 ? rest : period;
}

/** The statements of the given operations, plus the background statements that conflict with them. */
export function statementsOf(operations: ReadonlySet<string | undefined>, sent: Period): StatementEvent[] {
  const isOwn = ({ task: { operation } }: StatementEvent) =>
    operation !== undefined && operations.has(operation);
  const requested = sent.filter(isOwn);
  if (requested.length === 0) return sent.filter(({ task }) => task.operation === undefined);
  const [read, written] = [requested.flatMap(({ reads }) => reads), writtenIn(requested)];
  const conflicts = ({ reads, writes }: StatementEvent) =>
    intersect(writes, read) || intersect([...reads, ...writes], written);
  return sent.filter((event) => isOwn(event) || (event.task.operation === undefined && conflicts(event)));
}

/** The index of the first statement that writes what someone else has written; -1 if there is none. */
function conflictIn(period: Period): number {
  const ownerOf = ({ task, connection }: StatementEvent) => task.operation ?? connection;
  return period.findIndex((event, at) =>
    period
      .slice(0, at)
      .some((before) => ownerOf(before) !== ownerOf(event) && intersect(before.writes, event.writes)),
  );
}

/** Leaves out the reads of what nobody writes, such as those that look up the user of a request, unless someone has waited for a lock there. */
function withoutBystanders(period: Period, writtenAtAll: readonly string[]): Period {
  const writtenHere = writtenIn(period);
  const written = writtenHere.length > 0 ? writtenHere : writtenAtAll;
  const contested = [...written, ...period.flatMap(({ stage, reads }) => (stage === 'wait' ? reads : []))];
  const isBystander = ({ reads, writes, isError }: StatementEvent) =>
    reads.length > 0 && writes.length === 0 && !intersect(reads, contested) && isError !== true;
  return period.filter((statement) => written.length === 0 || !isBystander(statement));
}
