/** What follows from the profiles of all requests of a system. Nothing here runs an experiment. */

import { distinctBy } from '../../../sim/check/collections.ts';
import { entriesOf } from '../../../sim/engine/scenario/machines/spec.ts';
import {
  changedBy,
  intersect,
  publishes,
  readBy,
  writtenBy,
} from '../../../sim/engine/world/programs/read-write-sets.ts';
import { guessRoute } from '../../../sim/programs/requests.ts';
import type { ClientMove, Experiment } from '../experiment.ts';
import { sequenceOf } from '../experiment.ts';
import { leftoversOfError } from '../judge/leftovers.ts';
import { quietUs } from '../lab/bench.ts';
import type { KnownPrograms } from '../lab/known-programs.ts';
import type { MoveSequence } from '../moves.ts';
import type { Observed } from '../observation.ts';
import { hasSucceeded } from '../observation.ts';
import { declaresBackground, type TestedSystem } from '../system.ts';
import type { RequestProfile, Situation } from './profiles.ts';
import { Routine } from './routine.ts';

/** What a `Profiler` has learnt, as plain data. */
export interface RequestFacts {
  readonly profiles: Map<string, RequestProfile>;
  /** The reads that programs answer from their memory once they have looked the answer up. */
  readonly cachedReads: Set<string>;
  /** The first attempt of each request and behaviour that has ended with an error after a write. */
  readonly errors: Map<string, { readonly walk: MoveSequence; readonly seen: Observed }>;
  /** The situations whose work may only go on after the scenario's `recovery` time, each with the period of its worker. */
  readonly slow: Map<Situation, number>;
  /** The places that change without any request, such as the heartbeat of a worker. */
  ambient: readonly string[];
  /** What workers look at while the system is idle. */
  polled: readonly string[];
  /** The routes of the tasks that run while the system is idle. */
  idleTasks: ReadonlySet<string>;
}

export class ProfiledSystem {
  readonly system: TestedSystem;
  readonly programs: KnownPrograms;
  readonly facts: RequestFacts;

  constructor(system: TestedSystem, programs: KnownPrograms, facts: RequestFacts) {
    this.system = system;
    this.programs = programs;
    this.facts = facts;
  }

  get profiles(): RequestFacts['profiles'] {
    return this.facts.profiles;
  }

  get cachedReads(): RequestFacts['cachedReads'] {
    return this.facts.cachedReads;
  }

  get ambient(): RequestFacts['ambient'] {
    return this.facts.ambient;
  }

  /** The places written by requests that do not come from clients, such as webhooks. Requests that also arrive while idle are ignored. */
  writtenByWebhooks({ background }: Pick<Observed, 'background'>): string[] {
    return writtenBy(background.filter(({ task }) => !this.facts.idleTasks.has(guessRoute(task))));
  }

  /** Whether a request goes on after its response, has another program change something, or changes data that a worker watches. */
  startsWork(situation: Situation, isReplicated = false): boolean {
    const { background, changed } = situation;
    const { readWriteSet, operation } = situation.call;
    const { machines } = this.system.scenario;
    const callsProgram = writtenBy(readWriteSet.filter(({ store }) => store === 'call')).some(
      (host) => machines[this.programs.entries.get(host)!]?.kind === 'program',
    );
    const isWatched = intersect(changed, this.facts.polled) && readWriteSet.filter(publishes).length > 1;
    const beginsLater = (readWriteSet.find(publishes)?.atUs ?? 0) > operation.returnUs! + quietUs;
    // With a model, the experiments of the kind `fault` break such a request, and hand it over if it is torn.
    const endsLater =
      this.system.lacksModel === true &&
      readWriteSet.some((access) => publishes(access) && access.atUs > operation.returnUs!);
    const goesOn =
      beginsLater ||
      endsLater ||
      this.facts.slow.has(situation) ||
      declaresBackground(this.system, operation) ||
      changedBy(background).some((place) => !this.ambient.includes(place));
    return (
      entriesOf(machines, 'protocol').length === 0 && (goesOn || callsProgram || isWatched || isReplicated)
    );
  }

  /**
   * The request sequences whose last request changed data but returned an error. `routine` lists the places whose changes are to be
   * ignored, such as audit logs.
   */
  get failedWrites(): { readonly walk: MoveSequence; readonly routine: readonly string[] }[] {
    return [...this.facts.errors.values()].flatMap(({ walk, seen }) => {
      const routine = [...Routine.forLeftovers(this.reads).placesIn(seen), ...this.#auditLogsIn(seen)];
      return leftoversOfError(seen, [...this.system.ignore, ...routine]).length > 0 ? { walk, routine } : [];
    });
  }

  /**
   * The changed tables that look like audit logs: most successful writes (at least two) append to them, and no successful write reads them.
   */
  #auditLogsIn({ changes }: Observed): string[] {
    const writes = [...this.profiles.values()]
      .map(({ situations }) => situations[0]!)
      .filter(({ call }) => !call.isRead && hasSucceeded(call));
    const read = readBy(writes.flatMap(({ call }) => call.readWriteSet));
    const isLog = (place: string) =>
      writes.filter(({ appended }) => appended.includes(place)).length > Math.max(1, writes.length / 2);
    return distinctBy(changes.map(({ place }) => place)).filter(
      (place) => isLog(place) && !read.includes(place),
    );
  }

  /** An observation of each read that has a profile. */
  get reads(): Observed[] {
    return [...this.profiles.values()].flatMap((profile) =>
      profile.situations[0]!.call.isRead ? profile.observed : [],
    );
  }

  /** How long to wait after some moves. */
  settleUsOf(moves: MoveSequence): number {
    const late = moves.flatMap(({ f }) => this.profiles.get(f) ?? []).filter(({ isLate }) => isLate);
    const periodsUs = late.flatMap(({ situations }) =>
      situations.map((each) => this.facts.slow.get(each) ?? 0),
    );
    return late.length > 0 ? this.system.scenario.recoveryUs + Math.max(...periodsUs) : 0;
  }

  experimentOf(state: MoveSequence, round: MoveSequence, probes: MoveSequence = []): Experiment {
    const rested = (move: ClientMove) =>
      this.settleUsOf([move]) > 0 ? { ...move, restUs: this.settleUsOf([move]) } : move;
    return sequenceOf([...state.map((move) => [rested(move)]), round], this.settleUsOf(round), probes);
  }

  /** The experiment that sends the last move of a walk, in the state that the others leave. */
  experimentOfLast(walk: MoveSequence, probes?: MoveSequence): Experiment {
    return this.experimentOf(walk.slice(0, -1), walk.slice(-1), probes);
  }
}
