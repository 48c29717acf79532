/** Hides the values that say nothing about an end state: times, UUIDs, names of replicas, and whatever differs between two equal runs. */

import { addTo } from '../../../sim/check/collections.ts';
import { hiddenValue } from '../../end-states.ts';
import { isTime } from '../judge/times.ts';
import type { Field, Scalar, WorkEffect } from './effects.ts';
import { withoutIds } from './steps.ts';

const uuidsAndDates = /[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}|\d{4}-\d\d-\d\d([T ][\d:.]+Z?)?/gi;

const columnOf = ({ place }: WorkEffect, { name, role }: Field): string =>
  JSON.stringify([place, name, role]);

export class Masks {
  /** For each column that two runs have had: how much of its values has differed. */
  readonly #varying = new Map<string, 'nothing' | 'ids' | 'all'>();
  readonly #entries: ReadonlyMap<string, string>;

  /** @param entries the entry of each machine, such as `api` for `api2` */
  constructor(entries: ReadonlyMap<string, string>) {
    this.#entries = entries;
  }

  /** Whether `learn` has already determined, for every column of these effects, whether its values vary between runs. */
  knows(effects: readonly WorkEffect[]): boolean {
    return [...this.#columnsIn(effects).keys()].every((column) => this.#varying.has(column));
  }

  /**
   * Learns which columns vary, from two runs that should have the same values. A column is never reclassified, so that the names of end
   * states stay stable.
   * @param isSameCourse false if the runs took different steps. Only ids are then hidden, since a status may really differ
   */
  learn(effects: readonly WorkEffect[], others: readonly WorkEffect[], isSameCourse = true): void {
    const theirs = this.#columnsIn(others);
    for (const [column, values] of this.#columnsIn(effects)) {
      if (this.#varying.has(column)) continue;
      const agree = (view: (text: string) => string) => {
        const [left, right] = [values, theirs.get(column) ?? values].map((all) =>
          [...new Set(all.map(view))].sort().join('\n'),
        );
        return left === right;
      };
      this.#varying.set(
        column,
        agree((text) => text) ? 'nothing' : agree(withoutIds) || !isSameCourse ? 'ids' : 'all',
      );
    }
  }

  apply(effect: WorkEffect): WorkEffect {
    const masked = (field: Field): Scalar => {
      const [value, varying = 'nothing'] = [
        this.#general(field.value),
        this.#varying.get(columnOf(effect, field)),
      ];
      if (value === null || varying === 'nothing') return value;
      return varying === 'ids' && typeof value === 'string' ? withoutIds(value) : hiddenValue;
    };
    return { ...effect, fields: effect.fields.map((field) => ({ ...field, value: masked(field) })) };
  }

  #columnsIn(effects: readonly WorkEffect[]): Map<string, string[]> {
    const columns = new Map<string, string[]>();
    for (const effect of effects)
      for (const field of effect.fields) {
        const value = this.#general(field.value);
        if (value !== null && value !== hiddenValue) addTo(columns, columnOf(effect, field), String(value));
      }
    return columns;
  }

  #general(value: Scalar): Scalar {
    if (isTime(value)) return hiddenValue;
    if (typeof value !== 'string') return value;
    const text = value.replace(uuidsAndDates, hiddenValue);
    return [...this.#entries].reduce((rest, [id, entry]) => rest.replaceAll(id, entry), text);
  }
}
