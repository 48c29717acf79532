/** Keeps the results of an unfinished command in a file, so that the same command can continue after a crash. */

import { createHash } from 'node:crypto';
import { closeSync, createReadStream, openSync, rmSync, writeSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { masked, unmasked } from '../../programs/secrets/secrets.ts';
import type { Loaded } from '../load/load.ts';
import type { Job, JobResult } from './job-data.ts';
import { SpillFile } from './spill-file.ts';
import type { JobRunner } from './worker-pool.ts';

/**
 * A table of jobs and their results, one JSON line each. A job determines its result, and its key covers everything that it
 * depends on: results of another program, scenario or seed are never used.
 */
export class Journal {
  readonly path: string;
  readonly #file: number;
  readonly #known: ReadonlyMap<string, JobResult>;
  #isEmpty: boolean;

  private constructor(path: string, known: Map<string, JobResult>) {
    this.path = path;
    this.#known = known;
    this.#isEmpty = known.size === 0;
    this.#file = openSync(path, 'a');
    // The last line of an interrupted command may lack its end.
    if (!this.#isEmpty) this.#append('\n');
  }

  /**
   * Opens a journal, or creates it.
   * @throws the system's error if the file cannot be written
   */
  static async open(path: string): Promise<Journal> {
    return new Journal(path, await resultsIn(path));
  }

  /** The number of results that an earlier command left. */
  get size(): number {
    return this.#known.size;
  }

  /** Runs only jobs that have no result yet, and records what they return. */
  around(runner: JobRunner): JobRunner {
    return {
      run: (loaded, batch) => {
        const missing: number[] = [];
        for (const [index, job] of batch.jobs.entries()) {
          const result = this.#known.get(keyOf(loaded, job));
          if (result === undefined) missing.push(index);
          else batch.onResult(index, result);
        }
        return runner.run(loaded, {
          ...batch,
          jobs: missing.map((index) => batch.jobs[index]!),
          onResult: (place, result) => {
            const index = missing[place]!;
            // A run that hung or ran out of memory gets another chance.
            if (!result.outcome.isAborted) this.#write(keyOf(loaded, batch.jobs[index]!), result);
            batch.onResult(index, result);
          },
        });
      },
    };
  }

  #write(key: string, result: JobResult): void {
    this.#isEmpty = false;
    this.#append(`${JSON.stringify([key, masked(result)])}\n`);
  }

  #append(text: string): void {
    try {
      writeSync(this.#file, text);
    } catch {
      // A full disk must not end the sweep. A job that is missing here merely runs again.
    }
  }

  /** @param isFinished whether the file is no longer needed */
  close(isFinished: boolean): void {
    closeSync(this.#file);
    if (isFinished || this.#isEmpty) rmSync(this.path, { force: true });
  }
}

async function resultsIn(path: string): Promise<Map<string, JobResult>> {
  const known = new Map<string, JobResult>();
  const spillFile = new SpillFile();
  try {
    for await (const line of createInterface({ input: createReadStream(path) })) {
      const entry = entryOf(line);
      if (entry === undefined) continue;
      const [key, result] = entry;
      known.set(key, { ...result, outcome: spillFile.add(result.outcome) });
    }
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
  }
  return known;
}

/** Undefined for a line that was cut off. */
function entryOf(line: string): [key: string, result: JobResult] | undefined {
  try {
    return unmasked(JSON.parse(line), '.');
  } catch {
    return undefined;
  }
}

const keyOf = ({ hash, programHash }: Loaded, job: Job): string =>
  createHash('sha256')
    .update(JSON.stringify([hash, programHash, job]))
    .digest('base64url')
    .slice(0, 22);
