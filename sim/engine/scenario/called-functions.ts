/** The workloads whose clients can call the functions that a program exports. */

/** For each of them, a function that every program which serves it exports. */
export const calledFunctions = {
  kv: 'get',
  mutex: 'acquire',
  transfer: 'transfer',
  book: 'book',
  cache: 'get',
} as const;
