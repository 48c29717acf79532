/** Whole runs of a store on one server, with the built-in workload and checks. A test says how the store misbehaves. */
import type { Value } from '../../protocols/clients.ts';
import { storeContract } from '../../protocols/contracts/index.ts';
import { type AnyProgram, type Host, Refused } from '../../protocols/host.ts';
import type { Protocol } from '../../protocols/protocol.ts';
import { catalogue as builtIn } from '../../scenarios/catalogue.ts';
import {
  atTheEnd,
  defineInvariant,
  exposing,
  failed,
  inconclusive,
  passed,
  pendingAtMost,
  select,
} from '../../sim/check/index.ts';
import { type Check, parseScenario, type Scenario, simulate } from '../../sim/engine/index.ts';
import { inTime } from '../../sim/engine/scenario/catalogue/obligation.ts';
import { makePump } from '../../sim/sandbox/guards/pump.ts';

type Wire = { get(ask: { key: string }): Value; put(ask: { key: string; value: Value }): null };

export interface Moment {
  readonly f: 'get' | 'put';
  readonly key: string;
  /** How often the server has been restarted, and how long ago it last was. */
  readonly restarts: number;
  readonly upMs: number;
  readonly isClockBehind: boolean;
}

/** What the server does instead of its work. With `forget`, a read finds nothing, and a write does not survive a restart. */
export type Ailment = (moment: Moment) => 'refuse' | 'hang' | 'forget' | false;

export const healthy: Ailment = () => false;

function protocolOf(ailment: Ailment): Protocol {
  const disk = new Map<string, Value>();
  let restarts = -1;
  const server = async (host: Host<Wire>) => {
    const { clock } = host;
    const [memory, bootMs] = [new Map(disk), clock.now()];
    restarts += 1;
    const forgets = async (f: Moment['f'], key: string) => {
      const symptom = ailment({
        f,
        key,
        restarts,
        upMs: clock.elapsed(),
        isClockBehind: clock.now() < bootMs,
      });
      if (symptom === 'refuse') throw new Refused();
      return symptom === 'hang' ? new Promise<never>(() => {}) : symptom;
    };
    host.on('get', async ({ key }) => ((await forgets('get', key)) ? null : (memory.get(key) ?? null)));
    host.on('put', async ({ key, value }) => {
      if (!(await forgets('put', key))) disk.set(key, value);
      memory.set(key, value);
      return null;
    });
    const tickets = ['first'];
    host.expose(() => ({ tickets }));
    while (clock.now() < bootMs + 2500) await clock.sleep(250);
    tickets.pop();
  };
  const client = (host: Host<Wire>) => ({
    get: (key: string) => host.call('n1', 'get', { key }, { timeoutMs: 3_600_000 }),
    put: (key: string, value: Value) => host.call('n1', 'put', { key, value }, { timeoutMs: 3_600_000 }),
  });
  return {
    name: 'store',
    about: 'A store on one server, which also has a ticket that expires by the wall clock.',
    options: {},
    roles: { node: { prefix: 'n', count: 1, program: () => server as AnyProgram } },
    clients: storeContract.clients(client as never),
  };
}

const tickets = select(exposing<{ tickets: string[] }>('tickets'), (state) => state.tickets);
const odd = { message: 'that is odd', about: {}, cause: { name: 'odd', severity: 'warning' } } as const;

const ownChecks: Check[] = [
  atTheEnd('ticket-expires', '', tickets, () => {
    let left = 0;
    return {
      observe({ state }) {
        left = state.length;
      },
      judge: () => (left === 0 ? passed : failed({ check: '', message: 'the ticket is left', about: {} })),
    };
  }),
  {
    ...pendingAtMost('ticket-in-time', '', 'ticket', { withinUs: 2_000_000 }, tickets),
    obligation: { ...inTime({ within: 2000 }), boundOption: undefined },
  },
  { name: 'cannot-tell', about: '', kind: 'history', judge: () => inconclusive('too little') },
  { name: 'warns-in-the-end', about: '', kind: 'eventually', judge: () => failed({ check: '', ...odd }) },
  defineInvariant('warns-at-once', '', () => () => odd),
];

export const crash = { at: '990ms', kill: { targets: ['n1'] }, restartAfter: '1us' };
export const stepBack = { at: '500ms', clock: { targets: ['n1'], offset: '-6h', outlastsRecovery: true } };
export const workload = { type: 'kv', clients: 2, keys: 2, rate: 30, cas: 0, deletes: 0 };

export function parsed(file: object, ailment = healthy) {
  const checks = new Map([...builtIn.checks, ...ownChecks.map((check) => [check.name, check] as const)]);
  const catalogue = { ...builtIn, checks, protocols: new Map([['store', protocolOf(ailment)]]) };
  const whole = {
    protocol: 'store',
    duration: '1s',
    recovery: '3s',
    network: { latency: '1ms' },
    faults: [],
    workload,
    ...file,
  };
  return { catalogue, ...parseScenario(JSON.stringify(whole), { file: 'store.yaml', catalogue }) };
}

export async function runOf(ailment: Ailment, file: object, seed = '1', change: Partial<Scenario> = {}) {
  const parsing = parsed(file, ailment);
  if (!parsing.ok) throw new Error(JSON.stringify(parsing.problems));
  return simulate({ ...parsing.scenario, ...change }, seed, parsing.catalogue, await makePump(), {
    record: 'full',
  });
}

/** A run whose recovery phase ends as soon as the clients are served. */
export const shortRunOf = (ailment: Ailment, file: object, seed?: string) =>
  runOf(ailment, { ...file, nemesis: { faults: ['pause'], every: '1000s' } }, seed, {
    shortRunEvents: 1_000_000,
    varied: [],
  });
