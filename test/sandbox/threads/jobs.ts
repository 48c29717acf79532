/** Jobs for the tests of the worker pool. */

import { threadId } from 'node:worker_threads';
import type { EventQueue } from '../../../sim/engine/kernel/event-queue.ts';
import type { Heartbeat } from '../../../sim/engine/kernel/heartbeat.ts';
import { Loop } from '../../../sim/engine/kernel/loop.ts';
import { expectSlowEvent, makePump } from '../../../sim/sandbox/guards/pump.ts';
import type { JobContext } from '../../../sim/sandbox/threads/job.ts';
import { spend } from './processor-time.ts';

export type Job =
  | { double: number }
  | { spinAt: number }
  | { loadMs: number }
  | { computeMs: number }
  | { starveAt: number }
  | { fail: string }
  | { exit: number }
  | { keep: 'objects' | 'buffers' }
  | { untilStopped: true }
  | { uncloneable: true }
  | { thread: true };

export async function work(job: Job, context: JobContext): Promise<unknown> {
  if ('double' in job) return 2 * job.double + ((context.shared as { plus: number } | undefined)?.plus ?? 0);
  if ('thread' in job) return threadId;
  if ('uncloneable' in job) return work;
  if ('fail' in job) throw new RangeError(job.fail);
  if ('exit' in job) process.exit(job.exit);
  return simulate(job, context.heartbeat);
}

const kept: unknown[] = [];
const stepMs = 50;

/** Array buffers stop at 160 MB, because no limit of V8 stops them. */
function keep(what: 'objects' | 'buffers'): void {
  if (what === 'objects') kept.push(new Array(1e6).fill(0.5));
  else if (kept.length < 20) kept.push(new Uint8Array(8e6).fill(1));
  else Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1);
}

/** A hundred events: one of them is slow or never ends, or they use up memory. */
async function simulate(job: Job, heartbeat: Heartbeat): Promise<number> {
  const loop = new Loop({
    dispatch(queue: EventQueue) {
      if ('spinAt' in job && queue.payload === job.spinAt) for (;;) spend(stepMs);
      if ('loadMs' in job && queue.payload === 0) load(job.loadMs);
      if ('computeMs' in job && queue.payload === 0) compute(job.computeMs);
      if ('keep' in job) {
        keep(job.keep);
        // Only the pool ends this job, however late it looks.
        loop.schedule(loop.nowUs + 1, 0, 0, 0, -1);
      }
      if ('untilStopped' in job) {
        heartbeat.hasPartialResult = true;
        heartbeat.activity = 'working';
        loop.schedule(1, 0, 0, 0, -1);
      }
      if ('starveAt' in job && queue.payload === job.starveAt) void starve();
      return true;
    },
    settle() {},
    unhandled() {},
  });
  for (let event = 0; event < 100; event += 1) loop.schedule(event, 0, 0, 0, event);
  await loop.run(await makePump({ heartbeat }));
  return 0;
}

/** Computes for some processor time, as a large program does when it starts. */
function load(ms: number): void {
  expectSlowEvent();
  compute(ms);
}

function compute(ms: number): void {
  for (let spentMs = 0; spentMs < ms; spentMs += stepMs) spend(stepMs);
}

async function starve(): Promise<never> {
  for (;;) {
    await null;
    spend(stepMs);
  }
}
