/** Processor time that passes only when a job says so, which makes the verdicts of the watchdog the same on every machine. */
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';

const key = 'skerry test processor time';
const slots = { spentMs: 0, readings: 1, isSuspended: 2 } as const;

/** Threads that start later share this time. */
export function shareProcessorTime() {
  const cells = new Int32Array(
    new SharedArrayBuffer(Object.keys(slots).length * Int32Array.BYTES_PER_ELEMENT),
  );
  setEnvironmentData(key, cells);
  return {
    /** Stands in for `process.cpuUsage`. */
    cpuUsage(): NodeJS.CpuUsage {
      const user = Atomics.load(cells, slots.spentMs) * 1000;
      Atomics.add(cells, slots.readings, 1);
      Atomics.notify(cells, slots.readings);
      return { user, system: 0 };
    },
    /** While the machine is suspended, jobs get no processor time. */
    suspend: (isSuspended: boolean) => void Atomics.store(cells, slots.isSuspended, Number(isSuspended)),
  };
}

/** Called by a job: lets processor time pass, and blocks until the watchdog has read it. */
export function spend(ms: number): void {
  const cells = getEnvironmentData(key) as Int32Array;
  if (Atomics.load(cells, slots.isSuspended) === 0) Atomics.add(cells, slots.spentMs, ms);
  Atomics.wait(cells, slots.readings, Atomics.load(cells, slots.readings));
}
