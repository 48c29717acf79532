/** Runs a generator that waits for things to happen in a world. */
import type { Nemesis } from '../../../world/faults/nemesis.ts';
import type { World } from '../../../world/world.ts';

/** Ends after `us` virtual microseconds, or as soon as `until` holds. That is tested after each turn of any machine. */
interface AwaitedEffect {
  readonly us: number;
  until?(): unknown;
}

/** Code that yields what it waits for. */
export type Coroutine<Result = void> = Generator<AwaitedEffect, Result, void>;

/**
 * Runs the code until it returns, or the nemesis starts no more faults. It always goes on at an instant of its own, because a script could
 * not repeat a fault in the middle of one.
 */
export function follow(code: Coroutine, world: World, nemesis: Nemesis): void {
  let current: AwaitedEffect | undefined;
  const end = (wait: AwaitedEffect) => {
    if (wait !== current) return;
    current = undefined;
    world.at(world.nowUs + 1, advance);
  };
  const advance = () => {
    if (world.nowUs >= nemesis.untilUs - 1) return;
    const { done, value: wait } = code.next();
    if (done) return;
    current = wait;
    if (wait.until?.()) end(wait);
    else world.at(world.nowUs + Math.ceil(wait.us), () => end(wait));
  };
  world.observers.subscribe({ turn: () => void (current?.until?.() && end(current)) });
  world.at(world.nowUs + 1, advance);
}
