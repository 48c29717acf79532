/**
 * Measures whether a system serves all operations again, once the probes have shown that it serves some. One client runs the workload's
 * probe without retries. If the probes, which have visited every key, met no failure, their operations count towards this sample.
 *
 * The first failure may be due to a lost packet, a slow disk, or a server that is still down, so all such conditions are then removed.
 * Later failures may be after-effects of the faults, such as dead connections in a pool. After each failure, the client starts over with
 * more operations on every key. The system fails if they still fail once the time limit of `progress` has passed since the first failure.
 * A system that has had an outage without any fault may have another, so it must then keep serving for that whole time limit.
 */
import { isThrottled } from '../../../check/answers.ts';
import type { Operation } from '../../../check/index.ts';
import { isTelling, streaksIn } from '../../../check/progress.ts';
import { progressCheck } from '../../scenario/progress-bound.ts';
import type { DriverContext } from '../driver.ts';
import type { LoneClient } from './lone-client.ts';
import type { ProbeAttempt, ProbePace, Probes } from './probes.ts';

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

interface Work extends Pick<ProbePace, 'settlingUs'> {
  /** The number of operations, and the time over which they are spread. */
  readonly size: number;
  readonly lengthUs: number;
}

interface Sample {
  performed: number;
  /** For each failed call of the probe, the operation that best shows the failure. */
  readonly failures: Operation[];
  /** Set once there are too many failures: the last failed call of the probe, and its key. */
  excess?: ProbeAttempt & { readonly key: string };
}

/** Resolves when the work has been served, or the client has given up. */
export async function measureProgress(probes: Probes, client: LoneClient): Promise<void> {
  if (probes.smoothOperations === 0 && !probes.hasMetFailure) return;
  const { world, ending, recorder } = client.run;
  const isSpread = drawsSpread(client.run);
  const [sinceUs, position] = [world.nowUs, recorder.length];
  const failedCalls = new Set<number>();
  let size = probes.hasMetFailure ? operationsMin : fewOperations - probes.smoothOperations;
  let deadlineUs: number | undefined;
  let [settlingUs, isPauseLongest] = [0, false];
  let hasRelapsed = calmPeriodsOf(client.run).some(([fromUs, untilUs]) => hasOutage(client, fromUs, untilUs));
  for (let restarts = 0; ; restarts += 1) {
    const lengthUs = Math.max(isSpread ? spreadUs : 0, hasRelapsed ? client.timeoutUs : 0);
    const { failures, excess } = await takeSample(probes, client, { size, lengthUs, settlingUs });
    for (const { call } of failures) failedCalls.add(call);
    if (excess === undefined) {
      ending.toleratedFailures += failedCalls.size;
      return;
    }
    const performed = recorder.since(position);
    const last = failures.at(-1);
    // A correct store may let a write be overruled by one that has not reached all copies yet, or whose clock was ahead. Longer pauses rule that out.
    const settlingUsMax = Math.max(client.timeoutUs, client.run.staleUs()) + (probes.overrulingUs ?? 0);
    const mayBeOverruled = excess.isWriteLost && !isPauseLongest;
    if (mayBeOverruled) {
      settlingUs = Math.min(settlingUsMax, Math.max(throttledUsMin, 4 * settlingUs));
      isPauseLongest = settlingUs === settlingUsMax;
    } else if (last !== undefined && isThrottled(last) && probes.gapUs < throttledUsMax)
      probes.gapUs = Math.max(throttledUsMin, 2 * probes.gapUs);
    else if (deadlineUs === undefined) {
      await probes.calmDown();
      deadlineUs = world.nowUs + client.timeoutUs;
    } else if ((last?.callUs ?? world.nowUs) > deadlineUs) {
      const symptom = { type: 'partly-served', performed: performed.length, text: excess.lack } as const;
      const unserved = performed.filter(({ type, call }) => type !== 'ok' || failedCalls.has(call));
      return client.giveUp(symptom, sinceUs, unserved);
    }
    await probes.repeatUntilEffect(excess.key);
    await client.rest(client.pauseUsAfter(restarts));
    hasRelapsed ||= hasOutage(client, sinceUs, world.nowUs);
    size = mayBeOverruled
      ? operationsMin
      : Math.min(operationsMax, Math.max(operationsMin, growth * performed.length));
  }
}

