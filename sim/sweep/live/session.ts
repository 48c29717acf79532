/** Answers the requests of live pages, one after the other, with the one run that waits in a worker. */
import { randomUUID } from 'node:crypto';
import { jsonFinding } from '../../../reports/index.ts';
import type { PageRun } from '../../../reports/page/data.ts';
import type { LiveReply, LiveRequest } from '../../../reports/page/live/messages.ts';
import { changedByHand, repeating } from '../../../reports/page/simulator/plans.ts';
import { reasonText } from '../../../reports/words/reasons.ts';
import { formatScenario, hostsOf, type Outcome, type Scenario, systemOf } from '../../engine/index.ts';
import { lastEntryUs, scriptOf } from '../../engine/run/plan.ts';
import { workloadOf } from '../../engine/scenario/notation/workload-model.ts';
import { idle } from '../../engine/scenario/scenario.ts';
import type { Loaded } from '../load/load.ts';
import type { LiveView } from '../runner/live-job.ts';
import { runOne } from '../runner/one-run.ts';
import type { JobRunner } from '../runner/worker-pool.ts';
import { checkNames, type KnownNames, readRequest } from './requests.ts';

/** A run that a live page can show. */
export interface LiveVariant {
  readonly seed: string;
  /** Its plan without any actions. It is called once, and may run the scenario. */
  plan(): Promise<Scenario>;
}

/** A saved run goes on for up to this long after what has been simulated. */
const roundUs = 1_000_000;
const restUsMax = 2_000_000;

export class LiveSession {
  readonly #loaded: Loaded;
  readonly #variants: readonly LiveVariant[];
  readonly #pool: JobRunner;
  readonly #plans = new Map<LiveVariant, Scenario>();
  #last: Promise<unknown> = Promise.resolve();

  /** @param pool is used for nothing else meanwhile */
  constructor(loaded: Loaded, variants: readonly LiveVariant[], pool: JobRunner) {
    this.#loaded = loaded;
    this.#variants = variants;
    this.#pool = pool;
  }

  /** See `LiveSite.answer`. */
  async answer(body: string, signal: AbortSignal, reply: (reply: LiveReply) => void): Promise<void> {
    const request = readRequest(body, this.#variants.length);
    const answered = this.#last.then(() => this.#simulate(request, signal, reply));
    this.#last = answered.catch(() => {});
    await answered;
  }

  /**
   * Runs the first variant until no client waits for an answer, but not for long. To be called before the first request.
   * @returns the virtual time that it has reached
   */
  async restAfter(fromUs: number): Promise<number> {
    let untilUs = fromUs;
    for (let stepUs = 1000; stepUs <= restUsMax; stepUs *= 2) {
      let isWaiting = false;
      await this.#simulate({ setup: 0, actions: [], untilUs }, new AbortController().signal, (reply) => {
        isWaiting = 'run' in reply && reply.run.run!.history.some(({ returnUs }) => returnUs === null);
      });
      if (!isWaiting) break;
      untilUs += stepUs;
    }
    return untilUs;
  }

  async #simulate(
    { setup, actions, untilUs, known }: LiveRequest,
    signal: AbortSignal,
    reply: (reply: LiveReply) => void,
  ): Promise<void> {
    const variant = this.#variants[setup]!;
    if (signal.aborted) return;
    const base = this.#plans.get(variant) ?? (await variant.plan());
    this.#plans.set(variant, base);
    checkNames(actions, knownNamesOf(base, this.#loaded));
    const plan = changedByHand(base, actions);
    while (!signal.aborted) {
      const job = { type: 'live', seed: variant.seed, plan, untilUs, known, spareId: randomUUID() } as const;
      const { outcome, live } = await runOne(this.#loaded, job, { pool: this.#pool }, false);
      if (live !== undefined) return reply({ run: this.#pageRun(plan, outcome, live), from: live.from });
      if (outcome.isAborted) return reply({ error: abortText(outcome) });
      reply({ reachedUs: outcome.virtualUs });
    }
  }

  #pageRun(plan: Scenario, outcome: Outcome, { underWay, counterexample }: LiveView): PageRun {
    const { name, catalogue } = this.#loaded;
    const { seed, verdict, reasons, availability, virtualUs } = outcome;
    const finding = {
      outcome,
      run: { scenario: plan, seed, outcome },
      ...(counterexample && { counterexample }),
    };
    const { run, ...facts } = jsonFinding(name, { ...finding, replay: '' });
    const neededUs = roundUs * Math.ceil((Math.max(virtualUs, lastEntryUs(plan)) + 1) / roundUs);
    const saved = { ...repeating(plan, outcome), durationUs: Math.min(plan.durationUs, neededUs) };
    return {
      ...{ ...facts, verdict, reasons, availability },
      run: { ...run!, ...(underWay && { underWay }) },
      file: formatScenario(saved, catalogue),
    };
  }
}

/** Why a run has ended without a record. */
export const abortText = ({ violations: [violation], reasons: [reason] }: Outcome): string =>
  violation?.message ?? reasonText(reason!);

function knownNamesOf(plan: Scenario, { catalogue }: Loaded): KnownNames {
  const { servers, clients } = hostsOf(systemOf(plan, catalogue), {
    ...plan,
    clients: plan.workload.clients,
  });
  const { operations = [] } = workloadOf(plan.workload, catalogue);
  const scripted = scriptOf(plan).flatMap(({ f }) => (f === idle ? [] : f));
  return { servers: servers.map(({ id }) => id), clients, operations: [...operations, ...scripted] };
}
