/** The requests that provoke each race of web/docs/patterns.md in the programs of web/scenarios/packages/races. */

import type { Interruption } from '../../../sim/engine/scenario/interruption.ts';
import type { ScenarioValue } from '../../../sim/main.ts';
import type { Pattern } from '../../explain/patterns.ts';
import { inWebPackages } from './programs.ts';

interface RaceRequest {
  readonly f: string;
  readonly value?: { readonly id: number; readonly uuid?: string };
  readonly interrupt?: Interruption;
}

/** What a run has left behind. */
export interface Aftermath {
  /** The sorted statuses of the responses to one kind of request. */
  statuses(request: string): string;
  rows(table: string): readonly Record<string, unknown>[];
  balance(account: number): unknown;
  readonly mails: number;
}

export interface RaceCase {
  /** The function under test. */
  readonly name: string;
  readonly pattern: Pattern;
  /** The requests of a round are sent together. Cases use different rows, so that they can share a run. */
  readonly rounds: readonly (readonly RaceRequest[])[];
  isRight?(aftermath: Aftermath): boolean;
}

/** The requests take turns, statement by statement. */
const together = (f: string, ...ids: number[]): RaceRequest[] =>
  ids.map((id) => ({ f, value: { id }, interrupt: { by: 'others' } }));

/** The first request is held after so many statements, until the second is done. */
const overtaken = (after: number, first: RaceRequest, second: RaceRequest): RaceRequest[] => [
  { ...first, interrupt: { by: 'others', after } },
  second,
];

/** The program is killed after the first write, after the second and after the commit. The last request is left alone. */
const killed = (f: string, valueFor: (round: number) => RaceRequest['value']): RaceRequest[][] => [
  ...[1, 2, 3].map((after): RaceRequest[] => [
    { f, value: valueFor(after), interrupt: { by: 'kill', after } },
  ]),
  [{ f, value: valueFor(4) }],
];

/** Those with crashes come last, because a fault exempts later server errors. */
export const databaseCases: readonly RaceCase[] = [
  {
    name: 'withdraw',
    pattern: 'check-then-act',
    rounds: [together('withdraw', 1, 1)],
    isRight: ({ statuses, balance }) => statuses('withdraw') === '200 409' && balance(1) === 20,
  },
  {
    name: 'book',
    pattern: 'check-then-act',
    rounds: [together('book', 1, 1)],
    isRight: ({ statuses }) => statuses('book') === '200 409',
  },
  {
    name: 'deposit',
    pattern: 'lost update',
    rounds: [together('deposit', 2, 2)],
    isRight: ({ balance }) => balance(2) === 110,
  },
  {
    name: 'addInterest',
    pattern: 'lost update',
    rounds: [together('interest', 3, 3)],
    isRight: ({ balance }) => balance(3) === 121,
  },
  {
    name: 'goOffCall',
    pattern: 'write skew',
    rounds: [together('off-call', 1, 2)],
    isRight: ({ statuses }) => statuses('off-call') === '200 409',
  },
  {
    name: 'takeLeave',
    pattern: 'serialization failure',
    // Either the commit or the update can fail.
    rounds: [
      together('leave', 3, 4),
      overtaken(3, { f: 'leave', value: { id: 5 } }, { f: 'leave', value: { id: 6 } }),
    ],
    isRight: ({ statuses }) => statuses('leave') === '200 200 409 409',
  },
  {
    name: 'transfer',
    pattern: 'deadlock',
    rounds: [together('transfer', 5, 6)],
    isRight: ({ statuses, balance }) => statuses('transfer') === '200 200' && balance(5) === 100,
  },
  {
    name: 'claimJob',
    pattern: 'job taken twice',
    rounds: [1, 2, 3].map((id) => together('jobs', id)),
    isRight: ({ rows }) => rows('job').filter(({ runs }) => runs === 1).length === 3,
  },
  {
    name: 'topUp',
    pattern: 'unsafe retry',
    rounds: [
      together('top-up', 8, 8).map((request) => ({ ...request, value: { id: 8, uuid: 'key-0' } })),
      ...killed('top-up', (round) => ({ id: 8, uuid: `key-${round}` })),
    ],
    isRight: ({ balance }) => balance(8) === 200,
  },
  {
    name: 'buy',
    pattern: 'missing transaction',
    rounds: killed('buy', () => ({ id: 7 })),
    isRight: ({ rows, balance }) =>
      rows('purchase').length > 0 && balance(7) === 100 - 30 * rows('purchase').length,
  },
  {
    name: 'signUp',
    pattern: 'dual write',
    rounds: killed('sign-up', (id) => ({ id })),
    isRight: ({ rows, mails }) => mails > 0 && mails === rows('customer').length,
  },
];

/** Its page only shows this case in SQL. */
export const capacityCase: RaceCase = {
  name: 'enrol',
  pattern: 'check-then-act',
  rounds: [[1, 1].map((id) => ({ f: 'enrol', value: { id } }))],
};

export const cacheCase: RaceCase = {
  name: 'setPrice',
  pattern: 'stale cache',
  rounds: [overtaken(2, { f: 'get-price' }, { f: 'set-price' })],
};

const tables = ['account', 'job', 'purchase', 'customer'];

/** The requests that are more than `POST /NAME/{id}`. */
const requests: Readonly<Record<string, unknown>> = {
  ...Object.fromEntries(tables.map((table) => [table, `GET /${table}`])),
  jobs: { request: 'POST /jobs/{id}', background: true },
  'sign-up': { request: 'POST /sign-up/{id}', background: true },
  'top-up': { request: 'POST /top-up/{id}', retries: 3, headers: { 'idempotency-key': '{uuid}' } },
  'get-price': 'GET /price/1',
  'set-price': 'PUT /price/1',
};

/** @param module the code under test, such as `prisma/fixed` */
export function raceScenario(module: string, cases: readonly RaceCase[]): ScenarioValue {
  const program = (name: string) => ({ run: inWebPackages(`races/${name}.js`), args: [module] });
  const rounds = cases.flatMap(({ rounds }) => rounds);
  const script = [
    ...rounds.flatMap((round, number) =>
      round.map((request, at) => ({ ...request, client: `c${at + 1}`, at: `${1 + 2 * number}s` })),
    ),
    ...tables.map((f) => ({ f, client: 'c1', at: `${2 * rounds.length + 5}s` })),
  ];
  const sent = Object.fromEntries(script.map(({ f }) => [f, requests[f] ?? `POST /${f}/{id}`]));
  return {
    machines: {
      db: { service: 'postgres', init: inWebPackages('races/schema.sql') },
      api: program('api'),
      ...('jobs' in sent && { worker: { ...program('worker'), count: 2 } }),
      ...('sign-up' in sent && {
        relay: program('relay'),
        mail: { routes: { 'POST /welcome': {} }, faults: {} },
      }),
      ...('set-price' in sent && { cache: { service: 'redis' } }),
    },
    duration: `${2 * rounds.length + 6}s`,
    workload: { model: 'self', target: 'http://api', variables: { id: [1] }, requests: sent, script },
  } as ScenarioValue;
}
