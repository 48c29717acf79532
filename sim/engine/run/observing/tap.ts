/** Reports everything that affects a run, to find the first difference between two runs. */
import type { World } from '../../world/world.ts';

/** A point of a run. */
export interface Moment {
  /** The number of the loop's event. */
  readonly event: number;
  readonly atUs: number;
  /** The machine whose turn it is; undefined between turns. */
  readonly host: string | undefined;
}

/**
 * Is called with a number for every message, random choice, timer and part of the fingerprint. It is called synchronously,
 * so the stack shows the code that is responsible.
 */
export type Tap = (word: number, moment: () => Moment) => void;

export function attachTap(world: World, tap: Tap): void {
  const { fingerprint, choices, loop } = world;
  const moment = (): Moment => ({ event: loop.event, atUs: loop.nowUs, host: world.runningHost() });
  const add = fingerprint.add.bind(fingerprint);
  fingerprint.add = (word) => {
    tap(word, moment);
    add(word);
  };
  choices.subscribe((labelHash, ordinal, limit) => tap(Math.imul(labelHash ^ ordinal, 31) + limit, moment));
  const schedule = loop.schedule.bind(loop);
  loop.schedule = (delayUs, tie, kind, subject, payload) => {
    tap(Math.imul(delayUs, 31) + Math.imul(kind, 7) + subject, moment);
    return schedule(delayUs, tie, kind, subject, payload);
  };
}
