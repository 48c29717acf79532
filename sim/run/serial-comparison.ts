/** Judges a run with `model: self` by serial runs of the same system. */
import {
  type Call,
  type ConcurrentRun,
  type CutOuts,
  changedBy,
  groupsOf,
  isRefusal,
  type RunSerially,
  type SerialAnswer,
  serialEquivalence,
  serialEquivalenceCheck,
  wasCrashed,
} from '../check/index.ts';
import { faultFreeScenario } from '../scenario/fault-free.ts';
import { hostsOf } from '../scenario/hosts.ts';
import type { Scenario } from '../scenario/index.ts';
import { entriesOf } from '../scenario/machines/spec.ts';
import type { Run } from './build.ts';
import { type CutOut, cutOut, withCutOut } from './cut-out.ts';
import type { Driver } from './driver.ts';
import { scriptDriver } from './drivers/script.ts';
import { planSerially, serialDriver } from './drivers/serial.ts';
import type { Outcome } from './outcome.ts';

/** The answers of earlier serial runs of the same programs, by everything else that decides them. It never changes a verdict. */
export type SerialCache = Map<string, readonly SerialAnswer[]>;

const cachedMax = 500;
/** The verdict is inconclusive if more orders would have to be tried. */
const ordersMax = 120;

interface Finished {
  readonly run: Run;
  readonly outcome: Outcome;
}

/** Performs another run. */
type RunWith = (scenario: Scenario, seed: string, driver: Driver) => Promise<Finished>;

/** A serial run says nothing about the system, because of a limit of skerry or a mistake in the scenario. */
class Unusable extends Error {
  readonly outcome: Outcome;
  constructor(outcome: Outcome) {
    super('a serial run is unusable');
    this.outcome = outcome;
  }
}

/** The outcome with the verdict of `serial-equivalence`. The run must have read its final state. */
export async function comparedSerially(
  { run, outcome }: Finished,
  runWith: RunWith,
  {
    serialCache: cache = new Map(),
    provenRaces: proven = [],
  }: { readonly serialCache?: SerialCache; readonly provenRaces?: readonly string[] },
): Promise<Outcome> {
  if (outcome.verdict === 'failed') return outcome;
  const { scenario } = run;
  const whole = run.driving.report().concurrentRun!;
  const faultFree = faultFreeScenario(scenario);
  const asked = new Set<string>();
  const serialRunsOf =
    ({ seed, driving }: Run): RunSerially =>
    async (calls, variant, skipsFinalReads) => {
      const concurrent = driving.report().concurrentRun!;
      const compared = skipsFinalReads ? { ...concurrent, finalReads: [] } : concurrent;
      const plan = planSerially(calls, compared, variant, spareWorkersIn(run, concurrent));
      const serialSeed =
        variant === 'hurried' || variant === 'late' ? seed.base : variant === 'shifted' ? variant : 'usual';
      const key = JSON.stringify([serialSeed, plan, faultFree]);
      asked.add(key);
      const known = cache.get(key);
      if (known !== undefined) return known;
      const answers: SerialAnswer[] = [];
      const { outcome: serial } = await runWith(faultFree, serialSeed, serialDriver(plan, answers));
      if (serial.reasons.length > 0) throw new Unusable(serial);
      const all = [...plan.steps, ...plan.finalReads].map(
        (_, index): SerialAnswer => answers[index] ?? { type: 'info' },
      );
      if (cache.size >= cachedMax) cache.delete(cache.keys().next().value!);
      cache.set(key, all);
      return all;
    };
  let failing: CutOut | undefined;
  const cutOuts: CutOuts = {
    proven,
    async violationOf(excerpt) {
      const part = cutOut(excerpt, whole.calls);
      const checks = scenario.checks.filter(({ name }) => name === serialEquivalenceCheck);
      const { run: other } = await runWith(
        withCutOut({ ...scenario, checks }, part),
        part.seed,
        scriptDriver(part.script),
      );
      const concurrent = other.driving.report().concurrentRun;
      const judged = concurrent && (await serialEquivalence(concurrent, serialRunsOf(other), ordersMax));
      if (judged?.verdict !== 'failed') return undefined;
      failing = part;
      return judged.violations[0];
    },
  };
  // A cut-out repeats the crashes of its operations, but no other faults.
  const isDivisible =
    scenario.faults.length === 0 && whole.faults.length <= whole.calls.filter(wasCrashed).length;
  try {
    const { omissions, ...verdict } = await serialEquivalence(
      whole,
      serialRunsOf(run),
      ordersMax,
      isDivisible ? cutOuts : undefined,
    );
    const measured = { ...outcome, serialRuns: asked.size };
    if (verdict.verdict === 'passed')
      return { ...measured, collisions: countCollisions(whole.calls), notCompared: omissions };
    if (verdict.verdict === 'failed')
      return { ...measured, ...verdict, reasons: [], ...(failing && { cutOut: failing }) };
    const { reason: text, budget } = verdict;
    const reason = { type: 'check', check: serialEquivalenceCheck, text, ...(budget && { budget }) } as const;
    return {
      ...measured,
      verdict: 'inconclusive',
      reasons: [reason, ...outcome.reasons],
      ...(omissions && { notCompared: omissions }),
    };
  } catch (error) {
    if (!(error instanceof Unusable)) throw error;
    const { reasons, unsupported, nondeterminismSource } = error.outcome;
    return {
      ...outcome,
      verdict: 'inconclusive',
      reasons,
      ...(unsupported && { unsupported }),
      ...(nondeterminismSource && { nondeterminismSource }),
    };
  }
}

const isSuccessfulWrite = ({ operation, isRead, footprint }: Call): boolean =>
  operation.type === 'ok' && !isRefusal(operation) && (!isRead || changedBy(footprint).length > 0);

const countCollisions = (calls: readonly Call[]): number =>
  groupsOf(calls).filter((group) => group.length > 1 && group.some(isSuccessfulWrite)).length;

/** If there was work in the background: all copies but the first of each program that listens on no port. */
function spareWorkersIn({ scenario, system, world }: Run, { background = [] }: ConcurrentRun): string[] {
  if (background.length === 0) return [];
  const { servers } = hostsOf(system, scenario);
  return entriesOf(scenario.machines, 'program').flatMap(([name]) => {
    const copies = servers.filter(({ role }) => role === system.roles[name]).map(({ id }) => id);
    return copies.some((id) => [...world.machine(id).listened].length > 0) ? [] : copies.slice(1);
  });
}
