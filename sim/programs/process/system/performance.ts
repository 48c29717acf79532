/** The module `perf_hooks` of a thread, on its clock. Memory is never collected, so there are no entries of the type `gc`. */
import { unsupported } from '../../../sandbox/guards/unsupported.ts';
import { nodeInternals, type Untyped } from '../../../sandbox/modules/node-internals.ts';
import type { EventLoop } from '../loop/event-loop.ts';
import { derive, type LibraryPart } from '../node-library.ts';
import { bootMs } from './os.ts';

/** @param originMs the wall-clock time at which the process started */
export const performancePart = (loop: EventLoop, originMs: number): LibraryPart => ({
  copies: /^(perf_hooks|internal\/perf\/.*|internal\/histogram)$/,
  bindings: { performance: () => createBinding(loop, originMs) },
});

function createBinding(loop: EventLoop, originMs: number): object {
  const real = nodeInternals().binding('performance');
  const { clock, usage } = loop;
  const milestones = new Float64Array(real.milestones.length).fill(bootMs * 1e6);
  milestones[real.constants.NODE_PERFORMANCE_MILESTONE_TIME_ORIGIN_TIMESTAMP] = Math.round(originMs * 1000);
  milestones[real.constants.NODE_PERFORMANCE_MILESTONE_LOOP_EXIT] = -1;
  const none = () => {};
  const uvMetricsBuffer = new Float64Array(3);
  return derive(real, {
    milestones,
    now: () => clock.elapsed(),
    loopIdleTime: () => Math.max(0, clock.peek() - clock.aheadMs - usage.busyMs),
    observerCounts: new Uint32Array(real.observerCounts.length),
    uvMetricsBuffer,
    uvMetricsBigIntBuffer: new BigUint64Array(3),
    uvMetricsInfo: () => uvMetricsBuffer.fill(usage.iterations, 0, 1),
    setupObservers: none,
    installGarbageCollectionTracking: none,
    removeGarbageCollectionTracking: none,
    updateGarbageCollectionTracking: none,
    createELDHistogram: (resolutionMs: number) => delayHistogram(real, loop, resolutionMs),
    Histogram: class extends real.Histogram {
      #lastMs: number | undefined;

      // Node defines the native method on the instance, where it would hide a method of this class.
      readonly recordDelta = (): void => {
        const nowMs = clock.elapsed();
        if (this.#lastMs !== undefined) this.record(nanoseconds(nowMs - this.#lastMs));
        this.#lastMs = nowMs;
      };
    },
    SlidingWindowHistogram: function refuse() {
      unsupported(
        'perf_hooks.createSlidingWindowHistogram',
        'use createHistogram, and reset it with a timer',
      );
    },
  });
}

const nanoseconds = (ms: number): number => Math.max(1, Math.round(ms * 1e6));

/** The most samples that are recorded at once. More would hardly change a percentile. */
const samplesMax = 1000;

/**
 * Node samples the loop with a timer, which would add a hundred events to each second of a run. Instead, the delays that the loop
 * notices are recorded, and the samples of the time between them are added when the histogram is read.
 */
function delayHistogram(real: Untyped, loop: EventLoop, resolutionMs: number): object {
  const histogram = new real.Histogram(1, Number.MAX_SAFE_INTEGER, 3);
  /** Undefined while the histogram is disabled. */
  let sampledMs: number | undefined;
  const catchUp = (untilMs: number) => {
    if (sampledMs === undefined) return;
    const samples = Math.max(0, Math.floor((untilMs - sampledMs) / resolutionMs));
    for (let left = Math.min(samples, samplesMax); left > 0; left--)
      histogram.record(nanoseconds(resolutionMs));
    sampledMs += samples * resolutionMs;
  };
  loop.usage.onDelay.push((delayMs) => {
    const nowMs = loop.clock.peek();
    catchUp(nowMs - delayMs);
    if (sampledMs === undefined || nowMs - sampledMs <= resolutionMs) return;
    histogram.record(nanoseconds(nowMs - sampledMs));
    sampledMs = nowMs;
  });
  const switches: Record<PropertyKey, () => void> = {
    start() {
      sampledMs = loop.clock.peek();
    },
    stop() {
      sampledMs = undefined;
    },
  };
  const method =
    (name: PropertyKey) =>
    (...args: unknown[]) => {
      catchUp(loop.clock.peek());
      return name in switches ? switches[name]!() : histogram[name](...args);
    };
  return new Proxy({}, { get: (_, name) => method(name) });
}