/** The times in which all clients have worked without faults: before the first of those, and after the last. */
function calmPeriodsOf({ faults, recovery, ending }: DriverContext): [fromUs: number, untilUs: number][] {
  const quietUs = ending.begun.find(({ name }) => name === 'quiet')?.fromUs ?? 0;
  const firstUs = faults.started[0]?.line.atUs ?? quietUs;
  if (firstUs >= quietUs) return [[0, quietUs]];
  return [
    [0, firstUs],
    [Math.max(ending.begun[0]!.fromUs, recovery.settledUs), quietUs],
  ];
}

/** Whether the system has stopped serving in this time, for long enough that work which is spread would notice it. */
function hasOutage({ run, timeoutUs }: LoneClient, fromUs: number, untilUs: number): boolean {
  const ended = run.recorder
    .history()
    .filter(({ callUs = 0, returnUs }) => callUs >= fromUs && (returnUs ?? Infinity) <= untilUs);
  const terms = { fromUs, nowUs: untilUs, withinUs: timeoutUs, isLossy: true };
  const isFailure = (operation: Operation) => operation.type !== 'ok' && !isThrottled(operation);
  return streaksIn(ended, (operation, scope) => scope === 'all' && isFailure(operation), terms).some(
    (streak) => !streak.isFirst && streak.lengthUs >= spreadGapUs && isTelling(streak, terms),
  );
}

/**
 * Whether this run spreads its work over time. A regression test for `progress` always does, or it could pass just because another seed
 * happens to skip the pauses. So does a run that has removed a member, which may only disturb the others now and then.
 */
function drawsSpread({ scenario, world }: DriverContext): boolean {
  const odds = world.servers.length > 1 ? spreadOdds.withPeers : spreadOdds.alone;
  const isCertain = scenario.regression === progressCheck || world.operator?.isComplete === false;
  return isCertain || world.choices.chance([1, odds], 'spread work');
}

/**
 * Calls the probe until `size` operations have been performed, or too many have failed. If a probe has ever failed, every key gets a call.
 */
async function takeSample(
  probes: Probes,
  client: LoneClient,
  { size, lengthUs, settlingUs }: Work,
): Promise<Sample> {
  const { world } = client.run;
  const { keys } = probes;
  const untilUs = world.nowUs + lengthUs;
  // Waiting for copies that lag behind is only cheap if the work is spread anyway.
  const isWaitingCheap = lengthUs > 0 || client.run.staleUs() === 0;
  const sample: Sample = { performed: 0, failures: [] };
  const callsMin = probes.hasMetFailure ? keys.length : 0;
  for (let calls = 0; calls < callsMin || sample.performed < size || world.nowUs < untilUs; calls += 1) {
    const hasTime = world.nowUs < untilUs;
    if (hasTime) await client.rest(spreadGapUs);
    const key = keys[calls % keys.length]!;
    const awaitsEffects = isWaitingCheap && probes.overrulingUs !== undefined;
    const attempt = await probes.tryOnce(key, { hasTime, awaitsEffects, settlingUs });
    const { hasSucceeded, operations } = attempt;
    if (isWaitingCheap && !awaitsEffects)
      client.run.ending.unverifiedWrites += operations.filter(isOverwrite).length;
    // A probe may have nothing left to do, as when a stock has run out.
    sample.performed += Math.max(1, operations.length);
    if (hasSucceeded) continue;
    const shown = operations.findLast(({ type }) => type !== 'ok') ?? operations.at(-1);
    if (shown !== undefined) sample.failures.push(shown);
    if (
      sample.failures.length > failuresAllowed(Math.max(size, sample.performed), client.run) ||
      shown === undefined
    )
      return { ...sample, excess: { ...attempt, key } };
  }
  return sample;
}

/** The mean number of failures that the option `share` allows among some operations, plus two standard deviations. */
function failuresAllowed(operations: number, { scenario }: DriverContext): number {
  const served = Number(scenario.checks.find(({ name }) => name === progressCheck)!.options.share ?? 1);
  const mean = operations * (1 - served);
  return Math.ceil(mean + 2 * Math.sqrt(mean * served));
}

const isOverwrite = ({ f, type }: Operation): boolean =>
  type === 'ok' && ['put', 'cas', 'delete'].includes(f);
