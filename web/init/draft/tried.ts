/** What has happened when a draft of a scenario was tried. */

import type { UnhealthyProgram, Unsupported } from '../../../sim/engine/run/outcome.ts';
import type { Problem } from '../../../sim/engine/scenario/problem.ts';
import type { ApplicationProject, DraftProgram } from '../../../sim/init/reading/project.ts';
import type { Symptoms } from './symptoms.ts';
import type { Trouble } from './trouble-text.ts';

/** How far a service has got in starting. */
export interface StartResult {
  /** The name under `machines` of the program taken to be the service, or else of an accompanying program that failed to start. */
  readonly entry?: string;
  /** The port of the service; absent if it has not listened where other machines can reach it. */
  readonly port?: number;
  readonly health?: UnhealthyProgram;
  /** All environment variables that the program has read and not found. */
  readonly unset?: readonly string[];
  readonly symptoms?: Symptoms;
  /** The one reason for which it does not start, or for which nearly all its routes fail. */
  readonly trouble?: Trouble | undefined;
  /** How many tables Postgres had once the service listened, without those in which tools record their migrations. */
  readonly tables?: number;
  /** The Postgres machines that had no such tables. */
  readonly emptyDatabases?: readonly string[];
  readonly unsupported?: Pick<Unsupported, 'capability' | 'instead' | 'package'>;
  /** Why the run ended early, if it was not because of something unsupported. */
  readonly failure?: string;
}

export interface TriedDraft<Result extends StartResult = StartResult> {
  readonly project: ApplicationProject;
  /** Why the draft cannot be loaded. It then has no trial. */
  readonly problems: readonly Problem[];
  readonly trial?: Result;
}

/** The program that a trial tells about. */
export const subjectOf = ({ project, trial }: TriedDraft): DraftProgram =>
  project.companions.find(({ name }) => name === trial?.entry) ?? project.program;
