/**
 * A quick first search of a large service: races the most promising requests as soon as they work, without waiting for the survey of all
 * requests. The full search tries them again later, so a preview can find bugs early but does not count towards a pass.
 */

import { distinctBy } from '../../sim/check/collections.ts';
import type { Violation } from '../../sim/check/verdict.ts';
import type { ListedRequest } from '../../sim/http/serial-support.ts';
import { serialEvidenceOf } from '../violations.ts';
import { collisionItem } from './kinds/collision.ts';
import { proposeErrors } from './kinds/error-after-write.ts';
import type { AgendaItem } from './kinds/kind.ts';
import { subjectOf } from './kinds/kind.ts';
import { Lab } from './lab/lab.ts';
import { Moves, withValues } from './moves.ts';
import { isUnguarded, type Meeting, meetingsOf, ranks } from './survey/pairs.ts';
import { Profiler } from './survey/profiler.ts';
import { dataOf, type Situation } from './survey/profiles.ts';
import { hasStake, prospectOf, readsThenWrites } from './survey/prospects.ts';
import { SampledLogs } from './survey/sampled-logs.ts';
import { ambientIn, othersIn, surveyedSystem } from './survey/surroundings.ts';
import { RequestSurvey } from './survey/survey.ts';
import type { TestedSystem } from './system.ts';

/**
 * How many writes are learnt before a postponed one is raced. A write that updates no balance, count or status is postponed in case a
 * better one turns up, since sending a request once is cheaper than racing it.
 */
const lookahead = 8;
/** The maximum number of other writes that a request is raced against. */
const rivalsMax = 4;
/** How many reads are sent to learn what the service does on every request, such as renewing a session. */
const readsMax = 6;

export class Preview {
  readonly lab: Lab;
  readonly #logs = new SampledLogs();
  readonly #profiler: Profiler;
  readonly #moves: Moves;
  readonly #survey: RequestSurvey;
  /** The writes, with those selected for testing first, and otherwise in the scenario's order. */
  readonly #writes: readonly ListedRequest[];
  /** The selected writes that read and then write without protection. */
  readonly #promising: ListedRequest[] = [];
  #knowsRoutine = false;
  readonly #proposed = new Set<string>();

