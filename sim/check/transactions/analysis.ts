/** The dependencies between the transactions of a history, and the anomalies that show without looking for cycles. */
import type { History } from '../history.ts';
import { Anomalies } from './anomalies.ts';
import { GraphBuilder } from './graph.ts';
import type { Inference, KeyAssumption } from './inference.ts';
import { inferFromLists } from './list-append.ts';
import { addRealTime, addSessions } from './orders.ts';
import { inferFromRegisters } from './rw-register.ts';
import type { TransactionWorkload } from './transaction.ts';
import { Versions } from './versions.ts';

export interface AnalysisOptions {
  readonly workload: TransactionWorkload;
  /**
   * By key: its values in the order in which they were installed, where that is known. It completes the inference for
   * registers; for lists it counts as one more read.
   */
  readonly versionOrders?: Readonly<Record<string, readonly unknown[]>>;
  /** For registers: what may be assumed about each key by itself. Default: nothing. */
  readonly assume?: KeyAssumption;
}

export interface Analysis {
  readonly versions: Versions;
  readonly builder: GraphBuilder;
  readonly anomalies: Anomalies;
  readonly inference: Inference;
}

/** @throws HistoryError if the history writes the same value to a key twice */
export function analyze(
  history: History,
  { workload, versionOrders = {}, assume }: AnalysisOptions,
): Analysis {
  const versions = new Versions(history);
  const builder = new GraphBuilder(history.length);
  const anomalies = new Anomalies();
  const inference =
    workload === 'list-append'
      ? inferFromLists(versions, builder, anomalies, versionOrders)
      : inferFromRegisters(versions, builder, anomalies, { versionOrders, assume });
  addSessions(builder, history, versions.isCommitted);
  addRealTime(builder, history, versions.isCommitted);
  return { versions, builder, anomalies, inference };
}
