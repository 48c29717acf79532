/** Sagas (Garcia-Molina & Salem, SIGMOD 1987, §2): T1 … Tn, or T1 … Tj followed by Cj … C1. */

import { getOrCreate } from '../collections.ts';
import type { ShownState } from '../evidence.ts';
import { counted, show, showUs } from '../plain.ts';
import { failed, inconclusive, passed, shownByStates, type Violation } from '../verdict.ts';
import {
  atTheEnd,
  type Contradiction,
  defineInvariant,
  type FinalInvariant,
  type Invariant,
  type Observation,
} from './invariant.ts';
import type { Selector } from './selector.ts';

/** A step of a saga that was done, or compensated. */
interface Effect {
  readonly type: 'done' | 'compensated';
  readonly saga: string;
  /** From 1. */
  readonly step: number;
}

interface Beginning {
  readonly type: 'begun';
  readonly saga: string;
  readonly steps: number;
  /** For each step. Those with equal numbers run in parallel, and those with `null` have no effect. Default: 1, 2, 3 … */
  readonly stages?: readonly (number | null)[] | undefined;
}

/** What happens to sagas in one turn of a machine. After a restart, a machine may repeat each of its earlier effects once. */
export type SagaEvents = readonly (Beginning | Effect)[];

interface Sighting {
  readonly effect: Effect;
  readonly host: string;
  readonly atUs: number;
  /** The last one that has reported the effect. */
  incarnation: number;
  /** The turn in which it did. */
  seq: number;
}

class Saga {
  /** By step. Undefined if the beginning was not seen. */
  stages: ReadonlyMap<number, number> | undefined;
  readonly done = new Map<number, Sighting>();
  readonly compensated = new Map<number, Sighting>();

  /** The steps that were done and not compensated, in order. */
  get inEffect(): Sighting[] {
    const left = [...this.done.values()].filter(({ effect }) => !this.compensated.has(effect.step));
    return left.sort((a, b) => a.effect.step - b.effect.step);
  }

  /** The steps that a restarted machine has reported as done, without recovering their compensation. */
  get redone(): Sighting[] {
    return [...this.done.values()].filter(({ effect, host, incarnation }) => {
      const compensation = this.compensated.get(effect.step);
      return compensation?.host === host && compensation.incarnation < incarnation;
    });
  }

  stageOf(step: number): number {
    return this.stages?.get(step) ?? step;
  }

  /** What is wrong with a new effect, and the earlier ones that show it. */
  conflictOf({ type, step }: Effect): readonly [words: string, ...others: Sighting[]] | undefined {
    const again = this[type].get(step);
    if (again) return [`although it already had on ${again.host} at ${showUs(again.atUs)}`, again];
    const stage = this.stageOf(step);
    if (type === 'compensated') {
      if (!this.done.has(step)) return ['although the step had not been done'];
      const later = this.inEffect.find(({ effect }) => this.stageOf(effect.step) > stage);
      const words = `before step ${later?.effect.step}, which had been done at ${showUs(later?.atUs ?? 0)}, was compensated`;
      return later && [words, later];
    }
    const undone = [...this.compensated.values()].find(
      ({ effect }) => effect.step === step || this.stageOf(effect.step) !== stage,
    );
    if (undone)
      return [`although step ${undone.effect.step} had been compensated at ${showUs(undone.atUs)}`, undone];
    const [skipped] =
      [...(this.stages ?? [])].find(([other, its]) => its < stage && !this.done.has(other)) ?? [];
    return skipped === undefined ? undefined : [`although step ${skipped} had not been done`];
  }
}

/** The effects of all machines so far. */
class Progress {
  readonly sagas = new Map<string, Saga>();
  /** The machines that have reported an effect, with the incarnation that did so first. */
  readonly #reporters = new Map<string, number>();
  readonly #restarted = new Set<string>();
  readonly #repeaters = new Set<string>();

