import { isFinalFault } from '../../run/phases/final-faults.ts';
import { writtenBackUntilUs } from '../../world/disk/write-back.ts';
import type { TraceEvent } from '../../world/events.ts';
import { isRequest } from '../../world/fault-traits.ts';
import { decisivePackets, unhealedAt } from '../candidates.ts';
import { packetHitBy, packetStep } from '../fault-effects.ts';
import { fewFaults } from '../few-faults.ts';
import type { Scene } from '../scene.ts';
import { textOf } from '../values.ts';
import type { Distances } from './distances.ts';
import { endOf, type Part, stepPart, type TracePlace } from './part.ts';
import type { ReadableRun } from './reading.ts';
import { affects, hasLost, isDeath, isDuring, isForOnePacket, type TracedFault } from './traced-faults.ts';
import type { TracedMessage, Turn, Turns } from './turns.ts';
import { commonness, weights } from './weights.ts';

/** Of more faults than `fewFaults`, this many of the closest are always shown. */
const closestMax = 3;
/** If more faults than this are shown, the step of each says how long it lasted, and its end gets none. */
const endsMax = 6;

/** Operations that were under way may still succeed for a while after the fault that stalls a system. */
const stallMarginUs = 500_000;
/** The time between a fault and a turn is counted in units of this length. */
const aftermathUs = 100_000;

const plannedFaults = ({ record }: Scene) => record.faults.filter(({ label }) => !isFinalFault(label));

/** Whether a run has so few faults that each of them is shown. */
export function showsAll(scene: Scene): boolean {
  const faults = plannedFaults(scene);
  return scene.isShrunk
    ? faults.filter(({ fault }) => !isForOnePacket(fault)).length <= fewFaults.shrunk
    : faults.length <= fewFaults.original;
}

/** The faults that are shown whatever their distance. The partitions with which a run ends are many, and few of them matter. */
export const neededFaults = ({ scene, faults }: ReadableRun): TracedFault[] =>
  showsAll(scene) ? faults.filter((fault) => !isFinalPartition(fault)) : [];

const isFinalPartition = ({ begin }: TracedFault): boolean =>
  begin.type === 'fault' && begin.fault.kind === 'partition' && isFinalFault(begin.label);

/** What the faults for single packets have hit. */
function hitsIn(scene: Scene) {
  const { trace, isShrunk } = scene;
  const taken = new Set<TraceEvent>();
  const faults = isShrunk || showsAll(scene) ? trace.filter((event) => event.type === 'fault') : [];
  return faults.flatMap((fault) => packetHitBy(fault, trace, taken) ?? []);
}

/** Starts at the packets that needed faults and random choices have hit, and at the writes that crashes have undone. */
export function startAtFaults(distances: Distances, { scene, turns, faults }: ReadableRun): void {
  const { trace, options } = scene;
  const areHitsNeeded = plannedFaults(scene).length <= fewFaults.shrunk;
  const ofFaults = new Set(hitsIn(scene).map(({ arrival, event }) => (arrival ?? event).seq));
  const ofDraws = new Set(decisivePackets(trace, options.draws ?? new Map()).map(({ event }) => event.seq));
  for (const message of turns.messages) {
    const bearing = distances.bearingOf(message);
    const isHit = ofFaults.has(message.end.seq);
    if (isHit && areHitsNeeded) {
      distances.put(message, weights.suspect);
      distances.link(overtakerOf(message, turns), weights.suspect);
    } else if (ofDraws.has(message.end.seq) && bearing !== 'other') distances.put(message, weights.suspect);
    else if (isHit) distances.link(message, weights.background);
  }
  if (!showsAll(scene)) return;
  for (const { begin } of faults) {
    for (const { turn } of lostWrites(begin, scene, turns)) distances.put(turn, weights.suspect);
  }
}

/** A late request may undo a newer one. This is the last of its kind, but with other contents, that has reached its receiver meanwhile. */
function overtakerOf({ end, sent, lost, request }: TracedMessage, turns: Turns): TracedMessage | undefined {
  if (lost !== undefined || request !== undefined) return undefined;
  return turns.messages.findLast(
    (other) =>
      other.receiver?.host === end.to &&
      other.end.message === end.message &&
      other.sent.event > sent.event &&
      other.end.event < end.event &&
      textOf(other.end.body) !== textOf(end.body),
  );
}

