/**
 * Tells of failures on standard error while their sweep goes on and their report is being prepared: once for each cause. It also tells of
 * saved failures that now pass. It only gives the name of the anomaly and the seed, because shrinking changes values and times.
 */

import { headlineOf, inSentence, printable } from '../../../reports/index.ts';
import { reportPluginsOf } from '../../../reports/plugin.ts';
import { getOrCreate } from '../../check/collections.ts';
import type { Finding, Violation } from '../../engine/index.ts';
import { causeOf } from '../../engine/run/judging/causes.ts';
import { masked } from '../../programs/secrets/secrets.ts';
import { symptomOf } from '../../sweep/findings/plugin.ts';
import type { Loaded } from '../../sweep/load/load.ts';
import { ScenarioNames } from '../../sweep/load/scenario-names.ts';
import type { Terminal } from './terminal.ts';

/** Something is announced if the report takes longer than this. */
const announceAfterMs = 1_000;

const symptomIn = ({ catalogue }: Loaded, violation: Violation): string =>
  symptomOf(catalogue, causeOf(violation));

export class Announcements {
  readonly #terminal: Terminal;
  readonly #names = new ScenarioNames();
  /** By scenario and subject: the timer of each announcement. */
  readonly #timers = new Map<Loaded, Map<string, NodeJS.Timeout>>();
  /** By scenario: the seeds and anomalies of the failures that were announced. */
  readonly #told = new Map<Loaded, Set<string>>();

  constructor(terminal: Terminal) {
    this.#terminal = terminal;
  }

  failed(loaded: Loaded, seed: string, violation: Violation): void {
    const timers = getOrCreate(this.#timers, loaded, () => new Map());
    const symptom = symptomIn(loaded, violation);
    if (timers.has(symptom)) return;
    const announce = () => this.#announce(loaded, seed, violation);
    timers.set(symptom, setTimeout(announce, announceAfterMs));
  }

  /** The seed of a saved failure has passed. A changed program has new timings, so that alone confirms no fix. */
  savedSeedPassed(loaded: Loaded, seed: string): void {
    const { say, sayPalette } = this.#terminal;
    const line = `${this.#names.headingOf(loaded)} no longer fails with seed ${seed}; other seeds must confirm the fix`;
    const timer = setTimeout(() => say(sayPalette.faint(printable(line))), announceAfterMs);
    getOrCreate(this.#timers, loaded, () => new Map()).set(line, timer);
  }

  /** A failure whose shrinking takes long has been saved as it was found. */
  previewed(loaded: Loaded, { outcome: { seed, violations } }: Finding, replay: string): void {
    const { say, sayPalette } = this.#terminal;
    const violation = violations[0]!;
    clearTimeout(this.#timers.get(loaded)?.get(symptomIn(loaded, violation)));
    this.#announce(loaded, seed, violation);
    say(sayPalette.faint(`  to see it without waiting: ${replay}`));
  }

  /** To be called when the report of a scenario is ready. */
  callOff(loaded: Loaded): void {
    for (const timer of this.#timers.get(loaded)?.values() ?? []) clearTimeout(timer);
  }

  #announce(loaded: Loaded, seed: string, violation: Violation): void {
    const anomaly = inSentence(headlineOf(masked(violation), reportPluginsOf(loaded.catalogue)).name);
    const failure = `${seed} ${anomaly}`;
    const told = getOrCreate(this.#told, loaded, () => new Set());
    if (told.has(failure)) return;
    told.add(failure);
    const { say, sayPalette } = this.#terminal;
    say(sayPalette.bad(printable(`${this.#names.headingOf(loaded)} fails with seed ${seed}: ${anomaly}`)));
  }
}
