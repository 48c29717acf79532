/** The rows of the reference's table of limits, from the constants that enforce them. */

import { catalogue } from '../scenarios/catalogue.ts';
import { historyLimits } from '../sim/check/formats/limits.ts';
import { listed } from '../sim/check/names/nearest.ts';
import { jobsMax, realHoursMax, seedsMax } from '../sim/cli/arguments.ts';
import { depthMax, valuesMax } from '../sim/engine/scenario/notation/source.ts';
import { formatDuration, hoursMax } from '../sim/engine/scenario/notation/units.ts';
import { charactersMax } from '../sim/engine/scenario/notation/yaml.ts';

/** The options of built-in protocols, workloads and checks that have a largest value. Known-bad variants share those of their protocols. */
const ofOptions = [catalogue.protocols, catalogue.workloads, catalogue.checks]
  .flatMap((entries) => [...entries.values()])
  .filter(({ name }) => !name.startsWith('zoo/'))
  .flatMap(({ name, options = {} }) =>
    Object.entries(options).flatMap(([key, option]) => {
      if (!('max' in option) || option.max === undefined) return [];
      const limit = option.type === 'duration' ? `\`${formatDuration(option.max * 1000)}\`` : `${option.max}`;
      return { name, key, limit };
    }),
  );

const optionRows = [...Map.groupBy(ofOptions, ({ key, limit }) => `${key} ${limit}`).values()].map(
  (all) => [`\`${all[0]!.key}\` of ${listed(all.map(({ name }) => `\`${name}\``))}`, all[0]!.limit] as const,
);

export const limits: readonly (readonly [what: string, limit: string])[] = [
  ['a scenario file, or `skerry-accepted.yaml`', `${charactersMax} characters`],
  ['its values, counting each use of an alias', `${valuesMax}`],
  ['its nested lists and maps', `${depthMax} levels`],
  ['an integer without a limit of its own', '2^53 − 1'],
  ['a duration in virtual time', `\`${hoursMax}h\``],
  ['a duration in real time, such as `--budget`', `\`${realHoursMax}h\``],
  ['`--seeds`', `${seedsMax} seeds`],
  ['`--jobs`', `${jobsMax}`],
  ['a line of a history, or an item of its JSON list', `${historyLimits.lineLength} characters`],
  ['an operation of a history in EDN', `${historyLimits.formLength} characters`],
  ['nested brackets in a history', `${historyLimits.depth} levels`],
  ['the operations and keys of a history', 'what fits in memory; beyond that, the verdict is inconclusive'],
  ...optionRows,
];
