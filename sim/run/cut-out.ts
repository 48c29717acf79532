/** Writes operations as a script: those of a whole run, or one of its rounds together with what that needs. */
import {
  type Call,
  type Excerpt,
  groupsOf,
  type Interruption,
  type Operation,
  withSources,
} from '../check/index.ts';
import type { Scenario, ScriptedOperation } from '../scenario/index.ts';
import { withoutMachineFaults } from '../scenario/machines/spec.ts';

/** A part of a run that can be run by itself. */
export interface CutOut {
  readonly script: readonly ScriptedOperation[];
  readonly durationUs: number;
  readonly seed: string;
  /** The places in the script of the operations without which nothing would collide. */
  readonly essential: readonly number[];
}

interface Scriptable {
  readonly operation: Operation;
  readonly interruption?: Interruption | undefined;
}

/** @param mayOverlap whether a client can have several operations under way */
export function scriptOf(calls: readonly Scriptable[], mayOverlap: boolean): ScriptedOperation[] {
  const ends = new Map<string, number>();
  return calls.flatMap(
    ({ operation: { client, call, callUs, return: end, f, key, value }, interruption }) => {
      if (client === undefined || callUs === undefined) return [];
      const lastEnd = ends.get(client) ?? -1;
      ends.set(client, Math.max(lastEnd, end ?? Number.POSITIVE_INFINITY));
      return {
        client,
        atUs: callUs,
        f,
        ...(key !== undefined && { key }),
        ...(value !== undefined && { value }),
        ...(mayOverlap && call < lastEnd && { overlaps: true }),
        ...(interruption && { interrupt: interruption }),
      };
    },
  );
}

/** A system that has just started is slower, because it has no connections yet. */
const marginUs = 100_000;

/**
 * The calls one at a time, except for those of the suspect. Each is followed by at least the time that its round had in the whole run.
 * @param all the calls of the whole run
 */
export function cutOut({ calls, suspect, seed }: Excerpt, all: readonly Call[]): CutOut {
  const groups = groupsOf(all);
  const startOf = ([first]: readonly Call[]) => first!.operation.callUs!;
  const rounded = (us: number) => Math.ceil(us / marginUs) * marginUs;
  let nowUs = rounded(startOf(all));
  const script = calls.flatMap((call) => {
    if (suspect.indexOf(call) > 0) return [];
    const at = groups.findIndex((group) => group.includes(call));
    const [group, next] = [groups[at]!, groups[at + 1]];
    const endUs = next
      ? startOf(next)
      : Math.max(...group.map(({ operation }) => operation.returnUs ?? operation.callUs!));
    const offsetUs = nowUs - call.operation.callUs!;
    nowUs += rounded(endUs - startOf(group) + marginUs / 2);
    const operations = scriptOf(call === suspect[0] ? suspect : [{ operation: call.operation }], true);
    return operations.map((operation) => ({ ...operation, atUs: operation.atUs + offsetUs }));
  });
  const essential = suspect.length > 2 ? [] : withSources(suspect, calls).map((call) => calls.indexOf(call));
  return { script, durationUs: nowUs + 10 * marginUs, seed: String(seed), essential };
}

/** A cut-out repeats the crashes of its operations, but no other faults. */
export const withCutOut = (
  { nemesis: _, ...scenario }: Scenario,
  { script, durationUs }: CutOut,
): Scenario => ({
  ...scenario,
  durationUs,
  machines: withoutMachineFaults(scenario.machines),
  faults: [],
  workload: { ...scenario.workload, script },
});
