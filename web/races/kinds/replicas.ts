/** Reads from every replica of a program after a write. `judge/agreement.ts` has the rules by which their answers are compared. */

import type { Cause } from '../../../sim/check/cause.ts';
import { distinctBy } from '../../../sim/check/collections.ts';
import { roughly } from '../../../sim/check/plain.ts';
import { shownByOperations, type Violation } from '../../../sim/check/verdict.ts';
import { changedBy, intersect, readBy } from '../../../sim/engine/world/programs/read-write-sets.ts';
import { causeOfKind } from '../../../sim/http/evidence.ts';
import { serialEquivalenceCheck } from '../../evidence.ts';
import { type ClientMove, type Experiment, replicaOf } from '../experiment.ts';
import { type Disagreement, judgeAgreement, withStaleLast } from '../judge/agreement.ts';
import { marked } from '../judge/diagnosis.ts';
import { mismatches } from '../judge/noise.ts';
import { answerIn } from '../judge/result.ts';
import { evidenceOf, namesOf, shortTitleOf, sidesOf } from '../judge/violation.ts';
import type { InTurn } from '../lab/bench.ts';
import { duplicateOf, labelOf, type MoveSequence, type Moves, refersTo, withValues } from '../moves.ts';
import type { Call, Observed } from '../observation.ts';
import { callsOf, hasSucceeded, routeOf, routeTextOf, sortedRoutes } from '../observation.ts';
import type { Omission } from '../results.ts';
import { accessCountOf, type Meeting, ranks } from '../survey/pairs.ts';
import type { ProfiledSystem } from '../survey/profiled-system.ts';
import { affects, dataOf } from '../survey/profiles.ts';
import type { AgendaItem, ExperimentJudgement, ExperimentKind, ItemSubject, JudgingContext } from './kind.ts';
import {
  assumingMemory,
  itemTriedBy,
  judgementOf,
  nothingWrong,
  subjectLike,
  subjectOf,
  workOf,
} from './kind.ts';

/** The most reads that go to each replica after a write which does not seem to concern them. */
const unrelatedMax = 8;

/** The same request, sent to one machine. */
const sentTo = (replica: string, move: ClientMove): ClientMove =>
  withValues(move, { replica, label: `${labelOf(move)}@${replica}` });

/** A key that identifies a read request, regardless of its label and of the replica that it goes to. */
const readOf = (move: ClientMove): string => JSON.stringify(withValues(move, { label: 0, replica: 0 }));

export const replicas: ExperimentKind = {
  name: 'replicas',
  about: 'After the round, each probe goes to the replica that its value names. Their answers must agree.',
  roundSize: [1, 1],
  readsEverything: false,
  problemWith: (experiment) =>
    readsReplicas(experiment)
      ? undefined
      : 'its probes must go to at least two replicas, as in value: { replica: api2 }',
  propose: ({ profiled, moves, meetings }) =>
    new ReplicaPlan(profiled, moves).writesAmong(meetings).map((meeting) => {
      const item = replicasItem(subjectOf(meeting, profiled), meeting.unrelated);
      const beginning = workOf[meeting.concernsMemory ? 'freshStart' : 'experiment'];
      return {
        item: meeting.concernsMemory ? assumingMemory(item) : item,
        rank: meeting.rank,
        work: accessCountOf(meeting) + workOf.request * meeting.probes.length + beginning,
      };
    }),
  itemsLike: (experiment) => [replicasItem(subjectLike(experiment))],
  judge: compareReplicas,
};

/** Whether the reads after a round go to chosen replicas, so that their answers can be compared. */
export const readsReplicas = ({ probes }: Pick<Experiment, 'probes'>): boolean =>
  new Set(probes.flatMap((probe) => replicaOf(probe) ?? [])).size > 1;

/**
 * Sends a write by itself, and then reads from each replica.
 * @param unrelated the names of the reads that its probes leave out
 */
