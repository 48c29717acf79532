/** Runs `simulate` inside a property of fast-check, which calls it again and again with other values. */
import { getOrCreate } from '../../check/collections.ts';
import { isCalledByProperty } from '../calling-property.ts';
import { vitestWorker } from '../current-test.ts';
import type { TestLocation } from '../location.ts';
import type { TestRun } from './search.ts';

/** A property fails once it has discarded this many calls in a row. */
export const discardedMax = 100;

/** What the calls of one property share. */
export class Property<Plan> {
  /** How many seeds it has used. */
  seeds = 0;
  discardedInRow = 0;
  /** The runs that have passed. */
  readonly runs: TestRun<Plan>[] = [];
  /** Its latest failure. Once there is one, fast-check is trying simpler values. */
  failure: TestRun<Plan>['testCase'] | undefined;
  /** Set after an error that is no failure of a run. No simpler value can explain that. */
  isHopeless = false;
  #calls = 0;

  /** Runs a call. fast-check makes the next one at once, so if none follows, a later one belongs to another property. */
  async during(call: () => Promise<void>): Promise<void> {
    const calls = ++this.#calls;
    try {
      await call();
    } finally {
      setImmediate(() => {
        if (calls === this.#calls) [this.failure, this.isHopeless] = [undefined, false];
      });
    }
  }
}

const withoutRunner = {};
const properties = new WeakMap<object, Map<string, Property<never>>>();

/** The property that is calling; undefined if there is none. */
export function callingProperty<Plan>({ frames = [] }: TestLocation): Property<Plan> | undefined {
  if (!isCalledByProperty()) return undefined;
  // A test that is run again gets a new result.
  const ofTest = getOrCreate(
    properties as Map<object, Map<string, Property<never>>>,
    vitestWorker()?.current?.result ?? withoutRunner,
    () => new Map(),
  );
  return getOrCreate(ofTest, frames[0] ?? '', () => new Property());
}
