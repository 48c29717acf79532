/** The same work with other libraries, used in their idiomatic way. */
import { createClock } from '@sinonjs/fake-timers';
import * as fc from 'fast-check';
import { xorshift } from './baseline.ts';
import { processorMs, type Subject } from './measure.ts';

export const peers: readonly Subject[] = [fakeTimers(5, 1), fakeTimers(5, 40), scheduler(5), scheduler(200)];

/** Calls over a network of two timers each, on a clock of @sinonjs/fake-timers. */
function fakeTimers(hosts: number, underWay: number): Subject {
  return {
    section: 'peers',
    name: `fake-timers ${hosts}×${underWay}`,
    unit: 'messages',
    async round(ms) {
      const clock = createClock(0, Number.POSITIVE_INFINITY);
      const draw = xorshift(5);
      const latencyMs = () => 1 + (draw() % 9_000) / 1000;
      let count = 0;
      const arrive = <T>(task: () => T): Promise<T> =>
        new Promise((resolve) => {
          clock.setTimeout(() => {
            count += 1;
            resolve(task());
          }, latencyMs());
        });
      const handler = async (ask: { round: number }) => ({ round: ask.round });
      const keepCalling = async () => {
        for (let round = 0; ; round += 1) {
          const answer = await arrive(() => handler({ round }));
          await arrive(() => answer);
        }
      };
      for (let i = 0; i < hosts * underWay; i += 1) void keepCalling();
      const startMs = processorMs();
      while (processorMs() - startMs < ms) await clock.tickAsync(100);
      return { count, ms: processorMs() - startMs };
    },
  };
}

/** Tasks of fast-check's scheduler, each followed by another one. */
function scheduler(pending: number): Subject {
  return {
    section: 'peers',
    name: `fast-check scheduler, ${pending} pending`,
    unit: 'tasks',
    async round(ms) {
      const scheduling = (await fc.sample(fc.scheduler(), { numRuns: 1, seed: 1 }))[0]!;
      let count = 0;
      const task = async () => {
        count += 1;
        void scheduling.schedule(Promise.resolve()).then(task);
      };
      for (let i = 0; i < pending; i += 1) void scheduling.schedule(Promise.resolve()).then(task);
      const startMs = processorMs();
      while (processorMs() - startMs < ms) await scheduling.waitNext(100);
      return { count, ms: processorMs() - startMs };
    },
  };
}
