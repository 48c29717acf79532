/**
 * Keeps the code after an `await` with the machine that has begun to wait. A test and its machines share one heap, so a promise may be
 * settled in the turn of another. Without this, a test that awaits an event of a machine would go on as that machine, and use its timers.
 */
import { promiseHooks } from 'node:v8';
import type { Incarnation } from '../../engine/world/machines/incarnation.ts';
import type { World } from '../../engine/world/world.ts';

/** Its constructor returns the object that it is given, so a subclass adds its private fields to that. */
class Given {
  constructor(object: object) {
    // biome-ignore lint/correctness/noConstructorReturn: that is its purpose
    return object;
  }
}

/** A private field is faster than a `WeakMap`, and no assertion can see it. */
class Owned extends Given {
  readonly #owner: Incarnation;

  constructor(promise: object, owner: Incarnation) {
    super(promise);
    this.#owner = owner;
  }

  static ownerOf(promise: object): Incarnation | undefined {
    return #owner in promise ? promise.#owner : undefined;
  }
}

/** What happens around the code that a promise of an owner continues. */
interface Surroundings {
  enter(): void;
  leave(): void;
}

/**
 * Follows promises until the returned function is called.
 * @param owners the incarnations whose promises are followed
 */
export function followPromises(
  world: World,
  owners: Pick<Set<Incarnation>, 'has'>,
  around?: Surroundings,
): () => void {
  let [isInside, outer]: [boolean, Incarnation | undefined] = [false, undefined];
  return promiseHooks.createHook({
    init(promise) {
      const { actor } = world;
      // It may be one of an earlier run, which a module has kept waiting.
      if (actor !== undefined && (isInside || owners.has(actor))) new Owned(promise, actor);
    },
    before(promise) {
      const owner = Owned.ownerOf(promise);
      if (owner === undefined) return;
      [isInside, outer, world.actor] = [true, world.actor, owner];
      around?.enter();
    },
    after() {
      if (!isInside) return;
      around?.leave();
      [isInside, world.actor] = [false, outer];
    },
  }) as () => void;
}