  /** Returns what is wrong with the first event that is out of order. */
  read({ host, incarnation, state: events, atUs, seq }: Observation<SagaEvents>): Contradiction | undefined {
    if (incarnation > (this.#reporters.get(host) ?? incarnation)) this.#restarted.add(host);
    let first: Contradiction | undefined;
    for (const event of events) {
      const saga = getOrCreate(this.sagas, event.saga, () => new Saga());
      if (event.type === 'begun') saga.stages = stagesOf(event);
      else {
        const found = this.#add(saga, { effect: { ...event }, host, atUs, incarnation, seq });
        first ??= found;
      }
    }
    return first;
  }

  #add(saga: Saga, sighting: Sighting): Contradiction | undefined {
    const { effect, host, atUs, incarnation, seq } = sighting;
    const { type, step } = effect;
    const before = saga[type].get(step);
    const undoing = type === 'done' ? saga.compensated.get(step) : undefined;
    const isUndone = undoing?.host === host && undoing.incarnation === incarnation && undoing.seq < seq;
    if (before?.host === host && before.incarnation < incarnation && !isUndone) {
      Object.assign(before, { incarnation, seq });
      this.#repeaters.add(host);
      return undefined;
    }
    getOrCreate(this.#reporters, host, () => incarnation);
    const [words, ...others] = saga.conflictOf(effect) ?? [];
    saga[type].set(step, sighting);
    if (words === undefined) return undefined;
    const what = type === 'done' ? `step ${step}` : `the compensation of step ${step}`;
    return {
      message: `saga ${show(effect.saga)}: ${what} took effect on ${host} at ${showUs(atUs)}, ${words}`,
      ...shownByStates([...others, sighting].map(stateOf), { ids: [effect.saga] }),
      ...(before === undefined && this.caveat),
    };
  }

  /** A crash can come between storing an effect and reporting it. That looks like a missing effect, unless the machine makes up for it. */
  get caveat(): Pick<Violation, 'explanation'> {
    const silent = [...this.#restarted].filter((host) => !this.#repeaters.has(host));
    const text = `after a restart, ${silent.join(' and ')} reported no earlier effect again; a service must report the effects that it recovers, or they count as missing`;
    return silent.length === 0 ? {} : { explanation: [text] };
  }
}

const stagesOf = ({ steps, stages }: Beginning): Map<number, number> =>
  new Map(
    Array.from({ length: steps }, (_, at) => at + 1).flatMap((step) => {
      const stage = stages?.[step - 1];
      return stage === null ? [] : [[step, stage ?? step] as const];
    }),
  );

const stateOf = ({ effect, host, atUs }: Sighting): ShownState => ({
  host,
  sinceUs: atUs,
  shows: { ...effect },
});

/**
 * Steps take effect in order, at most once, and never after a compensation. Compensations run in reverse order, at most once
 * each.
 */
export function sagaOrder(name: string, about: string, events: Selector<SagaEvents>): Invariant {
  const start = () => {
    const progress = new Progress();
    return (observation: Observation<SagaEvents>) => progress.read(observation);
  };
  return defineInvariant(name, about, events, start, (some) => some.some(({ type }) => type !== 'begun'));
}

/** At the end, every saga is done completely, or all that was done is compensated. Inconclusive if there are no sagas. */
export function sagasEnd(name: string, about: string, events: Selector<SagaEvents>): FinalInvariant {
  return atTheEnd(name, about, events, () => {
    const progress = new Progress();
    return {
      // Effects in a wrong order violate `sagaOrder`; here they only have to be read.
      observe: (observation) => void progress.read(observation),
      judge(endUs, healed) {
        const begun = [...progress.sagas].filter(([, { done }]) => done.size > 0);
        const violations = begun.flatMap(([id, { inEffect, redone, stages }]): Violation[] => {
          // A machine that has not recovered may have been stopped in the middle of its replay.
          const again = redone.find(({ host }) => healed?.has(host) !== false);
          if (again !== undefined) {
            const message = `saga ${show(id)}: step ${again.effect.step} was compensated, but after a restart, ${again.host} reported only that it is done`;
            return [{ check: name, message, ...shownByStates([stateOf(again)], { ids: [id] }), atUs: endUs }];
          }
          if (stages === undefined || inEffect.length === 0) return [];
          if ([...stages.keys()].every((step) => inEffect.some(({ effect }) => effect.step === step)))
            return [];
          const message =
            `saga ${show(id)} is half done at the end: of its ${counted(stages.size, 'step')}, ` +
            `${inEffect.map(({ effect }) => effect.step).join(', ')} took effect and ` +
            `${inEffect.length === 1 ? 'was' : 'were'} not compensated`;
          const shown = shownByStates(inEffect.map(stateOf), { ids: [id] });
          return [{ check: name, message, ...shown, ...progress.caveat, atUs: endUs }];
        });
        if (violations.length > 0) return failed(...violations);
        const [unknown] = begun.find(([, { stages }]) => stages === undefined) ?? [];
        if (unknown !== undefined)
          return {
            ...inconclusive(`saga ${show(unknown)} has effects, but was never reported as begun`),
            mayHideViolation: true,
          };
        return begun.length > 0 ? passed : inconclusive('no saga took any effect');
      },
    };
  });
}
