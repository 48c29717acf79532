/** How much a history reveals about the order of versions, and what may be assumed in order to infer more. */

export interface Inference {
  /** The number of keys that were written, and of those whose versions have a completely known order. */
  readonly keys: number;
  readonly ordered: number;
  /** The number of transactions that are known to have committed. */
  readonly transactions: number;
}

/**
 * - `complete`: the versions of every key have a known order, so no anomaly of the kinds looked for can hide.
 * - `partial`: the anomalies found are certain, but there may be others.
 * - `nothing`: no transaction is known to depend on another.
 */
export type InferenceStrength = 'complete' | 'partial' | 'nothing';

/** The assumption that each key by itself is sequentially consistent, or linearizable. */
export type KeyAssumption = 'sequential-keys' | 'linearizable-keys';