/**
 * @param certain faults that are known to matter
 * @param distances after they have been spread
 */
export function faultParts(
  certain: readonly TracedFault[],
  distances: Distances,
  reading: ReadableRun,
): Part[] {
  const { scene, turns, faults } = reading;
  const sure = new Set(
    showsAll(scene) ? neededFaults(reading) : [...certain, ...erasures(reading), ...lastRemoval(reading)],
  );
  const close = turns.all.filter((turn) => Number.isFinite(distances.of(turn)));
  const losses = turns.messages.filter((message) => message.lost && Number.isFinite(distances.of(message)));
  /** A fault matters to the turns during it, and less and less to those after it. */
  const distanceOf = (fault: TracedFault): number => {
    if (sure.has(fault)) return 0;
    const { begin, untilUs } = fault;
    if (isFinalPartition(fault)) return isDuringEvidence(fault, scene) ? 0 : Number.POSITIVE_INFINITY;
    // Any fault may be the reason why nothing happens, unless the system was seen to work after it.
    const mayHaveStalled = scene.options.isMissing === true && untilUs >= scene.stallUs - stallMarginUs;
    let least = mayHaveStalled ? weights.related : Number.POSITIVE_INFINITY;
    for (const turn of close) {
      if (!affects(fault, turn.host) || turn.atUs < begin.atUs) continue;
      const gapUs = Math.max(0, turn.atUs - untilUs);
      least = Math.min(least, distances.of(turn) + weights.message + commonness(1 + gapUs / aftermathUs));
    }
    // A message that is shown as lost needs the fault that has lost it.
    for (const message of losses) if (hasLost(fault, message)) least = Math.min(least, distances.of(message));
    return least;
  };
  const ranked = faults
    .map((fault) => ({ fault, distance: distanceOf(fault) }))
    .filter(({ distance }) => Number.isFinite(distance))
    .sort((left, right) => left.distance - right.distance);
  const isCrowded = ranked.filter(({ distance }) => distance <= weights.suspect).length > endsMax;
  return [
    ...ranked.flatMap(({ fault, distance: found }, rank) => {
      const distance = rank < closestMax ? Math.min(found, weights.suspect) : found;
      const isBrief = (isCrowded || isFinalPartition(fault)) && !isDeath(fault);
      return isBrief ? [briefPartOf(fault, distance)] : partsOfFault(fault, distance, reading);
    }),
    // A packet that is still under way is no message yet.
    ...hitsIn(scene)
      .filter(({ event, arrival }) => event.type === 'held' && arrival === undefined)
      .map((hit) =>
        stepPart(packetStep(hit).step, hit.event, [hit.event.from, hit.event.to], weights.suspect),
      ),
    ...recoveryParts(scene),
  ];
}

/** Among programs, at most one server is outside the cluster. Nothing that follows makes sense to a reader who does not know that. */
function lastRemoval({ scene, faults }: ReadableRun): TracedFault[] {
  const changes = faults.flatMap((each) =>
    each.begin.type === 'fault' && each.begin.fault.kind === 'members' && each.begin.atUs <= scene.seenUs
      ? { each, change: each.begin.fault.change }
      : [],
  );
  const last = changes.at(-1);
  return scene.options.isClusterOfPrograms && last?.change === 'remove' ? [last.each] : [];
}

/** Whether a fault was in force when the last of the operations in evidence ended, or else when the violation was seen. */
function isDuringEvidence(fault: TracedFault, { evidence, seenUs }: Scene): boolean {
  const endsUs = evidence.flatMap(({ returnUs }) => returnUs ?? []);
  return (endsUs.length > 0 ? endsUs : [seenUs]).some((endUs) => isDuring(fault, endUs));
}

/**
 * The crashes that may have erased what the violation is about, since nothing leads from missing data to them. For each machine, that is
 * the first one that has lost data after the evidence began. If there is none, it is the last one, which has cleared its memory.
 */
