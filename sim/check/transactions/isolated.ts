/** Whether transactions were isolated as guaranteed: Elle's analysis of a history. */
import type { Anomaly } from '../evidence.ts';
import { assertWellFormed, type History } from '../history.ts';
import { counted, idOf } from '../plain.ts';
import { failed, inconclusive, passed, shownByOperations, type Verdict, type Violation } from '../verdict.ts';
import { Anomalies } from './anomalies.ts';
import { findCycles } from './cycles.ts';
import { describeCycle } from './explain.ts';
import { GraphBuilder, realTime, rw, session, wr, ww } from './graph.ts';
import type { Inference, InferenceStrength, KeyAssumption } from './inference.ts';
import {
  type AnomalyName,
  type IsolationLevel,
  isolationLevelNamed,
  type Levels,
  levelsGiven,
} from './levels.ts';
import { inferFromLists } from './list-append.ts';
import { addRealTime, addSessions } from './orders.ts';
import { inferFromRegisters } from './rw-register.ts';
import { StepBudget } from './step-budget.ts';
import { assertTransactions, type TransactionWorkload } from './transaction.ts';
import { Versions } from './versions.ts';

export interface IsolationOptions {
  readonly workload: TransactionWorkload;
  /** The guaranteed level. Default: `strict-serializable`. */
  readonly level?: IsolationLevel;
  /**
   * By key: its values in the order in which they were installed, where that is known. It completes the inference for
   * registers; for lists it counts as one more read.
   */
  readonly versionOrders?: Readonly<Record<string, readonly unknown[]>>;
  /** For registers: what may be assumed about each key by itself. Default: nothing. */
  readonly assume?: KeyAssumption;
  /** The most nodes and edges to visit in the search for cycles. Counts work, not time. Default: 500 million. */
  readonly budget?: { readonly steps?: number };
}

export type IsolationVerdict = Verdict & {
  readonly level: IsolationLevel;
  /** All anomalies found, including those that the level allows; at most ten of each name. */
  readonly anomalies: readonly Anomaly[];
  /** The number found of each name; of cycles, one per component counts. */
  readonly counts: Readonly<Partial<Record<AnomalyName, number>>>;
  /** The levels that are ruled out, and those that remain possible as far as the inference goes. */
  readonly levels: Levels;
  readonly inference: Inference & { readonly strength: InferenceStrength };
  readonly operations: number;
  /** The edges of the dependency graph by kind. For real time, edges to and from waypoints in time count. */
  readonly edges: Readonly<Record<'ww' | 'wr' | 'rw' | 'process' | 'realtime', number>>;
  readonly steps: number;
};

const stepsDefault = 500_000_000;

/**
 * Judges a history of transactions by an isolation level. Failed: one violation for each anomaly that the level
 * forbids. Inconclusive: the budget ran out, or too few dependencies are known to reveal anything. A transaction whose
 * outcome was unknown counts as committed if one of its writes was read, and otherwise as aborted. Takes time close
 * to linear.
 * @throws HistoryError if the history is malformed, belongs to another workload, or writes the same value to a key
 * twice
 * @throws RangeError if there is no such level
 */
export function isolated(history: History, options: IsolationOptions): IsolationVerdict {
  const level = isolationLevelNamed(options.level ?? 'strict-serializable');
  const { workload, versionOrders = {}, assume } = options;
  assertWellFormed(history);
  assertTransactions(history, workload);
  const versions = new Versions(history);
  const builder = new GraphBuilder(history.length);
  const anomalies = new Anomalies();
  const inference =
    workload === 'list-append'
      ? inferFromLists(versions, builder, anomalies, versionOrders)
      : inferFromRegisters(versions, builder, anomalies, { versionOrders, assume });
  addSessions(builder, history, versions.isCommitted);
  addRealTime(builder, history, versions.isCommitted);

  const stepBudget = new StepBudget(options.budget?.steps ?? stepsDefault);
  const { cycles, isComplete } = findCycles(builder.build(), stepBudget);
  for (const cycle of cycles) anomalies.add(cycle.name, () => describeCycle(cycle, versions, workload));

  const edges = {
    ww: builder.count(ww),
    wr: builder.count(wr),
    rw: builder.count(rw),
    process: builder.count(session),
    realtime: builder.count(realTime),
  };
  const strength = strengthOf(inference, edges);
  const levels = levelsGiven(Object.keys(anomalies.counts) as AnomalyName[]);
  const report = {
    level,
    anomalies: anomalies.list,
    counts: anomalies.counts,
    levels,
    inference: { ...inference, strength },
    operations: history.length,
    edges,
    steps: stepBudget.spent,
  };
  if (levels.ruledOut.includes(level)) {
    const violations = anomalies.list.filter(({ rulesOut }) => rulesOut.includes(level));
    return { ...failed(...violations.map((anomaly) => buildViolation(anomaly, level))), ...report };
  }
  if (!isComplete) {
    const reason =
      `the budget of ${counted(stepBudget.limit, 'step')} ran out in a graph of ` +
      `${counted(history.length, 'transaction')}`;
    return { ...inconclusive(reason, 'steps'), ...report };
  }
  const reason = whyInconclusive(level, strength, edges);
  return { ...(reason === undefined ? passed : inconclusive(reason)), ...report };
}

type Edges = IsolationVerdict['edges'];

function strengthOf({ keys, ordered }: Inference, { ww, wr, rw }: Edges): InferenceStrength {
  if (ww + wr + rw === 0) return 'nothing';
  return ordered === keys ? 'complete' : 'partial';
}

/** Why a history without anomalies says nothing about a level; undefined if it does. */
function whyInconclusive(
  level: IsolationLevel,
  strength: InferenceStrength,
  edges: Edges,
): string | undefined {
  if (strength === 'nothing')
    return 'nothing could be inferred: no transaction is known to depend on another';
  if (strength === 'complete') return undefined;
  const hint = 'read keys more often, read before you write, or give the version orders';
  if (level === 'read-uncommitted') {
    return edges.ww > 0 ? undefined : `no two writes have a known order, so G0 could not show: ${hint}`;
  }
  if (level === 'read-committed' || edges.ww + edges.rw > 0) return undefined;
  return `it is known who read from whom, but the versions of no key have a known order: ${hint}`;
}

function buildViolation(anomaly: Anomaly, level: IsolationLevel): Violation {
  const { name, message, transactions, key } = anomaly;
  return {
    ...shownByOperations(transactions),
    check: 'isolation',
    message: `${level} was guaranteed, which rules out ${name}: ${message}`,
    about: { operations: transactions, ...(key !== undefined && { key: idOf(key) }) },
    evidence: anomaly,
  };
}
