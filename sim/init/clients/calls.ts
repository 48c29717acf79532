/** What the owner of a project fills in for each workload, whatever the language is. */
import { blankMark, type ClientType } from '../cluster/scenario-text.ts';

/** The parameters that are no text. Except for `amount`, each has a type of its own. */
const typedParameters = ['amount', 'steps', 'writes', 'lost'] as const;

/** Each is named like a field of skerry's lines, or is supplied by the runtime. */
export type ParameterName =
  'address' | 'key' | 'value' | 'from' | 'to' | 'account' | 'service' | 'transaction' | TypedParameter;
type TypedParameter = (typeof typedParameters)[number];

export type ParameterKind = 'text' | TypedParameter;
export type ResultKind = 'nothing' | 'optionalText' | 'number' | 'numbers' | 'lock';

export const kindOfParameter = (name: ParameterName): ParameterKind =>
  typedParameters.find((typed) => typed === name) ?? 'text';

/** A function in the file with the blanks. */
export interface ClientFunction {
  /** In camel case. */
  readonly name: string;
  /** The call of skerry that it answers. */
  readonly call: string;
  readonly parameters: readonly ParameterName[];
  readonly result: ResultKind;
  /** What its blank says. A function without a task is a clean-up, which may stay empty and is never cancelled. */
  readonly task?: string;
  /** The lines of the comment above it. */
  readonly notes: readonly string[];
}

/** Until it is filled in, a list of names is empty and a number is -1, and the client does not start: a guess could cause a false alarm. */
export interface ClientConstant {
  readonly name: string;
  /** A flag is false at first, and may stay so. */
  readonly kind: 'names' | 'number' | 'flag';
  /** The comment above it. */
  readonly note: string;
}

export interface WorkloadCalls {
  readonly constants: readonly ClientConstant[];
  readonly functions: readonly ClientFunction[];
  /** What the line `ready` lists, which includes the calls that the runtime answers by itself. */
  readonly offered: readonly string[];
}

const blank = (
  name: string,
  parameters: readonly ParameterName[],
  result: ResultKind,
  task: string,
  ...notes: readonly string[]
): ClientFunction => ({ name, call: name, parameters: ['address', ...parameters], result, task, notes });

const cleanUp = (
  name: string,
  call: string,
  parameters: readonly ParameterName[],
  note: string,
): ClientFunction => ({
  name,
  call,
  parameters,
  result: 'nothing',
  notes: [note],
});

const workloads: Readonly<
  Record<
    ClientType,
    Pick<WorkloadCalls, 'constants' | 'functions'> & { readonly byRuntime: readonly string[] }
  >
> = {
  kv: {
    constants: [],
    functions: [
      blank('put', ['key', 'value'], 'nothing', 'write the value'),
      blank('get', ['key'], 'optionalText', 'read the value'),
    ],
    byRuntime: [],
  },
  mutex: {
    constants: [
      {
        name: 'reportsLoss',
        kind: 'flag',
        note: 'Set this if acquire calls lost. skerry then requires that every holder whose lease has run out is told in time.',
      },
    ],
    functions: [
      blank(
        'acquire',
        ['key', 'lost'],
        'lock',
        'acquire the lock',
        'If the lock must be extended, do that in the background until it is released, and call lost once it cannot be trusted.',
      ),
    ],
    byRuntime: ['release'],
  },
  transfer: {
    constants: [
      { name: 'accounts', kind: 'names', note: `${blankMark}: the names of at least two accounts.` },
      {
        name: 'openingBalance',
        kind: 'number',
        note: `${blankMark}: the balance with which each of them starts.`,
      },
    ],
    functions: [
      blank(
        'transfer',
        ['from', 'to', 'amount'],
        'nothing',
        'move the amount in one transaction',
        'An abort is a refusal.',
      ),
      blank('balance', ['account'], 'number', 'return the balance of the account'),
    ],
    byRuntime: [],
  },
  txn: {
    constants: [],
    functions: [
      blank(
        'get',
        ['transaction', 'key'],
        'optionalText',
        'read the value',
        'transaction is a unique string of digits. Unless reads take part in it, the isolation is at most read-committed.',
      ),
      blank(
        'commit',
        ['transaction', 'writes'],
        'nothing',
        'write all the values, or none of them',
        'writes has the new value of each key, and may be empty. An abort or a conflict is a refusal.',
      ),
      cleanUp(
        'rollBack',
        'abort',
        ['address', 'transaction'],
        'Optional: end a transaction in which a read has failed.',
      ),
    ],
    byRuntime: ['begin', 'put'],
  },
  book: {
    constants: [
      { name: 'services', kind: 'names', note: `${blankMark}: the names of the services.` },
      {
        name: 'items',
        kind: 'number',
        note: `${blankMark}: how many items each of them has, numbered from 0.`,
      },
    ],
    functions: [
      blank(
        'book',
        ['steps'],
        'nothing',
        'book all the items, or none of them',
        'Each step is a service and one of its items. Only refuse once all items have been given back.',
      ),
      blank('booked', ['service'], 'numbers', 'return the items that are taken'),
    ],
    byRuntime: [],
  },
};

const close = cleanUp(
  'closeClient',
  'close',
  [],
  'Optional: close what the calls have opened, before a fresh client takes over.',
);

export function callsOf(type: ClientType): WorkloadCalls {
  const { constants, functions, byRuntime } = workloads[type];
  const offered = [...functions.map(({ call }) => call), ...byRuntime, 'cancel', close.call];
  return { constants, functions: [...functions, close], offered };
}

/** What a parameter is called in a function. `from` is a keyword of Python. */
export const parameterWord = (name: ParameterName): string =>
  name === 'from' ? 'source' : name === 'to' ? 'target' : name;
