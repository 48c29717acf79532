/** The output of `skerry try`: text and JSON. */

import { counted } from '../../reports/numbers.ts';
import { cut, onOneLine } from '../../reports/printable.ts';
import { type Style, wrapped } from '../../reports/style.ts';
import { startUpLines } from '../../reports/terminal/unhealthy.ts';
import { missingFeatureLines } from '../../reports/words/missing-features.ts';
import { reasonText } from '../../reports/words/reasons.ts';
import { briefly, outcomeText, queryText } from '../../reports/words/statements.ts';
import { unsupportedText } from '../../reports/words/unsupported.ts';
import type { UnhealthyProgram, Unsupported } from '../../sim/engine/run/outcome.ts';
import { locationText } from '../../sim/engine/source-location.ts';
import type { RunReason } from '../../sim/engine/verdict/reason.ts';
import type { SourceLocation, TraceEventOf } from '../../sim/engine/world/events.ts';
import type { MissingFeature } from '../../sim/engine/world/programs/missing-features.ts';

/** What the programs have done for a request. */
export interface ProgramActivity {
  readonly statements: readonly TraceEventOf<'statement'>[];
  readonly printed: readonly { readonly host: string; readonly stream: string; readonly line: string }[];
}

interface Message {
  readonly headers: Readonly<Record<string, string>>;
  /** Parsed, if it is JSON. */
  readonly body: unknown;
}

export interface TriedRequest extends ProgramActivity {
  readonly name: string;
  /** Whether `skerry run` would count its response as a success. */
  readonly ok: boolean;
  /** The variable for whose sake it was sent, if it was not asked for. */
  readonly neededFor?: string | undefined;
  readonly request: Message & { readonly method: string; readonly url: string };
  readonly response?: (Message & { readonly status: number; readonly label: string }) | undefined;
  /** The line that has sent the response. */
  readonly respondedAt?: SourceLocation | undefined;
  /** Why there is no response. */
  readonly error?: string | undefined;
  /** The variables that nothing has captured, so that it was not sent. */
  readonly lacks: readonly string[];
  readonly captured: Readonly<Record<string, unknown>>;
  /** The variables that it should have captured from its successful response. */
  readonly uncaptured: readonly string[];
}

export interface TryReport {
  /** How far it has got. */
  readonly stage: 'start' | 'set-up' | 'requests';
  readonly target: string | undefined;
  /** Whether the scenario has a set-up or a login. */
  readonly signsIn: boolean;
  readonly requests: readonly TriedRequest[];
  /** The arguments whose turn never came. */
  readonly unsent: readonly string[];
  /** The place in the scenario at which the start or the set-up has failed, and how. */
  readonly failure?: string;
  /** The address at which no program listens. */
  readonly unreached?: string | undefined;
  /** Only if the start or the set-up has failed. The statements are those of the last request of the set-up that had any. */
  readonly programs?: readonly UnhealthyProgram[];
  readonly setUp?: ProgramActivity;
  /** What has ended the run early, such as a crash. */
  readonly end?: { readonly message: string } | { readonly reason: RunReason } | undefined;
  readonly unsupported?: Unsupported | undefined;
  readonly missingFeatures?: readonly MissingFeature[] | undefined;
}

/** Whether everything that was asked for has been sent, has succeeded, and has captured what it should. */
export const haveAllSucceeded = ({ stage, requests, unsent, end, unsupported }: TryReport): boolean =>
  stage === 'requests' &&
  unsent.length === 0 &&
  (end ?? unsupported) === undefined &&
  requests.every(
    ({ ok, neededFor, uncaptured }) => neededFor !== undefined || (ok && uncaptured.length === 0),
  );

const endText = ({ end }: TryReport): string | undefined =>
  end && ('message' in end ? end.message : reasonText(end.reason));

export function tryData(report: TryReport): object {
  const plain = <Some extends ProgramActivity>(activity: Some) => ({
    ...activity,
    statements: activity.statements.map(
      ({ store, host, text, parameters, result, errorCode, isError, where }) => ({
        ...{ store, host, text, parameters, result, isError, errorCode, where },
      }),
    ),
  });
  const { signsIn: _, requests, setUp, ...rest } = report;
  return {
    ok: haveAllSucceeded(report),
    ...rest,
    requests: requests.map(plain),
    setUp: setUp && plain(setUp),
    end: endText(report),
  };
}

/** The JSON report has all of them. */
const linesMax = 30;
const bodyMax = 1_000;

