/** When a system begins to work, and how a scenario changes so that its random faults wait for that. */
import { answerOf, type History, type Operation } from '../../check/index.ts';
import type { Odds } from '../kernel/choices.ts';
import type { WarmUpSpec } from '../world/spec.ts';
import { merged } from './changes.ts';
import { isOpen } from './open.ts';
import type { Changes, Scenario } from './scenario.ts';

/** How a system starts if nothing goes wrong. */
export interface SystemStart extends Pick<WarmUpSpec, 'expectedUs' | 'trivialKinds'> {
  /** How long clients had been trying when the system began to work. */
  readonly waitedUs: number;
}

/** Whether an operation has got what it asked for. A lock that is taken, or a comparison that fails, is answered with `false`. */
export const isGranted = (operation: Pick<Operation, 'type' | 'answer' | 'output'>): boolean =>
  answerOf(operation) === 'success' && operation.output !== false;

/** What is taken for a write if the workload does not say. */
export const hasArgument = ({ value }: Operation): boolean => value !== undefined;

/** Only the kinds of operations among this many first ones decide when a system works. Other kinds are too rare to wait for. */
const firstOperations = 50;

/** When the first of these operations was granted; infinite if none was. */
export const firstGrantUs = (operations: History): number =>
  operations.reduce((us, each) => (isGranted(each) ? Math.min(us, each.returnUs!) : us), Infinity);

/**
 * A system works once a write has been granted. If no operation is known to be a write, one of each kind must have been.
 * @returns undefined if the system does not work by the end of the history
 */
export function startIn(history: History, isWrite = hasArgument): SystemStart | undefined {
  const first = history.slice(0, firstOperations);
  const byKind = new Map([...Map.groupBy(history, ({ f }) => f)].map(([f, all]) => [f, firstGrantUs(all)]));
  const expectedUs = first.some(isWrite)
    ? firstGrantUs(history.filter(isWrite))
    : Math.max(...first.map(({ f }) => byKind.get(f)!));
  if (!Number.isFinite(expectedUs)) return undefined;
  return {
    expectedUs,
    waitedUs: expectedUs - first[0]!.callUs!,
    trivialKinds: [...byKind].flatMap(([f, us]) => (10 * us < 9 * expectedUs ? f : [])),
  };
}

/** A start counts as slow if clients wait for longer than this many ordinary operations take. */
const instantOperations = 10;

/**
 * Whether the system starts so slowly that many faults could be over before it works. In a short run, that is any start for which clients
 * must wait, such as an election. In a long run, the start must take more than a second, or more than a quarter of the safety phase.
 * @param operationUs how long an operation usually takes
 */
export const isSlowStart = (start: SystemStart, operationUs: number, scenario: Scenario): boolean =>
  (isOpen(scenario, 'duration') && start.waitedUs > instantOperations * operationUs) ||
  start.expectedUs > Math.min(1_000_000, scenario.durationUs / 4);

/** The odds that a seed waits for a slow start. The other seeds inject their faults during it. */
export const warmUpOdds: Odds = [7, 8];

/** The options of workloads that say when, in milliseconds since the run began, clients stop doing something. */
const deadlineOptions = ['stopAfter', 'writesUntil', 'promoteUntil'];

const deadlinesOf = ({ workload }: Scenario): string[] =>
  deadlineOptions.filter((name) => Number(workload.options[name]) > 0);

const withLaterDeadlines = (scenario: Scenario, ms: number): Changes => ({
  workload: {
    options: Object.fromEntries(
      deadlinesOf(scenario).map((name) => [name, Number(scenario.workload.options[name]) + ms]),
    ),
  },
});

/** The scenario with clients that go on for this much longer, so that they do not stop writing before a slow system works. */
export const withPatientClients = (scenario: Scenario, us: number): Scenario =>
  merged(scenario, withLaterDeadlines(scenario, us / 1000));

/** The settings of a seed may slow the start down. Faults wait for at most so many times its usual length. */
const timeoutFactor = 8;

/**
 * The changes that make random faults wait for the first success. Deadlines of the workload must move by as much as the safety phase does,
 * and before the run begins. So if there are any, the faults wait for exactly as long as the start usually takes.
 */
export function waitingFor({ expectedUs, trivialKinds }: SystemStart, scenario: Scenario): Changes {
  const ms = Math.ceil(expectedUs / 1000);
  const [usMin, usMax] =
    deadlinesOf(scenario).length > 0 ? [1000 * ms, 1000 * ms] : [0, timeoutFactor * 1000 * ms];
  return {
    nemesis: { warmUp: { usMin, usMax, expectedUs, trivialKinds } },
    ...withLaterDeadlines(scenario, ms),
  };
}
