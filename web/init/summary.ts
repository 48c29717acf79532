/** Tells the user on one screen what a trial has shown to work, and what they must fill in. */

import { counted } from '../../reports/numbers.ts';
import type { Palette } from '../../reports/palette.ts';
import { startUpLines } from '../../reports/terminal/unhealthy.ts';
import { missingFeatureLines } from '../../reports/words/missing-features.ts';
import type { Terminal } from '../../sim/cli/terminal/terminal.ts';
import { guesses } from '../../sim/http/guesses.ts';
import { asRequest, asWritten } from '../../sim/http/requests/local-steps.ts';
import { titleOf } from '../../sim/http/requests/routes.ts';
import { isWrite } from '../../sim/http/routes/route.ts';
import { isFile, workerScript } from '../../sim/init/reading/scripts.ts';
import { unsentLines } from '../reports/covered.ts';
import {
  budgetAdvice,
  isEmptyUpdate,
  rateLimitAdvice,
  shellScriptAdvice,
  sqliteRoleAdvice,
} from './advice.ts';
import { missingHosts } from './draft/missing-hosts.ts';
import { mockText } from './draft/mocks.ts';
import { troubleLines } from './draft/trouble-text.ts';
import type { RouteCoverage } from './learn/coverage.ts';
import type { LearntRequest, MissingRow, ServiceKnowledge, SignIn } from './learn/knowledge.ts';
import { isBrokenWrite } from './learn/requests/broken-writes.ts';
import { featureName } from './learn/requests/names.ts';
import { effectsOf } from './learn/requests/reaction.ts';
import { isSentWith } from './learn/requests/session.ts';
import { cureLines, listOf } from './learn/scenario/text.ts';
import { isUsedBy } from './learn/scenario/workload.ts';
import type { LearntService } from './learn/service.ts';
import type { TrialResult } from './learn/trial.ts';
import { companionLines, missingHostLines } from './other-services.ts';
import { sourceText } from './source-text.ts';

/** About this many left-out routes are shown with their responses. */
const examplesMax = 8;
const columnsDefault = 200;

