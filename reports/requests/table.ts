/** A counterexample organised by request. The terminal and the page both render this model, each in its own way. */

import type {
  CounterexampleStep,
  Operation,
  PluginData,
  SourceLocation,
  TraceEvent,
  TraceEventOf,
  Violation,
} from '../../sim/engine/index.ts';
import { locationText } from '../../sim/engine/source-location.ts';
import type { Crash } from '../../sim/http/evidence.ts';
import type { ReportedFinding, SourceExcerpt } from '../result.ts';
import { answerText, invocationText, stepText } from '../words/counterexample.ts';
import { packageRelative, packageRelativeText } from '../words/locations.ts';
import { crashFix, duplicateFix, remedyFor } from '../words/patterns.ts';
import type { PluginWords } from '../words/plugin.ts';
import { askPlugins } from '../words/plugin.ts';
import { repetitionText } from '../words/slice.ts';
import { briefly, outcomeText, placeText, queryText, roleNote } from '../words/statements.ts';
import { effectTexts } from '../words/stores.ts';
import { type Side, sidesOf } from './sides.ts';

export interface RequestTable {
  /** One for each request, and for each connection that works in the background. */
  readonly columns: readonly RequestColumn[];
  /** In the order of time. */
  readonly rows: readonly RequestRow[];
  /** The statements that conflict. The first has the number 1. */
  readonly marks: readonly ConflictMark[];
  /** For a deadlock, or a wait for a lock. */
  readonly sides: readonly Side[];
  /** Why the answers that are marked as wrong are wrong. */
  readonly whyWrong?: string;
  /** What a plug-in says should have happened instead. */
  readonly comparison?: PluginData;
  readonly advice?: {
    readonly pattern: string;
    readonly about: string;
    readonly fix: string;
    readonly link: string | undefined;
  };
}

interface RequestColumn {
  /** A letter by which the marks refer to it. */
  readonly name: string;
  readonly title: string;
  /** Its client, program and connections: `c1 → api2 → db#3`. */
  readonly path: string;
}

export interface RequestRow {
  readonly atUs: number;
  /** Absent for faults, logs and other requests, which take the whole width. */
  readonly column?: number;
  /** `store`: what a store has done by itself, such as expiring a key or delivering a message. */
  readonly kind: 'request' | 'statement' | 'response' | 'crash' | 'store' | 'other';
  readonly text: string;
  /** What follows the text: `→ UPDATE 1`. */
  readonly outcome?: string;
  /** What a statement has done inside its store, a line for each: the writes of its script, and who has missed its message. */
  readonly effects?: readonly string[];
  readonly where?: SourceLocation | undefined;
  readonly mark?: number;
  /** Whether no serial order gives this answer, or no other replica. */
  readonly isWrong?: boolean;
  /** Whether it is an error, a hang or a fault. */
  readonly isFailure?: boolean;
}

export interface ConflictMark {
  readonly note: string;
  readonly where: SourceLocation | undefined;
  /** The line that called the function containing `where`, as text. */
  readonly caller: string | undefined;
  readonly source: SourceExcerpt | undefined;
}

export type Explainable = Pick<ReportedFinding, 'counterexample' | 'sources' | 'guide'>;
type Statement = TraceEventOf<'statement'>;

const statementOf = (step: CounterexampleStep): Statement | undefined =>
  step.type === 'event' && step.event.type === 'statement' ? step.event : undefined;

const isInjectedFault = (event: TraceEvent, plugins?: readonly PluginWords[]): boolean =>
  event.type === 'log' && askPlugins(plugins, (plugin) => plugin.faultText(event)) !== undefined;

const roleOf = (step: CounterexampleStep) => (step.type === 'event' ? step.role : undefined);

const distinct = <T>(values: readonly T[]): T[] => [...new Set(values)];

/** The lines of the user's code whose statements conflict, or else the lines that sent the responses: `api.ts:12`. */
export function conflictingLines(finding: Explainable, plugins?: readonly PluginWords[]): SourceLocation[] {
  const { marks = [], rows = [] } = requestTable(finding, plugins) ?? {};
  const telling = marks.length > 0 ? marks : rows.filter(({ kind }) => kind === 'response');
  const lines = telling.flatMap(({ where }) => where ?? []);
  return [...new Map(lines.map((where) => [locationText(where), where])).values()];
}

