/** All kinds of experiments. To add one, write its file and list it here. */

import type { Experiment } from '../experiment.ts';
import type { ExemptionName } from '../results.ts';
import { assertion } from './assertion.ts';
import { burst } from './burst.ts';
import { collision } from './collision.ts';
import { endlessRefusal } from './endless-refusal.ts';
import { errorAfterWrite } from './error-after-write.ts';
import { fault } from './fault.ts';
import type { ExperimentKind } from './kind.ts';
import { leftoverFile } from './leftover-file.ts';
import { recovery } from './recovery.ts';
import { replicas } from './replicas.ts';
import { sequence } from './sequence.ts';
import { stampede } from './stampede.ts';
import { startUp } from './start-up.ts';
import { worker } from './worker.ts';

/** Among proposals of the same rank, those of an earlier kind come first. */
export const kinds: readonly ExperimentKind[] = [
  sequence,
  errorAfterWrite,
  collision,
  recovery,
  fault,
  replicas,
  startUp,
  burst,
  worker,
  endlessRefusal,
  leftoverFile,
  stampede,
  assertion,
];

export const kindOf = ({ kind }: Pick<Experiment, 'kind'>): ExperimentKind =>
  kinds.find(({ name }) => name === kind)!;

export const exemptionsOf = (experiment: Experiment): readonly ExemptionName[] =>
  kindOf(experiment).exemptions ?? [];
