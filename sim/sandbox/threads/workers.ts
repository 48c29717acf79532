/**
 * A pool of worker threads that run simulations, with a watchdog.
 *
 * A program with an endless synchronous loop, or with `for (;;) await null`, never returns control. So jobs run
 * in workers, which write the number of the current event to shared memory. A worker that spends too much processor time
 * on one event is terminated and replaced, and so is one that runs out of memory or exits.
 *
 * Invariants
 * 1. Every job is reported once (`onResult`), unless its batch is aborted or fails.
 * 2. The result of a job does not depend on the number of workers, on which worker performed it, or on what that worker
 *    had done before.
 * 3. When the promise of `close` settles, no worker and no timer is left.
 */
import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { Worker } from 'node:worker_threads';
import { Heartbeat } from '../../engine/kernel/heartbeat.ts';
import { runsFromSource } from '../../platform/installation.ts';
import { isInWebAssembly, looksMax, type Overrun, whereItLoops } from '../guards/endless-loop.ts';
import { limitMsOf, mightEnd, sight, type ThreadSighting, watchdogMsDefault, workedMs } from './hang.ts';
import { type ErrorData, errorAsData, type ToPool, type ToWorker, type WorkerSetup } from './job.ts';
import { stackOf } from './thread-stack.ts';

/** Jobs that share data and options. */
export interface Batch<Job, Result> {
  /** Plain data. Each job should be one run, so that the watchdog can name the run that hangs. */
  readonly jobs: readonly Job[];
  /** Plain data for all jobs; sent once to each worker, even if several batches have the same object. */
  readonly shared?: unknown;
  readonly workers: number;
  /**
   * A worker hangs if it spends this much processor time on one event, in milliseconds. Default: five seconds. Outside of
   * events, where checks run, and in events that load modules or use the thread pool, it has twelve times as much.
   */
  readonly watchdogMs?: number | undefined;
  /** Called as results come in, in any order. */
  onResult(index: number, result: Result): void;
  /** Whether a result makes all later jobs needless. No more of them are started, so the caller must abort the batch. */
  isLast?(result: Result): boolean;
  /** Whether later batches will build on a result. They prefer the worker of the first such job, which may remember some of it. */
  isFollowedUp?(result: Result): boolean;
  /** Called now and then with the `activity` in the heartbeat of a busy worker. */
  onActivity?: ((activity: string) => void) | undefined;
  /** Returns the result of a job that ended without one. If it throws, the batch fails. */
  onAborted(index: number, abort: AbortedJob): Result;
  /** When `signal` ends the batch, the jobs that have a partial result are asked to stop. This gets what they return. */
  onStopped?(result: Result): void;
  /** Ends the batch within a moment. Unfinished jobs are not passed to `onResult`. */
  readonly signal?: AbortSignal | undefined;
}

/** Why a job ended without a result. */
export interface AbortedJob {
  /** The worker hung, ran out of memory or exited, or the job threw an error. */
  readonly cause: 'hang' | 'memory' | 'exit' | 'error';
  readonly error: ErrorData;
  /** The number of the simulation's last event. */
  readonly event: number;
  /** The index of the machine to which that event belongs; -1 if it belongs to none. */
  readonly machine: number;
  /** Whether the simulated program was running. */
  readonly isInProgram: boolean;
  /** Set if it hung, but might have ended. */
  readonly overrun?: Overrun | undefined;
}

/** The pool itself failed, not a simulated program. */
export class WorkerError extends Error {
  override readonly name = 'WorkerError';
  /** The module did not load, `work` threw an error, or the thread exited. */
  readonly phase: 'load' | 'work' | 'crash';
  constructor(phase: WorkerError['phase'], error: ErrorData) {
    super(`${phaseWords[phase]}: ${error.message}`);
    this.phase = phase;
    if (error.stack !== undefined) this.stack = error.stack;
  }
}

const phaseWords = {
  load: 'the module of a worker did not load',
  work: 'a job of a worker threw',
  crash: 'a worker exited',
} as const;