/** @param file the scenario, as the user would name it */
export function summaryOf(
  summary: LearntService,
  file: string,
  { palette, columns = columnsDefault }: Terminal,
): string[] {
  const { project, trial, coverage, notes, machines } = summary;
  const { knowledge, entry = Object.keys(machines).find((name) => machines[name]!.run)! } = trial;
  const [good, caution] = [palette.good('✓'), palette.caution('?')];
  const cut = (line: string) => (line.length > columns ? `${line.slice(0, columns - 1)}…` : line);
  const trouble = startFailureOf(trial);
  const hasFailed = coverage.leftOut.some(({ kind }) => kind === 'error');
  const unset =
    hasFailed && !trouble && !trial.trouble
      ? (project?.unset ?? []).filter((name) => trial.unset?.includes(name))
      : [];
  const worker =
    Object.values(machines).filter(({ run }) => run !== undefined).length === 1 && workerScript();
  const requests = [...(knowledge?.requests.values() ?? [])];
  const lacking = requests.flatMap(({ lacks, isAuxiliary }) =>
    lacks && !isAuxiliary ? `${lacks.capability}: ${lacks.instead}` : [],
  );
  const roles =
    knowledge?.signIn?.roles?.filter((role) =>
      isUsedBy(
        role,
        requests.map(({ step }) => step),
      ),
    ) ?? [];
  const gaps = [
    ...shellScriptAdvice(project?.databases ?? []),
    ...sqliteRoleAdvice(knowledge?.signIn, coverage),
    ...(worker
      ? [
          `the script "${worker}" is not started. To test its jobs, add a machine with "run: npm run ${worker}"`,
        ]
      : []),
    ...(unset.length > 0 ? [`the program reads ${unset.join(', ')}; no value was found`] : []),
    ...(project?.madeUp?.length
      ? [`made up, because the real values may be private: ${project.madeUp.join(', ')}`]
      : []),
    ...(trial.tables === 0 && isFile('prisma/schema.prisma')
      ? [
          'without migrations, Prisma can generate the schema as SQL: npx prisma migrate diff --from-empty --to-schema prisma/schema.prisma --script --output schema.sql',
        ]
      : []),
    ...(trial.isLate && !trouble && !coverage.leftOut.some(({ kind }) => kind === 'time')
      ? [`the time ran out before all requests were refined and repeated: ${budgetAdvice(requests.length)}`]
      : []),
    ...[...new Set(lacking)].map(
      (lack) => `a request that works needs ${lack}; until then, skerry run stops there`,
    ),
    ...(trial.isThrottled
      ? [rateLimitAdvice([...Object.keys(machines[entry]!.env ?? {}), ...(trial.unset ?? [])])]
      : []),
  ];

  return [
    ...(trial.trouble ? troubleLines(trial.trouble, file) : signInTrouble(trial, coverage)).map((line, at) =>
      at === 0 ? `${palette.bad('✗')} ${line}` : cut(line),
    ),
    ...(trial.trouble?.cure
      ? [...cureLines(trial.trouble.cure).map((line) => palette.command(`    ${line}`)), '']
      : []),
    ...notes.map((line) => (line.startsWith(' ') ? line : `${caution} ${line}`)),
    ...(project
      ? []
      : [palette.faint('- The machines are those of your scenario. For a new draft, delete that section.')]),
    ...Object.entries(machines).flatMap(
      ([name, machine]) => databaseLine(name, machine, trial, palette) ?? [],
    ),
    `${trouble ? caution : good} ${entry}: ${machines[entry]!.run} ${trouble ?? `listens on port ${trial.port}`}`,
    ...(project ? companionLines(project, trial, palette) : []),
    ...(trial.mocks ?? []).map((mock) => `${good} ${mockText(mock)}`),
    ...accountLines(knowledge?.signIn, requests).map((line) => `${good} ${line}`),
    ...roles.map(
      ({ assignment }) => `${good} restricted requests are sent by a user with ${assignment} in the database`,
    ),
    // Crashes that a mistake in the machines explains are no bugs.
    ...(knowledge
      ? routeLines({ ...knowledge, ...(trial.trouble?.cure && { bugs: new Map() }) }, coverage, palette, cut)
      : []),
    ...missingHosts(trial.symptoms?.unreached ?? [], () => sourceText('.')).flatMap((missing) =>
      missingHostLines(missing, Object.keys(machines)).map((line, at) =>
        at === 0 ? `${caution} ${line}` : line,
      ),
    ),
    ...missingFeatureLines([trial.outside ?? {}]).map((line) => palette.faint(cut(`- ${line}`))),
    ...gaps.map((gap) => `${caution} ${gap}`),
    ...(trouble && trial.health && trial.trouble?.cause.kind !== 'ssl' ? startUpLines([trial.health]) : []),
  ];
}

function signInTrouble({ knowledge, tables, unset = [] }: TrialResult, { leftOut }: RouteCoverage): string[] {
  const { account, refusals = [], isUnrepeatable, guarded, example } = knowledge?.signIn ?? {};
  const denied = leftOut.find(({ kind }) => kind === 'refused')?.routes.length ?? 0;
  const isOutside = account === 'missing' || (account === 'written' && guarded === undefined);
  if (!isUnrepeatable && !(isOutside && denied > 0)) return [];
  return [
    `could not sign in${denied > 0 ? `, and access to ${counted(denied, 'route')} was denied` : ''}`,
    ...[...new Set(refusals)].slice(0, 3).map((line) => `    ${line}`),
    ...(tables === 0 || account === 'written' || (isUnrepeatable && !example)
      ? []
      : example || tables
        ? signInAdvice(example, unset)
        : [
            '  No route for logging in was found. Put a session or an API key from your seed data under "headers" in "workload".',
          ]),
  ];
}

