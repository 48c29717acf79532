/** The workloads whose clients can call the functions that a program exports. */

/** For each of them, the functions by which a program shows that it serves the workload, or a part of it. */
export const calledFunctions = {
  kv: ['get'],
  mutex: ['acquire'],
  transfer: ['transfer', 'balance'],
  book: ['book', 'booked'],
  cache: ['get', 'set'],
  txn: ['begin', 'execute'],
  events: ['send', 'consumer'],
} as const;
