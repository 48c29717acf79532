/** Evidence of where a failure has gone wrong, as plain data. `explain/suspects/` finds it, and a shrunk failure keeps it. */

/** How a message has arrived, relative to what its receiver had seen before. It names no machine and no value, so runs can be compared. */
export type ArrivalOrder = {
  /** The kind of message: `raft/appendEntries`. */
  readonly message: string;
} & (
  | {
      /**
       * - `setback`: it has lowered this number in the exposed state.
       * - `older`: it has had an effect, although an earlier message of its kind and key from a server had a higher number in this field.
       * - `restart`: the last message with its value in this field was of the same kind, and the receiver has restarted since.
       */
      readonly type: 'setback' | 'older' | 'restart';
      readonly field: string;
    }
  | {
      /** It has had an effect, although its sender's later message of the kind `by` had arrived first. */
      readonly type: 'overtaken';
      readonly by: string;
    }
  | {
      /** It has had an effect, although it was a duplicate, or much slower than the messages around it. */
      readonly type: 'duplicate' | 'late';
    }
);

/** An arrival in a failed run, in an order that passing runs of the same scenario seldom or never had. */
export interface RareOrder {
  readonly order: ArrivalOrder;
  /** The machine that has received the message. */
  readonly host: string;
  /** The number of the loop's event in which it arrived. */
  readonly event: number;
  /** In so many passing `runs`, so many `messages` of its kind have arrived, and `alike` of them in this order. */
  readonly passing: { readonly runs: number; readonly messages: number; readonly alike: number };
}
