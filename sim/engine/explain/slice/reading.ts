import type { ReadEvent } from '../continuation.ts';
import type { Scene } from '../scene.ts';
import type { StateDifference } from '../steps.ts';
import { Gists } from './gist.ts';
import { setbacksIn } from './setbacks.ts';
import { Topic } from './topic.ts';
import { type TracedFault, tracedFaultsIn } from './traced-faults.ts';
import { Turns } from './turns.ts';

/** A recorded run, with what is needed to read it. */
export interface ReadableRun {
  readonly scene: Scene;
  readonly turns: Turns;
  readonly topic: Topic;
  readonly gists: Gists;
  readonly faults: readonly TracedFault[];
  /** The changes of state that roll back a counter. */
  readonly setbacks: ReadonlySet<StateDifference>;
}

export function readRun(scene: Scene, trace: readonly ReadEvent[]): ReadableRun {
  const turns = new Turns(trace, scene.record.states);
  const topic = new Topic(scene.violation, scene.evidence, turns);
  const setbacks = setbacksIn(turns);
  return {
    scene,
    turns,
    topic,
    gists: new Gists(turns, topic, setbacks),
    faults: tracedFaultsIn(scene.trace),
    setbacks,
  };
}
