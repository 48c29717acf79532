/** `sim.eventually`: once the faults are over, an assertion must become true, and stay true while the system goes on. */
import { isMap } from '../../check/plain.ts';
import type { DriverContext } from '../../engine/run/driver.ts';
import { formatDuration } from '../../engine/scenario/index.ts';
import type { StepFaults } from '../../engine/search/step-faults/step-faults.ts';
import { checkOptionNames } from '../option-names.ts';
import type { Runner } from './runner.ts';
import type { EventuallyOptions } from './types.ts';
import { type BodyWaits, microseconds, usualRunOn } from './waiting.ts';

/** The messages that are under way get this long to meet the faults, and those that were held up as long to arrive. */
const settleUs = 50_000;
const withinUsDefault = 30_000_000;
const [pollUsMin, pollUsMax] = [10_000, 2_000_000];
/** The hold does not wait for a later timer, which is more likely to keep something alive than to finish any work. */
const timerUsMax = 3_600_000_000;
/** The hold goes on for this long after the last timer, for the work that it begins. */
const afterTimersUs = 1_000_000;

export class Eventually {
  /** The parts of the history that have been repeated since: from the first position, and before the second. */
  readonly repeated: [number, number][] = [];
  /** The length of the shortest hold that its budget of events has ended. */
  cutHoldUs: number | undefined;
  /** For each error that an assertion has only thrown after its hold: how long that was. */
  readonly relapses = new Map<unknown, number>();
  readonly #run: DriverContext;
  readonly #waiting: BodyWaits;
  readonly #runner: Runner;
  readonly #faults: StepFaults | undefined;
  readonly #holdsByDefault: boolean;

  /** @param holdsByDefault false for a body that only sets a system up */
  constructor(
    run: DriverContext,
    waiting: BodyWaits,
    { runner, faults }: { runner: Runner; faults?: StepFaults | undefined },
    holdsByDefault: boolean,
  ) {
    [this.#run, this.#waiting, this.#runner, this.#holdsByDefault] = [run, waiting, runner, holdsByDefault];
    this.#faults = faults;
  }

  async assert(assertion: () => unknown, options: EventuallyOptions = {}): Promise<void> {
    if (!isMap(options))
      throw new TypeError(`write sim.eventually(assertion, { within: ${JSON.stringify(options)} })`);
    checkOptionNames('sim.eventually()', options, ['within', 'holdFor']);
    const { within, holdFor = this.#holdsByDefault ? undefined : 0 }: EventuallyOptions = options;
    const holdUs = holdFor === undefined ? undefined : microseconds(holdFor);
    const withinUs = within === undefined ? undefined : microseconds(within);
    const faults = this.#faults;
    // What need not hold for long may be over by the time that the faults are.
    if ((holdUs ?? Infinity) >= usualRunOn.us) await faults?.linger((us) => this.#waiting.runOn(us));
    const judge = () =>
      this.#judge(assertion, withinUs ?? Math.max(withinUsDefault, faults?.recoveryUs ?? 0), holdUs);
    await (faults?.held(judge) ?? judge());
  }

  /** @param holdUs undefined for the usual hold */
  async #judge(assertion: () => unknown, withinUs: number, holdUs: number | undefined): Promise<void> {
    const { world, recorder } = this.#run;
    const from = await this.#retry(assertion, withinUs);
    if (holdUs === 0) return;
    const [fromUs, to] = [world.nowUs, recorder.length];
    await (holdUs === undefined ? this.#holdAsUsual() : this.#waiting.sleep(holdUs));
    this.repeated.push([from, to]);
    await this.#evaluate(assertion, '').catch((error) => {
      this.relapses.set(error, world.nowUs - fromUs);
      throw error;
    });
  }

  /** @returns the position in the history at which the successful attempt began */
  async #retry(assertion: () => unknown, withinUs: number): Promise<number> {
    const { world, faults, recorder } = this.#run;
    const endUs = world.nowUs + withinUs;
    const settle = () =>
      faults.started.length > 0 && this.#waiting.sleep(Math.min(settleUs, Math.floor(withinUs / 2)));
    await settle();
    faults.endAll();
    await settle();
    for (let pollUs = pollUsMin; ; pollUs = Math.min(2 * pollUs, pollUsMax)) {
      const from = recorder.length;
      try {
        await this.#evaluate(assertion, `after ${formatDuration(withinUs)}, `);
        return from;
      } catch (error) {
        if (world.nowUs >= endUs) throw error;
      }
      this.repeated.push([from, recorder.length]);
      await this.#waiting.sleep(Math.min(pollUs, endUs - world.nowUs));
    }
  }

  async #holdAsUsual(): Promise<void> {
    const { world } = this.#run;
    const fromUs = world.nowUs;
    const holdUs = Math.max(usualRunOn.us, this.#waiting.lastTimerUs(timerUsMax) + afterTimersUs);
    await this.#waiting.runOn(holdUs);
    const heldUs = world.nowUs - fromUs;
    if (heldUs < usualRunOn.us) this.cutHoldUs = Math.min(heldUs, this.cutHoldUs ?? heldUs);
  }

  /** @param when begins the message if the function has not thrown, but has not succeeded either */
  async #evaluate(assertion: () => unknown, when: string): Promise<void> {
    const { assertions, test } = this.#runner;
    const [count, waits] = [assertions.count, this.#waiting.begunCount];
    const result = await assertion();
    const soft = test.takeSoftError();
    if (soft !== undefined) throw soft;
    const unawaited = this.#waiting.justBegun(waits);
    const flaw =
      unawaited === undefined
        ? assertions.flawOf(assertion, result, count)
        : `did not wait for ${unawaited}; a call returns a promise, so await it`;
    if (flaw !== undefined) throw new Error(`${when}the function of sim.eventually ${flaw}`);
  }
}