  constructor(given: TestedSystem, seed: string) {
    const system = surveyedSystem(given, this.#logs);
    const { requests } = system.support;
    this.lab = new Lab(this.#withoutLogs(system), seed);
    this.#profiler = new Profiler(system, this.lab);
    this.#moves = new Moves(requests, system.scenario.workload.clients);
    this.#survey = new RequestSurvey(this.#profiler, this.#moves);
    const writes = requests.filter(({ isRead, isChosen }) => isChosen && !isRead);
    this.#writes = writes.toSorted((left, right) => Number(right.isSelected) - Number(left.isSelected));
  }

  /** The entries for `ignore` that a failure file needs, as far as they are known. */
  get ignore(): string[] {
    return [...this.#profiler.system.ignore, ...ambientIn(this.#profiler)];
  }

  /**
   * Whether a confirmed violation can be reported before all requests are surveyed. Warnings cannot, nor can differences confined to tables
   * that may just log a sample of requests.
   */
  vouchesFor(violation: Violation): boolean {
    const [{ cause }, evidence] = [violation, serialEvidenceOf(violation)];
    const mayBeSampled =
      evidence !== undefined &&
      evidence.changes.length > 0 &&
      evidence.rows.every(({ place }) => place !== evidence.wrongPlace) &&
      evidence.changes.every(({ place }) => place.includes('/') && !this.#logs.isUsed(place));
    return cause!.severity !== 'warning' && !mayBeSampled;
  }

  /** Learns the selected writes one by one, and yields items that race each promising write against a copy of itself. */
  async *twins(): AsyncGenerator<AgendaItem> {
    this.#profiler.system.announce('starting the system');
    await this.#profiler.watchIdle();
    const waiting: ListedRequest[] = [];
    let waited = 0;
    for await (const [request, situation] of this.#learn()) {
      const { readWriteSet } = situation.call;
      if (readsThenWrites(readWriteSet)) {
        this.#promising.push(request);
        if (hasStake(readWriteSet) && !this.#preparesOthers(request)) yield* this.#twinsOf(request);
        else waiting.push(request);
      }
      if (waiting.length > 0 && ++waited % lookahead === 0) yield* this.#twinsOf(waiting.shift()!);
    }
    yield* this.#errors();
    for (const request of waiting) yield* this.#twinsOf(request);
  }

  /** Yields items that race each promising write against other known writes that change the data it reads. */
  *pairs(): Generator<AgendaItem> {
    const working = this.#writes.filter(({ name }) => this.#profiler.profiles.has(name));
    const known = distinctBy([...this.#promising, ...working], ({ signature }) => signature)
      .map((request) => {
        const first = this.#profiler.profiles.get(request.name)!.situations[0]!;
        return { request, data: dataOf(first), prospect: prospectOf(first.call.readWriteSet) };
      })
      .sort((left, right) => right.prospect - left.prospect);
    const met = new Set<string>();
    for (const lead of known.filter(({ request }) => this.#promising.includes(request))) {
      const rivals = known.filter((other) => other !== lead && isUnguarded(lead.data, other.data));
      for (const rival of rivals.slice(0, rivalsMax)) {
        const names = [lead, rival].map(({ request }) => request.name).sort();
        if (met.has(names.join())) continue;
        met.add(names.join());
        yield* this.#collisionsIn(this.#meetingsOf(names).slice(0, 1));
      }
    }
  }

  /** Whether a request is an early step of some flow, whose last step has more at stake. */
  #preparesOthers({ signature }: ListedRequest): boolean {
    return this.#writes.some(({ predecessors }) =>
      predecessors.some((f) => this.#moves.signatureOf({ f }) === signature),
    );
  }

  /** Yields each selected write when it has worked. One that is refused is tried again after the others, which it may need. */
  async *#learn(): AsyncGenerator<readonly [ListedRequest, Situation]> {
    const learnt = new Set<string>();
    const isMissing = ({ signature, isSelected }: ListedRequest) => isSelected && !learnt.has(signature);
    for (const request of [...this.#writes, ...this.#writes.filter(isMissing)]) {
      if (learnt.has(request.signature) || !this.#writes.some(isMissing)) continue;
      const situation = await this.#survey.reach(request);
      if (situation === undefined) continue;
      learnt.add(request.signature);
      if (request.isSelected) yield [request, situation];
    }
  }

  /** Sends a few reads from all over the scenario, unless that has been done. */
  async #learnRoutine(): Promise<void> {
    if (this.#knowsRoutine) return;
    this.#knowsRoutine = true;
    const reads = this.#profiler.system.support.requests.filter(({ isRead }) => isRead);
    const step = Math.ceil(reads.length / readsMax);
    for (const read of reads.filter((_, at) => at % step === 0)) await this.#survey.reach(read);
    this.#profiler.learnRoutine(false);
  }

  /**
   * Yields items for requests that fail after writing. All other requests are sent first, since only they can show that the service makes
   * the same write for every request.
   */
  async *#errors(): AsyncGenerator<AgendaItem> {
    const profiler = this.#profiler;
    const items = () =>
      proposeErrors({ profiled: profiler }).flatMap(({ item }) =>
        this.#moves.requestOf({ f: item.name }).isSelected ? item : [],
      );
    for (const request of items().length > 0 ? profiler.system.support.requests : [])
      await this.#survey.reach(request);
    yield* items();
  }

  /**
   * Yields items that race a request against itself. The simplest starting state comes first, since finding others takes longer than a
   * race.
   */
  async *#twinsOf({ name }: ListedRequest): AsyncGenerator<AgendaItem> {
    const meetings = () => distinctBy(this.#meetingsOf([name]), variantOf);
    await this.#learnRoutine();
    yield* this.#collisionsIn(meetings());
    await this.#survey.deepen(name);
    yield* this.#collisionsIn(meetings());
  }

  /** The combinations most likely to show a race, either of one request with itself or of two requests with each other. */
  #meetingsOf(names: readonly string[]): Meeting[] {
    const { cachedReads, programs, system } = this.#profiler;
    const profiles = new Map(names.map((name) => [name, this.#profiler.profiles.get(name)!]));
    return meetingsOf({ profiles, cachedReads, programs, system }, this.#moves).filter(
      ({ round, rank }) => rank < ranks.startUp && new Set(round.map(({ f }) => f)).size === names.length,
    );
  }

  /** Yields an item for each race that has not been proposed yet. Each is judged using what has been learnt by the time it is yielded. */
  *#collisionsIn(meetings: readonly Meeting[]): Generator<AgendaItem> {
    for (const meeting of meetings) {
      const subject = subjectOf({ ...meeting, probes: [] }, this.#profiler);
      const key = JSON.stringify(subject.subject);
      if (this.#proposed.has(key)) continue;
      this.#proposed.add(key);
      const item = collisionItem({ ...subject, share: 'likely', isVariant: true });
      const known = {
        others: othersIn(this.#profiler),
        system: this.#withoutLogs({ ...this.#profiler.system, ignore: this.ignore }),
      };
      yield { ...item, search: (context) => item.search({ ...context, ...known }) };
    }
  }

  /** The same system, which also ignores the tables that may be sampled logs. */
  #withoutLogs(system: TestedSystem): TestedSystem {
    const logs = this.#logs;
    return {
      ...system,
      get ignore() {
        return [...system.ignore, ...logs.candidates];
      },
    };
  }
}

/**
 * A key for deduplicating races. It covers the requests that lead to the state, whether one user sends both requests, and whether both have
 * the same values.
 */
function variantOf({ round, situations }: Meeting): unknown {
  const values = round.map((move) => withValues(move, { label: '' }).value);
  return [
    situations[0]!.walk,
    distinctBy(round.map(({ client }) => client)).length,
    distinctBy(values).length,
  ];
}