function replicasItem(item: ItemSubject, unrelated: readonly string[] = []): AgendaItem {
  const { name, subject } = item;
  const experiment = { ...subject, kind: replicas.name };
  return itemTriedBy(item, `reading from each replica after ${name}`, async (tried, context) => {
    const { system, lab } = context;
    const seen = await lab.observe(experiment);
    if (!hasSucceeded(seen.calls[0]!)) return false;
    const { suspects, omissions } = await compareReplicas(experiment, seen, context);
    tried.experiments += 1;
    tried.suspects.push(...suspects);
    tried.omissions.push(
      ...omissions,
      ...unrelated.map((f): Omission => ({ reason: 'unrelated', path: [f] })),
    );
    tried.coverage.push({
      compared: seen.probes.filter(hasSucceeded).flatMap(({ servedBy }) => lab.entries.get(servedBy!) ?? []),
    });
    // If the write has changed a replica's answer, tell the lab: restoring the stores would not reset that replica's memory.
    const isChanged = (before: Call) =>
      replicaOf(before.operation) !== undefined &&
      seen.probes.some(
        (after) =>
          after.operation.title === before.operation.title &&
          mismatches(answerIn(before, system), answerIn(after, system)).length > 0,
      );
    if (seen.earlier.some(isChanged)) lab.noteLastingEffects();
    return true;
  });
}

/** Plans the experiments for the programs whose replicas answer the clients' requests. */
export class ReplicaPlan {
  readonly #profiled: ProfiledSystem;
  readonly #moves: Moves;

  constructor(profiled: ProfiledSystem, moves: Moves) {
    this.#profiled = profiled;
    this.#moves = moves;
  }

