/** An *error after a write*: alone and without a fault, a request commits some data, and then answers 500. */

import { distinctBy } from '../../../sim/check/collections.ts';
import { propertiesOf } from '../../../sim/check/plain.ts';
import { shownByOperations, type Violation } from '../../../sim/check/verdict.ts';
import { intersect } from '../../../sim/engine/world/programs/read-write-sets.ts';
import type { Change } from '../../../sim/engine/world/programs/store.ts';
import { serialEquivalenceCheck } from '../../evidence.ts';
import type { Experiment } from '../experiment.ts';
import { marked } from '../judge/diagnosis.ts';
import { leftoversOfError, suspectMockIn } from '../judge/leftovers.ts';
import { leavesOf } from '../judge/noise.ts';
import { changedColumnsOf, changedPart, ignoreEntriesFor, sidesOf } from '../judge/result.ts';
import { isTime } from '../judge/times.ts';
import { evidenceOf, excerpt, quotedList, shortTitleOf } from '../judge/violation.ts';
import { type Bench, programsIn } from '../lab/bench.ts';
import type { Observed } from '../observation.ts';
import { routeOf, routeTextOf, writesTo } from '../observation.ts';
import { ranks } from '../survey/pairs.ts';
import type { TestedSystem } from '../system.ts';
import type { AgendaItem, ExperimentKind, Proposal, SurveyResult } from './kind.ts';
import { itemTriedBy, judgementOf, workOf } from './kind.ts';
import { repairUs } from './serial.ts';

interface ObservedWithOutput extends Observed {
  /** The lines that the programs have printed meanwhile. */
  readonly printed: readonly string[];
}

const shownMax = 4;

export const errorAfterWrite: ExperimentKind<Experiment, ObservedWithOutput> = {
  name: 'error-after-write',
  about: 'A request is sent by itself. If it answers 500, it must leave no data behind.',
  roundSize: [1, 1],
  readsEverything: false,
  propose: proposeErrors,
  itemsLike: (experiment) => [itemOf(experiment, [])],
  play,
  judge: async (experiment, seen, { system }) => judgementOf(experiment, violationIn(seen, system)),
};

export function proposeErrors({ profiled }: Pick<SurveyResult, 'profiled'>): Proposal[] {
  return profiled.failedWrites.map(({ walk, routine }) => {
    // The service gets the time to undo what the request has left.
    const subject = { ...profiled.experimentOfLast(walk), kind: errorAfterWrite.name, settleUs: repairUs };
    return { item: itemOf(subject, routine), rank: ranks.error, work: workOf.freshStart };
  });
}

/** @param routine the tables and keys to ignore, because read requests change them too */
function itemOf(subject: Experiment, routine: readonly string[]): AgendaItem {
  const name = subject.round[0]!.f;
  const activity = `looking into the error of ${name}`;
  return itemTriedBy({ name, subject }, activity, async (tried, { lab, system }) => {
    const seen = await lab.observeWith((bench) => play(subject, bench), subject, undefined, 'cold');
    const { suspects } = judgementOf(
      subject,
      violationIn(seen, { ...system, ignore: [...system.ignore, ...routine] }),
    );
    tried.suspects.push(...suspects.map((suspect) => ({ ...suspect, routine })));
    tried.experiments += 1;
    return true;
  });
}

async function play(experiment: Experiment, bench: Bench): Promise<ObservedWithOutput> {
  const streams = programsIn(bench.run).flatMap(({ output }) => [output.stderr, output.stdout]);
  const lengths = streams.map(({ length }) => length);
  const seen = await bench.playRound(experiment);
  return { ...seen, printed: streams.flatMap((lines, at) => lines.slice(lengths[at])) };
}

