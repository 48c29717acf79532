/**
 * The counterexample of a protocol or a cluster of programs: a causal slice of its run. It starts from the operations and states that the
 * violation names, follows them back to their causes, and keeps the closest of those that fit on a screen.
 */

import type { CounterexampleStep } from '../candidates.ts';
import type { ReadEvent } from '../continuation.ts';
import { isWarningLine, printedLine } from '../printed-lines.ts';
import type { Scene } from '../scene.ts';
import { linesNeeded, roomMax, stepsOf, usualDetail } from './arrange.ts';
import { keptCallsIn, showsKeptCall } from './kept.ts';
import { type Omissions, omissionsOf } from './omissions.ts';
import type { Part } from './part.ts';
import { partsOf } from './parts.ts';
import { readRun } from './reading.ts';
import { weights } from './weights.ts';

/** How much a slice may show: about so many lines, and nothing that is further from the violation than `distance`. */
interface Extent {
  readonly lines: number;
  readonly distance: number;
  /** The lines that programs have printed come on top, so that they never take the place of anything else. So do as many warnings. */
  readonly printed: number;
}

/** The closer a cause is, the more lines a slice may take to show it. */
const extents = {
  closest: { lines: 36, distance: 12, printed: 0 },
  core: { lines: 25, distance: 20, printed: 0 },
  usual: { lines: 22, distance: 50, printed: 4 },
  wide: { lines: 90, distance: Number.POSITIVE_INFINITY, printed: 30 },
} satisfies Record<string, Extent>;

/** However many lines the closest causes take, the other close causes get this many, up to the length of the longest slice. */
const coreLinesMin = 5;
/** The room for the contents of a message, in characters. A short slice can afford `roomMax`. */
const roomMin = 50;
/** Longer messages are not worth a slice that is longer than its extent less this many lines. */
const margin = 3;
/** Bounds the work for a long run. No slice has room for more. */
const groupsMax = 200;

export interface Slice {
  readonly steps: CounterexampleStep[];
  /** The same with causes that are further away. */
  readonly wider: CounterexampleStep[];
  readonly omitted: Omissions;
}

/** @param trace that of the scene, or its translation if the machines run ordinary programs */
export function sliceOf(scene: Scene, trace: readonly ReadEvent[] = scene.trace): Slice {
  const reading = readRun(scene, trace);
  const parts = partsOf(reading).sort((left, right) => left.distance - right.distance);
  const groups = [
    ...Map.groupBy(
      parts.filter((part) => !isPrinted(part)),
      groupOf,
    ).values(),
  ];
  const printedParts = parts.filter(isPrinted);
  const warnings = printedParts.filter(isRareWarning);
  const printedGroups = [
    ...Map.groupBy(
      printedParts.filter((part) => !isRareWarning(part)),
      groupOf,
    ).values(),
  ];
  const kept = keptCallsIn(reading);
  // These come on top, so that they never take the place of a cause.
  const required = parts.filter((part) => showsKeptCall(part, kept));
  const shown: Part[] = [];
  const waiting = new Set(groups.slice(0, groupsMax));
  const linesOf = (some: readonly Part[], room: number) =>
    linesNeeded(some, reading, usualDetail(room, reading));
  const widenTo = ({ lines, distance, printed }: Extent) => {
    let distanceMax = distance;
    for (const group of waiting) {
      const next = group[0]!.distance;
      if (next > distanceMax) break;
      if (next > 0 && linesOf([...shown, ...group], roomMin) > lines) {
        // A smaller part may take its place, if that is not much further away.
        distanceMax = Math.min(distanceMax, next + weights.detail);
        continue;
      }
      shown.push(...group);
      waiting.delete(group);
    }
    const room = linesOf(shown, roomMax) <= lines - margin ? roomMax : roomMin;
    // Nothing tells which field has decided, so the closest messages keep all that they can.
    const { lines: linesMax, distance: close } = extents.closest;
    const hasRoom = linesNeeded(shown, reading, { room, wholeUpTo: close }) <= Math.max(lines, linesMax);
    const output: Part[] = [];
    // Lines at the same distance are shown together or not at all.
    for (const alike of printedGroups)
      if (alike[0]!.distance <= distance && output.length + alike.length <= printed) output.push(...alike);
    const all = new Set([...shown, ...required, ...output, ...warnings.slice(0, printed)]);
    return stepsOf([...all], reading, { room, wholeUpTo: hasRoom ? close : weights.essential });
  };
  widenTo(extents.closest);
  const needed = Math.min(linesOf(shown, roomMin) + coreLinesMin, extents.closest.lines);
  widenTo({ ...extents.core, lines: Math.max(extents.core.lines, needed) });
  const steps = widenTo(extents.usual);
  return { steps, wider: widenTo(extents.wide), omitted: omissionsOf(steps, reading) };
}

const lineIn = (part: Part): string | undefined =>
  part.type === 'step' && part.step.type === 'event' && part.step.event.type === 'log'
    ? printedLine(part.step.event.fields)
    : undefined;

const isPrinted = (part: Part): boolean => lineIn(part) !== undefined;

/** A warning that has been printed often, or before any fault, is no closer than other lines. */
const isRareWarning = (part: Part): boolean =>
  part.distance < weights.related && isWarningLine(lineIn(part) ?? '');

/** What is shown together or not at all: a request with all of its votes and retransmissions, a fault with its end, and other parts at the same distance. */
function groupOf(part: Part): unknown {
  if (part.type === 'message') {
    const request = part.message.request ?? part.message;
    return request.transmissions[0]!.round;
  }
  if (part.type === 'operation') return part;
  const event = part.step.type === 'event' ? part.step.event : undefined;
  if (event?.type === 'fault' || event?.type === 'heal') return event.label;
  return part.distance;
}
