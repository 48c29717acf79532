/** Runs `simulate` inside a property of fast-check, which calls it again and again with other values. */
import { getOrCreate } from '../../check/collections.ts';
import { discard, isCalledByProperty } from '../calling-property.ts';
import { vitestWorker } from '../current-test.ts';
import type { TestLocation } from '../location.ts';
import { type TriedRun, triedIn } from './pass.ts';
import type { TestRun } from './search.ts';

/** A property fails once it has discarded this many calls in a row. */
export const discardedMax = 100;
/** While fast-check shrinks, each of its values gets this many new seeds. */
const seedsWhileShrinking = 6;
/** After this many runs that have passed together, a further one is not worth judging them all again. */
const settledRuns = 200;

/** What the calls of one property share. */
export class Property<Plan> {
  /** Its latest failure. Once there is one, fast-check is trying simpler values. */
  failure: TestRun<Plan>['testCase'] | undefined;
  /** The runs that have passed, until there are enough for a verdict. */
  readonly runs: TestRun<Plan>[] = [];
  /** A summary of every run that has passed. */
  readonly tried: TriedRun[] = [];
  #seeds = 0;
  #discardedInRow = 0;
  readonly #told = new Set<string>();
  #isHopeless = false;
  #calls = 0;

  get hasBegun(): boolean {
    return this.#seeds > 0;
  }

  /** The runs that are judged together with those of the next call. */
  get earlier(): readonly TestRun<Plan>[] {
    return this.#isSettled || this.failure !== undefined ? [] : this.runs;
  }

  get #isSettled(): boolean {
    return this.runs.length >= settledRuns && this.#discardedInRow === 0;
  }

  /** The numbers of the first and the last seed of a call. */
  takeSeeds(count: number): [from: number, to: number] {
    const from = this.#seeds + 1;
    this.#seeds += this.failure === undefined ? count : Math.max(count, seedsWhileShrinking);
    return [from, this.#seeds];
  }

  /**
   * Takes the runs of a call that has not failed.
   * @param havePassed whether they pass together with the `earlier` ones
   */
  add(runs: readonly TestRun<Plan>[], havePassed: boolean): 'passed' | 'discarded' | 'hopeless' {
    const isSettled = this.#isSettled;
    if (!isSettled) this.runs.push(...runs);
    this.tried.push(...triedIn(runs));
    const counts = ({ lacksFaults, isCutShort, isPreempted, outcome }: TestRun<Plan>) =>
      !lacksFaults && !isCutShort && !isPreempted && outcome.verdict !== 'inconclusive';
    this.#discardedInRow = (isSettled || havePassed) && runs.some(counts) ? 0 : this.#discardedInRow + 1;
    return this.#discardedInRow === 0
      ? 'passed'
      : this.#discardedInRow < discardedMax
        ? 'discarded'
        : 'hopeless';
  }

  /** Whether an earlier call has given a warning, perhaps with lower counts. */
  hasTold(warning: string): boolean {
    const { size } = this.#told;
    return this.#told.add(warning.replace(/\d[\d,]*( run)?s?/g, '')).size === size;
  }

  /** Notes an error that is no failure of a run, and returns it. No simpler value can explain that, so all further calls are discarded. */
  endedBy(error: Error): Error {
    this.#isHopeless = true;
    return error;
  }

  /** Runs a call. fast-check makes the next one at once, so if none follows, a later one belongs to another property. */
  async during(call: () => Promise<void>): Promise<void> {
    const calls = ++this.#calls;
    try {
      if (this.#isHopeless) discard();
      await call();
    } finally {
      setImmediate(() => {
        if (calls === this.#calls) [this.failure, this.#isHopeless] = [undefined, false];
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