export function tryLines(report: TryReport, style: Style): string[] {
  const { stage, target, signsIn, requests, unsent, failure, programs = [], setUp, unsupported } = report;
  const { palette } = style;
  const [good, bad] = [palette.good('✓'), palette.bad('✗')];
  const [crash, ...stack] = endText(report)?.split('\n') ?? [];
  // The diagnosis of a failed start has the crash already.
  const isTold = stage === 'start' && programs.some((program) => program.crash !== undefined);
  const paragraphs = [
    stage === 'start'
      ? [
          `${bad} ${palette.strong(`the service ${report.unreached ? 'cannot be reached' : 'did not start'}`)}`,
          ...[...(failure ? [failure] : []), ...startUpLines(programs, report)].map((line) => `  ${line}`),
        ]
      : [
          `${good} ${target} has started${signsIn && stage === 'requests' ? ', and the clients are set up' : ''}`,
          ...(setUp
            ? [
                `${bad} ${palette.strong('the set-up has failed')}`,
                ...(failure ? [`  ${failure}`] : []),
                ...setUpLines(setUp, style),
              ]
            : []),
        ],
    ...requests.map((request) => requestLines(request, target ?? '', style)),
    crash === undefined || isTold
      ? []
      : [`${bad} ${palette.strong(crash)}`, ...stack.map((line) => palette.faint(`  ${line}`))],
    unsupported
      ? [`${palette.caution('?')} ${unsupportedText(unsupported)}`, `  Instead, ${unsupported.instead}.`]
      : [],
    [
      ...(unsent.length > 0 ? [`not sent: ${unsent.join(', ')}`] : []),
      ...(haveAllSucceeded(report)
        ? []
        : missingFeatureLines([{ missingFeatures: report.missingFeatures ?? [] }])),
    ].map((line) => palette.faint(`- ${line}`)),
  ];
  return paragraphs
    .filter(({ length }) => length > 0)
    .flatMap((lines, at) => (at === 0 ? lines : ['', ...lines]));
}

/** A step that gets an error of the server is sent many times, so its output repeats. */
function setUpLines({ statements, printed }: ProgramActivity, style: Style): string[] {
  const distinct = [...new Map(printed.map((entry) => [entry.line, entry])).values()];
  return [
    ...(statements.length > 0 ? [`  The last statements were those of ${statements[0]!.task.name}:`] : []),
    ...activityLines({ statements, printed: distinct }, style),
  ];
}

function requestLines(tried: TriedRequest, target: string, style: Style): string[] {
  const { ok, neededFor, request, response, respondedAt, error, lacks, captured, uncaptured } = tried;
  const { palette, columns } = style;
  const path = request.url.startsWith(`${target}/`) ? request.url.slice(target.length) : request.url;
  const title = [request.method, path, textOf(request.body)].join(' ').trim();
  const braced = (names: readonly string[]) => names.map((name) => `{${name}}`).join(', ');
  if (neededFor !== undefined && ok && neededFor in captured)
    return [
      palette.faint(`- ${title} → ${response!.label}, for {${neededFor}} = ${textOf(captured[neededFor])}`),
    ];
  const answer = response
    ? [response.label, response.headers.location, textOf(response.body)].filter(Boolean).join(' ')
    : lacks.length > 0
      ? `not sent, because no request has captured ${braced(lacks)}`
      : `no response${error === undefined ? '' : `: ${error.replace(/^no response /, 'none came ')}`}`;
  const [mark, paint] = ok ? ['✓', palette.good] : ['✗', palette.bad];
  return [
    `${paint(mark)} ${palette.strong(title)}${neededFor === undefined ? '' : palette.faint(`  for {${neededFor}}`)}`,
    ...activityLines(tried, style),
    ...withPlace(`  ${wrapped(`→ ${answer}`, 4, 2, columns)}`, paint, respondedAt, style),
    ...Object.entries(captured).map(([name, value]) => palette.faint(`    {${name}} = ${textOf(value)}`)),
    ...(uncaptured.length > 0 ? [palette.bad(`    the response has nothing for ${braced(uncaptured)}`)] : []),
  ];
}

function activityLines({ statements, printed }: ProgramActivity, style: Style): string[] {
  const { palette, columns } = style;
  const width = Math.max(0, ...statements.map(({ host }) => host.length));
  const hasSeveral = new Set(printed.map(({ host }) => host)).size > 1;
  const [sent, output] = [
    statements.map((whole) => {
      const statement = briefly(whole);
      const text = `${queryText(statement)} ${outcomeText(statement)}`.replace(/\s+/g, ' ').trim();
      const lines = `    ${whole.host.padEnd(width)}  ${wrapped(text, width + 8, width + 6, columns)}`;
      return withPlace(lines, whole.isError ? palette.bad : (plain) => plain, whole.where, style);
    }),
    printed.map(({ host, line }) =>
      line.split('\n').map((part) => palette.faint(`    ${hasSeveral ? `${host} ` : ''}│ ${part}`)),
    ),
  ];
  const shortened = (entries: readonly string[][], noun: string) =>
    entries.length <= linesMax
      ? entries.flat()
      : [
          ...entries.slice(0, linesMax / 2).flat(),
          palette.faint(
            `    … ${counted(entries.length - linesMax, noun)} left out; --reporter json has all`,
          ),
          ...entries.slice(-linesMax / 2).flat(),
        ];
  return [...shortened(sent, 'statement'), ...shortened(output, 'line')];
}

/** The painted lines of a text, with its source line at the end. */
function withPlace(
  text: string,
  paint: (line: string) => string,
  where: SourceLocation | undefined,
  { palette }: Style,
): string[] {
  const lines = text.split('\n').map((line) => paint(line));
  return where === undefined
    ? lines
    : [...lines.slice(0, -1), `${lines.at(-1)}  ${palette.command(locationText(where))}`];
}

function textOf(body: unknown): string {
  const text = onOneLine(
    typeof body === 'string' ? body.replace(/\s+/g, ' ').trim() : (JSON.stringify(body ?? undefined) ?? ''),
  );
  return cut(text, bodyMax);
}
