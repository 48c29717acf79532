/** Waits for the jobs that a round has queued. Two requests queue more of them than one, so no fixed time is enough. */

import { distinctBy } from '../../../sim/check/collections.ts';
import type { Run } from '../../../sim/engine/run/build.ts';
import type { Access } from '../../../sim/engine/world/programs/accesses.ts';
import { changedBy, kindOfData } from '../../../sim/engine/world/programs/read-write-sets.ts';
import type { Change } from '../../../sim/engine/world/programs/store.ts';
import { isAccessIgnored, isChangeIgnored, sidesOf } from '../judge/result.ts';
import { isTime } from '../judge/times.ts';

/** What the wait needs of a `Bench`. */
interface WorkingSystem {
  readonly run: Run;
  readonly system: {
    readonly ignore: readonly string[];
    readonly support: { readonly requests: readonly { readonly backgroundUs?: number | undefined }[] };
  };
  settle(us: number): Promise<void>;
  changes(): Promise<Change[]>;
}

/** Unless a request declares a longer time, work counts as endless after two minutes, and after four of its silences. */
const waitLimit = { us: 120_000_000, silences: 4 };

/**
 * Waits until nothing that is compared has changed for `silenceUs`.
 * @param ambient the places that change without any request
 * @returns the places that were still changing when it gave up. Empty if the work has ended
 */
export async function awaitQueuedWork(
  bench: WorkingSystem,
  silenceUs: number,
  ambient: readonly string[],
): Promise<string[]> {
  const { world } = bench.run;
  const { ignore, support } = bench.system;
  const declaredUs = support.requests.map(({ backgroundUs = 0 }) => backgroundUs);
  const untilUs = world.nowUs + Math.max(waitLimit.us, waitLimit.silences * silenceUs, ...declaredUs);
  const counts = (place: string) => !ambient.map(kindOfData).includes(kindOfData(place));
  const isWork = (access: Access) =>
    (access.remote?.changed ?? changedBy([access])).some(counts) && !isAccessIgnored(access, ignore, []);
  const lastWorkUs = () => world.programs.accesses.log.findLast(isWork)?.atUs ?? 0;
  const look = async () => {
    const changes = (await bench.changes()).filter(
      (each) => counts(each.place) && !isChangeIgnored(each, ignore),
    );
    const contents = [...Map.groupBy(changes, ({ place }) => place)].map(
      ([place, all]) => [place, withoutTimes(all.map((each) => sidesOf(each, ignore)))] as const,
    );
    return new Map(contents);
  };

  await bench.settle(silenceUs);
  // Reading the stores is slow, and most work is over by now.
  let before: ReadonlyMap<string, string> | undefined;
  while (world.nowUs < lastWorkUs() + silenceUs) {
    await bench.settle(lastWorkUs() + silenceUs - world.nowUs);
    if (world.nowUs >= lastWorkUs() + silenceUs) break;
    const [then, now] = [before, await look()];
    before = now;
    if (then === undefined) continue;
    // A write that only renews a lease, or stores what was there, is no progress.
    const changing = distinctBy([...then.keys(), ...now.keys()]).filter(
      (place) => then.get(place) !== now.get(place),
    );
    if (changing.length === 0 || world.nowUs >= untilUs) return changing;
  }
  return [];
}

const withoutTimes = (data: unknown): string =>
  JSON.stringify(data, (_, value) => (typeof value !== 'object' && isTime(value) ? 'a time' : value));
