/** Divides a limited time between scenarios: those that have shown something new lately get more of it. */

import type { Loaded } from '../load/load.ts';
import type { JobResult } from './job-data.ts';
import type { JobBatch, JobRunner } from './worker-pool.ts';

/** The sweep of one scenario so far. It may consist of several batches. */
interface Account {
  runs: number;
  spentMs: number;
  /** The number of the sweep's discoveries, halved after every turn. */
  recent: number;
  /** The facts that the sweep's runs have shown, each with the number of runs that have shown it. */
  readonly shown: Map<string, number>;
}

/** The current batch of a sweep. */
interface Share {
  readonly loaded: Loaded;
  readonly batch: JobBatch;
  readonly account: Account;
  next: number;
  end(how: 'finished' | 'aborted'): void;
  fail(error: unknown): void;
}

/** The number of jobs per worker in the first turn of a sweep. Later turns get as many as fit into their time. */
const firstJobs = 2;
/** A fact counts as a discovery if fewer than one in this many runs have shown it. */
const rareRuns = 100;

/**
 * Runs the jobs of several sweeps in turns, one sweep at a time. Every sweep gets the same time, and up to several times as much
 * while it makes discoveries: runs that call functions which no run has called before, and violations, sometimes assertions and
 * effects of faults that are new or rare.
 */
export class Allocation implements JobRunner {
  readonly #runner: JobRunner;
  readonly #turnMs: number;
  readonly #nowMs: () => number;
  readonly #accounts = new Map<Loaded, Account>();
  readonly #shares = new Set<Share>();
  /** Functions that the runs of all sweeps have called. */
  readonly #code = new Set<string>();
  #isRunning = false;

  /** @param turnMs how long a turn takes, roughly */
  constructor(runner: JobRunner, turnMs: number, nowMs = () => performance.now()) {
    this.#runner = runner;
    this.#turnMs = turnMs;
    this.#nowMs = nowMs;
  }

  /** The time that the runs of a scenario have taken. */
  spentMs(loaded: Loaded): number {
    return this.#accounts.get(loaded)?.spentMs ?? 0;
  }

  run(loaded: Loaded, batch: JobBatch): Promise<'finished' | 'aborted'> {
    return new Promise((end, fail) => {
      const account = this.#accounts.get(loaded) ?? { runs: 0, spentMs: 0, recent: 0, shown: new Map() };
      this.#accounts.set(loaded, account);
      this.#shares.add({ loaded, batch, account, next: 0, end, fail });
      if (this.#isRunning) return;
      this.#isRunning = true;
      // All sweeps of a command begin at the same time.
      setImmediate(() => void this.#takeTurns());
    });
  }

  async #takeTurns(): Promise<void> {
    while (this.#shares.size > 0) {
      const share = [...this.#shares].reduce((best, other) =>
        turnOrderOf(other) < turnOrderOf(best) ? other : best,
      );
      try {
        const how = share.batch.signal?.aborted ? 'aborted' : await this.#turn(share);
        if (how === 'finished' && share.next < share.batch.jobs.length) continue;
        share.end(how);
      } catch (error) {
        share.fail(error);
      }
      this.#shares.delete(share);
      // Lets the sweep submit its next batch.
      await new Promise(setImmediate);
    }
    this.#isRunning = false;
  }

  async #turn(share: Share): Promise<'finished' | 'aborted'> {
    const { batch, loaded, next, account } = share;
    const perMs = account.spentMs === 0 ? 0 : account.runs / account.spentMs;
    const count = Math.max(firstJobs * batch.workers, Math.floor(perMs * this.#turnMs));
    const startMs = this.#nowMs();
    let discoveries = 0;
    const how = await this.#runner.run(loaded, {
      ...batch,
      jobs: batch.jobs.slice(next, next + count),
      onResult: (place, result) => {
        account.runs += 1;
        for (const fact of factsOf(result)) {
          const count = account.shown.get(fact) ?? 0;
          account.shown.set(fact, count + 1);
          if (count * rareRuns < account.runs) discoveries += 1;
        }
        if (this.#isNewCode(result)) discoveries += 1;
        batch.onResult(next + place, result);
      },
    });
    share.next += count;
    account.spentMs += this.#nowMs() - startMs;
    account.recent = account.recent / 2 + discoveries;
    return how;
  }

  #isNewCode({ newCode = [] }: JobResult): boolean {
    const known = this.#code.size;
    for (const place of newCode) this.#code.add(place);
    return this.#code.size > known;
  }
}

/** The sweep with the smallest value is next. */
const turnOrderOf = ({ account: { spentMs, recent } }: Share): number => spentMs / (1 + recent);

/** What a run has shown, apart from figures. */
const factsOf = ({ outcome }: JobResult): string[] => [
  ...outcome.violations.map(({ check }) => `violates ${check}`),
  ...Object.entries(outcome.sometimes).flatMap(([point, isTrue]) => (isTrue ? [`sometimes ${point}`] : [])),
  ...Object.keys(outcome.faults).map((kind) => `fault ${kind}`),
];
