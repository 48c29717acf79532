/**
 * Checks the learnt requests by sending them the way a real run will: from a scenario, through the race finder, and with a different seed.
 * During learning, a request may have succeeded only because of an earlier attempt or a lucky seed.
 */

import { isDeepStrictEqual } from 'node:util';
import { isThrottled, isWorking } from '../../../sim/check/answers.ts';
import { changedBy } from '../../../sim/engine/world/programs/read-write-sets.ts';
import { isWrite } from '../../../sim/http/routes/route.ts';
import type { ListedRequest } from '../../../sim/http/serial-support.ts';
import { variablesIn } from '../../../sim/http/template.ts';
import { sequenceOf } from '../../races/experiment.ts';
import { WorldEnded } from '../../races/lab/bench.ts';
import { Lab, unlessAbandoned } from '../../races/lab/lab.ts';
import { type MoveSequence, Moves } from '../../races/moves.ts';
import { type Call, hasSucceeded, statusOf } from '../../races/observation.ts';
import { PreconditionSearch, refusalIn } from '../../races/survey/preconditions.ts';
import type { TestedSystem } from '../../races/system.ts';
import {
  chainOf,
  endRehearsal,
  forget,
  type LearntRequest,
  type RehearsalProgress,
  type ServiceKnowledge,
} from './knowledge.ts';
import { isBrokenWrite } from './requests/broken-writes.ts';
import { plainText } from './requests/reaction.ts';
import { replaced } from './requests/values.ts';
import { type LearntWorkload, workloadOf } from './scenario/workload.ts';
import { logAttempt } from './watched-service.ts';

/** Where a rehearsal takes place. */
interface Stage {
  /** Performs a task with the system of a scenario that has this workload. */
  withSystem(workload: LearntWorkload, task: (system: TestedSystem) => Promise<void>): Promise<void>;
  /** Is called before a request is sent. */
  onRequest(id: string): void;
}

const seed = '2';
/**
 * The maximum number of request sequences (*walks*) tried to get one request to work. A real run tries more, so it will find any that we
 * find.
 */
const walksMax = 20;

/**
 * Fixes to try, in order, on a request that fails in the rehearsal. First lengthen `{key}`, since keys were longer during learning. Then
 * drop the optional fields, in case one of them causes the failure.
 */
const fallbacks: readonly ((request: LearntRequest) => LearntRequest['step'])[] = [
  ({ step }) => replaced(step, 'key', '{key}xx'),
  ({ step, plainStep = step }) => plainStep,
];

const hasWorked = (call: Call): boolean =>
  hasSucceeded(call) &&
  (call.isRead || isWorking(call.operation.answer!, changedBy(call.readWriteSet).length > 0));

const answerTextOf = (call: Call | undefined): string =>
  call
    ? `${statusOf(call)} ${plainText(call.errorBody ?? JSON.stringify(call.operation.output) ?? '')}`.trim()
    : 'it ends the run';

const basisOf = ({ requests }: ServiceKnowledge): string =>
  JSON.stringify([...requests.values()].map(({ id, step, after }) => [id, step, after]));

const noProgress = (knowledge: ServiceKnowledge): RehearsalProgress => ({
  basis: basisOf(knowledge),
  requests: new Map([...knowledge.requests].map(([id, request]) => [id, { ...request }])),
  fallbacks: 0,
  working: new Map(),
  tried: new Set(),
  failures: new Map(),
  isThrottled: false,
});

export class Rehearsal {
  readonly #knowledge: ServiceKnowledge;
  readonly #stage: Stage;
  readonly #progress: RehearsalProgress;
  #subjects: LearntWorkload['subjects'] = new Map();

  /** Goes on with the unfinished rehearsal in the knowledge, if that was about the same requests. */
  constructor(knowledge: ServiceKnowledge, stage: Stage) {
    const { rehearsal } = knowledge;
    this.#knowledge = knowledge;
    this.#stage = stage;
    this.#progress = rehearsal?.basis === basisOf(knowledge) ? rehearsal : noProgress(knowledge);
    knowledge.rehearsal = this.#progress;
  }

  get isThrottled(): boolean {
    return this.#progress.isThrottled;
  }

