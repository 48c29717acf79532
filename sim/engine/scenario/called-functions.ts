/** The workloads whose clients can call the functions that a program exports. */

/** For each such workload, the functions whose export shows that a program supports the workload, or a part of it. */
export const calledFunctions = {
  kv: ['get'],
  mutex: ['acquire'],
  transfer: ['transfer', 'balance'],
  book: ['book', 'booked'],
  cache: ['get', 'set'],
  txn: ['begin', 'execute'],
  events: ['send', 'consumer'],
} as const;

/** Programs may take this long to get ready for calls. */
export const loadMsMax = 60_000;

/** A result takes this long to reach its caller, so that no operation ends at the instant of its call. */
export const returnMs = 0.001;

/** The message about a client's program that never became ready for calls. It completes a sentence whose subject is that program. */
export const unreadyText =
  'has neither exported a function that the workload calls nor printed {"skerry": "ready", "calls": […]}';
