/** No contract passes a protocol whose client neglects one operation, unless the page on contracts allows that. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import {
  type HandlerContext,
  judgeSweep,
  type Outcome,
  seedsBetween,
  simulate,
  type Workload,
} from '../../sim/engine/index.ts';
import type { Run } from '../../sim/engine/run/build.ts';
import { hasOnlyWarnings } from '../../sim/engine/search/sweep.ts';
import { starterContracts } from '../../sim/init/protocol/contract-starter.ts';
import { makePump } from '../../sim/sandbox/guards/pump.ts';
import type { Loaded } from '../../sim/sweep/load/load.ts';
import { loadInput } from '../../sim/testing/input.ts';
import { workplace } from '../cli/skerry.ts';
import { isRelease } from '../release.ts';
import { Cheater, type Cheating, cheatingsOf, methodsByContract } from './cheats.ts';

/** The cheats that may pass, each with the sentence that allows it. */
const allowed: readonly [contract: string, path: string, cheat: Cheating['cheat'], sentence: string][] = [];

/** A plain sweep of a starter has more than this. */
const seeds = 100;
/** Only a release tries them all. This number shares no factor with those of the cheats and the occasions. */
const sampleEvery = isRelease ? 1 : 7;

const { folder, skerry } = workplace();

async function verdictOf(loaded: Loaded, cheating: Cheating | undefined) {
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
  const options = { watch, timescalesCache: new WeakMap(), endingsCache: new WeakMap() };
  const outcomes: Outcome[] = [];
  for (const seed of seedsBetween(1, seeds, scenario)) {
    const outcome = await simulate(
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

  test.skipIf(!isRelease)('passes without a cheat', async () => {
    expect(await verdictOf(loaded, undefined)).toBe('passed');
  });

  const isAllowed = ({ method, cheat }: Cheating) =>
    allowed.some((row) => row[0] === contract && row[1] === method.path && row[2] === cheat);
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
  expect(allowed.map(([, , , sentence]) => sentence).filter((sentence) => !page.includes(sentence))).toEqual(
    [],
  );
});
