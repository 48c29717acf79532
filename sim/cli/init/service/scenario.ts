/** The text of the scenario for a service. */

import { stringify } from 'yaml';
import type { FullStep } from '../../../http/requests/notation.ts';
import type { RequestAttempt } from './discovery.ts';
import type { Database } from './environment.ts';
import { mockLines } from './mocks.ts';
import { programName, type ServiceProject } from './project.ts';
import type { TrialResult } from './trial.ts';

const portDefault = 3000;

/** The text of the scenario. Without the result of a trial, it is a draft that can be loaded to run one. */
export function scenarioText(
  project: ServiceProject,
  { port = portDefault, findings, mocks = [] }: Partial<TrialResult> = {},
): string {
  const { attempts = [], setup = [], headers = {}, guessed = {} } = findings ?? {};
  const { openapi } = project;
  const requests = attempts.flatMap(openapi === undefined ? ownRequest : generatedRequest);
  const isIdle = openapi === undefined && !attempts.some(({ role }) => role === 'request');
  return [
    '# Run it: skerry run --bail',
    'schema: 1',
    'name: concurrent requests behave as if they came one at a time',
    ...(project.machines?.trimEnd().split('\n') ??
      section('machines:', [...programLines(project), ...project.databases.flatMap(databaseLines)])),
    ...mockLines(mocks),
    'workload:',
    ...indented([
      'model: self',
      'keys: 8 # the values of {key}',
      `target: http://${programName}:${port}`,
      ...(openapi === undefined ? [] : [entry('openapi', openapi)]),
      ...section('headers:', entries(headers)),
      ...section('variables: # TODO: no response had these, so they are guesses', entries(guessed)),
      ...section(
        'setup: # once, before the clients begin',
        setup.map((step) => `- ${inLine(short(step))}`),
      ),
      ...section('requests:', [...requests, ...(isIdle ? ['home: GET / # TODO: list your requests'] : [])]),
    ]),
    '# Once this passes, look for writes that a crash tears or loses:',
    '# nemesis: { faults: [kill, restart, pause] }',
    '',
  ].join('\n');
}

const machinesSection = /^machines:.*\n(?:(?:[ #].*)?\n)*/m;

/** The section `machines` of a text that is otherwise the project's draft. Undefined if anything else differs. */
export function machinesOfDraft(text: string, project: ServiceProject): string | undefined {
  const rest = (yaml: string) => yaml.replace(machinesSection, '');
  const drafts = [project, { ...project, openapi: undefined }].map((variant) => rest(scenarioText(variant)));
  return drafts.includes(rest(text)) ? machinesSection.exec(text)?.[0] : undefined;
}

function programLines({ program: { run, args, env }, unset }: ServiceProject): string[] {
  const todo = unset.length === 0 ? [] : [`# TODO: if it needs them, set ${unset.join(', ')}`];
  const lines = [entry('run', run), ...(args.length > 0 ? [entry('args', args)] : [])];
  return section(`${programName}:`, [...lines, 'restart: 1s', ...section('env:', entries(env)), ...todo]);
}

function databaseLines({ name, init, rejected, service, user, database }: Database): string[] {
  const login = Object.entries({ user, database }).filter(([, value]) => value && value !== 'postgres');
  const steps = init.map((step) => `- ${inLine(step)}`);
  return section(`${name}:`, [
    entry('service', service),
    ...entries(Object.fromEntries(login)),
    ...section('init:', steps),
    ...(rejected?.length
      ? [`# TODO: check that the database is complete without ${rejected.join(' and ')}`]
      : []),
  ]);
}

function ownRequest({ name, step, role, result }: RequestAttempt): string[] {
  const line = entry(name, short(step));
  if (role === 'broken') return [`# TODO: this got ${result}`, `# ${line}`];
  return role === 'request' ? [line] : [];
}

/** Only what differs from the document is written. */
function generatedRequest({ name, role, result }: RequestAttempt): string[] {
  const reason =
    role === 'broken' ? `TODO: this got ${result}` : role === 'login' ? 'part of the set-up' : result;
  return role === 'request' ? [] : [`${entry(name, null)} # ${reason}`];
}

const short = (step: FullStep) => (Object.keys(step).length === 1 ? step.request : step);

const indented = (lines: readonly string[]): string[] => lines.map((line) => `  ${line}`);

const section = (head: string, lines: readonly string[]): string[] =>
  lines.length === 0 ? [] : [head, ...indented(lines)];

const entries = (values: object): string[] => Object.entries(values).map(([key, value]) => entry(key, value));

const entry = (key: string, value: unknown): string => `${inLine(key)}: ${inLine(value)}`;

function inLine(value: unknown): string {
  if (typeof value === 'string' && /\n|^(---|\.\.\.|%)/.test(value)) return JSON.stringify(value);
  const options = {
    collectionStyle: 'flow',
    lineWidth: 0,
    blockQuote: false,
    singleQuote: true,
    aliasDuplicateObjects: false,
  } as const;
  return stringify(value, options).trim();
}