/** The line that sent a statement. Prefers a caller whose code contains the statement's text to a helper that only passes it on. */
function lineOf(
  { where, callers = [], text }: Statement,
  sources: Explainable['sources'] = {},
): SourceLocation | undefined {
  const spellsItOut = (place: SourceLocation) => {
    const { lines = [], firstLine = 0 } = sources[locationText(place)] ?? {};
    return lines
      .slice(place.line - firstLine)
      .join(' ')
      .replace(/\s+/g, ' ')
      .includes(text.slice(0, 30));
  };
  return [where ?? [], callers].flat().find(spellsItOut) ?? where;
}

/** Abbreviates tokens, hashes and UUIDs, which are recognisable by their first characters. */
export const withShortTokens = (text: string): string =>
  text.replace(
    /\b(?=(?:[a-z_-]*\d){3})[\w-]{32,}(?:\.[\w-]{20,})*/gi,
    (token) => `${token.slice(0, 8)}…${token.slice(-4)}`,
  );

/** Undefined if the counterexample is about messages between machines rather than about requests. */
export function requestTable(
  { counterexample, sources = {}, guide }: Explainable,
  plugins?: readonly PluginWords[],
): RequestTable | undefined {
  const { steps = [], pattern } = counterexample ?? {};
  const last = steps.at(-1);
  const { evidence }: Partial<Violation> = last?.type === 'violation' ? last.violation : {};
  const part =
    last?.type === 'violation'
      ? askPlugins(plugins, (plugin) => plugin.tablePartOf(last.violation))
      : undefined;
  const remedy = pattern === undefined ? undefined : remedyFor(pattern, plugins);
  const statements = steps.flatMap((step) => statementOf(step) ?? []);
  if (statements.length === 0 && part === undefined && pattern === undefined) return undefined;

  const crash = evidence?.type === 'error' ? evidence.crash : undefined;
  // The row of a crash says more than the exit that follows it.
  const isCrash = (step: CounterexampleStep) =>
    step.type === 'event' &&
    step.event.type === 'halt' &&
    step.event.host === crash?.host &&
    step.atUs >= last!.atUs;
  const told = steps.filter((step) => step.type !== 'violation' && !isCrash(step));
  const involved = told.filter((step) => step.type === 'operation').filter(({ isInvolved }) => isInvolved);
  const ownerOf = (step: CounterexampleStep): string | undefined => {
    const statement = statementOf(step);
    if (statement !== undefined)
      return (
        statement.task.operation ??
        (part?.hasColumnPerProgram ? statement.client : `${statement.client} ${placeText(statement)}`)
      );
    if (step.type !== 'operation' || step.isFinalRead) return undefined;
    const { call, id = `#${call}` } = step.operation;
    const hasColumn =
      step.isInvolved ||
      part?.culprits?.includes(call) ||
      statements.some(({ task }) => task.operation === id);
    return hasColumn ? id : undefined;
  };
  const beginOf = (step: CounterexampleStep) =>
    (step.type === 'operation' && step.isInvolved ? step.operation.callUs : undefined) ?? step.atUs;
  const owners = distinct(
    told.toSorted((left, right) => beginOf(left) - beginOf(right)).flatMap((step) => ownerOf(step) ?? []),
  );
  const columns = owners.map((owner, at) =>
    columnOf(
      told.filter((step) => ownerOf(step) === owner),
      at,
    ),
  );

  // A statement in a loop gets one mark.
  const markOf = (step: CounterexampleStep) =>
    JSON.stringify([ownerOf(step), roleOf(step), lineOf(statementOf(step)!, sources)]);
  const marked = [...new Map(told.filter(roleOf).map((step) => [markOf(step), step]))];
  const written = (marked.length > 0 ? marked.map(([, step]) => statementOf(step)!) : statements).filter(
    ({ writes }) => writes.length > 0,
  );
  // A request that keeps a lock or a connection has usually left its handler by the wrong path, so mark its response.
  const keeper =
    evidence?.type === 'leak'
      ? evidence
      : evidence?.type === 'hang' && pattern !== 'pool deadlock'
        ? evidence.holders[0]
        : undefined;
  const exit = told
    .filter((step) => step.type === 'operation')
    .find((step) => step.where && keeper?.operation && ownerOf(step) === keeper.operation);
  const rows = told.map((step): RequestRow => {
    const [{ atUs }, statement, column] = [step, statementOf(step), owners.indexOf(ownerOf(step)!)];
    if (statement === undefined) {
      const isWrong =
        step.type === 'operation' && (step.isFinalRead || step.operation.call === part?.wrong?.call);
      return step.type === 'operation' && column >= 0
        ? {
            atUs,
            column,
            kind: 'response',
            text: responseText(step),
            where: step.where,
            ...(step === exit && { mark: marked.length + 1 }),
            isFailure: step.operation.type !== 'ok' && !hasResponded(step),
            isWrong,
          }
        : {
            atUs,
            kind: step.type === 'event' && ['expiry', 'push'].includes(step.event.type) ? 'store' : 'other',
            isFailure:
              step.type === 'event' &&
              (['kill', 'fault', 'halt'].includes(step.event.type) || isInjectedFault(step.event, plugins)),
            text:
              withShortTokens(stepText(step, false, plugins)) +
              (step.type === 'operation' && step.alike ? ` (and ${step.alike} more like it)` : ''),
            isWrong,
          };
    }
    const brief = briefly(statement, written);
    const isElsewhere =
      hasPlace(statement) &&
      told.some((other) => {
        const sent = statementOf(other) ?? statement;
        return ownerOf(other) === ownerOf(step) && hasPlace(sent) && placeText(sent) !== placeText(statement);
      });
    const mark = marked.findIndex(([key]) => key === markOf(step)) + 1;
    const text = `${isElsewhere ? `${placeText(statement)}: ` : ''}${withShortTokens(queryText(brief))}`;
    const effects = effectTexts(statement, step.type === 'event' ? step.missed : undefined);
    return {
      atUs,
      column,
      kind: 'statement',
      isFailure: (statement.isError ?? statement.unanswered) !== undefined,
      text,
      outcome:
        withShortTokens(outcomeText(brief)) +
        repetitionText(step.type === 'event' ? step.repetition : undefined),
      ...(effects.length > 0 && { effects: effects.map(withShortTokens) }),
      // Transaction control usually comes from a helper, whose line is not informative.
      where:
        statement.syntax?.command === 'begin' || statement.syntax?.command === 'end'
          ? undefined
          : lineOf(statement, sources),
      ...(mark > 0 && { mark }),
    };
  });
  const marks = marked.map(([, step]): ConflictMark => {
    const { callers = [] } = statementOf(step)!;
    const where = lineOf(statementOf(step)!, sources);
    const place = where === undefined ? '' : locationText(where);
    const note = `${columns[owners.indexOf(ownerOf(step)!)]!.name} ${roleNote(roleOf(step)!, plugins)}${remedy?.consequences?.[roleOf(step)!] ?? ''}`;
    const caller = callers[callers.map(locationText).indexOf(place) + 1];
    return { note, where, caller: caller && packageRelativeText(caller), source: sources[place] };
  });
  if (exit !== undefined) {
    const note = `${columns[owners.indexOf(keeper!.operation!)]!.name} responds here, without having released it`;
    marks.push({ note, where: exit.where, caller: undefined, source: sources[locationText(exit.where!)] });
  }
  if (crash !== undefined) {
    const column = owners.indexOf(crash.request?.operation ?? '');
    const mark = crashMark(crash, columns[column]?.name, sources);
    const row = {
      ...crashRow(crash),
      atUs: last!.atUs,
      ...(column >= 0 && { column }),
      ...(mark && { where: mark.where, mark: marks.push(mark) }),
    };
    // What was still running ends with the crash.
    const open = rows.findIndex(
      ({ kind, atUs, isFailure }) => kind === 'response' && isFailure && atUs >= row.atUs,
    );
    rows.splice(open < 0 ? rows.length : open, 0, row);
  }
  const requests = involved
    .map(
      (step): RequestRow => ({
        atUs: beginOf(step),
        column: owners.indexOf(ownerOf(step)!),
        kind: 'request',
        text: `is sent${step.alike ? `, with ${step.alike} more like it` : ''}`,
      }),
    )
    .sort((left, right) => left.column! - right.column!);
  const sides = sidesOf(
    marked.flatMap(([, step], at) =>
      step.type === 'event' ? { step, mark: at + 1, column: columns[owners.indexOf(ownerOf(step)!)]! } : [],
    ),
    evidence?.type === 'hang' ? evidence : undefined,
  );
  const nameOf = (operation: Operation) =>
    columns[owners.indexOf(ownerOf({ type: 'operation', atUs: 0, operation })!)]?.name;
  // If the conflicting writes follow no read, the program must have made its check in memory.
  const isInMemory =
    marked.every(([, step]) => roleOf(step) === 'write' && !remedy?.needsNoRead) &&
    !statements.some(
      ({ stage, reads, overlapsFromUs }) =>
        reads.length > 0 && (stage === 'wait' || overlapsFromUs !== undefined),
    );
  const isDuplicate = told.some(
    (step) =>
      duplicateCodes.includes(statementOf(step)?.errorCode ?? '') &&
      (pattern === 'crash' ? ownerOf(step) === crash?.request?.operation : roleOf(step) !== undefined),
  );
  return {
    columns,
    rows: [...requests, ...rows].sort((left, right) => left.atUs - right.atUs),
    marks,
    sides,
    ...(part?.wrong && { whyWrong: part.wrong.why }),
    ...(part && { comparison: part.comparison(told, nameOf) }),
    ...(pattern &&
      remedy && {
        advice: {
          pattern,
          about: remedy.about,
          fix:
            (isDuplicate && pattern !== 'start-up race' ? duplicateFix : undefined) ??
            (crash && pattern === 'crash' ? crashFix(crash) : undefined) ??
            remedy.elsewhere?.[
              isInMemory ? 'memory' : marked[0] ? statementOf(marked[0][1])!.store : 'memory'
            ] ??
            remedy.fix,
          link: guide,
        },
      }),
  };
}

