/** The text of a service's scenario, and of the file with what was learnt. */

import { stringify } from 'yaml';
import { writeStep } from '../../../../sim/engine/scenario/machines/database.ts';
import {
  literalVariables,
  withoutPlaceholders,
} from '../../../../sim/engine/scenario/machines/placeholders.ts';
import { asWritten } from '../../../../sim/http/requests/local-steps.ts';
import {
  type FullStep,
  firstTargetOf,
  type RequestSettings,
} from '../../../../sim/http/requests/notation.ts';
import { titleOf } from '../../../../sim/http/requests/routes.ts';
import type { Database } from '../../../../sim/init/reading/environment.ts';
import { omittedLines } from '../../../../sim/init/reading/omitted.ts';
import {
  type ApplicationProject,
  type DraftProgram,
  programsOf,
} from '../../../../sim/init/reading/project.ts';
import { schemaLine } from '../../../../sim/init/reading/scripts.ts';
import type { RouteCoverage } from '../coverage.ts';
import type { LearntWorkload } from './workload.ts';
import { basePathOf, prefixed } from './written.ts';

/** A step that would be longer gets a line for each of its keys. */
const lineMax = 110;

/** A scenario that lacks only its machines. */
export const newScenarioText = (learntFile: string): string => `${schemaLine('.')}
# Run it: skerry run
# This file is yours. The requests are in ${learntFile}, and what you write under "workload" here overrides them.

name: concurrent requests behave as if they came one at a time
extends: ./${learntFile}

# Once this passes, enable the next line to find partial or lost writes after a crash:
# nemesis: { faults: [kill, restart, pause] }

`;

export const machinesText = (project: ApplicationProject): string =>
  textOf([
    ...section('machines:', [
      ...programsOf(project).flatMap(programLines),
      ...project.databases.flatMap(databaseLines),
    ]),
    ...omittedLines(project.omitted),
  ]);

/** Formats a suggested fix as YAML: a `machines:` section with only the keys to change. */
export const cureLines = (machines: Readonly<Record<string, object>>): string[] =>
  section(
    'machines:',
    Object.entries(machines).flatMap(
      ([name, { env = {}, ...keys }]: [string, { env?: Record<string, string> }]) =>
        section(`${name}:`, [...entries(keys), ...section('env:', entries(literalVariables(env)))]),
    ),
  );

/**
 * Formats the learnt workload as YAML.
 * @param written the settings that the user wrote, which are not repeated
 */
export function workloadText(
  target: string,
  { requests, setup, login, headers, variables, keys }: Omit<LearntWorkload, 'subjects'>,
  { leftOut, unsent }: RouteCoverage,
  written: RequestSettings,
): string {
  // Learnt paths start at the root. If the user's target has a base path, write full URLs so that it is not prepended to them.
  const whole = prefixed(basePathOf(written) === '' ? '' : new URL(firstTargetOf(written)!).origin);
  const flows = Object.entries(requests).flatMap(([name, relative]) => {
    const steps = relative.map(whole);
    const lines = steps.length > 1 ? listOf(steps) : stepLines(steps[0]!);
    return lines.length > 1 ? section(`${inLine(name)}:`, lines) : `${inLine(name)}: ${lines[0]}`;
  });
  const ofLearner = Object.entries(headers).filter(([name]) => written.headers?.[name] === undefined);
  return textOf(
    section('workload:', [
      'model: self',
      `keys: ${keys} # the number of different values for {key}`,
      `target: ${target}`,
      ...section('headers:', entries(Object.fromEntries(ofLearner))),
      ...section('variables: # the values that requests choose from', entries(variables)),
      ...section('setup: # once, before the clients begin', written.setup ? [] : listOf(setup.map(whole))),
      ...section('login: # once for each client', written.login ? [] : listOf(login.map(whole))),
      ...section('requests:', flows),
      ...section(
        'leftOut: # the routes that are not tested, and why',
        leftOut.map(({ reason, routes }) => entry(reason, routes.map(titleOf))),
      ),
      ...section('unsent: # what handlers read, but no request sends', entries(Object.fromEntries(unsent))),
    ]),
  );
}

const textOf = (lines: readonly string[]): string => `${lines.join('\n')}\n`;

function programLines({ name, run, args, env, isLocal }: DraftProgram): string[] {
  const lines = [
    entry('run', withoutPlaceholders(run)),
    ...(args.length > 0 ? [entry('args', args.map(withoutPlaceholders))] : []),
  ];
  return section(`${name}:`, [
    ...lines,
    'restart: 1s',
    ...(isLocal ? ['exposeLocalhost: true'] : []),
    ...section('env:', entries(literalVariables(env))),
  ]);
}

function databaseLines({ name, init, rejected, service, user, database, isEmbedded }: Database): string[] {
  const login = Object.entries({ user, database }).filter(([, value]) => value && value !== 'postgres');
  const todo = rejected?.length
    ? ` # TODO: check that the database is complete without ${rejected.join(' and ')}`
    : '';
  return section(`${name}:`, [
    entry('service', service) + todo,
    ...(isEmbedded
      ? ['engine: embedded # finds fewer bugs than the real server; in CI, set SKERRY_ENGINE=installed']
      : []),
    ...entries(Object.fromEntries(login)),
    ...section(
      'init:',
      init.map((step) => `- ${inLine(writeStep(step))}`),
    ),
  ]);
}

function stepLines(learnt: FullStep): string[] {
  if (Object.keys(learnt).length === 1) return [inLine(learnt.request)];
  const step = asWritten(learnt);
  return inLine(step).length > lineMax ? entries(step) : [inLine(step)];
}

export const listOf = (steps: readonly FullStep[]): string[] =>
  steps.flatMap((step) => stepLines(step).map((line, at) => `${at === 0 ? '-' : ' '} ${line}`));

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
