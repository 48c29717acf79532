/** Tells the user what a trial has shown to work, and what they must fill in. */

import type { Palette } from '../../../../reports/palette.ts';
import { startUpLines } from '../../../../reports/unhealthy.ts';
import { absenceLines } from '../../../../reports/words/absences.ts';
import type { RequestAttempt } from './discovery.ts';
import type { Database } from './environment.ts';
import { mockText } from './mocks.ts';
import { programName, type ServiceProject } from './project.ts';
import type { TrialResult } from './trial.ts';

const titles = { postgres: 'Postgres', redis: 'Redis' };
const detailMax = 300;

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
  // The user may have named another program in the draft.
  const subject = project.machines === undefined ? `${programName}: ${project.program.run}` : programName;
  const explains = trouble !== undefined || attempts.some(({ result }) => /^(5|no response)/.test(result));
  return [
    ...(project.machines === undefined
      ? project.databases.map((database) => databaseLine(database, trial, palette))
      : [`${good} the machines of the draft are kept`, ...keptDatabaseLines(trial, palette)]),
    `${trouble ? doubt : good} ${subject} ${trouble ?? `listens on port ${trial.port}`}`,
    ...(trial.mocks ?? []).map((mock) => `${good} ${mockText(mock)}`),
    ...attempts.map((attempt) => `${marks[attempt.role]} ${attemptLine(attempt)}`),
    ...absenceLines([trial.outside ?? {}]).map((line) => palette.faint(`- ${line}`)),
    ...gaps.map((gap) => `${doubt} ${gap}`),
    ...(explains && trial.health ? startUpLines([trial.health]) : []),
  ];
}

function keptDatabaseLines({ tables }: TrialResult, palette: Palette): string[] {
  if (tables === undefined) return [];
  return tables === 0
    ? [`${palette.doubt('?')} Postgres has no tables: put your migrations under "init"`]
    : [`${palette.good('✓')} Postgres has ${tables} ${tables === 1 ? 'table' : 'tables'}`];
}

/** Only tables show that migrations have worked. */
function databaseLine({ name, service, init }: Database, { tables }: TrialResult, palette: Palette): string {
  const line = `${name}: ${titles[service]}`;
  const steps = init.join(' and ');
  if (service === 'redis') return `${palette.good('✓')} ${line}`;
  if (tables) return `${palette.good('✓')} ${line}, prepared by ${steps || 'the service itself'}`;
  if (tables === undefined) return `${palette.faint('-')} ${line}${steps && `, with ${steps}`}`;
  return `${palette.doubt('?')} ${line} has no tables${steps && ` after ${steps}`}: put your migrations under "init"`;
}

function troubleOf({ port, unsupported, failure }: TrialResult): string | undefined {
  if (unsupported !== undefined) {
    const { capability, instead, package: asker } = unsupported;
    return `needs ${capability}${asker ? ` for ${asker}` : ''}, which is not simulated; ${instead}`;
  }
  if (failure !== undefined) return `has failed: ${failure}`;
  return port === undefined ? 'does not accept requests' : undefined;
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

const cut = (line: string): string => (line.length > detailMax ? `${line.slice(0, detailMax)}…` : line);