const observationsMs = 500;
/** A program that uses up this much memory in one event may run out of it. */
const growthBytes = 100 * 2 ** 20;
/** After each job that hangs, the next ones get half the time, down to this part of it. */
const timeoutPartMin = 0.2;
/** A message costs a tenth of a short run, so short jobs travel in parcels that take about this long. */
const parcelMs = 50;
const parcelJobsMax = 32;
/** How long an aborted batch waits for the two parcels of each worker. */
const idleWaitMs = 6 * parcelMs;
/** How long it waits for a job that was asked to stop. Loading a large program is a single event, which cannot be interrupted. */
export const stopWaitMs = 15_000;

interface Member {
  readonly worker: Worker;
  readonly heartbeat: Heartbeat;
  /** The shared data that the worker has received for all jobs. */
  shared: unknown;
  /** Jobs that were sent and not reported yet, in order. */
  readonly jobs: number[];
  /** The number of messages in which those jobs were sent. */
  parcels: number;
  /** When the watchdog first saw the worker at its current place, and the memory of this process at that moment. */
  seen: ThreadSighting & {
    readonly event: number;
    readonly residentBytes: number;
    /** What the worker was doing when it had used up much memory in this event. */
    readonly stack?: string;
    /** The last sighting in the first half of its time. */
    readonly halfway?: ThreadSighting;
  };
}

const nowhere: Member['seen'] = {
  place: '',
  processorMs: 0,
  realMs: 0,
  progress: 0,
  query: 0,
  repeats: 0,
  isInApplication: false,
  event: 0,
  residentBytes: 0,
};

/**
 * Threads that load a module once and are reused for further batches. A batch that fails terminates them, and one that is
 * aborted those that stay busy. Batches run one at a time.
 */
export class Workers {
  readonly #module: URL;
  readonly #memoryMb: number | undefined;
  readonly #members = new Set<Member>();
  readonly #endings: Promise<unknown>[] = [];
  #current: Run<unknown, unknown> | undefined;
  #isBusy = false;

  /**
   * @param module exports `work`
   * @param memoryMb the memory limit of each thread. Default: that of Node
   */
  constructor(module: URL, { memoryMb }: { readonly memoryMb?: number } = {}) {
    this.#module = module;
    this.#memoryMb = memoryMb;
  }

