/**
 * Measures whether a system serves all operations again, once the probes have shown that it serves some. One client runs the workload's
 * probe on every key, without retries.
 *
 * The first failure may be due to a lost packet, a slow disk, or a server that is still down, so all such conditions are then removed.
 * Later failures may be after-effects of the faults, such as dead connections in a pool. After each failure, the client starts over with
 * more operations. The system fails if operations still fail once the time limit of `progress` has passed since the first failure.
 */
import { isThrottled } from '../../../check/answers.ts';
import type { Operation } from '../../../check/index.ts';
import { progressCheck } from '../../scenario/progress-bound.ts';
import type { DriverContext } from '../driver.ts';
import type { LoneClient } from './lone-client.ts';
import type { Probes } from './probes.ts';

/** If nothing fails, this many operations are enough. Those that the probes have already performed count towards it. */
const fewOperations = 12;
/**
 * After a failure, the next sample has `growth` times as many operations as were performed so far, within these limits. A system that keeps
 * failing now and then is unlikely to get through that many by luck.
 */
const [growth, operationsMin, operationsMax] = [3, 60, 600];

/** A system may die a while after its faults, so some runs spread the work over this time, with these pauses. */
const [spreadUs, spreadGapUs] = [30_000_000, 2_000_000];
/** One run in this many spreads its work out. It is rarer with several servers, whose traffic makes the pauses expensive to simulate. */
const spreadOdds = { alone: 4, withPeers: 24 };

/** A client that is told to slow down doubles the pauses between its operations, within these limits. */
const [throttledUsMin, throttledUsMax] = [250_000, 8_000_000];

interface Sample {
  performed: number;
  /** For each failed call of the probe, the operation that best shows the failure. */
  readonly failures: Operation[];
  /** Set once there are too many failures: the key of the last failed call, and the probe's description of the missing effect, if any. */
  excess?: { readonly key: string; readonly lack: string | undefined };
}

/** Resolves when the work has been served, or the client has given up. */
export async function measureService(probes: Probes, client: LoneClient): Promise<void> {
  if (probes.smoothOperations === 0 && !probes.hasMetFailure) return;
  const { world, ending, recorder } = client.run;
  const isSpread = drawsSpread(client.run);
  const [sinceUs, position] = [world.nowUs, recorder.length];
  const failedCalls = new Set<number>();
  let size = probes.hasMetFailure ? operationsMin : fewOperations - probes.smoothOperations;
  let deadlineUs: number | undefined;
  for (let restarts = 0; ; restarts += 1) {
    const { failures, excess } = await takeSample(probes, client, size, isSpread);
    for (const { call } of failures) failedCalls.add(call);
    if (excess === undefined) {
      ending.toleratedFailures += failedCalls.size;
      return;
    }
    const performed = recorder.since(position);
    const last = failures.at(-1);
    if (last !== undefined && isThrottled(last) && probes.gapUs < throttledUsMax)
      probes.gapUs = Math.max(throttledUsMin, 2 * probes.gapUs);
    else if (deadlineUs === undefined) {
      await probes.calmDown();
      deadlineUs = world.nowUs + client.patienceUs;
    } else if ((last?.callUs ?? world.nowUs) > deadlineUs) {
      const symptom = { type: 'partly-served', performed: performed.length, text: excess.lack } as const;
      const unserved = performed.filter(({ type, call }) => type !== 'ok' || failedCalls.has(call));
      return client.giveUp(symptom, sinceUs, unserved);
    }
    await probes.repeatUntilEffect(excess.key);
    await client.rest(client.pauseUsAfter(restarts));
    size = Math.min(operationsMax, Math.max(operationsMin, growth * performed.length));
  }
}

/**
 * Whether this run spreads its work over time. A regression test for `progress` always does, or it could pass just because another seed
 * happens to skip the pauses.
 */
function drawsSpread({ scenario, world }: DriverContext): boolean {
  const odds = world.servers.length > 1 ? spreadOdds.withPeers : spreadOdds.alone;
  return scenario.regression === progressCheck || world.choices.chance([1, odds], 'spread work');
}

/**
 * Calls the probe until `size` operations have been performed, or too many have failed. If a probe has ever failed, every key gets a call.
 */
async function takeSample(
  probes: Probes,
  client: LoneClient,
  size: number,
  isSpread: boolean,
): Promise<Sample> {
  const { world } = client.run;
  const { keys } = probes;
  const untilUs = isSpread ? world.nowUs + spreadUs : 0;
  const sample: Sample = { performed: 0, failures: [] };
  const callsMin = probes.hasMetFailure ? keys.length : 0;
  for (let calls = 0; calls < callsMin || sample.performed < size || world.nowUs < untilUs; calls += 1) {
    if (world.nowUs < untilUs) await client.rest(spreadGapUs);
    const key = keys[calls % keys.length]!;
    const { hasSucceeded, operations, lack } = await probes.tryOnce(key);
    // A probe may have nothing left to do, as when a stock has run out.
    sample.performed += Math.max(1, operations.length);
    if (hasSucceeded) continue;
    const shown = operations.findLast(({ type }) => type !== 'ok') ?? operations.at(-1);
    if (shown !== undefined) sample.failures.push(shown);
    if (
      sample.failures.length > failuresAllowed(Math.max(size, sample.performed), client.run) ||
      shown === undefined
    )
      return { ...sample, excess: { key, lack } };
  }
  return sample;
}

/** The mean number of failures that the option `share` allows among some operations, plus two standard deviations. */
function failuresAllowed(operations: number, { scenario }: DriverContext): number {
  const served = Number(scenario.checks.find(({ name }) => name === progressCheck)!.options.share ?? 1);
  const mean = operations * (1 - served);
  return Math.ceil(mean + 2 * Math.sqrt(mean * served));
}
