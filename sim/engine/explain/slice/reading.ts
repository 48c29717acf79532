import type { Scene } from '../scene.ts';
import type { Gists } from './gist.ts';
import type { Topic } from './topic.ts';
import type { Turns } from './turns.ts';

/** A recorded run, with what is needed to read it. */
export interface ReadableRun {
  readonly scene: Scene;
  readonly turns: Turns;
  readonly topic: Topic;
  readonly gists: Gists;
}