/** The exception as a program has printed it or sent it to the client, or else the error of a statement. */
function exceptionIn({ printed, calls: [call] }: ObservedWithOutput): string | undefined {
  const texts = [...printed, call!.errorBody ?? ''];
  const thrown = /\b\w*(Error|Exception): (?:(?!\\n|<br>)\P{Cc}){1,200}/u.exec(texts.join('\n'))?.[0];
  const told = /"(?:message|error)": ?"((?:[^"\\]|\\.){1,200})/.exec(call!.errorBody ?? '')?.[1];
  return thrown ?? call!.readWriteSet.find(({ error }) => error?.isSql)?.error?.message ?? told;
}

/** Whether a new row or key holds the status or the message of the error, as an entry in a log does. */
function recordsError({ before, after }: Change, exception: string | undefined): boolean {
  const message = exception?.replace(/^\w+: /, '');
  return (
    before === undefined &&
    leavesOf(after).some(
      ({ field, value }) =>
        (String(value) === '500' && /status|code/i.test(field.join())) ||
        (message && String(value).includes(message)),
    )
  );
}

/** Whether a row was written several times, and is as it was except for times and a number that has grown by one each time, as a version does. */
function onlyCountsWrites(change: Change, seen: Observed): boolean {
  const [before, after, writes] = [
    propertiesOf(change.before),
    propertiesOf(change.after),
    writesTo(change.place, seen),
  ];
  const columns = changedColumnsOf(change).filter((name) => !isTime(after[name]));
  return (
    writes > 1 && columns.length === 1 && Number(after[columns[0]!]) - Number(before[columns[0]!]) === writes
  );
}

function violationIn(seen: ObservedWithOutput, { ignore, scenario }: TestedSystem): Violation | undefined {
  const [call, left, exception] = [seen.calls[0]!, leftoversOfError(seen, ignore), exceptionIn(seen)];
  if (left.length === 0) return undefined;
  const { operation, readWriteSet } = call;
  const mock = suspectMockIn(
    readWriteSet,
    exception ?? '',
    (host) => scenario.machines[host]?.kind === 'mock',
  );
  const entries = quotedList(
    distinctBy(left.flatMap((change) => ignoreEntriesFor(change, changedColumnsOf(change)))),
  );
  const isDoubtful =
    mock !== undefined ||
    left.every((change) => recordsError(change, exception) || onlyCountsWrites(change, seen));
  const advice = mock
    ? `It has called the mock ${mock}, so check that the mock answers as the real service does`
    : `If that is only bookkeeping, write ignore: [${entries}] in the workload`;
  const rows = [
    ...left.slice(0, shownMax).map(changeText),
    ...(left.length > shownMax ? [`${left.length - shownMax} more`] : []),
  ];
  const places = left.map(({ place }) => place);
  const committed = readWriteSet.filter(
    ({ committedUs, writes }) => committedUs !== undefined && intersect(writes, places),
  );
  const kind = 'error after a write';
  return {
    check: serialEquivalenceCheck,
    message: `by itself and without a fault, ${shortTitleOf(call)} changed data and then got 500${exception ? ` (${exception})` : ''}; ${rows.join(', and ')}. ${advice}`,
    about: shownByOperations([operation]).about,
    evidence: evidenceOf(
      [...seen.earlier, call].map((each) => ({ operation: each.operation })),
      [call],
      marked(call, committed, 'committed'),
    ),
    cause: {
      name: `${isDoubtful ? 'leftovers of an error' : kind} in ${routeTextOf(call)}`,
      kind,
      identity: { kind: isDoubtful ? 'leftovers of an error' : kind, routes: [routeOf(call)] },
      severity: isDoubtful ? 'warning' : 'data',
    },
  };
}

/** `db/booking has gained {"id":1}`, `db/flight has gone from {"seats":9} to {"seats":8}`. */
function changeText(change: Change): string {
  const [before, after] = sidesOf(change, []);
  if (before === undefined) return `${change.place} has gained ${excerpt(after)}`;
  if (after === undefined) return `${change.place} has lost ${excerpt(before)}`;
  return `${change.place} has gone from ${excerpt(changedPart(after, before))} to ${excerpt(changedPart(before, after))}`;
}
