/** Sagas (Garcia-Molina & Salem, SIGMOD 1987, §2): T1 … Tn, or T1 … Tj followed by Cj … C1. */

import { getOrCreate } from '../collections.ts';
import { show, showUs } from '../plain.ts';
import { failed, inconclusive, passed, shownByStates, type Violation } from '../verdict.ts';
import {
  always,
  atTheEnd,
  type Contradiction,
  type FinalInvariant,
  type Invariant,
  type Observation,
  perMachine,
} from './invariant.ts';
import type { Selector } from './selector.ts';

/** A step of a saga that was done, or compensated. */
export interface SagaEffect {
  readonly saga: string;
  /** From 1. */
  readonly step: number;
  readonly kind: 'done' | 'compensated';
}

interface Effects {
  readonly latest: readonly SagaEffect[];
  readonly before: number;
}

/** How to read sagas from exposed states. */
export interface Sagas {
  /** The latest effects at this machine, in order, and the number of effects before them. A restart changes neither. */
  readonly effects: Selector<Effects>;
  /** The number of steps of a saga. */
  steps(saga: string): number;
  /**
   * Steps with equal numbers run in parallel, and may be executed and compensated in any order; those with greater numbers
   * run after them. By default, steps run one after another.
   */
  stage?(saga: string, step: number): number;
}

interface Step {
  readonly isDone: boolean;
  readonly isCompensated: boolean;
  readonly host: string;
  readonly atUs: number;
}

/** The effects of all machines so far, by saga and step. */
class Progress {
  readonly sagas = new Map<string, Map<number, Step>>();
  readonly #readOf = perMachine(() => ({ effects: 0 }));
  readonly #stage: NonNullable<Sagas['stage']>;

  constructor({ stage = (_, step) => step }: Sagas) {
    this.#stage = stage;
  }

  /** Reads the effects that are new, up to the first one that is wrong. */
  read({ latest, before }: Effects, host: string, atUs: number): Contradiction | undefined {
    const position = this.#readOf(host);
    while (position.effects < before + latest.length) {
      const effect = latest[position.effects++ - before];
      if (effect === undefined) {
        const message =
          `${host} exposes its effects from number ${before + 1} on, but number ${position.effects} was ` +
          `never seen`;
        return { message, ...shownByStates([{ host, sinceUs: atUs, shows: { effectsBefore: before } }]) };
      }
      const problem = this.#add(effect, host, atUs);
      if (problem === undefined) continue;
      const { saga, step, kind } = effect;
      const what = kind === 'done' ? `step ${step}` : `the compensation of step ${step}`;
      const message = `saga ${show(saga)}: ${what} took effect on ${host} at ${showUs(atUs)}, ${problem}`;
      return { message, ...shownByStates([{ host, sinceUs: atUs, shows: { ...effect } }], { ids: [saga] }) };
    }
    return undefined;
  }

  #add({ saga, step, kind }: SagaEffect, host: string, atUs: number): string | undefined {
    const steps = getOrCreate(this.sagas, saga, () => new Map());
    const before = steps.get(step);
    if (kind === 'done') {
      steps.set(step, { isDone: true, isCompensated: false, host, atUs });
      if (before?.isCompensated) return `after it had been compensated at ${showUs(before.atUs)}`;
      if (before?.isDone) return repeated(before);
      const stage = this.#stage(saga, step);
      const undone = [...steps].find(
        ([other, progress]) => progress.isCompensated && this.#stage(saga, other) !== stage,
      );
      if (undone === undefined) return undefined;
      return `although step ${undone[0]} had been compensated at ${showUs(undone[1].atUs)}`;
    }
    if (before?.isCompensated) return repeated(before);
    steps.set(step, { isDone: before?.isDone ?? false, isCompensated: true, host, atUs });
    if (before === undefined) return 'although the step had not been done';
    const stage = this.#stage(saga, step);
    const later = [...steps].find(
      ([other, progress]) => this.#stage(saga, other) > stage && progress.isDone && !progress.isCompensated,
    );
    if (later === undefined) return undefined;
    return `before step ${later[0]}, which had been done at ${showUs(later[1].atUs)}, was compensated`;
  }
}

const repeated = ({ host, atUs }: Step): string => `although it already had on ${host} at ${showUs(atUs)}`;

/**
 * Steps take effect at most once, and never after a compensation. Compensations run in reverse order, at most once
 * each.
 */
export function sagaOrder(name: string, about: string, sagas: Sagas): Invariant {
  const start = () => {
    const progress = new Progress(sagas);
    return ({ host, state, atUs }: Observation<Effects>) => progress.read(state, host, atUs);
  };
  return always(name, about, sagas.effects, start, ({ latest }) => latest.length > 0);
}

/** At the end, every saga is done completely, or all that was done is compensated. Inconclusive if there are no sagas. */
export function sagasEnd(name: string, about: string, sagas: Sagas): FinalInvariant {
  return atTheEnd(name, about, sagas.effects, () => {
    const progress = new Progress(sagas);
    return {
      observe({ host, state: effects, atUs }) {
        // Effects in a wrong order violate `sagaOrder`; here they only have to be read.
        while (progress.read(effects, host, atUs) !== undefined);
      },
      judge(endUs) {
        const violations: Violation[] = [];
        for (const [saga, steps] of progress.sagas) {
          const left = [...steps]
            .filter(([, record]) => record.isDone && !record.isCompensated)
            .sort(([a], [b]) => a - b);
          const count = sagas.steps(saga);
          if (left.length === 0 || left.length === count) continue;
          const message =
            `saga ${show(saga)} is half done at the end: of its ${count} steps, ` +
            `${left.map(([step]) => step).join(', ')} took effect and ` +
            `${left.length === 1 ? 'was' : 'were'} not compensated`;
          const states = left.map(([step, { host, atUs }]) => ({
            host,
            sinceUs: atUs,
            shows: { saga, step },
          }));
          violations.push({
            check: name,
            message,
            ...shownByStates(states, { ids: [saga] }),
            atUs: endUs,
          });
        }
        if (violations.length > 0) return failed(...violations);
        return progress.sagas.size > 0 ? passed : inconclusive('no saga took any effect');
      },
    };
  });
}
