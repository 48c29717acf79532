/** Announces and saves the first failure of a scenario as it was found, if its report is a long way off. */

import { buildFinding, type Finding, type Outcome, type Shrunk } from '../../engine/index.ts';
import { focusedOn } from '../../engine/run/judging/causes.ts';
import { methodOf } from '../../engine/search/method.ts';
import { shellWord } from '../../platform/shell.ts';
import { saveFailure } from '../findings/failure-file.ts';
import { resembles } from '../findings/fate.ts';
import type { Loaded } from '../load/load.ts';
import { type OneRunOptions, runUntil } from './one-run.ts';

export interface PreviewListener {
  /** A failure has been saved before it was shrunk. Without this method, there are no previews. */
  previewed?(loaded: Loaded, finding: Finding, replay: string): void;
  /** A file has a smaller failure than when it was announced, or than the counterexample of its report. */
  savedSmaller?(shrunk: Shrunk, replay: string): void;
}

/** Shrinking takes hundreds of runs, so it is sure to be long if one takes this much time. */
const slowRunMs = 500;
/** How long a failure waits for its report before it is previewed. */
const timeoutMs = 8_000;

/** Calls a preview off if it has not been shown yet, and waits until no file is being written. */
export type CallOff = () => Promise<void>;

export class FailurePreview {
  readonly #loaded: Loaded;
  readonly #listener: PreviewListener;
  #saved: { readonly finding: Finding; readonly file: string } | undefined;

  constructor(loaded: Loaded, listener: PreviewListener = {}) {
    this.#loaded = loaded;
    this.#listener = listener;
  }

  /** Previews a failure if its sweep goes on for long. All workers are busy with that, so a temporary one records it. */
  whileSweeping(failed: Outcome, { watchdogMs }: OneRunOptions): CallOff {
    const loaded = this.#loaded;
    if (failed.isAborted || methodOf(loaded).scriptFor(failed) !== undefined) return async () => {};
    const job = { type: 'run', seed: failed.seed, settings: { record: 'full' } } as const;
    return this.#after(timeoutMs, async (signal) => {
      const { outcome } = (await runUntil(signal, loaded, job, { watchdogMs })) ?? {};
      return outcome?.fingerprint === failed.fingerprint
        ? focusedOn(outcome, failed.violations[0])
        : undefined;
    });
  }

  /** Previews a recorded failure at once if its runs are slow, and otherwise if shrinking turns out to take long. */
  whileShrinking(recorded: Outcome): CallOff {
    return this.#after(recorded.wallMs >= slowRunMs ? 0 : timeoutMs, async () => recorded);
  }

  /** @param record gives the run with everything recorded, or undefined if the signal comes first */
  #after(delayMs: number, record: (signal: AbortSignal) => Promise<Outcome | undefined>): CallOff {
    const { isRealTime, scenario } = this.#loaded;
    const hasFile = !isRealTime && scenario.regression === undefined;
    if (this.#saved !== undefined || this.#listener.previewed === undefined || !hasFile)
      return async () => {};
    const ending = new AbortController();
    let showing: Promise<void> | undefined;
    const timer = setTimeout(() => {
      // The report meets the same errors, and tells of them.
      showing = record(ending.signal)
        .then((recorded) => recorded && this.#show(recorded))
        .catch(() => {});
    }, delayMs);
    return async () => {
      clearTimeout(timer);
      ending.abort();
      await showing;
    };
  }

  /** A failure as it was previewed, and the file in which its shrunk form belongs, too. Undefined for any other failure. */
  of({
    seed,
    violations: [violation],
  }: Outcome): { readonly finding: Finding; readonly file: string } | undefined {
    const outcome = this.#saved?.finding.outcome;
    return outcome?.seed === seed &&
      violation &&
      resembles(this.#loaded.catalogue, violation, outcome.violations[0]!)
      ? this.#saved
      : undefined;
  }

  /** Saves the shrunk form of the failure that was previewed, since its report has to wait for other failures. */
  async update(finding: Finding): Promise<void> {
    const file = this.of(finding.outcome)?.file;
    if (file === undefined || finding.shrunk === undefined) return;
    await saveFailure(this.#loaded, finding, { file });
    this.#listener.savedSmaller?.(finding.shrunk, `skerry replay ${shellWord(file)}`);
  }

  async #show(recorded: Outcome): Promise<void> {
    const loaded = this.#loaded;
    const finding = buildFinding(loaded.scenario, recorded, loaded.catalogue);
    const file = await saveFailure(loaded, finding);
    this.#saved = { finding, file };
    this.#listener.previewed?.(loaded, finding, `skerry replay ${shellWord(file)} --no-shrink`);
  }
}
