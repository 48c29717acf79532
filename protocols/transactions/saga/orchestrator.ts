import { inBackground } from '../../building-blocks/background.ts';
import { pacedAnswer } from '../../building-blocks/calls.ts';
import { CompactedJournal, type LogView } from '../../building-blocks/compacted-journal.ts';
import { decodeJson, encodeJson } from '../../building-blocks/json.ts';
import { recovering } from '../../building-blocks/recovering.ts';
import { viewKind } from '../../building-blocks/view-kind.ts';
import { sagaContract } from '../../contracts/saga.ts';
import { type Host, isRefused, Refused } from '../../host.ts';
import { formatId, parseId } from '../ids.ts';
import {
  type Ending,
  orchestratorShapes,
  type Results,
  type SagaOutcome,
  type SagaWire,
  type Step,
  type StepAnswer,
} from './messages.ts';
import type { OrchestratorOptions } from './options.ts';
import {
  findValidationError,
  formatTitle,
  kindOf,
  nextOf,
  type Progress,
  resultsOf,
  stageEnd,
} from './progress.ts';
import type { SagaRecord } from './records.ts';
import type { Rules } from './rules.ts';
import { SagaTable } from './saga-table.ts';

/** The program of an orchestrator. */
export function orchestrator(
  host: Host<SagaWire>,
  options: OrchestratorOptions,
  rules: Rules,
): Promise<void> {
  const open = async () => {
    const { journal, records } = await CompactedJournal.open(
      host.disk,
      'sagas.log',
      options.compactionRecords,
    );
    const log = records.map((record) => decodeJson<SagaRecord>(record));
    const self = new Orchestrator(host, options, rules, journal, log);
    await journal.sync();
    self.resume();
    return self;
  };
  host.accept(orchestratorShapes);
  return recovering(host, open, {
    begin: (self) => ({ saga: self.begin() }),
    submit: async (self, { saga, steps }) => (await self.submit(saga, steps)) ?? { outcome: null },
    parked: (self) => ({ sagas: self.parked }),
    unpark: (self, { saga }) => self.unpark(saga),
  });
}

/** Describes a saga's progress. */
export interface SagaView {
  readonly state: 'acting' | 'compensating' | 'parked';
  /** The number of the current step, starting at 1. If several steps are running in parallel, this is the first of them. */
  readonly step: number;
  readonly name?: string;
  /** Which step failed, and why. */
  readonly reason?: string;
}

/** What an orchestrator exposes. */
export interface OrchestratorView {
  readonly role: 'orchestrator';
  /** Number of sagas started in this incarnation. */
  readonly begun: number;
  /** Number of sagas that are being executed. */
  readonly open: number;
  /** The sagas that are not finished. */
  readonly sagas: ReadonlyMap<string, SagaView>;
  /** The sagas that an operator has to look at. */
  readonly parked: readonly string[];
  readonly log: LogView;
}

export const orchestratorView = viewKind<OrchestratorView>('orchestrator');

const backoffMaxMs = 60_000;

function endingOf(progress: Progress, outcome: SagaOutcome): Ending {
  if (outcome === 'done') return { outcome, results: resultsOf(progress) };
  return progress.reason === null ? { outcome } : { outcome, reason: progress.reason };
}

class Orchestrator {
  readonly #host: Host<SagaWire>;
  readonly #options: OrchestratorOptions;
  readonly #rules: Rules;
  readonly #journal: CompactedJournal;
  readonly #table: SagaTable;
  /** The sagas that are being executed, with their future outcomes. */
  readonly #running = new Map<string, Promise<Ending>>();
  readonly #views = new Map<string, SagaView>();
  #begun = 0;
  /** The sagas whose `parked` records are durable. */
  parked: readonly string[] = [];

  constructor(
    host: Host<SagaWire>,
    options: OrchestratorOptions,
    rules: Rules,
    journal: CompactedJournal,
    log: readonly SagaRecord[],
  ) {
    this.#host = host;
    this.#options = options;
    this.#rules = rules;
    this.#journal = journal;
    this.#table = new SagaTable(options.outcomesKept);
    for (const record of log) this.#table.restore(record);
    this.#write({ kind: 'incarnation', number: this.#table.incarnation + 1 });
    this.#updateParked();
    host.expose(() =>
      orchestratorView.mark({
        role: 'orchestrator',
        begun: this.#begun,
        open: this.#running.size,
        sagas: this.#views,
        parked: this.parked,
        log: journal.view,
      }),
    );
  }

