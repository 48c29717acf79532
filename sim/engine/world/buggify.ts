/**
 * Decides at the `buggify` sites of programs. As in FoundationDB, a site is active in some of the runs only, and an
 * active site fires only some of the times. So a run takes a few rare paths often, rather than all of them rarely.
 */
import type { Choices } from '../kernel/choices.ts';
import type { BuggifySpec } from './spec.ts';

export class Buggify {
  /** How often any site fired. */
  fired = 0;
  readonly #onFire: (site: string) => void;
  readonly #spec: BuggifySpec;
  readonly #choices: Choices;
  readonly #active = new Map<string, boolean>();

  constructor(spec: BuggifySpec, choices: Choices, onFire: (site: string) => void) {
    this.#onFire = onFire;
    this.#spec = spec;
    this.#choices = choices;
  }

  /** The active sites that were reached. */
  get sites(): string[] {
    return [...this.#active].filter(([, active]) => active).map(([site]) => site);
  }

  /** What was chosen, for reports. */
  get drawn(): Record<string, string> {
    return { 'buggify sites': this.sites.join(', ') || 'none', 'buggify fired': String(this.fired) };
  }

  fires(site: string, host: string): boolean {
    let active = this.#active.get(site);
    if (active === undefined) {
      active = this.#choices.chance(this.#spec.active, `buggify ${site} active`);
      this.#active.set(site, active);
    }
    if (!active || !this.#choices.chance(this.#spec.fires, `${host} buggify ${site}`)) return false;
    this.fired += 1;
    this.#onFire(site);
    return true;
  }
}