/** The code around the marks, file by file. `isAfterGap`: the line before is left out. */
export function listingsOf(marks: readonly ConflictMark[], before: number, after: number) {
  const listed = marks.filter(({ source }) => source !== undefined);
  return distinct(listed.map(({ where }) => where!.file)).map((file) => {
    const inFile = listed.filter(({ where }) => where!.file === file);
    const texts = new Map(
      inFile.flatMap(({ source }) =>
        source!.lines.map((text, at) => [source!.firstLine + at, text] as const),
      ),
    );
    const numbers = [...texts.keys()]
      .filter((number) =>
        inFile.some(({ where }) => where!.line - before <= number && number <= where!.line + after),
      )
      .sort((left, right) => left - right);
    const lines = numbers.map((number, at) => ({
      number,
      text: texts.get(number)!,
      marks: inFile.filter(({ where }) => where!.line === number),
      isAfterGap: at > 0 && numbers[at - 1] !== number - 1,
    }));
    return { file: packageRelative(file), lines };
  });
}

function columnOf(steps: readonly CounterexampleStep[], index: number): RequestColumn {
  const statements = steps.flatMap((step) => statementOf(step) ?? []);
  const operation = steps.find((step) => step.type === 'operation')?.operation;
  const [first] = statements;
  const hops = [
    [operation?.client ?? first?.request?.client ?? []].flat(),
    [operation?.answer?.by ?? [], statements.map(({ client }) => client)].flat(),
    statements
      .filter(
        (statement) =>
          statement.client !== statement.host && (hasPlace(statement) || !statements.some(hasPlace)),
      )
      .map(placeText),
  ];
  return {
    name: String.fromCharCode(65 + (index % 26)),
    title: operation === undefined ? first!.task.name : withShortTokens(invocationText(operation)),
    path: distinct(hops.flatMap((names) => (names.length === 0 ? [] : distinct(names).join(', ')))).join(
      ' → ',
    ),
  };
}

