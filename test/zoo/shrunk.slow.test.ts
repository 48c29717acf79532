/** A shrunk failure is still the same failure: it happens with the bug, and not without it. */

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { shrink, simulate, type Trial } from '../../sim/engine/index.ts';
import { shortForm, systemName } from '../../sim/engine/scenario/machines/spec.ts';
import { makePump } from '../../sim/sandbox/guards/pump.ts';
import type { Loaded } from '../../sim/sweep/load/load.ts';
import { loadedNamed } from '../determinism/runs.ts';
import { isRelease } from '../release.ts';
import { failingRun } from './pins.ts';
import { isLong, knownBad } from './zoo.ts';

/** One bug of each family, and of liveness where there is one, because a correct system fails that, too, if it is given too little. */
const ofEachFamily = [
  'cache-tells-once',
  'coordination-counts-uptime',
  'database-ignores-deadlocks',
  'discovery-renews-by-gossip',
  'election-leader-stays',
  'events-start-at-end',
  'gossip-resurrects',
  'ids-counter-in-memory',
  'lamport-ignores-messages',
  'leaderless-never-repairs',
  'lock-forgets-depth',
  'pbft-small-quorum',
  'placement-modulo',
  'primary-unfenced',
  'raft-acknowledges-unsynced',
  'shards-served-twice',
  'swim-returns-as-it-left',
  'tcc-undoes-nothing',
  'traffic-breaker-stays-open',
].map((name) => `zoo/${name}`);

/** Returns the verdict of the shrunk failure with a protocol. */
async function shrunkFailure(loaded: Loaded) {
  const events = isLong ? 200_000 : 15_000;
  const { scenario, catalogue } = loaded;
  const pump = await makePump({});
  const trial: Trial = (variant, seed, record, replay) =>
    simulate(variant, seed, catalogue, pump, { record, ...(replay && { replay }) });
  const shrunk = await shrink(scenario, await failingRun(loaded), trial, {
    catalogue,
    nowMs: () => 0,
    budget: { events },
  });
  expect([shrunk!.planDifference, shrunk!.errors]).toEqual([undefined, undefined]);
  const verdictWith = async (protocol: string) =>
    (await trial({ ...shrunk!.scenario, machines: shortForm(protocol) }, shrunk!.seed, 'lean')).verdict;
  return verdictWith;
}

/** The others test the same. `saved-failures.slow.test.ts` shrinks those of the cache and the lock, too. */
const sample = /election-|ids-|lamport-|placement-|traffic-/;
const chosen = ofEachFamily.filter((name) => isRelease || sample.test(name));

test.each(isLong ? knownBad.map(({ name }) => name) : chosen)('%s', async (name) => {
  const bad = await loadedNamed(name);
  const correct = await loadedNamed(/^extends: (\S+)/m.exec(readFileSync(bad.file, 'utf8'))![1]!);
  const verdictWith = await shrunkFailure(bad);
  expect([await verdictWith(name), await verdictWith(systemName(correct.scenario.machines))]).toEqual([
    'failed',
    'passed',
  ]);
});
