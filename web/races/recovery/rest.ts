/**
 * Waits for a system to be *at rest*: its faults are over, and for `restUs` it has made no change, call or failing statement beyond those
 * that it makes when idle. Rest cannot be detected sooner, because a pending lease may be just a timestamp in a database row.
 */

import { addTo } from '../../../sim/check/collections.ts';
import type { WorkStep } from './steps.ts';
import { isActivity } from './steps.ts';
import type { RunningWork, WorkSoFar } from './work.ts';
import { lullUs, sleepUntil } from './work.ts';

/**
 * How often a step must repeat before the work counts as endless. `slow` applies if the repetitions span more than three times `restUs`,
 * `known` if the step was endless in an earlier run, and `fast` otherwise, as in a tight loop.
 */
const repetitionsMin = { slow: 10, fast: 20_000, known: 50 };

/** A write to ignored data that occurs more often than this recurs on purpose, and no longer keeps a system from being at rest. */
export const ignoredRepetitionsMax = 8;

export interface RestRule {
  /** False for the steps that the system also takes without any work. */
  isWork(step: WorkStep): boolean;
  /** Whether a step only changes ignored data. Such a step only counts as endless if it repeats in a tight loop. */
  isIgnored(step: WorkStep): boolean;
  /** The signatures of the steps that have never ended in earlier runs. */
  readonly endless: ReadonlySet<string>;
  readonly restUs: number;
  /** How long the system must be quiet before its state is read and passed to `silenceUsIn`. */
  readonly lookUs: number;
  /** How long the system must stay quiet in this state to be at rest. 0 if an earlier run has shown that nothing follows the state. */
  silenceUsIn(progress: WorkSoFar): number;
}

/** Waits until a system is at rest, or has shown that it never will be. */
export async function awaitRest({ bench, saboteur, look }: RunningWork, rule: RestRule): Promise<WorkSoFar> {
  const { world } = bench.run;
  const bySignature = new Map<string, WorkStep[]>();
  let [activeUs, known] = [world.nowUs, 0];
  let silence: { readonly fromUs: number; readonly forUs: number } | undefined;
  for (;;) {
    for (const step of saboteur.steps.slice(known)) {
      if (!isActivity(step) || !rule.isWork(step)) continue;
      const repetitions = bySignature.get(step.signature)?.length ?? 0;
      if (repetitions < ignoredRepetitionsMax || !rule.isIgnored(step))
        activeUs = Math.max(activeUs, step.atUs);
      if (step.atUs > saboteur.endUs) addTo(bySignature, step.signature, step);
    }
    [activeUs, known] = [Math.max(activeUs, saboteur.endUs), saboteur.steps.length];
    const recurring = recurringIn([...bySignature.values()], rule);
    if (recurring.length > 0) return { ...(await look()), recurring };
    if (silence?.fromUs !== activeUs && world.nowUs >= activeUs + rule.lookUs) {
      const progress = await look();
      silence = { fromUs: activeUs, forUs: rule.silenceUsIn(progress) };
      if (silence.forUs === 0) return progress;
    }
    const dueUs = activeUs + (silence?.fromUs === activeUs ? silence.forUs : rule.lookUs);
    if (world.nowUs >= dueUs) return look();
    await bench.sleep(Math.min(rule.lookUs, dueUs - world.nowUs));
  }
}

/** The last of each kind of step that keeps coming back. Empty as long as the work may still end. */
function recurringIn(
  groups: readonly (readonly WorkStep[])[],
  { endless, restUs, isIgnored }: RestRule,
): WorkStep[] {
  const isEndless = (steps: readonly WorkStep[]) => {
    const [first, last] = [steps[0]!, steps.at(-1)!];
    const pace =
      last.atUs - first.atUs > 3 * restUs ? 'slow' : endless.has(first.signature) ? 'known' : 'fast';
    return steps.length >= repetitionsMin[pace] && !(pace === 'slow' && isIgnored(first));
  };
  const loop = groups.find(isEndless);
  const sinceUs = loop?.at(-3)?.atUs ?? Number.POSITIVE_INFINITY;
  return groups.flatMap((steps) => (steps.length > 2 && steps.at(-1)!.atUs >= sinceUs ? steps.at(-1)! : []));
}

/**
 * Waits for the faults of an experiment, and then for a fixed time. That needs no knowledge of the idle system.
 * @param timeoutUs the longest wait for a fault to hit, and for the invariants to hold
 */
export async function awaitTime(
  { bench, saboteur, look }: RunningWork,
  forUs: number,
  timeoutUs: number,
): Promise<WorkSoFar> {
  const { world } = bench.run;
  const sentUs = world.nowUs;
  const isPatient = () => world.nowUs < Math.max(sentUs, saboteur.endUs) + timeoutUs;
  while (!saboteur.hasInjectedAll && isPatient()) await bench.sleep(1_000_000);
  await sleepUntil(() => Math.max(sentUs, saboteur.endUs) + forUs, bench);
  while (isPatient() && bench.concern?.check === 'invariants') await bench.sleep(lullUs);
  return look();
}
