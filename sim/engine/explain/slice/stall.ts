/** The steps that say what has stopped, for programs that get no slice. */
import type { CounterexampleStep } from '../candidates.ts';
import type { ReadEvent } from '../continuation.ts';
import type { Scene } from '../scene.ts';
import { arranged } from './arrange.ts';
import { partsOfOutage } from './faults.ts';
import { readRun } from './reading.ts';
import { stopParts, stopsIn } from './stops.ts';

/** The room for the contents of a message, in characters. */
const room = 75;

/** @param trace that of the scene, with its messages read */
export function stallSteps(scene: Scene, trace: readonly ReadEvent[]): CounterexampleStep[] {
  const reading = readRun(scene, trace);
  const stops = stopsIn(reading);
  const outages = [...new Set(stops.flatMap((stop) => stop.outages))];
  const parts = [
    ...stopParts(stops, reading),
    ...outages.flatMap((outage) => partsOfOutage(outage, 0, reading)),
  ];
  return arranged(parts, reading, room).steps;
}
