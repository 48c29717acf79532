/**
 * The text of the scenario that `skerry init` writes for a cluster: a paragraph for each of its three questions. An answer that is only a
 * guess is marked with `UNCONFIRMED`, and a blank with `TODO`.
 */

import { stringify } from 'yaml';
import { checksFor, ladderOf, type Rung } from '../../../scenarios/general/ladder.ts';
import { distinctBy } from '../../check/collections.ts';
import { titleOf } from '../../http/requests/routes.ts';
import type { NodeCommand } from '../reading/scripts.ts';
import type { RequestGuess } from './candidates.ts';
import { entryOf } from './cluster.ts';
import type { ClusterTrial, MachineEntries, WorkloadSettings } from './cluster-job.ts';
import { guessMark } from './guess-mark.ts';
import type { Operations, Success } from './operation-finder.ts';
import { readmeText } from './readme.ts';
import { words } from './words.ts';

export const blankMark = 'TODO';

export const questions = {
  nodes: 'How do the nodes start?',
  use: 'How do clients use them?',
  promise: 'What do they promise?',
  crashes: 'Must that hold when nodes crash and restart, even after a power failure?',
} as const;

/** The workloads for which `skerry init` writes a client, with what clients do in each. */
export const clientTypes = {
  kv: 'write and read keys',
  mutex: 'acquire and release locks',
  transfer: 'move money between accounts',
  txn: 'write several keys in one transaction',
  book: 'reserve one item at each of several services',
} as const;

export type ClientType = keyof typeof clientTypes;

/** Why `skerry init` has chosen an answer. Undefined if the user has given it. */
export type Grounds = string | undefined;

const asked = (question: string, grounds: Grounds): string =>
  `# ${question}${grounds === undefined ? '' : ` ${guessMark}: ${grounds}.`}`;

/** A value on one line. */
const inline = (value: unknown): string =>
  stringify(value, {
    collectionStyle: 'flow',
    lineWidth: 0,
    singleQuote: true,
    aliasDuplicateObjects: false,
  }).trim();

const indented = (lines: readonly string[]): string[] => lines.map((line) => `  ${line}`);
const lineLengthMax = 110;

/** `name: { … }`, or one line for each key if that would be too long. */
function entryLines(name: string, entry: string | object): string[] {
  const line = `${name}: ${inline(entry)}`;
  if (line.length <= lineLengthMax || typeof entry === 'string') return [line];
  return [`${name}:`, ...indented(Object.entries(entry).map(([key, value]) => `${key}: ${inline(value)}`))];
}

export const machinesLines = (machines: MachineEntries, grounds: Grounds): string[] => [
  asked(questions.nodes, grounds),
  'machines:',
  ...indented(Object.entries(machines).flatMap(([name, entry]) => entryLines(name, entry))),
];

/** The machines of a library that talks to no servers: its copies, whose functions skerry calls. */
export const libraryMachinesLines = (client: string, grounds: Grounds): string[] => [
  ...machinesLines({ node: { run: client, count: 3 } }, grounds),
  '  # If the copies share files, add disk: shared.',
];

const machineBlankTask = `# ${questions.nodes} ${blankMark}: write their command, number and settings, and run skerry init again.`;

/** Removes the TODO from the text of `machines`, once the nodes have started successfully. */
export const withoutMachineBlank = (text: string, grounds: Grounds): string =>
  text.replace(machineBlankTask, asked(questions.nodes, grounds));

/**
 * Writes a `machines:` section of guesses with a TODO, for when we could not find out how the nodes start.
 * @param source the code of the cluster's program
 */