/** @param unset the variables that the program has read in vain */
function signInAdvice(example: SignIn['example'], unset: readonly string[]): string[] {
  const steps = example ?? [
    {
      sql: "insert into YOUR_SESSIONS (token) values ('{client}') returning token",
      capture: { token: '$.token' },
    },
  ];
  const { secret, by } = Object.assign({}, ...steps);
  const names = by ? [guesses.clientId, guesses.audience] : [guesses.neededSecret];
  const wanted = unset.filter((name) => names.some((guess) => guess.test(name))).slice(0, 3);
  const hint = wanted.length > 0 ? ` It has looked for ${wanted.join(', ')}, which "env" lacks.` : '';
  const seen = by
    ? `The service has asked a provider for its keys, but accepted none of its tokens.${hint}`
    : secret
      ? `The service reads JSON Web Tokens, but accepted none that was signed with a value from "env".${hint}`
      : example
        ? 'Clients need an account from your seed data.'
        : 'No route for logging in was found. Clients can add a session or an API key to the database.';
  return [
    `  ${seen}`,
    '  Complete these lines under "workload", and run skerry init again:',
    `    ${by || secret || !example ? 'login' : 'setup'}:`,
    ...listOf(steps.map(asRequest)).map((line) => `      ${line}`),
    "    headers: { authorization: 'Bearer {token}' } # or an API key; cookies need neither this nor a capture",
  ];
}

export function accountLines(
  signIn: SignIn | undefined,
  requests: readonly Pick<LearntRequest, 'step'>[],
): string[] {
  if (signIn === undefined || signIn.isUnrepeatable) return [];
  const { account, setup, login, admin, guarded } = signIn;
  const titles = (steps: readonly LearntRequest[]) =>
    steps.flatMap(({ route }) => (isWrite(route) ? titleOf(route) : [])).join(', then ');
  const { secret, by } = Object.assign({}, ...login.map(({ step }) => asWritten(step)));
  const signer = by ? `gets a token from ${by}` : secret && 'signs a token with a secret from "env"';
  if (account === 'own')
    return [
      signer
        ? `each client ${[signer, titles(login)].filter(Boolean).join(', then sends ')}`
        : `each client signs up: ${titles(login)}`,
      ...(admin && requests.some(({ step }) => isSentWith(admin.headers, step))
        ? ['an administrator sends the requests that ordinary users are not allowed to send']
        : []),
    ];
  if (account === 'shared')
    return [`all clients share ${titles(setup) ? `one account: ${titles(setup)}` : 'a key from "env"'}`];
  return account === 'written' && guarded !== undefined
    ? ['clients sign in as described in the scenario']
    : [];
}

const lookupText = ({ relation, key }: MissingRow): string =>
  `a lookup in ${relation}${key.length > 0 ? ` by ${key.join(' and ')}` : ''} found no row`;

const missingRowLines = (row: MissingRow): string[] => [
  `      ${lookupText(row)}. To insert one, adapt this step for "${row.stage}":`,
  `      - sql: ${row.step.sql}`,
  ...(row.step.service ? [`        service: ${row.step.service}`] : []),
];