  /**
   * Runs `work(job)` for every job of a batch.
   * @returns `finished`, or `aborted` by the signal
   * @throws WorkerError the module does not load, and all workers are terminated; Error another batch is running
   */
  async run<Job, Result>(batch: Batch<Job, Result>): Promise<'finished' | 'aborted'> {
    if (this.#isBusy) throw new Error('another batch of jobs is running');
    if (batch.signal?.aborted) return 'aborted';
    if (batch.jobs.length === 0) return 'finished';
    this.#isBusy = true;
    let end: 'finished' | 'aborted' | undefined;
    try {
      end = await this.#run(batch);
      return end;
    } finally {
      this.#current = undefined;
      // A busy worker would report its job to the next batch.
      for (const member of this.#members)
        if (end === undefined || member.jobs.length > 0) this.#terminate(member);
      if (end !== 'finished') await Promise.all(this.#endings.splice(0));
      this.#isBusy = false;
    }
  }

  async #run<Job, Result>(batch: Batch<Job, Result>): Promise<'finished' | 'aborted'> {
    const entry = await importable(new URL(runsFromSource ? './worker.ts' : './worker.js', import.meta.url));
    const module = await importable(this.#module);
    const run = new Run(batch, this.#members, {
      memoryMb: this.#memoryMb,
      start: (first) => this.#start(new URL(entry), module, first),
      terminate: (member) => this.#terminate(member),
      prefer: (member) => this.#prefer(member),
    });
    this.#current = run as Run<unknown, unknown>;
    return run.end();
  }

  /** Terminates all threads. */
  async close(): Promise<void> {
    for (const member of this.#members) this.#terminate(member);
    await Promise.all(this.#endings.splice(0));
  }

  #start(entry: URL, module: string, shared: unknown): Member {
    const memory = new SharedArrayBuffer(Heartbeat.bytes);
    const heartbeat = new Heartbeat(memory);
    heartbeat.job = -1;
    const setup: WorkerSetup = { module, memory, shared };
    const worker = new Worker(entry, {
      workerData: setup,
      execArgv: runsFromSource ? ['--enable-source-maps'] : [],
      name: 'skerry worker',
      ...(this.#memoryMb !== undefined && { resourceLimits: { maxOldGenerationSizeMb: this.#memoryMb } }),
    });
    const member: Member = { worker, heartbeat, shared, jobs: [], parcels: 0, seen: nowhere };
    this.#members.add(member);
    const exited = (error: unknown, cause: AbortedJob['cause'] = 'error') => {
      if (!this.#members.has(member)) return;
      if (this.#current !== undefined) this.#current.exited(member, errorAsData(error), cause);
      // The result is not needed.
      else this.#terminate(member);
    };
    worker.on('message', (message: ToPool) => {
      // Every worker gets a job at the start, so the batch ends only after each has reported once.
      if (this.#members.has(member)) this.#current?.receive(member, message);
    });
    worker.on('messageerror', (error) => exited(error));
    worker.on('error', (error) => exited(error));
    worker.on('exit', (code) => exited(new Error(`it exited with code ${code}`), 'exit'));
    return member;
  }

  /** Moves a worker to the front. */
  #prefer(member: Member): void {
    for (const other of [...this.#members])
      if (other !== member && this.#members.delete(other)) this.#members.add(other);
  }

  /** Removes a worker and ignores its further messages. */
  #terminate(member: Member): void {
    this.#members.delete(member);
    this.#endings.push(member.worker.terminate());
  }
}

/** How a batch ended. `thrown` is a WorkerError, or an error from a callback of the caller. */
type End = 'finished' | 'aborted' | { readonly thrown: unknown };

interface Threads {
  readonly memoryMb: number | undefined;
  start(shared: unknown): Member;
  terminate(member: Member): void;
  prefer(member: Member): void;
}

/** One batch on the workers of a pool. */
class Run<Job, Result> {
  readonly #batch: Batch<Job, Result>;
  readonly #members: ReadonlySet<Member>;
  readonly #threads: Threads;
  /** Jobs that were returned because their worker was terminated. The worker may have performed some of them. */
  readonly #returned: number[] = [];
  #next = 0;
  /** No job from this index on is started. */
  #limit: number;
  #firstFollowedUp = Number.POSITIVE_INFINITY;
  #unreported: number;
  /** The part of the usual time after which a job hangs. */
  #timeoutPart = 1;
  /** How long a job of the last parcel took. */
  #jobMs = Number.POSITIVE_INFINITY;
  #hasEnded = false;
  #settle: (end: End) => void = () => {};

  constructor(batch: Batch<Job, Result>, members: ReadonlySet<Member>, threads: Threads) {
    this.#batch = batch;
    this.#members = members;
    this.#threads = threads;
    this.#unreported = batch.jobs.length;
    this.#limit = batch.jobs.length;
  }

  async end(): Promise<'finished' | 'aborted'> {
    const { signal, watchdogMs = watchdogMsDefault } = this.#batch;
    if (signal?.aborted) return 'aborted';
    const abort = () => this.#settle('aborted');
    signal?.addEventListener('abort', abort, { once: true });
    const watchdog = setInterval(() => this.#observe(watchdogMs), Math.min(watchdogMs / 10, observationsMs));
    try {
      const end = await new Promise<End>((resolve) => {
        this.#settle = (how) => {
          this.#hasEnded = true;
          resolve(how);
        };
        this.#begin();
      });
      if (typeof end !== 'string') throw end.thrown;
      if (end === 'aborted') await this.#untilIdle();
      return end;
    } finally {
      clearInterval(watchdog);
      signal?.removeEventListener('abort', abort);
    }
  }

  /** Gives workers a moment to finish their jobs. A new one would need seconds to become as fast, and failures are examined next. */
  async #untilIdle(): Promise<void> {
    const busy = () => [...this.#members].filter(({ jobs }) => jobs.length > 0);
    for (const { heartbeat } of this.#batch.onStopped ? busy() : [])
      heartbeat.isAskedToStop = heartbeat.hasPartialResult;
    const timeoutMsFor = ({ heartbeat }: Member) => (heartbeat.isAskedToStop ? stopWaitMs : idleWaitMs);
    for (let waitedMs = 0; busy().some((member) => waitedMs < timeoutMsFor(member)); waitedMs += 10)
      await sleep(10);
  }

  #begin(): void {
    const { workers, jobs, shared } = this.#batch;
    const count = Math.max(1, Math.min(workers, jobs.length));
    for (const member of [...this.#members].slice(0, count)) {
      member.seen = nowhere;
      member.heartbeat.job = -1;
      member.heartbeat.isAskedToStop = false;
      if (member.shared !== shared) member.worker.postMessage({ type: 'shared', shared } satisfies ToWorker);
      member.shared = shared;
      this.#feed(member);
    }
    while (this.#members.size < count) this.#feed(this.#threads.start(shared));
  }

  /** Sends a parcel of jobs, and a second one while there are many short ones, so that the worker never waits. */
  #feed(member: Member): void {
    const { jobs, workers } = this.#batch;
    while (!this.#hasEnded) {
      const left = this.#limit - this.#next + this.#returned.length;
      if (left === 0 || member.parcels >= (left > 2 * workers && this.#jobMs < parcelMs ? 2 : 1)) return;
      // Parcels get smaller towards the end, so that all workers finish together.
      const size = Math.max(
        1,
        Math.floor(Math.min(parcelMs / this.#jobMs, parcelJobsMax, left / workers / 4)),
      );
      const indices = Array.from({ length: size }, () => this.#returned.shift() ?? this.#next++);
      member.jobs.push(...indices);
      member.parcels += 1;
      const parcel = indices.map((index) => ({ index, job: jobs[index] }));
      member.worker.postMessage({ type: 'jobs', jobs: parcel } satisfies ToWorker);
    }
  }

  receive(member: Member, message: ToPool): void {
    if (message.type === 'unloaded') {
      this.#settle({ thrown: new WorkerError('load', message.error) });
      return;
    }
    const { reports, tookMs } = message;
    member.jobs.splice(0, reports.length);
    member.parcels -= 1;
    this.#jobMs = tookMs / reports.length;
    for (const report of reports.filter((each) => 'result' in each)) {
      this.#steer(member, report.index, report.result as Result);
      if (member.heartbeat.isAskedToStop) this.#batch.onStopped?.(report.result as Result);
    }
    this.#feed(member);
    for (const report of reports) {
      this.#report(report.index, () =>
        'result' in report
          ? (report.result as Result)
          : this.#batch.onAborted(report.index, describeAbort(member, 'error', report.error)),
      );
    }
  }

  #steer(member: Member, index: number, result: Result): void {
    if (this.#batch.isLast?.(result)) this.#limit = this.#next;
    if (index > this.#firstFollowedUp || !this.#batch.isFollowedUp?.(result)) return;
    this.#firstFollowedUp = index;
    this.#threads.prefer(member);
  }

  exited(member: Member, error: ErrorData, cause: AbortedJob['cause']): void {
    const job = member.heartbeat.job;
    if (this.#hasEnded) this.#threads.terminate(member);
    // The worker crashed before it began a job, and a new worker would do the same.
    else if (job < 0) this.#settle({ thrown: new WorkerError('crash', error) });
    else if (error.code !== 'ERR_WORKER_OUT_OF_MEMORY') this.#replace(member, job, cause, error);
    else {
      const { event, stack = '' } = member.seen;
      this.#replace(member, job, 'memory', {
        ...error,
        stack: event === member.heartbeat.event ? stack : '',
      });
    }
  }

  #report(index: number, result: () => Result): void {
    if (this.#hasEnded) return;
    try {
      this.#batch.onResult(index, result());
    } catch (error) {
      this.#settle({ thrown: error });
      return;
    }
    this.#unreported -= 1;
    if (this.#unreported === 0) this.#settle('finished');
  }

  #observe(watchdogMs: number): void {
    const residentBytes = process.memoryUsage.rss();
    const busy = [...this.#members].filter(({ jobs }) => jobs.length > 0);
    this.#batch.onActivity?.(busy.map(({ heartbeat }) => heartbeat.activity).find(Boolean) ?? '');
    for (const member of busy) {
      const { event, isInQuantum, arrayBufferBytes, job } = member.heartbeat;
      if (!member.jobs.includes(job)) continue;
      const [seen, now] = [member.seen, sight(member.heartbeat)];
      if (arrayBufferBytes > (this.#threads.memoryMb ?? Number.POSITIVE_INFINITY) * 2 ** 20) {
        this.#replace(member, job, 'memory', {
          name: 'Error',
          message: 'its array buffers used up the memory',
          ...whereIs(member),
        });
      } else if (now.place !== seen.place) {
        member.seen = { event, residentBytes, ...now };
      } else {
        // When V8 has run out of memory, it is too late to ask where.
        const isGrowing = isInQuantum && residentBytes > seen.residentBytes + growthBytes;
        if (isGrowing && seen.stack === undefined) member.seen = { ...seen, ...whereIs(member) };
        const spentMs = workedMs(seen, now, busy.length);
        const limitMs = limitMsOf(member.heartbeat, watchdogMs * this.#timeoutPart);
        if (2 * spentMs <= limitMs) member.seen = { ...member.seen, halfway: now };
        if (spentMs < limitMs) continue;
        const overrun = mightEnd(seen.halfway ?? seen, now)
          ? { limitMs, request: member.heartbeat.request }
          : undefined;
        if (overrun === undefined) this.#timeoutPart = Math.max(timeoutPartMin, this.#timeoutPart / 2);
        const error = { name: 'Error', message: 'it did not end', ...whereIs(member, looksMax) };
        this.#replace(member, job, 'hang', error, overrun);
      }
    }
  }

  /** Replaces a worker that can do no more work, and reports its current job. */
  #replace(
    member: Member,
    job: number,
    cause: AbortedJob['cause'],
    error: ErrorData,
    overrun?: Overrun,
  ): void {
    this.#threads.terminate(member);
    this.#returned.push(...member.jobs.filter((index) => index !== job));
    if (this.#hasEnded) return;
    if (this.#returned.length > 0 || this.#next < this.#limit) {
      this.#feed(this.#threads.start(this.#batch.shared));
    }
    if (member.jobs.includes(job))
      this.#report(job, () =>
        this.#batch.onAborted(job, { ...describeAbort(member, cause, error), ...(overrun && { overrun }) }),
      );
  }
}

/** A stack only has its ten innermost frames, so it takes several to tell which function of WebAssembly has the loop. */
const samplesMax = 24;

/**
 * The stack of a thread that is about to be terminated. It is read up to `looks` times, until it has a line of the user's code. For
 * WebAssembly, the result has several stacks, with empty lines between them.
 */
function whereIs({ worker }: Member, looks = 1): Pick<ErrorData, 'stack'> {
  let stack = stackOf(worker);
  const samples: string[] = [];
  for (let look = 1; look < looks && whereItLoops(stack) === undefined; look += 1) {
    if (isInWebAssembly(stack) && samples.push(stack!) === samplesMax) return { stack: samples.join('\n\n') };
    stack = stackOf(worker);
  }
  return stack === undefined ? {} : { stack };
}

function describeAbort({ heartbeat }: Member, cause: AbortedJob['cause'], error: ErrorData): AbortedJob {
  const { event, machine, isInQuantum } = heartbeat;
  return { cause, error, event, machine, isInProgram: isInQuantum };
}

/** The URLs of the bundles of source modules, by the URL of the module. */
const bundles = new Map<string, string>();

/**
 * Node cannot strip all of TypeScript, such as parameter properties, so a module of the sources is bundled first. The bundle is in
 * the cache, which may have been deleted since.
 */
export async function importable({ href, pathname }: URL): Promise<string> {
  if (!pathname.endsWith('.ts')) return href;
  const known = bundles.get(href);
  if (known !== undefined && existsSync(new URL(known))) return known;
  const { bundle } = await import('./bundle.ts');
  const url = await bundle(fileURLToPath(href));
  bundles.set(href, url);
  return url;
}
