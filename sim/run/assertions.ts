/** Connects `skerry/assert` with a run. */
import type { Violation } from '../check/index.ts';
import type { Pump } from '../kernel/loop.ts';
import type { World } from '../world/world.ts';

const monitorKey = Symbol.for('skerry.assert');

export class Assertions {
  /** Whether each `sometimes` was true, by name. */
  readonly sometimes: Record<string, boolean> = {};
  /** Called whenever a `sometimes` is true. */
  onSometimes: ((name: string) => void) | undefined;
  readonly #world: World;
  readonly #violated: (violation: Violation) => void;

  constructor(world: World, violated: (violation: Violation) => void) {
    this.#world = world;
    this.#violated = violated;
  }

  /** A pump that checks assertions in its slices. Several runs may take turns in one process. */
  watching(pump: Pump): Pump {
    const place = globalThis as { [monitorKey]?: unknown };
    let outer: unknown;
    return {
      ...pump,
      enter: (onUnhandled) => {
        outer = place[monitorKey];
        place[monitorKey] = this.#check;
        pump.enter(onUnhandled);
      },
      leave: () => {
        pump.leave();
        if (outer === undefined) delete place[monitorKey];
        else place[monitorKey] = outer;
      },
    };
  }

  readonly #check = (kind: 'always' | 'sometimes', isTrue: boolean, name: string): void => {
    const host = this.#world.runningHost();
    // The code of a program that was killed may run on for a moment.
    if (host === undefined) return;
    const { up, files } = this.#world.machine(host);
    if (!up) return;
    if (kind === 'sometimes') {
      this.sometimes[name] = isTrue || this.sometimes[name] === true;
      if (isTrue) this.onSometimes?.(name);
    } else if (!isTrue) {
      const message = `${host} found "${name}" to be false`;
      // Programs that use the same disk can be the cause.
      const others = this.#world.machines.filter((one) => one.id !== host && one.files === files);
      const hosts = [host, ...others.map(({ id }) => id)];
      this.#violated({ check: 'assertions', message, about: { hosts }, atUs: this.#world.nowUs });
    }
  };
}