export function routeLines(
  { routes: all, origins, obstacles, setbacks, requests, bugs, signIn }: ServiceKnowledge,
  { working: accepted, leftOut, unsent }: RouteCoverage,
  palette: Palette,
  cut: (line: string) => string,
): string[] {
  const caution = palette.caution('?');
  const duplicates = all.filter((route) => route.sameAs !== undefined && !accepted.includes(route));
  // Without any database, all data is in memory, and only a run can tell what changes it.
  const hasStore = [...requests.values()].some(({ changed }) => changed.length > 0);
  const empty = accepted
    .filter((route) => hasStore && isEmptyUpdate(route, [...requests.values()]))
    .map(titleOf);
  const working = accepted.filter((route) => !empty.includes(titleOf(route)));
  const routes = all.filter((route) => !duplicates.includes(route));
  if (routes.length === 0)
    return [
      `${caution} no routes were found: add an openapi.yaml, or list the requests under "workload" in your scenario`,
    ];
  const [writes, workingWrites] = [routes, working].map((some) => some.filter(isWrite).length);
  const features = [...requests.values()].flatMap(({ route, feature }) =>
    feature ? `${titleOf(route)} with ${featureName(feature)}` : [],
  );
  const isIdle = ({ route, id, changed }: LearntRequest) =>
    isWrite(route) && id === titleOf(route) && changed.length === 0 && !empty.includes(id);
  const idle = hasStore ? [...requests.values()].filter(isIdle) : [];
  const shown = Math.max(1, Math.floor(examplesMax / leftOut.length));
  const shares = `${working.length} of ${counted(routes.length, 'route')} and ${workingWrites} of ${counted(writes!, 'write')} work`;
  return [
    `${workingWrites! > 0 ? palette.good('✓') : caution} ${palette.strong(shares)} ${palette.faint(`(from ${new Intl.ListFormat('en-GB').format(origins) || 'your scenario'})`)}`,
    ...(signIn?.addedRows ?? []).map(
      (row) => `${palette.good('✓')} ${lookupText(row)}, so a step under "${row.stage}" now inserts one`,
    ),
    ...(features.length > 0
      ? [
          cut(
            `${palette.good('✓')} ${counted(features.length, 'further request')} to reach other statements: ${features.join(', ')}`,
          ),
        ]
      : []),
    ...(idle.length > 0
      ? [
          cut(
            `${caution} ${idle.length} of these writes changed no database or file right away: ${idle.map(({ id }) => id).join(', ')}`,
          ),
        ]
      : []),
    ...(empty.length > 0
      ? [
          cut(
            `${caution} not counted, because only an empty body was accepted, which changed nothing: ${empty.join(', ')}`,
          ),
        ]
      : []),
    ...[...requests.values()]
      .filter(isBrokenWrite)
      .flatMap((request) => [
        cut(
          `${palette.bad('✗')} ${titleOf(request.route)} changes ${[...new Set(effectsOf(request))].join(', ')} and then fails; it stays in the scenario`,
        ),
        palette.faint(cut(`    → ${obstacles.get(titleOf(request.route))?.detail ?? 500}`)),
      ]),
    ...[...bugs]
      .slice(0, examplesMax)
      .flatMap(([title, { what, line, detail }]) => [
        cut(`${palette.bad('✗')} a bug: ${title} ${what}`),
        palette.faint(cut(`    ${line}${detail ? ` → ${detail}` : ''}`)),
      ]),
    ...(bugs.size > examplesMax
      ? [`${palette.bad('✗')} such bugs in ${counted(bugs.size - examplesMax, 'more route')}`]
      : []),
    ...unsentLines(unsent).map((line) => `${caution} ${line}`),
    ...(duplicates.length > 0
      ? [
          palette.faint(
            `- not counted: ${counted(duplicates.length, 'route')} of routers that are mounted twice`,
          ),
        ]
      : []),
    ...leftOut
      .map((group) => ({ ...group, routes: group.routes.filter((route) => !duplicates.includes(route)) }))
      .filter(({ kind, routes: some }) => kind !== 'no-data' && some.length > 0)
      .flatMap(({ kind, reason, routes: some }) => [
        `${caution} ${some.length} left out because ${reason}${kind === 'time' ? `: ${budgetAdvice(requests.size)}` : some.length > shown ? ', such as' : ''}`,
        ...some.slice(0, kind === 'time' ? 0 : shown).flatMap((route) => {
          const detail = obstacles.get(titleOf(route))?.detail;
          const row = setbacks.get(titleOf(route))?.missingRow;
          return [
            cut(`    ${titleOf(route)}${detail ? ` → ${detail}` : ''}`),
            ...(row ? missingRowLines(row) : []),
          ].map((line) => palette.faint(line));
        }),
      ]),
  ];
}

/** The summary line for a database. Postgres only gets a tick if it has tables, since only they show that migrations have worked. */
function databaseLine(
  name: string,
  { service, init = [] }: LearntService['machines'][string],
  { tables, emptyDatabases = [] }: TrialResult,
  palette: Palette,
): string | undefined {
  if (service !== 'postgres') return service && `${palette.good('✓')} ${name}: Redis`;
  const [line, steps] = [`${name}: Postgres`, [init].flat().join(' and ')];
  if (tables && !emptyDatabases.includes(name))
    return `${palette.good('✓')} ${line}, prepared by ${steps || 'the service itself'}`;
  if (tables === undefined) return `${palette.faint('-')} ${line}${steps && `, with ${steps}`}`;
  return `${palette.caution('?')} ${line} has no tables${steps && ` after ${steps}`}: put your migrations under "init"`;
}

function startFailureOf({ port, unsupported, failure, isLate }: TrialResult): string | undefined {
  if (unsupported !== undefined) {
    const { capability, instead, package: asker } = unsupported;
    return `needs ${capability}${asker ? ` for ${asker}` : ''}, which is not simulated; ${instead}`;
  }
  if (failure !== undefined) return `has failed: ${failure}`;
  if (port !== undefined) return undefined;
  return isLate ? 'had not started yet' : 'does not accept requests';
}