  /** Continues the sagas that a crash interrupted, forward or backward. */
  resume(): void {
    for (const progress of this.#table.open.values()) {
      this.#show(progress);
      if (progress.isParked) continue;
      this.#host.log('saga resumed', { saga: progress.saga, next: nextOf(progress).kind });
      inBackground(this.#host.clock, this.#run(progress.saga, this.#proceed(progress)));
    }
  }

  /** Returns an id that no other saga has or will have. */
  begin(): string {
    this.#begun += 1;
    const { incarnation } = this.#table;
    return formatId({ origin: this.#host.id, incarnation, number: this.#begun });
  }

  /** The outcome; null if it has been forgotten. */
  async submit(saga: string, steps: readonly Step[]): Promise<Ending | null> {
    const { outcomes, open, incarnation } = this.#table;
    const outcome = this.#running.get(saga) ?? outcomes.of(saga);
    if (outcome !== undefined) return outcome;
    const progress = open.get(saga);
    if (progress?.isParked) return endingOf(progress, 'parked');
    // This includes ids that were submitted so late that services already consider them finished.
    if (outcomes.isForgotten(saga)) return null;
    // An earlier incarnation left no record, so no step was or will be executed.
    if (parseId(saga)?.incarnation !== incarnation) {
      return { outcome: 'compensated', reason: 'the orchestrator restarted before the saga began' };
    }
    const problem = findValidationError(steps);
    if (problem !== undefined) throw new Refused(problem);
    return this.#run(saga, this.#start(saga, steps));
  }

  /** Resumes a parked saga. For any other saga, resolves with its outcome. */
  async unpark(saga: string): Promise<Ending> {
    // A saga that is being parked is still running until its record is durable.
    const outcome = this.#running.get(saga) ?? this.#table.outcomes.of(saga);
    if (outcome !== undefined) return outcome;
    const progress = this.#table.open.get(saga);
    if (progress === undefined) throw new Refused(`there is no saga ${JSON.stringify(saga)}`);
    this.#write({ kind: 'unparked', saga });
    this.#updateParked();
    return this.#run(saga, this.#proceed(progress));
  }

  #updateParked(): void {
    this.parked = [...this.#table.open.values()].filter(({ isParked }) => isParked).map(({ saga }) => saga);
  }

  #run(saga: string, execution: Promise<Ending>): Promise<Ending> {
    const running = execution.finally(() => this.#running.delete(saga));
    this.#running.set(saga, running);
    return running;
  }

  async #start(saga: string, steps: readonly Step[]): Promise<Ending> {
    const stages = steps.map((step, at) => (kindOf(step) === 'query' ? null : stageEnd(steps, at + 1)));
    this.#host.report(sagaContract, { type: 'begun', saga, steps: steps.length, stages });
    this.#write({ kind: 'begin', saga, steps });
    await this.#rules.forceBegin(this.#journal);
    return this.#proceed(this.#table.open.get(saga)!);
  }

  async #proceed(progress: Progress): Promise<Ending> {
    const { saga, steps } = progress;
    for (;;) {
      const next = nextOf(progress);
      this.#show(progress);
      if (next.kind === 'end') return this.#end(progress, next.outcome);
      if (next.kind === 'compensate') {
        const { step } = next;
        const isCompensated = await this.#compensate(progress, step);
        this.#write({ kind: isCompensated ? 'compensated' : 'parked', saga, step });
        continue;
      }
      const results = resultsOf(progress);
      const failures = await Promise.all(next.steps.map((step) => this.#act(progress, step, results)));
      const failedAt = failures.findIndex((failure) => failure !== undefined);
      if (failedAt >= 0) {
        const reason = `${formatTitle(steps, next.steps[failedAt]!)}: ${failures[failedAt]}`;
        this.#host.log('saga aborted', { saga, reason });
        // Failed steps have to be compensated too: they may have been executed, or a late request may still arrive.
        this.#write({ kind: 'abort', saga, step: stageEnd(steps, next.steps[0]!), reason });
      }
      // Otherwise, after a crash, these steps might be repeated and fail, and the steps after them would not be
      // compensated.
      await this.#journal.sync();
    }
  }

  async #end(progress: Progress, outcome: SagaOutcome): Promise<Ending> {
    const { saga } = progress;
    const ending = endingOf(progress, outcome);
    if (outcome !== 'parked') this.#write({ kind: 'end', saga, ...ending });
    await this.#journal.sync();
    if (outcome === 'parked') {
      this.#updateParked();
    } else {
      this.#table.ended(saga);
      this.#views.delete(saga);
    }
    const { reason } = ending;
    this.#host.log(outcome === 'parked' ? 'saga parked' : 'saga ended', {
      saga,
      outcome,
      ...(reason !== undefined && { reason }),
    });
    return ending;
  }

