import { groupBy } from '../../../check/collections.ts';
import { writtenBackUntilUs } from '../../world/disk/write-back.ts';
import type { TraceEvent } from '../../world/events.ts';
import { decisivePackets, unhealedAt } from '../candidates.ts';
import { packetHitBy, packetStep } from '../fault-effects.ts';
import type { Scene } from '../scene.ts';
import type { Distances } from './distances.ts';
import { endOf, type Part, stepPart } from './part.ts';
import type { ReadableRun } from './reading.ts';
import { affects, hasLost, isDeath, isForOnePacket, type TracedFault } from './traced-faults.ts';
import type { Turn, Turns } from './turns.ts';
import { commonness, weights } from './weights.ts';

/**
 * A run with at most this many faults shows them all. Of more, most are only needed for the timing, if at all. In a shrunk run, faults
 * for single packets do not crowd out the others.
 */
const fewFaults = { shrunk: 8, original: 4 };

/** Operations that were under way may still succeed for a while after the fault that stalls a system. */
const stallMarginUs = 500_000;
/** The time between a fault and a turn is counted in units of this length. */
const aftermathUs = 100_000;

/** Whether a run has so few faults that each of them is shown. */
export const showsAll = ({ record: { faults }, isShrunk }: Scene): boolean =>
  isShrunk
    ? faults.filter(({ fault }) => !isForOnePacket(fault)).length <= fewFaults.shrunk
    : faults.length <= fewFaults.original;

/** What the faults for single packets have hit. */
function hitsIn(scene: Scene) {
  const { trace, isShrunk } = scene;
  const taken = new Set<TraceEvent>();
  const faults = isShrunk || showsAll(scene) ? trace.filter((event) => event.type === 'fault') : [];
  return faults.flatMap((fault) => packetHitBy(fault, trace, taken) ?? []);
}

/** Starts at the packets that needed faults and random choices have hit, and at the writes that crashes have undone. */
export function startAtFaults(distances: Distances, { scene, turns, faults }: ReadableRun): void {
  const { trace, record, options } = scene;
  const ofFaults = new Set(hitsIn(scene).map(({ arrival, event }) => (arrival ?? event).seq));
  const ofDraws = new Set(decisivePackets(trace, options.draws ?? new Map()).map(({ event }) => event.seq));
  for (const message of turns.messages) {
    const bearing = distances.bearingOf(message);
    const isHit = ofFaults.has(message.end.seq);
    const isNeeded = isHit && record.faults.length <= fewFaults.shrunk;
    if (isNeeded || (ofDraws.has(message.end.seq) && bearing !== 'other'))
      distances.put(message, weights.suspect);
    else if (isHit) distances.link(message, weights.background);
  }
  if (!showsAll(scene)) return;
  for (const { begin } of faults) {
    for (const { turn } of lostWrites(begin, scene, turns)) distances.put(turn, weights.suspect);
  }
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
  const sure = new Set(showsAll(scene) ? faults : [...certain, ...erasures(reading)]);
  const close = turns.all.filter((turn) => Number.isFinite(distances.of(turn)));
  const losses = turns.messages.filter((message) => message.lost && Number.isFinite(distances.of(message)));
  /** A fault matters to the turns during it, and less and less to those after it. */
  const distanceOf = (fault: TracedFault): number => {
    if (sure.has(fault)) return 0;
    const { begin, untilUs } = fault;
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
  return [
    ...faults.flatMap((fault) => partsOfFault(fault, distanceOf(fault), reading)),
    // A packet that is still under way is no message yet.
    ...hitsIn(scene)
      .filter(({ event, arrival }) => event.type === 'held' && arrival === undefined)
      .map((hit) =>
        stepPart(packetStep(hit).step, hit.event, [hit.event.from, hit.event.to], weights.suspect),
      ),
    ...recoveryParts(scene),
  ];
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
  const deaths = groupBy(faults.filter(isDeath), ({ begin }) => begin.host ?? '');
  return [...deaths].flatMap(([host, all]) => {
    const amid = all.filter(({ begin, end }) => begin.atUs > firstUs && end !== undefined);
    // A violation may not say since when a machine should have had what it lacks.
    const earlier = firstUs >= seenUs && scene.hosts.has(host) ? all.findLast(hasLostData) : undefined;
    return amid.find(hasLostData) ?? earlier ?? amid.at(-1) ?? [];
  });
}

/** Its beginning, its end, and the writes that it has undone. */
export function partsOfFault(
  { begin, end, hosts }: TracedFault,
  distance: number,
  { scene, turns }: ReadableRun,
): Part[] {
  // The step of a pause says how long it lasts, and a change of the members has no end.
  const hidesEnd = begin.type === 'fault' && ['pause', 'members', 'restart'].includes(begin.fault.kind);
  return [
    ...(end === undefined || hidesEnd ? [begin] : [begin, end]).map((event) => {
      // What a fault does at once comes after it.
      const place = event.type === 'fault' ? { ...event, seq: -1 } : event;
      return stepPart({ type: 'event', atUs: event.atUs, event }, place, hosts, distance);
    }),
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
  return (death.writesLost ?? []).flatMap(({ file }) => {
    const changes = record.states.filter(
      ({ host, event, fields, files }) =>
        host === death.host &&
        files?.[file] &&
        (event < death.event || (event === death.event && fields !== null)),
    );
    const isDurable = ({ atUs, files }: (typeof changes)[number]) =>
      files![file]!.unsynced === 0 || atUs < writtenBackUntilUs(death.atUs);
    const write = changes[changes.findLastIndex(isDurable) + 1];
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
