/** Watches how a system copes with many requests at once: whether they get stuck, and whether its pools have run out. */

import { propertiesOf } from '../../../sim/check/plain.ts';
import type { Violation } from '../../../sim/check/verdict.ts';
import type { Run } from '../../../sim/engine/run/build.ts';
import { poolDeadlockIn, waitInMemory } from '../../../sim/http/judging/hangs.ts';
import { roundUs } from '../experiment.ts';
import type { Call } from '../observation.ts';
import { hasSucceeded, isUnserved } from '../observation.ts';

/** The longest period without progress while requests were waiting for a second connection or for each other. */
export interface Stall {
  readonly violation: Violation;
  readonly silentUs: number;
}

/** Whether a stall is long enough to be a deadlock: clearly longer than `usualUs`, the time that the request takes by itself. */
export const isDeadlock = (stall: Stall | undefined, usualUs: number): stall is Stall =>
  stall !== undefined && stall.silentUs > usualUs + roundUs;

/** Looks for a deadlock whenever the requests have been silent for a while, until the returned function is called. */
export function watchStalls(run: Run): (calls: readonly Call[]) => Stall | undefined {
  const { world } = run;
  const { log, open } = world.programs.accesses;
  const startUs = world.nowUs;
  let [inPool, inMemory]: ((Stall & { readonly sinceUs: number }) | undefined)[] = [];
  let [isOver, openMax] = [false, 0];
  const look = () => {
    if (isOver) return;
    world.at(world.nowUs + roundUs, look);
    const sinceUs = log.findLast(({ task }) => task.operation !== undefined)?.atUs ?? startUs;
    const silentUs = world.nowUs - sinceUs;
    openMax = Math.max(openMax, open.size);
    if (silentUs < roundUs || silentUs <= (inPool?.silentUs ?? 0)) return;
    const violation = inPool?.sinceUs === sinceUs ? inPool.violation : poolDeadlockIn(run);
    if (violation !== undefined) inPool = { sinceUs, violation, silentUs };
    // The longer the requests have waited, the likelier it is that they have reached the line at which they are stuck.
    else if (open.size === openMax && silentUs >= 2 * (inMemory?.silentUs ?? 0)) {
      const waiting = waitInMemory(run);
      inMemory = waiting && { sinceUs, violation: waiting, silentUs };
    }
  };
  look();
  return (calls) => {
    isOver = true;
    return (
      inPool ??
      (inMemory && {
        ...inMemory,
        silentUs: silenceUntilFailureUs(calls, inMemory.sinceUs + inMemory.silentUs),
      })
    );
  };
}

/** Whether each request has had a connection to the database for itself. */
export function hasSpareConnections({ world, scenario }: Run, calls: readonly Call[]): boolean {
  const hosts = calls.flatMap(
    ({ readWriteSet }) => readWriteSet.find(({ store }) => store === 'postgres')?.host ?? [],
  );
  const connections = world.machines
    .filter(({ entry }) => propertiesOf(scenario.machines[entry]).service === 'postgres')
    .flatMap(({ database }) => database?.connections() ?? []);
  return (
    hosts.length === calls.length &&
    [...Map.groupBy(hosts, (host) => host)].every(
      ([host, { length }]) => connections.filter(({ client }) => client === host).length >= length,
    )
  );
}

/**
 * Measures the silence around `silentAtUs`, if a request then failed before any had succeeded. That suggests a deadlock which only a
 * timeout ended, since a semaphore that is merely full would let its holders finish.
 * @returns the length of the silence, or 0 if it did not end that way
 */
export function silenceUntilFailureUs(calls: readonly Call[], silentAtUs: number): number {
  const endUsOf = ({ operation }: Call) => operation.returnUs ?? Number.POSITIVE_INFINITY;
  const [first] = calls
    .filter((call) => endUsOf(call) > silentAtUs || hasSucceeded(call))
    .sort((left, right) => endUsOf(left) - endUsOf(right));
  if (first === undefined || !isUnserved(first)) return 0;
  const moments = calls.flatMap(({ operation, readWriteSet }) => [
    operation.callUs!,
    ...readWriteSet.map(({ atUs }) => atUs),
  ]);
  const sinceUs = Math.max(...moments.filter((atUs) => atUs <= silentAtUs));
  return Math.min(endUsOf(first), ...moments.filter((atUs) => atUs > silentAtUs)) - sinceUs;
}