  /**
   * Plans an experiment for each write by itself, after reads that fill the replicas' caches. If no cache is invalidated, all replicas are
   * equally stale and still agree. So a write that may affect a cache is also tried with the first replica's cache left empty.
   */
  writesAmong(
    meetings: readonly Meeting[],
  ): (Meeting & { readonly concernsMemory: boolean; readonly unrelated: string[] })[] {
    const writes = distinctBy(
      meetings.filter(({ round, situations }) => round.length === 1 && !situations[0]!.call.isRead),
      ({ round: [move] }) => this.#moves.signatureOf(move!),
    );
    return writes.flatMap((meeting) => {
      const all = this.#readsAfter(meeting);
      const mayUseMemory = ({ f }: ClientMove) =>
        Number(this.#profiled.profiles.get(f)!.mayUseMemory === true);
      const others = distinctBy(
        all.filter((read) => !this.#isConcerned(read, meeting)),
        ({ f }) => f,
      ).sort((left, right) => mayUseMemory(right) - mayUseMemory(left));
      const reads = [
        ...all.filter((read) => this.#isConcerned(read, meeting)),
        ...others.slice(0, unrelatedMax),
      ];
      if (reads.length === 0) return [];
      const concernsMemory = reads.some((read) => this.#mayBeStale(read, meeting));
      return (concernsMemory ? [0, 1] : [0]).map((cold) => ({
        ...this.#across(meeting, reads, [0], cold),
        rank: ranks.replicas,
        concernsMemory,
        unrelated: others.slice(unrelatedMax).map(({ f }) => f),
      }));
    });
  }

  /**
   * Replaces a collision that may leave stale data in a replica's memory with variants that go to specific replicas. Two writes go to
   * different replicas, while a read and a write are tried on both different replicas and the same one. Empty for any other meeting.
   */
  collisionsFor(meeting: Meeting): Meeting[] {
    const { round, situations } = meeting;
    const reads = this.#readsAfter(meeting).filter((read) => this.#mayBeStale(read, meeting));
    if (round.length < 2 || reads.length === 0) return [];
    if (situations.every(({ call }) => !call.isRead)) return [this.#across(meeting, reads, [0, 1], 0)];
    return round.some(({ f }) => reads.some((read) => read.f === f))
      ? [1, 0].map((second) => this.#across(meeting, reads, [0, second], Number.POSITIVE_INFINITY))
      : [];
  }

  /** The reads to send after the round, including reads of what it creates. Only those that several replicas serve are kept. */
  #readsAfter({ state, round, probes }: Meeting): ClientMove[] {
    const { profiles, programs, system } = this.#profiled;
    const listed = this.#moves.probes([...state, ...round], round, system.support.hasUsers);
    return distinctBy([...listed, ...probes], readOf)
      .filter(({ f }) => programs.replicasFor(f).length > 1 && profiles.has(f))
      .map((read, at) => withValues(read, { label: `final.${at + 1}` }));
  }

  /** Whether a write of the round changes what a read uses, or has been seen to change its answer. */
  #isConcerned({ f }: ClientMove, { round, situations }: Meeting): boolean {
    const { profiles } = this.#profiled;
    const used = dataOf(profiles.get(f)!.situations[0]!);
    return situations.some(
      (write, at) =>
        !write.call.isRead &&
        (affects(dataOf(write), used) || profiles.get(round[at]!.f)!.shownBy.includes(f)),
    );
  }

  #mayBeStale(read: ClientMove, meeting: Meeting): boolean {
    return this.#profiled.profiles.get(read.f)!.isRemembered === true && this.#isConcerned(read, meeting);
  }

  /**
   * @param places for each move of the round, the index of its replica
   * @param cold how many replicas get no read before the round
   */
  #across(meeting: Meeting, reads: MoveSequence, places: readonly number[], cold: number): Meeting {
    const { programs, profiles } = this.#profiled;
    const everywhere = (read: ClientMove, suffix: string) =>
      programs.replicasFor(read.f).map((replica) => sentTo(replica, duplicateOf(read, suffix)));
    const canPrecede = (read: ClientMove) => !meeting.round.some((move) => refersTo(read, move));
    const warmUp = reads
      .filter((read) => profiles.get(read.f)!.isRemembered && canPrecede(read))
      .flatMap((read) => everywhere(read, 'w').slice(cold));
    return {
      ...meeting,
      state: [...meeting.state, ...warmUp],
      round: meeting.round.map((move, at) => {
        const replica = programs.replicasFor(move.f)[places[at]!];
        return replica === undefined ? move : withValues(move, { replica });
      }),
      probes: ['a', 'b'].flatMap((pass) => reads.flatMap((read) => everywhere(read, pass))),
    };
  }
}

/** The control runs so far. They show what differs between replicas without any write. */
class KnownControls extends Set<Observed> {}

/**
 * Reports the reads on which replicas disagree. Control runs are only made for differences that earlier ones do not explain. They use a
 * fresh start, since a replica may remember the write after the stores are restored.
 */
async function compareReplicas(
  experiment: Experiment,
  seen: Observed,
  { lab, system: declarations, notes }: Omit<JudgingContext, 'references'>,
): Promise<ExperimentJudgement> {
  if (!readsReplicas(experiment)) return nothingWrong;
  const afresh = (subject: Experiment, inTurn?: InTurn) => lab.observe(subject, inTurn, 'cold');
  const evidence = {
    known: notes.of(KnownControls),
    controls: [] as Observed[],
    onOneReplica: undefined as Observed | undefined,
  };
  const isInDoubt = () => judgeAgreement(seen, evidence, declarations).unexplained.length > 0;
  if (isInDoubt()) {
    evidence.controls.push(await afresh(experiment, { order: [] }));
    evidence.known.add(evidence.controls[0]!);
  }
  if (isInDoubt()) evidence.controls.push(await afresh(experiment, { order: [], repetition: 1 }));
  if (isInDoubt()) {
    const probes = experiment.probes.map((probe) =>
      withValues(probe, { replica: lab.replicasFor(probe.f)[0] }),
    );
    evidence.onOneReplica = await afresh({ ...experiment, probes });
  }
  const { unexplained, omissions } = judgeAgreement(seen, evidence, declarations);
  const suspects = distinctBy(unexplained, ({ calls }) => calls[0].operation.f).flatMap((disagreement) => {
    const { f, client } = experiment.probes[seen.probes.indexOf(disagreement.calls[0])]!;
    const isKept = (move: ClientMove) => move.f === f && move.client === client;
    const state = experiment.state.filter(([move]) => replicaOf(move!) === undefined || isKept(move!));
    return judgementOf(
      { ...experiment, state, probes: experiment.probes.filter(isKept) },
      staleViolation(withStaleLast(disagreement, seen, evidence.controls[0]!, declarations), seen),
    ).suspects;
  });
  return { suspects, omissions };
}

function staleCause(read: Call, writes: readonly Call[]): Cause {
  const name = `stale replica in ${routeTextOf(read)} after ${distinctBy(writes.map(routeTextOf)).sort().join(' and ')}${writes.length > 1 ? ' at the same time' : ''}`;
  return causeOfKind('stale replica', 'data', name, {
    routes: [routeOf(read), ...sortedRoutes(writes.map(routeOf))],
    details: writes.length > 1 ? ['concurrent writes'] : [],
  });
}

function staleViolation({ calls: [fresh, stale], mismatch }: Disagreement, seen: Observed): Violation {
  const round = callsOf(seen);
  const [staleOn, freshOn] = [stale, fresh].map(({ operation }) => replicaOf(operation));
  const filler = [...seen.earlier, ...round].findLast(
    ({ operation }) => operation.title === stale.operation.title && replicaOf(operation) === staleOn,
  );
  const writes = round.filter(({ isRead }) => !isRead);
  const [got, gets] = sidesOf(stale, fresh, mismatch);
  const lateUs = stale.operation.callUs! - Math.max(...round.map(({ operation }) => operation.returnUs ?? 0));
  const { f } = stale.operation;
  const field = mismatch?.field.findLast((name) => name !== '*');
  // A read that accessed no store may return data about its own process, so suggest ignoring the field.
  const exception =
    filler?.readWriteSet.length === 0 && field
      ? `. If each replica has its own, write ignore: [${f}.${field}]`
      : '';
  const allowance =
    stale.staleUs === undefined
      ? `if it may lag behind, give ${f} a time such as stale: 30s${exception}`
      : `it may only be stale for ${roughly(stale.staleUs)}`;
  const occasion =
    round.length > 1
      ? `${namesOf(round)} ran at the same time`
      : [shortTitleOf(round[0]!), round[0]!.servedBy].filter(Boolean).join(' on ');
  const loaded = (filler?.readWriteSet ?? []).filter(
    ({ reads, writes: written }) =>
      written.length === 0 && writes.some(({ readWriteSet }) => intersect(reads, changedBy(readWriteSet))),
  );
  const culprits = [...new Set([...(filler ? [filler] : []), ...round, stale])];
  const shown = new Set([
    ...seen.earlier.filter((call) => !call.isUnsent && (!call.isRead || !replicaOf(call.operation))),
    ...culprits,
    fresh,
  ]);
  return {
    check: serialEquivalenceCheck,
    message: `${roughly(lateUs)} after ${occasion}, ${shortTitleOf(stale)} returned ${got} on ${staleOn}, but ${gets} on ${freshOn}; ${allowance}`,
    ...shownByOperations([...round, fresh, stale].map(({ operation }) => operation)),
    evidence: evidenceOf(
      [...shown]
        .sort((left, right) => left.operation.call - right.operation.call)
        .map((call) => ({ operation: call.operation, ...(call === stale && { place: 0 }) })),
      culprits,
      [
        ...(filler ? marked(filler, loaded, 'cached read') : []),
        ...writes.flatMap((write) =>
          marked(
            write,
            write.readWriteSet.filter((access) => intersect(changedBy([access]), readBy(loaded))),
            'change',
          ),
        ),
      ],
    ),
    cause: staleCause(stale, round),
  };
}
