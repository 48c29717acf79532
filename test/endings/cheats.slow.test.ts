/** No contract passes a protocol whose client neglects one operation, unless the page on contracts allows that. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import {
  type HandlerContext,
  judgeSweep,
  type Outcome,
  seedsBetween,
  type Workload,
} from '../../sim/engine/index.ts';
import type { Run } from '../../sim/engine/run/build.ts';
import { hasOnlyWarnings } from '../../sim/engine/search/sweep.ts';
import { starterContracts } from '../../sim/init/protocol/contract-starter.ts';
import { makePump } from '../../sim/sandbox/guards/pump.ts';
import type { Loaded } from '../../sim/sweep/load/load.ts';
import { workplace } from '../cli/skerry.ts';
import { loadInput } from '../load.ts';
import { Profiles } from '../profiles.ts';
import { isRelease, repetitions } from '../release.ts';
import { Cheater, type Cheating, cheatingsOf, methodsByContract } from './cheats.ts';

const emptyResult = '`read` and `poll` may return nothing now and then, also in place of an error.';
const lateJoin = '`join` may leave its work to the next `poll` or `join`.';

/** The cheats that may pass, each with the sentence that allows it. Without an occasion, a row is for all of them. */
const allowed: readonly [path: string, cheat: Cheating['cheat'], sentence: string, Cheating['occasion']?][] =
  [
    ['locks.release', 'always succeeds', 'During faults, its result is not judged.'],
    [
      'begin().put',
      'always succeeds',
      '`put` may only take note of a write, and leave all errors to `commit`.',
    ],
    ['read', 'always succeeds', emptyResult],
    ['consumer().poll', 'always succeeds', emptyResult],
    ['consumer().poll', 'does nothing', emptyResult, 'for a quarter of the calls'],
    ['consumer().join', 'always succeeds', lateJoin],
    ['consumer().join', 'does nothing', lateJoin, 'for a quarter of the calls'],
  ];

const isAllowed = ({ method, cheat, occasion }: Cheating) =>
  allowed.some(
    ([path, its, , when = occasion]) => path === method.path && its === cheat && when === occasion,
  );

/** A plain sweep of a starter has more than this. */
const seeds = 100;
/** Only a release tries them all. This number shares no factor with those of the cheats and the occasions. */
const sampleEvery = isRelease ? 1 : 17;

const { folder, skerry } = workplace();

async function verdictOf(loaded: Loaded, cheating: Cheating | undefined, count = seeds) {
  const { scenario } = loaded;
  const honest = loaded.catalogue.workloads.get(scenario.workload.type)!;
  let cheater: Cheater | undefined;
  const cheated = (context: HandlerContext) => ({
    ...context,
    client: cheater?.wrap(context.client) ?? context.client,
  });
  const workload: Workload = {
    ...honest,
    handlers: (context) => honest.handlers(cheated(context)),
  };
  const workloads = new Map([...loaded.catalogue.workloads, [workload.name, workload]]);
  const watch = ({ world }: Run) => {
    cheater = cheating && new Cheater(cheating, () => world.serverMachines.some(({ boots }) => boots > 1));
  };
  const profiles = new Profiles();
  const options = { watch };
  const outcomes: Outcome[] = [];
  for (const seed of seedsBetween(1, count, scenario)) {
    const outcome = await profiles.simulate(
      scenario,
      seed,
      { ...loaded.catalogue, workloads },
      await makePump(),
      options,
    );
    if (outcome.verdict === 'failed' && !hasOnlyWarnings(scenario, outcome)) return 'failed';
    outcomes.push(outcome);
  }
  return judgeSweep(loaded, outcomes).verdict;
}

describe.each(starterContracts)('%s', (contract) => {
  let loaded: Loaded;
  beforeAll(async () => {
    await skerry('init', `my-${contract}`, '--from', contract);
    ({ loaded } = await loadInput(join(folder, `my-${contract}.yaml`), {}));
  });

  test('passes without a cheat', { timeout: 300_000 }, async () => {
    expect(await verdictOf(loaded, undefined, repetitions(seeds))).toBe('passed');
  });

  const sample = cheatingsOf(methodsByContract[contract]!)
    .filter((cheating) => !isAllowed(cheating))
    .filter((_, at) => at % sampleEvery === 0);

  test.each(sample.map((each) => [each.method.path, each.cheat, each.occasion, each] as const))(
    'does not pass if %s %s %s',
    { timeout: 300_000 },
    async (_, __, ___, cheating) => {
      expect(await verdictOf(loaded, cheating)).not.toBe('passed');
    },
  );
});

test('the page on contracts has each sentence that allows a cheat', () => {
  const page = readFileSync(new URL('../../docs/reference/contracts.md', import.meta.url), 'utf8').replaceAll(
    /\s+/g,
    ' ',
  );
  expect(allowed.map(([, , sentence]) => sentence).filter((sentence) => !page.includes(sentence))).toEqual(
    [],
  );
});
