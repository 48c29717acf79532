/** Selects the SQL statements and Redis commands of a counterexample. */
import type { TraceEventOf } from '../world/events.ts';
import type { Candidate } from './candidates.ts';
import type { Scene } from './scene.ts';

type StatementEvent = TraceEventOf<'statement'>;

const statementsMax = 16;

/**
 * A transaction can be understood only as a whole, so these are unbroken stretches around the moments that matter: the violation, the
 * operations in evidence, and the faults that are shown.
 */
export function statementsAround(chosen: readonly Candidate[], scene: Scene): Candidate[] {
  const all = withoutRepetitions(scene.trace.filter((event) => event.type === 'statement'));
  /** How many statements came before a moment. */
  const rankOf = (momentUs: number) => all.findLastIndex(({ atUs }) => atUs <= momentUs) + 1;
  const ends = [scene.seenUs, ...scene.evidence.flatMap(({ returnUs }) => returnUs ?? [])].map(rankOf);
  const faults = chosen.filter(isFault).map(({ step }) => rankOf(step.atUs));
  const distanceOf = (index: number) =>
    Math.min(
      ...ends.map((rank) => (index < rank ? rank - 1 - index : Number.POSITIVE_INFINITY)),
      ...faults.map((rank) => Math.abs(index + 0.5 - rank)),
    );
  return all
    .map((event, index) => ({ event, distance: distanceOf(index) }))
    .sort((left, right) => left.distance - right.distance)
    .slice(0, statementsMax)
    .map(({ event }) => ({ step: { type: 'event', atUs: event.atUs, event }, seq: event.seq, score: 0 }));
}

/** If there are at most this many statements, all are shown, whatever they are about. */
const fewMax = 10;
/** In a long period, at most this many statements are shown after its conflict. */
const afterConflictMax = 4;

type Period = readonly StatementEvent[];

/**
 * The statements that explain a race. Further periods are added as a whole while there is room: first those with a conflict, and then
 * the later ones.
 * @param periods the statements during each group of overlapping operations, in the order of time
 * @param endsWrongly whether the last period contains the wrong answer
 */
export function statementsOfRace(periods: readonly Period[], endsWrongly: boolean): StatementEvent[] {
  const written = tablesWrittenIn(periods.flat());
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
 * Leaves out the repetitions of a connection that polls. A few stay, because two requests that ask the same on one
 * connection are not polling.
 */
function withoutPolling(period: Period): Period {
  const rest = withoutRepetitions(period);
  return period.length > statementsMax && rest.length < period.length / 2 ? rest : period;
}

const writtenTable =
  /\b(?:insert into|(?<!do |for |key )update|delete from|merge into) (?:"?\w+"?\.)?"?(\w+)/i;

const tableWrittenBy = ({ text }: StatementEvent): string | undefined =>
  writtenTable.exec(text)?.[1]?.toLowerCase();

const tablesWrittenIn = (period: Period): Set<string> =>
  new Set(period.flatMap((statement) => tableWrittenBy(statement) ?? []));

/** The index of the first statement that writes a table which another connection has written; -1 if there is none. */
function conflictIn(period: Period): number {
  const tables = period.map(tableWrittenBy);
  return period.findIndex(({ connection }, at) =>
    tables
      .slice(0, at)
      .some(
        (table, before) =>
          table !== undefined && table === tables[at] && period[before]!.connection !== connection,
      ),
  );
}

/** Leaves out the plain queries of tables that nobody writes, such as those that look up the user of a request. */
function withoutBystanders(period: Period, writtenAtAll: ReadonlySet<string>): Period {
  const writtenHere = tablesWrittenIn(period);
  const written = writtenHere.size > 0 ? writtenHere : writtenAtAll;
  const isBystander = ({ text, stage, isError }: StatementEvent) =>
    /^select .* from /i.test(text) &&
    !/ for (no key |key )?(update|share)\b|advisory|…$/i.test(text) &&
    !text
      .toLowerCase()
      .split(/\W+/)
      .some((word) => written.has(word)) &&
    stage === 'done' &&
    isError !== true;
  return period.filter((statement) => written.size === 0 || !isBystander(statement));
}

const isFault = ({ step }: Candidate): boolean =>
  step.type === 'event' && (step.event.type === 'fault' || step.event.type === 'kill');

/** If a connection polls, keeps only the last time that it got the same answer. */
function withoutRepetitions(events: readonly StatementEvent[]): StatementEvent[] {
  const following = new Map<string, string>();
  const isRepeated = ({ host, connection, stage, text, parameters, result, isError }: StatementEvent) => {
    const [key, content] = [`${host} ${connection} ${stage}`, JSON.stringify([text, parameters, result])];
    const isSame = following.get(key) === content && (isError === true || !writes.test(text));
    following.set(key, content);
    return isSame;
  };
  return events
    .toReversed()
    .filter((event) => !isRepeated(event))
    .reverse();
}

/** Matches statements that write. They are never left out as repetitions, because a repeated write may be the very bug. */
const writes = /^(insert|update|delete|merge|set|[lr]push|xadd|publish)\b/i;
