/** Keeps the results of an unfinished command in a file, so that the same command can continue after a crash. */

import { createHash } from 'node:crypto';
import { closeSync, createReadStream, openSync, rmSync, writeSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { changedFiles, type FilesRead } from '../../platform/files-read.ts';
import { markAsOwnOutput } from '../../platform/own-output.ts';
import { masked, unmasked } from '../../programs/secrets/secrets.ts';
import type { Loaded } from '../load/load.ts';
import type { Job, JobResult } from './job-data.ts';
import { withKnownResults } from './known-results.ts';
import { SpillFile } from './spill-file.ts';
import type { JobRunner } from './worker-pool.ts';

/** What the runs of a worker have read, and the folder from which those paths start. */
interface Inputs {
  readonly folder: string;
  readonly files: FilesRead;
}

/** Many results have the same inputs, so only the first of them lists those. */
type Entry = readonly [key: string, result: JobResult, inputsKey?: string | null, inputs?: Inputs | null];

/**
 * A table of jobs and their results, one JSON line each. A job determines its result, and its key covers everything that it
 * depends on: results of another program, scenario or seed are never used. Nor are those whose runs have read a file that has changed since.
 */
export class Journal {
  readonly path: string;
  readonly #file: number;
  readonly #known: ReadonlyMap<string, JobResult>;
  readonly #inputsKeys = new Set<string>();
  #isEmpty: boolean;

  private constructor(path: string, known: Map<string, JobResult>) {
    this.path = path;
    this.#known = known;
    this.#isEmpty = known.size === 0;
    this.#file = openSync(path, 'a');
    markAsOwnOutput(path);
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
    return withKnownResults(runner, {
      resultOf: (loaded, job) => {
        const result = this.#known.get(keyOf(loaded, job));
        loaded.filesRead?.addResult(result);
        return result;
      },
      onNew: (loaded, job, result) => {
        // A run that hung or ran out of memory gets another chance.
        if (!result.outcome.isAborted) this.#write(loaded, job, result);
      },
    });
  }

  #write(loaded: Loaded, job: Job, { filesRead, ...result }: JobResult): void {
    this.#isEmpty = false;
    const inputs = filesRead && { folder: loaded.module ?? '.', files: filesRead };
    const inputsKey = inputs && digestOf(inputs);
    const isNew = inputsKey !== undefined && !this.#inputsKeys.has(inputsKey);
    if (isNew) this.#inputsKeys.add(inputsKey);
    const entry: Entry = [keyOf(loaded, job), masked(result), inputsKey, isNew ? inputs : undefined];
    this.#append(`${JSON.stringify(entry)}\n`);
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
  /** By the key of each set of inputs that has not changed. */
  const unchanged = new Map<string, FilesRead>();
  try {
    for await (const line of createInterface({ input: createReadStream(path) })) {
      const entry = entryOf(line);
      if (entry === undefined) continue;
      const [key, result, inputsKey, inputs] = entry;
      if (inputs && changedFiles(inputs.files, inputs.folder).length === 0)
        unchanged.set(inputsKey!, inputs.files);
      const filesRead = unchanged.get(inputsKey ?? '');
      if (inputsKey && filesRead === undefined) continue;
      known.set(key, { ...result, outcome: spillFile.add(result.outcome), ...(filesRead && { filesRead }) });
    }
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
  }
  return known;
}

/** Undefined for a line that was cut off. */
function entryOf(line: string): Entry | undefined {
  try {
    return unmasked(JSON.parse(line), '.');
  } catch {
    return undefined;
  }
}

const digestOf = (value: unknown): string =>
  createHash('sha256').update(JSON.stringify(value)).digest('base64url').slice(0, 22);

const keyOf = ({ hash, programHash }: Loaded, job: Job): string => digestOf([hash, programHash, job]);
