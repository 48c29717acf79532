/** The text of the scenario that `skerry init` writes for a cluster. Each blank in it is marked with `TODO`. */

import { stringify } from 'yaml';
import { distinctBy } from '../../check/collections.ts';
import { titleOf } from '../../http/requests/routes.ts';
import { escapeTemplate } from '../../http/template.ts';
import type { NodeCommand } from '../reading/scripts.ts';
import type { RequestGuess } from './candidates.ts';
import { entryOf } from './cluster.ts';
import type { ClusterTrial, MachineEntries } from './cluster-job.ts';
import type { Operations, Success } from './operation-finder.ts';
import { type ExampleRequest, readmeText } from './readme.ts';
import { words } from './words.ts';

/** The first line of a generated cluster scenario. A later `skerry init` uses it to tell this from the scenario of a web service. */
export const clusterHeading = '# A cluster, as skerry init has found it';
export const blankMark = 'TODO';

/** The workloads for which `skerry init` writes a client. */
export type ClientType = 'kv' | 'mutex' | 'transfer' | 'txn' | 'book';

/** What the scenario of a library needs to know. */
export interface LibrarySubject {
  readonly subject: 'locks' | 'caches';
  readonly type: ClientType;
  readonly isGo: boolean;
  /** The databases that it talks to. Empty if it names none. */
  readonly machines: MachineEntries;
}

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

export const machinesLines = (source: string, machines: MachineEntries): string[] => [
  `${clusterHeading} in ${source}.`,
  'machines:',
  ...indented(Object.entries(machines).flatMap(([name, entry]) => entryLines(name, entry))),
];

const machineBlankHeading = `${clusterHeading}, except for how its nodes start.`;
const machineBlankTask = `# ${blankMark}: give each node its own settings, and then run skerry init again.`;

/** Removes the TODO about configuring the nodes from the head of a scenario, once they have started successfully. */
export const withoutMachineBlank = (head: string): string =>
  head
    .replace(machineBlankHeading, `${clusterHeading}.`)
    .replace(machineBlankTask, '# In the settings of a node,');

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
  const { run = './server.js', args = [], env = {} } = program === undefined ? {} : entryOf(program);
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
    machineBlankHeading,
    `${machineBlankTask} {machine} is its name, {n} its number, and {n+3000} a sum.`,
    '# {peers} lists the other nodes and {all} all of them, by name or by a pattern: {peers http://{machine}:{n+3000}}.',
    'machines:',
    '  node:',
    `    run: ${inline(run)}`,
    '    count: 3',
    `    args: ${inline(args)}${argumentsText}`,
    `    env: ${inline({ ...env, ...Object.fromEntries(guessed) })}${others.length > 0 ? ` # it also reads ${others.join(', ')}` : ''}`,
  ];
}

function requestEntry(operation: Operations['put'] & { readonly place?: string }): string | object {
  const { method, path, query, body, json, place, refused, missing, leader } = operation;
  const request = [
    `${method} ${path}${query === undefined ? '' : `?${query}`}`,
    body ?? [],
    place ? `-> ${place}` : [],
  ]
    .flat()
    .join(' ');
  const single = (conditions: typeof refused) => (conditions?.length === 1 ? conditions[0] : conditions);
  const more = Object.entries({ json, refused: single(refused), leader, missing: single(missing) }).filter(
    ([, value]) => value !== undefined,
  );
  return more.length === 0 ? request : { request, ...Object.fromEntries(more) };
}

const setupLines = (setup: readonly ExampleRequest[]): string[] =>
  setup.length === 0
    ? []
    : [
        'setup: # from the README',
        ...setup.map(({ method, url, body }) => {
          const text = body === null ? '' : ` ${typeof body === 'string' ? body : JSON.stringify(body)}`;
          return `  - ${inline(escapeTemplate(`${method} ${url}${text}`))}`;
        }),
      ];

export const workloadLines = (
  { targets, put, get }: Operations,
  setup: readonly ExampleRequest[],
  successes: readonly Success[],
): string[] => [
  'workload:',
  ...indented([
    'model: kv',
    `target: ${inline(targets.length === 1 ? targets[0] : targets)}`,
    ...setupLines(setup),
    'requests:',
    ...indented([...entryLines('put', requestEntry(put)), ...entryLines('get', requestEntry(get))]),
    ...successLines(successes, [put, get]),
  ]),
];

const routesShownMax = 12;

/** Comments with the requests that have succeeded, other than those in use. A status alone does not show that a write has done anything. */
function successLines(successes: readonly Success[], used: readonly RequestGuess[]): string[] {
  const others = successes.filter(({ request }) => !used.map(titleOf).includes(titleOf(request)));
  const isDoubtful = (success: Success) =>
    JSON.stringify(success.request).includes('{value') && !success.wasReadBack;
  const section = (heading: string, listed: readonly Success[]) =>
    listed.length === 0
      ? []
      : [heading, ...listed.map(({ request }) => `#   ${inline(requestEntry(request))}`)];
  return [
    ...section(
      '# These requests have succeeded, too:',
      others.filter((success) => !isDoubtful(success)),
    ),
    ...section(
      '# These got no error, but may have written nothing, since no request returned their values:',
      others.filter(isDoubtful),
    ),
  ];
}

export const isWriteRequest = ({ request }: Success): boolean =>
  request.method !== 'GET' || JSON.stringify(request).includes('{value');

