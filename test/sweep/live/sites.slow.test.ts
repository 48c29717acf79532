/** The plans behind pages on which a run is changed by hand. */
import { expect, test } from 'vitest';
import type { LiveReply } from '../../../reports/page/live/messages.ts';
import { checkedPlanOf } from '../../../reports/page/simulator/plans.ts';
import { catalogue } from '../../../scenarios/catalogue.ts';
import type { Scenario } from '../../../sim/engine/index.ts';
import { livePlayground } from '../../../sim/sweep/live/sites.ts';
import { WorkerPool } from '../../../sim/sweep/runner/worker-pool.ts';
import { loadedNamed, recorded } from '../../determinism/runs.ts';

const loaded = await loadedNamed('zoo/raft-small-quorum');

test('a live run keeps the operations that follow a violated invariant, and explains that violation', async () => {
  const stopped = await recorded(loaded, '1');
  const replies: LiveReply[] = [];
  const request = { setup: 0, actions: [], untilUs: stopped.virtualUs + 5_000_000 };
  await using pool = new WorkerPool();
  const site = await livePlayground([{ loaded, seed: '1', recorded: undefined as never }], pool);
  await site.answer(JSON.stringify(request), new AbortController().signal, (reply) => replies.push(reply));
  const { run, counterexample } = (replies.at(-1) as Extract<LiveReply, { run: unknown }>).run;
  expect(run!.history.length).toBeGreaterThan(stopped.record!.history.length);
  expect(counterexample?.check).toBe(stopped.violations[0]!.check);
});

test('a plan that gives another run is refused, because the past would change', async () => {
  const short = { ...loaded.scenario, durationUs: 500_000, recoveryUs: 0 };
  const run = (scenario: Scenario) => recorded({ scenario }, scenario === short ? '1' : '2');
  await expect(checkedPlanOf(short, catalogue, run)).rejects.toThrow('another history');
});