  /** Forgets the requests that fail, and those that depend on them. */
  async run(): Promise<void> {
    const [knowledge, progress] = [this.#knowledge, this.#progress];
    await this.#sendAll();
    for (const fallback of fallbacks.slice(progress.fallbacks)) {
      const changed = [...progress.failures.keys()]
        .flatMap((id) => knowledge.requests.get(id) ?? [])
        .filter((learnt) => !isDeepStrictEqual(fallback(learnt), learnt.step));
      for (const learnt of changed) progress.requests.get(learnt.id)!.step = fallback(learnt);
      progress.fallbacks += 1;
      if (changed.length > 0) await this.#sendAll();
    }
    endRehearsal(knowledge);
  }

  async #sendAll(): Promise<void> {
    const workload = workloadOf({ ...this.#knowledge, requests: this.#progress.requests }, {}, {});
    this.#subjects = workload.subjects;
    await this.#stage.withSystem(workload, (system) =>
      new Lab(system, seed)
        .during((lab) => this.#survey(system, lab))
        .catch((error) => {
          if (!(error instanceof WorldEnded)) throw error;
          // Whatever else ends a world is reported by the run.
          for (const reason of error.outcome.reasons ?? []) {
            if (reason.type !== 'set-up') continue;
            this.#knowledge.signIn!.refusals.unshift(
              `${reason.failure.message} when it was repeated for all clients`,
            );
            this.#knowledge.signIn!.isUnrepeatable = true;
          }
        }),
    );
  }

  /** Goes over the requests in the order in which they were learnt, until no more of them work. */
  async #survey(system: TestedSystem, lab: Lab): Promise<void> {
    const { requests } = system.support;
    const search = new PreconditionSearch(
      {
        requests,
        profiles: this.#progress.working,
        refusalOf: (name) => refusalIn(lab.lastReadWriteSetOf(name)),
      },
      new Moves(requests, system.scenario.workload.clients),
    );
    const open = [...this.#progress.requests.values()]
      .filter((request) => !isBrokenWrite(request))
      .flatMap((request) => requests.filter(({ name }) => this.#subjects.get(name) === request))
      .flatMap((last) =>
        [...requests.filter(({ name }) => last.predecessors.includes(name)), last].map((listed) => ({
          listed,
          last,
        })),
      );
    for (let count = -1; count < this.#progress.working.size;) {
      count = this.#progress.working.size;
      for (const { listed, last } of open) {
        if (this.#progress.working.has(listed.name)) continue;
        this.#stage.onRequest(this.#subjects.get(last.name)!.id);
        const failure = await this.#introduce(listed, search, lab);
        this.#noteResult(this.#subjects.get(last.name)!, failure);
      }
    }
  }

  /** @param detail the answer to the request or to an earlier step of its flow, if that has failed */
  #noteResult(request: LearntRequest, detail: string | undefined): void {
    const { working, failures } = this.#progress;
    if ([...this.#subjects].some(([name, subject]) => subject === request && working.has(name)))
      failures.delete(request.id);
    else if (detail !== undefined && !failures.has(request.id))
      failures.set(request.id, { kind: 'unrepeatable', detail });
    this.#progress.basis = basisOf(this.#knowledge);
  }

  /** Looks for a walk with which a request works. If none does, returns the answer to the first. */
  async #introduce(listed: ListedRequest, search: PreconditionSearch, lab: Lab): Promise<string | undefined> {
    const walks = new Map<string, MoveSequence>();
    const tried = new Set<string>();
    let failure: string | undefined;
    let best: { readonly walk: MoveSequence; readonly call: Call } | undefined;
    for (const walk of search.walksTo(listed, () => false)) {
      const name = JSON.stringify([listed.signature, walk]);
      if (walks.set(name, walk).size > walksMax) break;
      if (tried.has(name) || this.#progress.tried.has(name)) continue;
      const call = await this.#attempt(walk, lab, walks.size === 1);
      const isComplete = call?.captured?.includes(undefined) === false;
      if (call && hasWorked(call) && (isComplete || best === undefined)) best = { walk, call };
      if (best?.walk === walk && isComplete) break;
      tried.add(name);
      failure ??= answerTextOf(call);
      // No other walk gets past a limit that a fresh start has not lifted.
      if (call && isThrottled(call.operation) && walks.size === 1) break;
    }
    // Only save the failed walks once the search is complete. An interrupted search must start over, since it has lost its best walk and
    // the record of what the refused request read.
    for (const name of tried) this.#progress.tried.add(name);
    if (best === undefined) return failure;
    const { walk, call } = best;
    this.#progress.working.set(listed.name, {
      hasEffect: !listed.isRead,
      situations: [{ walk, changed: changedBy(call.readWriteSet) }],
    });
    const [plainWalk] = walks.values();
    this.#approve(listed, call, walk.length > plainWalk!.length ? walk.at(-2)!.f : undefined);
    return undefined;
  }

  /**
   * Sends a sequence of requests and returns the last call. If a request was rate-limited or refused without touching a store, the cause
   * may be in-memory state from earlier attempts, so we retry from a fresh start.
   */
  async #attempt(walk: MoveSequence, lab: Lab, isFirst: boolean): Promise<Call | undefined> {
    const { isFresh } = lab;
    const seen = await unlessAbandoned(
      lab.observe(sequenceOf(walk.map((move) => [move])), undefined, 'approximate'),
    );
    const call = seen?.calls[0];
    logAttempt(() => `${walk.map(({ f }) => f).join(', ')}\n  → ${answerTextOf(call).slice(0, 400)}\n`);
    if (seen === undefined || call === undefined || hasWorked(call)) return call;
    const isLimited = [...seen.earlier, call].some(({ operation }) => isThrottled(operation));
    const isRemembered = (other: Call) =>
      !hasWorked(other) && !other.isUnsent && other.readWriteSet.length === 0;
    this.#progress.isThrottled ||= isLimited;
    if (isFresh || !(isLimited || seen.earlier.some(isRemembered) || (isFirst && isRemembered(call))))
      return call;
    lab.noteLastingEffects();
    return this.#attempt(walk, lab, false);
  }

  /**
   * Saves the version of a request that worked in the rehearsal.
   * @param helper the write that had to be sent first. Recording it in the scenario saves every run from searching for it
   */
  #approve({ name, captures }: ListedRequest, { captured = [] }: Call, helper = ''): void {
    const knowledge = this.#knowledge;
    const [request, before] = [name, helper].map((each) =>
      knowledge.requests.get(this.#subjects.get(each)?.id ?? ''),
    );
    if (request === undefined) return;
    request.step = this.#subjects.get(name)!.step;
    if (before && !before.logsOut && isWrite(request.route) && !chainOf(knowledge, before).includes(request))
      request.after ??= before.id;
    // The response may lack some values. Only the requests that need those are forgotten.
    const lost = Object.values(captures).filter((_, at) => captured[at] === undefined);
    for (const { variable, capture } of knowledge.sources.filter(
      (source) => source.request === request.id && lost.includes(source.capture),
    ))
      for (const { id, step } of knowledge.requests.values())
        if (variablesIn(step).includes(variable))
          forget(knowledge, id, { kind: 'unrepeatable', detail: `${request.id} has no ${capture}` });
  }
}