function erasures({ scene, faults }: ReadableRun): TracedFault[] {
  const { evidence, about, seenUs, options } = scene;
  if (options.isMissing) return [];
  const firstUs = Math.min(...evidence.map(({ callUs = seenUs }) => callUs), ...(about.sinceUs ?? []));
  const hasLostData = ({ begin }: TracedFault) =>
    begin.type === 'kill' && (begin.storage === 'wipe' || begin.changesLost > 0);
  const deaths = Map.groupBy(faults.filter(isDeath), ({ begin }) => begin.host ?? '');
  return [...deaths].flatMap(([host, all]) => {
    const amid = all.filter(({ begin, end }) => begin.atUs > firstUs && end !== undefined);
    // A violation may not say since when a machine should have had what it lacks.
    const earlier = firstUs >= seenUs && scene.hosts.has(host) ? all.findLast(hasLostData) : undefined;
    return amid.find(hasLostData) ?? earlier ?? amid.at(-1) ?? [];
  });
}

/** The step of a pause says how long it lasts, and a request to the operator or to a client has no end. */
const hidesEnd = ({ begin }: TracedFault): boolean =>
  begin.type === 'fault' && (['pause', 'restart'].includes(begin.fault.kind) || isRequest(begin.fault.kind));

/** One step for the beginning of a fault and its end. */
function briefPartOf(fault: TracedFault, distance: number): Part {
  const { begin, end, hosts } = fault;
  const length = end !== undefined && !hidesEnd(fault) && { lastedUs: end.atUs - begin.atUs };
  return stepPart(
    { type: 'event', atUs: begin.atUs, event: begin, ...length },
    placeOf(begin),
    hosts,
    distance,
  );
}

/** What a fault does at once comes after it. */
const placeOf = (event: TraceEvent): TracePlace => (event.type === 'fault' ? { ...event, seq: -1 } : event);

/** Its beginning, its end, and the writes that it has undone. */
export function partsOfFault(fault: TracedFault, distance: number, { scene, turns }: ReadableRun): Part[] {
  const { begin, end, hosts } = fault;
  return [
    ...(end === undefined || hidesEnd(fault) ? [begin] : [begin, end]).map((event) =>
      stepPart({ type: 'event', atUs: event.atUs, event }, placeOf(event), hosts, distance),
    ),
    ...lostWrites(begin, scene, turns).map(({ turn, file }) => {
      const { event, atUs, host } = turn;
      return stepPart(
        { type: 'write', event, atUs, host, file },
        endOf(turn),
        [host],
        distance + weights.suspect,
      );
    }),
  ];
}

/** For each file that a power failure has set back, the turn with the first write that had been neither synced nor written back. */
function lostWrites(
  death: TracedFault['begin'],
  { record }: Scene,
  turns: Turns,
): { turn: Turn; file: string }[] {
  if (death.type !== 'kill') return [];
  return (death.writesLost ?? []).flatMap(({ file, wasInMemory, writtenAs }) => {
    // No sync would have saved it.
    if (wasInMemory) return [];
    const changes = record.states.filter(
      ({ host, event, fields, files }) =>
        host === death.host &&
        files?.[file] &&
        (event < death.event || (event === death.event && fields !== null)),
    );
    const isDurable = ({ atUs, files }: (typeof changes)[number]) =>
      files![file]!.unsynced === 0 || atUs < writtenBackUntilUs(death.atUs);
    const [write, ...later] = changes.slice(changes.findLastIndex(isDurable) + 1);
    // A rename may have come at any of these turns, and the writes before it went to the file that it has replaced.
    if (writtenAs !== undefined && later.length > 0) return [];
    const turn = write && turns.at(write.event, death.host);
    return turn === undefined ? [] : [{ turn, file }];
  });
}

/** The start of the recovery phase says which machines may be counted on. */
function recoveryParts({ trace, options, seenUs }: Scene): Part[] {
  const event = trace.find((candidate) => candidate.type === 'recovery');
  if (event === undefined || event.atUs >= seenUs || options.isMissing !== true) return [];
  return [
    stepPart({ type: 'recovery', atUs: event.atUs, event, unhealed: unhealedAt(event, trace) }, event, [], 0),
  ];
}