export function machineBlankLines(program: NodeCommand | undefined, source: string): string[] {
  const namesIn = (pattern: RegExp) => distinctBy([...source.matchAll(pattern)].map(([, name]) => name!));
  const variables = namesIn(
    /\b(?:env\.|env\[["']|environ\[["']|(?:Getenv|LookupEnv|getenv|environ\.get|env::var)\(["'])([A-Z]\w+)/g,
  );
  const flags = [
    ...namesIn(/\bflag\.\w+\((?:&[\w.]+, *)?"([\w.-]+)"/g).map((name) => `-${name}`),
    ...namesIn(/\badd_argument\(\s*(?:["']-\w["'], *)?["'](--[\w-]+)/g),
    ...namesIn(/#\[(?:arg|clap|structopt)\(.*\blong\b(?! *=).*\s+(?:pub )?(\w+):/g).map(
      (name) => `--${name.replaceAll('_', '-')}`,
    ),
  ];
  const positional = [...source.matchAll(/(\w+) *:?=[^=\n]*\b((?:argv|[Aa]rgs)\[\d\])/g)].map(
    ([, name, place]) => `${name} from ${place}`,
  );
  const argumentsText =
    flags.length > 0
      ? ` # it has the flags ${flags.join(', ')}`
      : positional.length > 0
        ? ` # it reads ${positional.join(', ')}`
        : '';
  const { run = blankMark, args = [], env = {} } = program === undefined ? {} : entryOf(program);
  const ports = variables.filter((name) => name.endsWith('PORT'));
  const portAt = (index: number) => `{n+${3000 + 100 * Math.max(0, index)}}`;
  const peerPort = portAt(ports.findIndex((name) => words.peerPort.test(name)));
  const guessFor = (name: string) => {
    if (ports.includes(name) && !/OTHER|SEED/.test(name)) return portAt(ports.indexOf(name));
    if (!words.nodeList.test(name)) return words.ownName.test(name) ? '{machine}' : undefined;
    const list = words.peerList.test(name) ? 'peers' : 'all';
    if (/(IDS|NAMES)$/.test(name)) return `{${list}}`;
    if (/PORT/.test(name)) return `{${list} ${peerPort}}`;
    const hasUrls = /URL/.test(name) || new RegExp(`\\b${name}\\b.*(\\bURL|=\\W?http://)`).test(readmeText());
    return `{${list} ${hasUrls ? 'http://' : ''}localhost:${peerPort}}`;
  };
  const guessed = variables.flatMap((name) => (guessFor(name) === undefined ? [] : [[name, guessFor(name)]]));
  const others = variables.filter((name) => guessFor(name) === undefined);
  return [
    machineBlankTask,
    "# {machine} is a node's name, {n} its number, {n+3000} a sum, and {peers localhost:{n+3000}} a list of the others.",
    '# For a library of locks or caches, name its servers instead, as in redis: { service: redis }.',
    'machines:',
    '  node:',
    `    run: ${inline(run)}`,
    '    count: 3',
    `    args: ${inline(args)}${argumentsText}`,
    `    env: ${inline({ ...env, ...Object.fromEntries(guessed) })}${others.length > 0 ? ` # it also reads ${others.join(', ')}` : ''}`,
  ];
}

export function requestEntry(operation: Operations['put'] & { readonly place?: string }): string | object {
  const { method, path, query, body, json, headers, place, refused, missing, leader } = operation;
  const request = [
    `${method} ${path}${query === undefined ? '' : `?${query}`}`,
    body ?? [],
    place ? `-> ${place}` : [],
  ]
    .flat()
    .join(' ');
  const single = (conditions: typeof refused) => (conditions?.length === 1 ? conditions[0] : conditions);
  const more = Object.entries({
    json,
    headers,
    refused: single(refused),
    leader,
    missing: single(missing),
  }).filter(([, value]) => value !== undefined);
  return more.length === 0 ? request : { request, ...Object.fromEntries(more) };
}

const settingsLines = (settings: WorkloadSettings): string[] =>
  Object.entries(settings).flatMap(([key, value]) =>
    Array.isArray(value)
      ? [`${key}:`, ...value.map((item) => `  - ${inline(item)}`)]
      : `${key}: ${inline(value)}`,
  );

export const requestsLines = (
  { targets, put, get }: Operations,
  settings: WorkloadSettings,
  grounds: Grounds,
): string[] => [
  asked(questions.use, grounds),
  'workload:',
  ...indented([
    'model: kv',
    `target: ${inline(targets.length === 1 ? targets[0] : targets)}`,
    ...settingsLines(settings),
    'requests:',
    ...indented([...entryLines('put', requestEntry(put)), ...entryLines('get', requestEntry(get))]),
  ]),
];

const routesShownMax = 12;

/** Comments with the requests that have succeeded. A status alone does not show that a write has done anything. */
function successLines(successes: readonly Success[]): string[] {
  const isDoubtful = (success: Success) =>
    JSON.stringify(success.request).includes('{value') && !success.wasReadBack;
  const section = (heading: string, listed: readonly Success[]) =>
    listed.length === 0
      ? []
      : [heading, ...listed.map(({ request }) => `#   ${inline(requestEntry(request))}`)];
  return [
    ...section(
      '# These requests have succeeded:',
      successes.filter((success) => !isDoubtful(success)),
    ),
    ...section(
      '# These got no error, but may have written nothing, since no request returned their values:',
      successes.filter(isDoubtful),
    ),
  ];
}

export const successesOfClients = ({ successes, peerRoutes }: ClusterTrial): Success[] =>
  successes.filter(({ request }) => !peerRoutes.includes(titleOf(request)));

/** The workload that sends these requests as they are, and leaves the verdict to a model that needs no operations. */
function workloadOfModel(model: string, requests: readonly Success[]) {
  const entries = requests.map(({ origin, request }, at) => {
    const name = `${request.path.match(/(?<=\/)[a-z][\w-]*/gi)?.at(-1) ?? 'root'}-${at + 1}`;
    return [name, requestEntry({ ...request, path: origin + request.path })] as const;
  });
  return { model, requests: Object.fromEntries(entries) };
}

/** A model that a plug-in offers for requests which fit no workload. */
export interface FallbackModel {
  readonly model: string;
  /** Completes the sentence "It …". */
  readonly does: string;
  /** Completes the sentence "It cannot judge …". */
  readonly misses: string;
}

export const fallbackLines = (
  { model, misses }: FallbackModel,
  requests: readonly Success[],
  settings: WorkloadSettings,
): string[] => [
  asked(questions.use, undefined),
  `# model: ${model} cannot judge ${misses}.`,
  'workload:',
  ...indented([
    `model: ${model}`,
    ...settingsLines(settings),
    'requests: # Where each needs a new id, write {uuid} in place of a fixed one.',
    ...indented(
      Object.entries(workloadOfModel(model, requests).requests).flatMap((entry) => entryLines(...entry)),
    ),
  ]),
];

/** Comments that list the workloads. */
function choiceLines(fallback: FallbackModel | undefined, successes: readonly Success[]): string[] {
  const example = { origin: 'http://node1:8080', request: { method: 'POST', path: '/commit' } };
  // A guessed put may get a success from a commit without being one.
  const shown = successes.filter(({ request }) => !JSON.stringify(request).includes('{key}'));
  const requests = shown.some(({ request }) => request.method !== 'GET') ? shown : [example];
  return [
    ...Object.entries(clientTypes).map(([type, about]) => `#   ${type.padEnd(8)}  ${about}`),
    ...(fallback === undefined
      ? []
      : [
          `# If none fits, the next line ${fallback.does}. It cannot judge ${fallback.misses}.`,
          `# workload: ${inline(workloadOfModel(fallback.model, requests))}`,
        ]),
  ];
}

/** The paragraph for a system about whose use only its owner can say anything, such as a commit or a saga. */
export const typeBlankLines = (
  settings: WorkloadSettings,
  fallback: FallbackModel | undefined,
  successes: readonly Success[],
): string[] => [
  `# ${questions.use} ${blankMark}: write the type that fits, and run skerry init again, which writes a client for it.`,
  ...choiceLines(fallback, successes),
  `workload: ${inline({ type: blankMark, run: blankMark, ...settings })}`,
];

/** The comment that says how to get a client for another workload than the guessed one. */
export const otherTypesLine = `# For a client of another kind, write workload: { type: ${Object.keys(clientTypes).join('|')}, run: ${blankMark} }, and run skerry init again.`;

/** The paragraph for a cluster that speaks HTTP, and in which no put and get were found. */
export function requestsBlankLines(
  trial: ClusterTrial,
  settings: WorkloadSettings,
  targets = trial.origins,
): string[] {
  const { routes, peerRoutes } = trial;
  const open = routes.filter((route) => !peerRoutes.includes(route)).slice(0, routesShownMax);
  const put: RequestGuess = {
    method: 'PUT',
    path: `/${blankMark}/{key}`,
    json: { value: '{value as string}' },
  };
  return [
    `# ${questions.use} ${blankMark}: the request that writes {value} to {key}, and the one that reads it, with the field of its response after the arrow.`,
    otherTypesLine,
    'workload:',
    ...indented([
      'model: kv',
      `target: ${inline(targets)}`,
      ...settingsLines(settings),
      ...(open.length > 0 ? [`# The nodes have ${open.join(', ')}.`] : []),
      'requests:',
      ...indented([...entryLines('put', requestEntry(put)), `get: GET /${blankMark}/{key} -> value`]),
      ...successLines(successesOfClients(trial)),
    ]),
  ];
}

/** Stands for the workload while the nodes do not start. A later `skerry init` replaces it. */
export const laterLines = [
  `# ${questions.use} Once they start, skerry init looks for a put and a get, or writes a client.`,
  `workload: ${blankMark}`,
];

const leaseTask = `# ${blankMark}: write after how long a lock expires, as in lease: 10s. If it never does, write expires: false instead.`;
const holdHint =
  '# If holders renew their leases, add a hold that is longer than the lease, as in hold: 15s.';

/** @param workload its `type`, the `run` of its client if it has one, and its options */
export const clientLines = (workload: WorkloadSettings, grounds: Grounds): string[] => [
  asked(questions.use, grounds),
  ...(workload.lease === blankMark ? [leaseTask] : []),
  ...('lease' in workload && !('hold' in workload) ? [holdHint] : []),
  ...(grounds === undefined ? [] : [otherTypesLine]),
  `workload: ${inline(workload)}`,
];

/** Why a scenario has no crashes. */
const withoutCrashes = {
  forgotten: 'a restart of all nodes lost the data',
  untried: 'the code of the nodes seems to use no files',
};

/** What becomes of the data when the nodes restart. It is `untried` if no value could be written, and their code uses no files. */
export type Durability = 'kept' | keyof typeof withoutCrashes;

/** The paragraph for the guarantee that the user has stated for a store. Undefined stands for an unknown one. */
export const checksLines = (guarantee: Rung | undefined, isCache: boolean): string[] => [
  asked(questions.promise, undefined),
  `checks: ${checksFor(guarantee, isCache)}`,
];

/** The paragraph for a store whose owner has not said what it promises. */
export const assumedChecksLines = [
  asked(questions.promise, 'nobody has said, so skerry run shows which guarantees hold'),
  `# If you know, name it, as in ${checksFor(ladderOf(false).at(-1), false)}. For a cache, write ${checksFor(undefined, true)}.`,
  `checks: ${checksFor(undefined, false)}`,
];

const gentleFaults = 'nemesis: { faults: [partition, packet, pause] }';

export const faultLines = (mustSurviveCrashes: boolean, grounds?: Grounds): string[] => [
  asked(questions.crashes, grounds),
  mustSurviveCrashes
    ? 'nemesis: {} # yes: all kinds of faults, including power failures'
    : `${gentleFaults} # no`,
];

/** What the workloads other than `kv` always demand. */
const promises: Readonly<Record<Exclude<ClientType, 'kv'>, string>> = {
  mutex: 'A lock never has two holders while its lease lasts.',
  transfer: 'A transfer takes effect on both accounts or on neither.',
  txn: 'Transactions are atomic, and have the isolation that the workload names.',
  book: 'A booking takes all of its items or none.',
};

/** @param type undefined if the workload has yet to be chosen */
export const assumedFaultLines = (type: ClientType | undefined, durability: Durability): string[] => [
  ...(type === undefined || type === 'kv' ? [] : [`# ${questions.promise} ${promises[type]}`]),
  ...(durability === 'kept'
    ? faultLines(true, `if not, write ${gentleFaults}`)
    : faultLines(false, `${withoutCrashes[durability]}. If it must, write nemesis: {}`)),
];

/** Whether a paragraph is still as it was assumed, so that nothing is lost if it is replaced. */
export const isAssumed = (text: string): boolean =>
  text === assumedChecksLines.join('\n') ||
  (Object.keys(clientTypes) as ClientType[]).some((type) =>
    (['kept', 'forgotten', 'untried'] as const).some(
      (durability) => assumedFaultLines(type, durability).join('\n') === text,
    ),
  );
