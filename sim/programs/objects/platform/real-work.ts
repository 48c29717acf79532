/** Notices real timers and I/O that have got past the wrappers, for example through a copy of `setTimeout` that is older than they are. */
import { unguarded } from '../../../sandbox/guards/guards.ts';
import { mainProcess } from '../../../sandbox/guards/main-realm.ts';
import { refuse } from '../../../sandbox/guards/unsupported.ts';

const insteadOfTimers =
  "import 'skerry/sim' before any library that copies setTimeout while it loads, and use sim.eventually in place of vi.waitFor or expect.poll";

/** Printing needs these. */
const isOfStreams = (type: string): boolean => /^(PipeWrap|TTYWrap|SimpleWriteWrap|WriteWrap)$/.test(type);

function countPending(): Map<string, number> {
  const counts = new Map<string, number>();
  for (const type of unguarded(mainProcess.getActiveResourcesInfo))
    counts.set(type, (counts.get(type) ?? 0) + 1);
  return counts;
}

export class RealWork {
  #known = countPending();

  /** What is under way now does not belong to the simulation. */
  ignorePending(): void {
    this.#known = countPending();
  }

  /** Runs a task whose timers do not count. */
  ignoring<T>(task: () => T): T {
    const before = countPending();
    try {
      return task();
    } finally {
      for (const [type, count] of countPending())
        this.#known.set(type, (this.#known.get(type) ?? 0) + count - (before.get(type) ?? 0));
    }
  }

  /** Ends the run as unsupported if anything has begun since `ignorePending`. */
  refuseNew(): void {
    const [type] =
      [...countPending()].find(
        ([each, count]) => !isOfStreams(each) && count > (this.#known.get(each) ?? 0),
      ) ?? [];
    if (type === undefined) return;
    const isTimer = type === 'Timeout' || type === 'Immediate';
    const instead = isTimer ? insteadOfTimers : 'mock what starts it, or test the code as a program';
    try {
      refuse({ capability: isTimer ? 'a real timer' : `real I/O (Node's ${type})`, instead });
    } catch {
      // The code that has begun it has long returned, so nobody needs the error.
    }
  }
}