  /** Returns why the step was not executed, or may not have been; undefined if it was. */
  async #act({ saga, steps }: Progress, step: number, results: Results): Promise<string | undefined> {
    const { clock } = this.#host;
    const { stepTimeout, attempts: attemptsMax, backoff } = this.#options;
    const current = steps[step - 1]!;
    const { service, request, timeoutMs = stepTimeout, attempts = attemptsMax } = current;
    const kind = kindOf(current);
    let failure = '';
    const call = async (): Promise<StepAnswer> => {
      try {
        if (kind === 'query')
          return await this.#host.call(service, 'query', { saga, request, results }, { timeoutMs });
        const { horizon } = this.#table;
        const ask = { saga, step, request, results, horizon };
        return await this.#host.call(service, 'act', ask, { timeoutMs });
      } catch (error) {
        failure = isRefused(error) ? `${service}: ${error.message}` : `no answer from ${service}`;
        throw error;
      }
    };
    let pauseMs = current.backoffMs ?? backoff;
    for (let attempt = 1; kind === 'retriable' || attempt <= attempts; attempt++) {
      if (attempt > 1 && pauseMs > 0) {
        await clock.sleep(pauseMs);
        pauseMs = Math.min(2 * pauseMs, backoffMaxMs);
      }
      const answer = await pacedAnswer(clock, timeoutMs, call);
      if (answer === undefined) continue;
      if (answer.status === 'done') {
        this.#write({ kind: 'done', saga, step, result: answer.result });
        return undefined;
      }
      if (kind !== 'retriable') return answer.reason;
      await clock.sleep(timeoutMs);
    }
    return failure;
  }

  /** Returns false if it failed too often. */
  async #compensate({ saga, steps }: Progress, step: number): Promise<boolean> {
    const { compensationAttempts: attempts, stepTimeout } = this.#options;
    const { service, timeoutMs = stepTimeout } = steps[step - 1]!;
    const call = () => {
      const { horizon } = this.#table;
      return this.#host.call(service, 'compensate', { saga, step, horizon }, { timeoutMs });
    };
    for (let attempt = 1; attempts === 0 || attempt <= attempts; attempt++) {
      if ((await pacedAnswer(this.#host.clock, timeoutMs, call)) !== undefined) return true;
    }
    return false;
  }

  #show(progress: Progress): void {
    const { saga, steps, reason } = progress;
    const next = nextOf(progress);
    if (next.kind === 'end' && next.outcome !== 'parked') return;
    const step =
      next.kind === 'act' ? next.steps[0]! : next.kind === 'compensate' ? next.step : progress.undo!;
    const { name } = steps[step - 1]!;
    this.#views.set(saga, {
      state: next.kind === 'act' ? 'acting' : next.kind === 'compensate' ? 'compensating' : 'parked',
      step,
      ...(name !== undefined && { name }),
      ...(reason !== null && { reason }),
    });
  }

  /** Takes effect immediately, and becomes durable with the next record that is forced. */
  #write(record: SagaRecord): void {
    this.#journal.append(encodeJson(record));
    this.#table.apply(record);
    if (this.#journal.hasGrown) this.#journal.rewrite(this.#table.records.map(encodeJson));
  }
}