/** The workload of a commit or a saga, which has no keys to read, and is compared with itself. */
export function commitWorkloadLines(successes: readonly Success[]): string[] {
  const requests = successes.flatMap(({ origin, request }, at) => {
    const name = `${request.path.match(/(?<=\/)[a-z][\w-]*/gi)?.at(-1) ?? 'root'}-${at + 1}`;
    return entryLines(name, requestEntry({ ...request, path: origin + request.path }));
  });
  return [
    'workload:',
    ...indented([
      'model: self',
      '# These requests have succeeded. Where each needs a new id, write {uuid} in place of a fixed one.',
      'requests:',
      ...indented(requests),
    ]),
  ];
}

/** Writes a placeholder `workload:` section with TODOs, for an HTTP cluster in which we found no put and get requests. */
export function workloadBlankLines(trial: Partial<ClusterTrial> = {}): string[] {
  const { origins = [], routes = [], peerRoutes = [], successes = [] } = trial;
  const open = routes.filter((route) => !peerRoutes.includes(route)).slice(0, routesShownMax);
  const put: RequestGuess = {
    method: 'PUT',
    path: `/${blankMark}/{key}`,
    json: { value: '{value as string}' },
  };
  return [
    'workload:',
    ...indented([
      'model: kv',
      origins.length > 0
        ? `target: ${inline(origins)}`
        : `target: [http://localhost:3001, http://localhost:3002] # ${blankMark}: the addresses of the nodes`,
      `# ${blankMark}: the request that writes {value} to {key}, and the one that reads it, with the field of its response after the arrow.`,
      ...(open.length > 0 ? [`# The nodes have ${open.join(', ')}.`] : []),
      'requests:',
      ...indented([...entryLines('put', requestEntry(put)), `get: GET /${blankMark}/{key} -> value`]),
      ...successLines(successes, []),
      '# If there are no keys to read, as in a two-phase commit, write model: self, with the requests and the target that clients use.',
      '# Do the same for a quorum store that chooses its own ids: capture the id, and add the request that reads it back.',
    ]),
  ];
}

/** @param client the path or the command of the program that each client runs */
export const clientWorkloadLines = (type: ClientType, client: string): string[] => [
  `workload: { type: ${type}, run: ${client} }`,
];

/** The scenario for a library, which `client` calls. Without a database, the copies of that program have to be the machines. */
export function libraryLines({ subject, type, isGo, machines }: LibrarySubject, client: string): string[] {
  const hasServers = Object.keys(machines).length > 0;
  const entries = Object.entries(machines).flatMap(([name, entry]) => entryLines(name, entry));
  const withoutServers = isGo
    ? [`# ${blankMark}: the servers that the library talks to.`, `node: { run: ./${blankMark}, count: 3 }`]
    : ['# If the copies share files, add disk: shared.', `node: { run: ${client}, count: 3 }`];
  return [
    `${clusterHeading}: a library of ${subject}.`,
    'machines:',
    ...indented(hasServers ? entries : withoutServers),
    ...(hasServers || isGo ? clientWorkloadLines(type, client) : [`workload: { type: ${type} }`]),
    ...faultLines('kept'),
    ...(type === 'mutex' ? [leaseComment] : [`# ${withinComment}`, cacheChecks]),
  ];
}

/** Why a scenario has no crashes. */
const withoutCrashes = {
  forgotten: 'The nodes forget their data when they restart',
  untried: 'The code of the nodes seems to use no files',
};

/** What becomes of the data when the nodes restart. It is `untried` if no value could be written, and their code uses no files. */
type Durability = 'kept' | keyof typeof withoutCrashes;

export const faultLines = (durability: Durability): string[] =>
  durability === 'kept'
    ? ['nemesis: {} # all kinds of faults, including crashes and power failures']
    : [
        `# ${withoutCrashes[durability]}, so none of them crashes. If they should survive a crash, add kill.`,
        'nemesis: { faults: [partition, packet, pause] }',
      ];

const leaseComment =
  '# If the lock expires, add its lease to the workload, as in lease: 10s. If that belongs to a session, also add session: true.';
const withinComment = '"within" is how long a cache may still return a value that was overwritten:';
const cacheChecks = 'checks: [bounded-staleness: { within: 0s, misses: true }, progress]';

/** The faults, and the guarantees to choose from. */
export const guaranteeLines = (type: ClientType, durability: Durability): string[] => [
  ...faultLines(durability),
  ...(type === 'mutex'
    ? [leaseComment]
    : [
        '# Reads must return the latest write: skerry checks linearizability. If the nodes only guarantee that they agree in the end, use this line:',
        '# checks: [convergence: { settle: 10s }, progress]',
        '# For a quorum store, whose reads may disagree until a write is acknowledged, use this one:',
        '# checks: [bounded-staleness, progress]',
        `# For a cache, which may miss, use this one. ${withinComment}`,
        `# ${cacheChecks}`,
      ]),
];

/** Whether the text of a workload names a client file, or has a request that is not a TODO placeholder. */
export const hasOperations = (workload: string): boolean =>
  /\b(requests|run|type):/.test(workload) && workload.split(`/${blankMark}/`).length < 3;

/** Whether lines are still as `guaranteeLines` has written them. */
export const isAsWritten = (lines: readonly string[]): boolean =>
  (['kept', 'forgotten', 'untried'] as const).some(
    (durability) => guaranteeLines('kv', durability).join() === lines.join(),
  );
