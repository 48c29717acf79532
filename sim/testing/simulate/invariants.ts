/** `sim.always`: functions of the test that are evaluated after every turn of every machine. */
import type { ObjectMachine } from '../../programs/objects/running-object.ts';
import { flawOfResult, type TestAssertions } from './assertions.ts';
import type { BodyWaits } from './waiting.ts';

/** What invariants need from the body that states them. */
interface StatingBody {
  readonly waiting: BodyWaits;
  readonly assertions: TestAssertions;
  /** @throws TypeError if it is no handle */
  ownerOf(handle: unknown): ObjectMachine;
  /** Ends the run. */
  fail(error: unknown): void;
}

export class BodyInvariants {
  /** How many assertions they have made. */
  assertionCount = 0;
  readonly #body: StatingBody;

  constructor(body: StatingBody) {
    this.#body = body;
  }

  /**
   * @param given the arguments of `sim.always`
   * @throws the error of the invariant if it is violated at once
   */
  add(given: readonly unknown[]): void {
    const [handles, invariant] = given.length === 1 ? [[], given[0]] : given;
    if (!Array.isArray(handles) || typeof invariant !== 'function')
      throw new TypeError(
        'sim.always takes handles and a function, as in sim.always(nodes, (up) => expect(…))',
      );
    const { waiting, assertions, ownerOf, fail } = this.#body;
    const owners = handles.map(ownerOf);
    // Its stack must lead to the line of the test.
    const violation = new Error();
    const check = () => {
      const { count } = assertions;
      const up = handles.filter((_, at) => owners[at]!.ready !== undefined);
      const flaw = flawOfResult(waiting.evaluate(() => invariant(up), 'sim.always'));
      this.assertionCount += assertions.count - count;
      if (flaw !== undefined)
        throw Object.assign(violation, { message: `the function of sim.always ${flaw}` });
    };
    check();
    waiting.afterEachTurn(() => {
      try {
        check();
        return false;
      } catch (error) {
        fail(error);
        return true;
      }
    });
  }
}
