/** The functions that workloads call in programs: the names of their parameters, and what they may return. */

interface ResultShape {
  /** Completes "must be …". */
  readonly text: string;
  fits(value: unknown): boolean;
}

export interface Signature {
  readonly parameters: readonly string[];
  /** Absent if the result is ignored. */
  readonly result?: ResultShape;
  /** The methods of the object that the function returns. */
  readonly methods?: readonly string[];
}

const isNumberOrText = (value: unknown): boolean => typeof value === 'number' || typeof value === 'string';

const number: ResultShape = { text: 'a number', fits: isNumberOrText };
const list: ResultShape = { text: 'an array', fits: Array.isArray };
const stored: ResultShape = {
  text: 'a number, a string, or null if the key has no value',
  fits: (value) => value === null || isNumberOrText(value),
};
const flag: ResultShape = { text: 'true or false', fits: (value) => typeof value === 'boolean' };
const grant: ResultShape = {
  text: 'true, a fencing token (as a string of digits if it is above 2^53), or false if the lock is taken',
  fits: (value) =>
    flag.fits(value) ||
    ((typeof value === 'string' || Number.isSafeInteger(value)) && /^\d+$/.test(String(value))),
};

export const signatures: Readonly<Record<string, Signature>> = {
  get: { parameters: ['key'], result: stored },
  put: { parameters: ['key', 'value'] },
  cas: { parameters: ['key', 'from', 'to'], result: flag },
  delete: { parameters: ['key'] },
  set: { parameters: ['key', 'value'] },
  acquire: { parameters: ['key'], result: grant },
  release: { parameters: ['key'] },
  transfer: { parameters: ['from', 'to', 'amount'] },
  balance: { parameters: ['account'], result: number },
  book: { parameters: ['steps'] },
  booked: { parameters: ['service'], result: list },
  execute: { parameters: ['steps'], result: list },
  begin: { parameters: [], methods: ['get', 'put', 'commit', 'abort'] },
  commit: { parameters: [] },
  abort: { parameters: [] },
  send: { parameters: ['partition', 'event'], result: number },
  read: { parameters: ['partition', 'offset'], result: list },
  consumer: { parameters: ['topic', 'group'], methods: ['join', 'poll', 'leave'] },
  join: { parameters: ['partitions'] },
  poll: { parameters: [], result: list },
  leave: { parameters: [] },
};
