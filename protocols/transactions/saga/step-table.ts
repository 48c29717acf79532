import type { Message } from '../../host.ts';
import { Horizons } from '../ids.ts';
import type { EffectView, ServiceRecord, ServiceSnapshot, StepRecord } from './records.ts';
import type { ServiceState } from './state.ts';

/** More than can wait for one sync, so that all of them can be reported. */
const effectsMin = 64;

/** The latest effects at a service. */
export interface Effects {
  /** Oldest first. */
  readonly latest: readonly EffectView[];
  /** The number of effects before these. */
  readonly before: number;
}

/** The steps at a service and the data that they change, as recorded in its log. */
export class StepTable {
  /** The latest time in the log. */
  timeMs = 0;
  readonly horizons = new Horizons();
  readonly #steps = new Map<string, StepRecord>();
  readonly #state: ServiceState;
  #effects: Effects = { latest: [], before: 0 };

  constructor(state: ServiceState) {
    this.#state = state;
  }

  /** The latest effects, durable or not; a new object after each. */
  get effects(): Effects {
    return this.#effects;
  }

  /**
   * Applies a record, before it is written or when it is read from the log.
   *
   * @throws Refused the step cannot be executed; nothing has changed
   */
  apply(record: ServiceRecord): void {
    if (record.atMs !== undefined) {
      this.timeMs = record.atMs;
      if (!('kind' in record) || record.kind === 'time') this.#state.time?.pass(record.atMs);
    }
    if ('kind' in record) {
      if (record.kind === 'time') return;
      this.#state.load(record.state);
      for (const step of record.steps) this.#steps.set(keyOf(step.saga, step.step), step);
      for (const [origin, horizon] of record.horizons) this.horizons.set(origin, horizon);
      this.#effects = { latest: record.effects, before: record.effectsBefore };
      return;
    }
    const { saga, step, state, request } = record;
    let result: Message = null;
    if (state === 'done') result = (this.#state.act(request, record) as Message | undefined) ?? null;
    else if (state === 'compensated') this.#state.compensate(request, record);
    this.#steps.set(keyOf(saga, step), { ...record, result });
    if (state !== 'cancelled') this.#addEffect({ saga, step, kind: state });
  }

  of(saga: string, step: number): StepRecord | undefined {
    return this.#steps.get(keyOf(saga, step));
  }

  /** Whether the saga is finished and nothing is known about this step any more. It must not be executed any more. */
  isForgotten(saga: string, step: number): boolean {
    return !this.#steps.has(keyOf(saga, step)) && this.horizons.isFinished(saga);
  }

  /** Forgets the steps of finished sagas, and returns everything else. */
  compact(): ServiceSnapshot {
    for (const [key, { saga }] of this.#steps) {
      if (this.horizons.isFinished(saga)) this.#steps.delete(key);
    }
    return {
      kind: 'snapshot',
      atMs: this.timeMs,
      state: this.#state.save() as Message,
      steps: [...this.#steps.values()],
      horizons: [...this.horizons.all],
      effectsBefore: this.#effects.before,
      effects: this.#effects.latest,
    };
  }

  #addEffect(effect: EffectView): void {
    const latest = [...this.#effects.latest, effect];
    const dropped = latest.length < 2 * effectsMin ? 0 : latest.length - effectsMin;
    this.#effects = { latest: latest.slice(dropped), before: this.#effects.before + dropped };
  }
}

const keyOf = (saga: string, step: number): string => `${saga} ${step}`;
