import { CompactedJournal, type LogView } from '../../building-blocks/compacted-journal.ts';
import { decodeJson, encodeJson } from '../../building-blocks/json.ts';
import { recovering } from '../../building-blocks/recovering.ts';
import type { Shape } from '../../building-blocks/shape.ts';
import { sagaContract } from '../../contracts/saga.ts';
import { clockResolutionMs, type Host, isRefused, type Message, Refused, type Timer } from '../../host.ts';
import type { Horizon } from '../ids.ts';
import { answerRead } from '../read.ts';
import { type SagaWire, type StepAnswer, serviceShapes } from './messages.ts';
import type { SagaOptions } from './options.ts';
import type { EffectView, ServiceRecord, StepRecord } from './records.ts';
import type { Rules } from './rules.ts';
import type { ServiceState } from './state.ts';
import { type Effects, StepTable } from './step-table.ts';

/** What every service exposes. */
export interface StepsView {
  readonly role: 'service';
  /** The latest durable effects, in order. */
  readonly effects: readonly EffectView[];
  /** The number of effects before these. */
  readonly effectsBefore: number;
  readonly log: LogView;
}

/** The program of a service, which executes and compensates the steps of sagas, each at most once. */
export function service(
  host: Host<SagaWire>,
  state: ServiceState,
  { compactionRecords }: Pick<SagaOptions, 'compactionRecords'>,
  rules: Rules,
): Promise<void> {
  const open = async () => {
    const { journal, records } = await CompactedJournal.open(host.disk, 'steps.log', compactionRecords);
    const log = records.map((record) => decodeJson<ServiceRecord>(record));
    return new Service(host, state, rules, journal, log);
  };
  host.accept(serviceShapes(state.request as Shape<Message>));
  return recovering(host, open, {
    act(self, { saga, step, request, results, horizon }) {
      self.learn(saga, horizon);
      return self.act({ saga, step, request, results, state: 'done' });
    },
    query: (_, { request, results }) =>
      answerOf(() => {
        if (state.query === undefined) throw new Refused('this service answers no queries');
        return state.query(request, results);
      }),
    read: (_, { key }) => answerRead(state, key),
    async compensate(self, { saga, step, horizon }) {
      self.learn(saga, horizon);
      await self.compensate(saga, step);
      return null;
    },
  });
}

const tooLate: StepAnswer = { status: 'refused', reason: 'the step has been cancelled' };

/** The result of a function, or the reason if it throws `Refused`. */
function answerOf(answer: () => unknown): StepAnswer {
  try {
    return { status: 'done', result: (answer() ?? null) as Message };
  } catch (error) {
    if (!isRefused(error)) throw error;
    return { status: 'refused', reason: error.message };
  }
}

class Service {
  readonly #host: Host<SagaWire>;
  readonly #rules: Rules;
  readonly #journal: CompactedJournal;
  readonly #steps: StepTable;
  readonly #state: Pick<ServiceState, 'time' | 'onSync'>;
  /** The time in the log when this incarnation started. */
  readonly #startMs: number;
  #durable: Effects = { latest: [], before: 0 };
  #alarm: Timer | undefined;

  constructor(
    host: Host<SagaWire>,
    state: ServiceState,
    rules: Rules,
    journal: CompactedJournal,
    log: readonly ServiceRecord[],
  ) {
    this.#host = host;
    this.#steps = new StepTable(state);
    this.#rules = rules;
    this.#journal = journal;
    this.#state = state;
    for (const record of log) this.#steps.apply(record);
    this.#startMs = this.#steps.timeMs;
    // A crash may have come between storing an effect and reporting it.
    this.#noteDurable(this.#steps.effects);
    this.#setAlarm();
    // The log has just been read, so it is durable.
    state.onSync?.()();
    host.expose((): StepsView => {
      const { latest: effects, before: effectsBefore } = this.#durable;
      return { role: 'service', effects, effectsBefore, log: journal.view, ...state.view?.() };
    });
  }

  /** Takes the horizon that came with a message about this saga. */
  learn(saga: string, horizon: Horizon): void {
    this.#steps.horizons.learn(saga, horizon);
  }

  async act(record: StepRecord): Promise<StepAnswer> {
    const { saga, step } = record;
    // The request is a late duplicate, or was delayed until the orchestrator gave up.
    if (this.#steps.isForgotten(saga, step)) return tooLate;
    switch (this.#rules.onAction(this.#steps.of(saga, step)?.state)) {
      case 'refuse':
        return tooLate;
      case 'confirm':
        await this.#sync();
        break;
      case 'act': {
        const answer = answerOf(() => this.#write(record));
        if (answer.status === 'refused') return answer;
        await this.#sync();
      }
    }
    return { status: 'done', result: this.#steps.of(saga, step)?.result ?? null };
  }

  async compensate(saga: string, step: number): Promise<void> {
    if (this.#steps.isForgotten(saga, step)) return;
    const known = this.#steps.of(saga, step);
    switch (this.#rules.onCompensation(known?.state)) {
      case 'confirm':
        return this.#sync();
      case 'cancel':
        this.#host.log('step cancelled', { saga, step });
        this.#write({ saga, step, request: null, results: {}, state: 'cancelled' });
        return this.#sync();
      case 'undo':
        this.#write({ saga, step, request: null, results: {}, ...known, state: 'compensated' });
        return this.#sync();
    }
  }

  /**
   * Takes effect immediately, and becomes durable with the next `#sync`.
   *
   * @throws Refused the step cannot be executed; nothing is written
   */
  #write(untimed: StepRecord | { readonly kind: 'time' }): void {
    const atMs = this.#startMs + Math.floor(this.#host.clock.elapsed());
    const record = this.#state.time === undefined ? untimed : { ...untimed, atMs };
    this.#steps.apply(record as ServiceRecord);
    this.#journal.append(encodeJson(record));
    if (this.#journal.hasGrown) this.#journal.rewrite([encodeJson(this.#steps.compact())]);
    this.#setAlarm();
  }

  /** Lets the state know when something is due. */
  #setAlarm(): void {
    this.#alarm?.cancel();
    const dueMs = this.#state.time?.dueMs ?? null;
    if (dueMs === null) return;
    const leftMs = dueMs - this.#startMs - this.#host.clock.elapsed();
    this.#alarm = this.#host.clock.after(Math.max(leftMs, 0) + clockResolutionMs, () =>
      this.#write({ kind: 'time' }),
    );
  }

  /** Resolves when all effects so far are durable and reported. */
  async #sync(): Promise<void> {
    const { effects } = this.#steps;
    const onDurable = this.#state.onSync?.();
    await this.#journal.sync();
    this.#noteDurable(effects);
    onDurable?.();
  }

  #noteDurable(effects: Effects): void {
    const known = this.#durable.before + this.#durable.latest.length;
    for (const { kind: type, saga, step } of effects.latest.slice(Math.max(0, known - effects.before)))
      this.#host.report(sagaContract, { type, saga, step });
    this.#durable = effects;
  }
}
