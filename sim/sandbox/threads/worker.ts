/** The code of a worker thread: performs jobs one after the other, and posts the results. */
import { parentPort, workerData } from 'node:worker_threads';
import { Heartbeat } from '../../engine/kernel/heartbeat.ts';
import { cacheCompiledModules } from '../../platform/user-cache.ts';
import {
  errorAsData,
  type JobReport,
  type ToPool,
  type ToWorker,
  type Work,
  type WorkerSetup,
} from './job.ts';

const { module, memory, shared: first } = workerData as WorkerSetup;
const heartbeat = new Heartbeat(memory);
const port = parentPort!;
const post = (message: ToPool) => port.postMessage(message);
const waiting: ToWorker[] = [];
let shared = first;
let work: Work | undefined;
let busy = false;

port.on('message', (message: ToWorker) => {
  waiting.push(message);
  if (work !== undefined) void workOff(work);
});

cacheCompiledModules();
try {
  const loaded = (await import(module)) as { readonly work?: Work };
  if (typeof loaded.work !== 'function') throw new TypeError(`${module} exports no function "work"`);
  work = loaded.work;
  void workOff(work);
} catch (error) {
  post({ type: 'unloaded', error: errorAsData(error) });
}

async function workOff(work: Work): Promise<void> {
  if (busy) return;
  busy = true;
  for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
    if (next.type === 'shared') {
      shared = next.shared;
      continue;
    }
    const startMs = performance.now();
    const reports: JobReport[] = [];
    for (const { index, job } of next.jobs) {
      heartbeat.job = index;
      heartbeat.hasPartialResult = false;
      try {
        reports.push({ index, result: await work(job, { index, shared, heartbeat }) });
      } catch (error) {
        reports.push({ index, error: errorAsData(error) });
      }
    }
    const tookMs = performance.now() - startMs;
    try {
      post({ type: 'reports', reports, tookMs });
    } catch {
      post({ type: 'reports', reports: reports.map(cloneable), tookMs });
    }
  }
  busy = false;
}

/** A job has failed if its result is not plain data. */
function cloneable(report: JobReport): JobReport {
  try {
    return structuredClone(report);
  } catch (error) {
    return { index: report.index, error: errorAsData(error) };
  }
}
