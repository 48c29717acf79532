/** Uses control runs to verify exemptions, which are harmless explanations for why a concurrent run differs from a serial one. */

import type { Lab } from '../lab/lab.ts';
import { unlessAbandoned } from '../lab/lab.ts';
import type { ComparedRuns } from './controls.ts';
import type { SerialDifference } from './difference.ts';
import type { Exemption } from './exemptions.ts';
import type { Fit } from './judge.ts';

/** Plays each control run once, and remembers what it has shown. */
export class ControlRuns {
  readonly #lab: Lab;
  readonly #results = new Map<string, boolean>();

  constructor(lab: Lab) {
    this.#lab = lab;
  }

  hasRefuted(
    { name, control }: Exemption,
    difference: SerialDifference,
    compared: Omit<ComparedRuns, 'played' | 'requests'>,
  ): boolean {
    return (
      control !== undefined &&
      this.#results.get(`${name} ${control.subjectOf(difference, compared)}`) === false
    );
  }

  /** Whether control runs confirm every exemption that a comparison relied on. A control run that violates another check confirms nothing. */
  async bearOut({ exempt }: Pick<Fit, 'exempt'>, compared: ComparedRuns): Promise<boolean> {
    for (const {
      by: { name, control },
      difference,
    } of exempt) {
      if (control === undefined) continue;
      const key = `${name} ${control.subjectOf(difference, compared)}`;
      if (!this.#results.has(key))
        this.#results.set(
          key,
          (await unlessAbandoned(control.holds(difference, compared, this.#lab))) === true,
        );
      if (!this.#results.get(key)) return false;
    }
    return true;
  }
}
