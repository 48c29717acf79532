/** Tells the user what a trial has shown to work, and what they must fill in. */

import { stripVTControlCharacters } from 'node:util';
import type { Palette } from '../../../../reports/palette.ts';
import { placeText } from '../../../../reports/unhealthy.ts';
import { absenceLines } from '../../../../reports/words/absences.ts';
import type { RequestAttempt } from './discovery.ts';
import type { Database } from './environment.ts';
import { mockText } from './mocks.ts';
import { programName, type ServiceProject } from './project.ts';
import type { TrialResult } from './trial.ts';

const titles = { postgres: 'Postgres', redis: 'Redis' };
const detailMax = 100;
const printedMax = 8;

export function summaryOf(project: ServiceProject, trial: TrialResult, palette: Palette): string[] {
  const { attempts = [], guessed = {} } = trial.findings ?? {};
  const [good, doubt] = [palette.good('✓'), palette.doubt('?')];
  const marks = { request: good, login: good, broken: doubt, 'left out': palette.faint('-') };
  const gaps = [
    ...(trial.findings && attempts.length === 0
      ? ['no routes were found: list your requests, or add an openapi.yaml']
      : []),
    ...(project.unset.length > 0 && project.machines === undefined
      ? [`the program reads ${project.unset.join(', ')}; no value was found`]
      : []),
    ...Object.keys(guessed).map((name) => `no response had a value for {${name}}, so it is a guess`),
    ...project.otherImages.map((image) => `${image} from the Compose file is not simulated`),
  ];
  const trouble = troubleOf(trial);
  const explains = trouble !== undefined || attempts.some(({ result }) => /^(5|no response)/.test(result));
  const printed = explains ? firstLines(trial.printed) : [];
  return [
    ...(project.machines === undefined
      ? project.databases.map((database) => `${good} ${databaseLine(database)}`)
      : [`${good} the machines of the draft are kept`]),
    `${trouble ? doubt : good} ${programName}: ${project.program.run} ${trouble ?? `listens on port ${trial.port}`}`,
    ...(trial.mocks ?? []).map((mock) => `${good} ${mockText(mock)}`),
    ...attempts.map((attempt) => `${marks[attempt.role]} ${attemptLine(attempt)}`),
    ...absenceLines([trial.outside ?? {}]).map((line) => palette.faint(`- ${line}`)),
    ...gaps.map((gap) => `${doubt} ${gap}`),
    ...(printed.length > 0 ? ['It printed:', ...printed.map((line) => palette.faint(`  ${line}`))] : []),
  ];
}

function databaseLine({ name, service, init }: Database): string {
  const steps = init.map((step) => (typeof step === 'string' ? step : [step.run, ...step.args].join(' ')));
  const data =
    steps.length > 0
      ? `, prepared by ${steps.join(' and ')}`
      : service === 'postgres'
        ? ', empty: no migrations were found'
        : '';
  return `${name}: ${titles[service]}${data}`;
}

function troubleOf({ port, listened, unsupported, failure }: TrialResult): string | undefined {
  if (unsupported !== undefined) {
    const { capability, instead, package: asker } = unsupported;
    return `needs ${capability}${asker ? ` for ${asker}` : ''}, which is not simulated; ${instead}`;
  }
  if (failure !== undefined) return `has failed: ${failure}`;
  if (port !== undefined) return undefined;
  if (listened.length === 0) return 'did not listen on any port';
  return `listens only on ${placeText(listened[0]!)}, which other machines cannot reach; make it listen on 0.0.0.0`;
}

function attemptLine({ step, role, result, detail = '' }: RequestAttempt): string {
  if (role === 'left out') return `${step.request} is left out: ${result}`;
  // Error pages have their message between tags.
  const said = cut(
    detail
      .replace(/<head>.*<\/head>|<[^>]*>|&nbsp;/gs, ' ')
      .replace(/\s+/g, ' ')
      .trim(),
  );
  return `${step.request} → ${result} ${said}`.trim();
}

/** The lines of a log that are shown. If the log is long, these are the ones that mention errors. */
function firstLines(printed: readonly string[]): string[] {
  const all = printed.map(stripVTControlCharacters).filter((line) => !/^\s*(at .*)?$/.test(line));
  const errors = all.length > printedMax ? all.filter((line) => /error/i.test(line)) : [];
  return [...new Set((errors.length > 0 ? errors : all).map(cut))].slice(0, printedMax);
}

const cut = (line: string): string => (line.length > detailMax ? `${line.slice(0, detailMax)}…` : line);