/** A statement that waits for a pool or a promise has not gone anywhere yet. */
const hasPlace = ({ connection, unanswered }: Statement): boolean =>
  connection !== undefined || unanswered === undefined;

/** The codes with which Postgres and SQLite refuse a duplicate. */
const duplicateCodes = ['23505', 'SQLITE_CONSTRAINT_UNIQUE', 'SQLITE_CONSTRAINT_PRIMARYKEY'];

const crashRow = ({ host, error, exitStatus }: Crash) =>
  ({
    kind: 'crash',
    text: error === undefined ? `exits with status ${exitStatus}` : `uncaught ${error.split('\n')[0]}`,
    outcome: `→ ${host} is down`,
    isFailure: true,
  }) as const;

/** @param who the letter of the request whose code has failed, if there is one */
function crashMark(
  { host, error, lines: [where, caller] }: Crash,
  who = host,
  sources: Explainable['sources'] = {},
): ConflictMark | undefined {
  if (where === undefined) return undefined;
  const note = `${who} ${error === undefined ? 'ends the process here' : 'fails here, and nothing catches the error'}`;
  return { note, where, caller: caller && packageRelativeText(caller), source: sources[locationText(where)] };
}

type OperationStep = Extract<CounterexampleStep, { type: 'operation' }>;

/** Whether the response was on its way when the run ended. */
const hasResponded = ({ operation, where }: OperationStep): boolean =>
  operation.returnUs === null && where !== undefined;

function responseText(step: OperationStep): string {
  const { operation } = step;
  if (hasResponded(step)) return 'has responded';
  const answer = withShortTokens(answerText(operation));
  if (answer !== '') return `responds ${answer}`;
  return { ok: 'succeeds', fail: 'is refused', info: 'its client gets no response' }[operation.type];
}
