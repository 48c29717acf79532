import { createHistogram, monitorEventLoopDelay, PerformanceObserver } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';

const observed = new Promise((resolve) =>
  new PerformanceObserver(resolve).observe({ entryTypes: ['measure'] }),
);
const delay = monitorEventLoopDelay({ resolution: 5 });
const histogram = createHistogram();
delay.enable();
histogram.recordDelta();
performance.mark('start', { detail: { a: 1 } });
await sleep(30);
const before = performance.eventLoopUtilization();
for (const end = performance.now() + 40; performance.now() < end;);
await sleep(10);
histogram.recordDelta();
performance.measure('all', 'start');
const [entry] = (await observed).getEntries();
console.log(entry.name, entry.duration >= 70, performance.getEntriesByType('mark')[0].detail);
console.log(delay.disable(), delay.max >= 35e6, delay.count > 1, histogram.min >= 70e6);
console.log(performance.eventLoopUtilization(before).active >= 35);
console.log(Math.abs(performance.timeOrigin + performance.now() - Date.now()) < 1000);
console.log(
  Math.abs(new Event('now').timeStamp - performance.now()) < 200,
  Date.now() - new File([], 'a').lastModified < 200,
);
performance.timerify(() => {}, { histogram })();
console.log(histogram.count, new Set([process.hrtime.bigint(), process.hrtime.bigint()]).size);
