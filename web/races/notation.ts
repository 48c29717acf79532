/** What the race finder adds to scenario files: the keys of `model: self`, and the rules for its regression tests. */

import * as z from 'zod';
import type { PluginNotation } from '../../sim/engine/scenario/catalogue/plugin.ts';
import { jsonPath } from '../../sim/engine/scenario/json-path.ts';
import { report } from '../../sim/engine/scenario/notation/issues.ts';
import { map, nameOf, whole } from '../../sim/engine/scenario/notation/values.ts';
import type { CheckSpec } from '../../sim/engine/scenario/scenario.ts';
import { serialEquivalenceCheck } from '../evidence.ts';
import { kindOf, kinds } from './kinds/index.ts';
import { clientMove, microseconds } from './move-notation.ts';
import { premise } from './premise-notation.ts';
import type { SerialSettings, WebScenario } from './scenario.ts';
import { scriptListing } from './script.ts';

const experimentFields = {
  state: z
    .array(z.array(clientMove).min(1))
    .default([])
    .describe('The rounds that lead to the state. The requests of a round are sent together.'),
  round: z.array(clientMove).describe('The requests that are judged.'),
  probes: z.array(clientMove).default([]).describe('The requests that follow them.'),
  settleUs: microseconds
    .default(0)
    .describe('How many microseconds pass before the probes, if that is more than `recovery`.'),
};

/** The fields that only one kind has, with that kind. */
const specificFields = kinds.flatMap(({ name, fields = {} }) =>
  Object.entries(fields).map(([key, schema]) => ({ name, key, schema })),
);

const experiment = map({
  kind: nameOf(
    'kind of experiment',
    kinds.map(({ name }) => name),
  ).describe(kinds.map(({ name, about }) => `\`${name}\`: ${about}`).join(' ')),
  ...experimentFields,
  ...Object.fromEntries(
    specificFields.map(({ name, key, schema }) => [
      key,
      schema.optional().describe(`For \`${name}\`: ${schema.description}`),
    ]),
  ),
}).superRefine((written, context) => {
  for (const { name, key, schema } of specificFields) {
    if (key in written && !(key in (kindOf(written).fields ?? {})))
      report(context, { code: 'no-effect', message: `only an experiment of the kind ${name} has ${key}` }, [
        key,
      ]);
    else if (name === written.kind && !(key in written) && !schema.safeParse(undefined).success)
      report(context, { code: 'missing', message: `an experiment of the kind ${name} needs ${key}` }, []);
  }
  const [least, most] = kindOf(written).roundSize;
  if (written.round.length < least || written.round.length > most)
    report(
      context,
      {
        code: 'out-of-range',
        message: `the round of a ${written.kind} has ${least === most ? least : `${least} to ${most}`} requests`,
      },
      ['round'],
    );
});

export const serialKeys = {
  experiment: experiment
    .optional()
    .describe(
      'With `model: self`: the only experiment to run, in the place of a search. Failure files and `skerry keep` write it.',
    ),
  rounds: whole(1, 1000)
    .optional()
    .describe(
      'With `model: self`: collides only this many pairs of requests, the likeliest ones. Default: all pairs that conflict.',
    ),
  consistency: nameOf('consistency', ['strict', 'relaxed', 'eventual'])
    .optional()
    .describe(
      'With `model: self`: how strictly responses are compared. `strict` compares every response. `relaxed` ignores ' +
        'reads that overlap a write, and the order of lists. `eventual` is like `relaxed`, but also sets `background: ' +
        'true` on every write. Default: `relaxed` for HTTP, otherwise `strict`.',
    ),
  ignore: z
    .array(jsonPath)
    .optional()
    .describe(
      'With `model: self`: the parts of responses and rows to ignore, as JSONPaths: `[views, author.rank, $.meta]`. A path ' +
        'without `$` may begin anywhere in a response, or with the name of a request or table. ' +
        '`db/audit` and `cache/metrics:*` ignore whole tables, keys or files.',
    ),
};

export const raceNotation: PluginNotation = {
  sections: { premise },
  selfModelKeys: serialKeys,
  selfModelChecks: ({ serial }) => [serialEquivalenceCheck, ...(serial?.checks ?? [])],
  scriptIn({ experiment }: SerialSettings) {
    return experiment && { key: 'experiment', script: scriptListing(experiment) };
  },
  // Make this check's warnings fail a regression test, since the test may have been saved for a harmless race, which only warns.
  warningsOfRegression: (check) => (check === serialEquivalenceCheck ? 'fail' : undefined),
  asRegression(regression: WebScenario, { checks, workload, warnings }: WebScenario) {
    // For other checks, the script is usually enough, so the experiment is dropped.
    const isNeeded = (check: CheckSpec) =>
      regression.checks.includes(check) ||
      (check.name === serialEquivalenceCheck &&
        workload.experiment !== undefined &&
        kindOf(workload.experiment).exceedsScripts);
    const kept = checks.filter(isNeeded);
    const { experiment: _, ...scripted } = regression.workload;
    return {
      ...regression,
      checks: kept,
      ...(kept.every(({ name }) => name !== serialEquivalenceCheck) && { workload: scripted }),
      // Let warnings pass by default, since fixing a harmful race may leave a harmless one.
      ...(regression.regression === serialEquivalenceCheck && { warnings: warnings ?? 'pass' }),
    };
  },
};
