/** Whole runs of a store on one server, with the built-in workload and checks. A test says how the store misbehaves. */

import type { Value } from '../../protocols/clients.ts';
import { storeContract } from '../../protocols/contracts/index.ts';
import { type AnyProgram, type Host, Refused } from '../../protocols/host.ts';
import type { Protocol } from '../../protocols/protocol.ts';
import { catalogue as builtIn } from '../../scenarios/catalogue.ts';
import { kv } from '../../scenarios/general/kv.ts';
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
import {
  type Check,
  type FinalOperations,
  parseScenario,
  type Scenario,
  simulate,
  type Workload,
} from '../../sim/engine/index.ts';
import { workloadDriver } from '../../sim/engine/run/drivers/workload.ts';
import { inTime, type Stage } from '../../sim/engine/scenario/catalogue/check-timing.ts';
import type { DrawnScenario } from '../../sim/engine/scenario/scenario.ts';
import { makePump } from '../../sim/sandbox/guards/pump.ts';

type Wire = {
  get(ask: { key: string }): Value;
  put(ask: { key: string; value: Value }): null;
  cas(ask: { key: string; from: Value; to: Value }): boolean;
};

interface Moment {
  readonly f: 'get' | 'put' | 'cas' | 'delete';
  readonly key: string;
  /** How often the server has been restarted, and how long ago it last was. */
  readonly restarts: number;
  readonly upMs: number;
  readonly isClockBehind: boolean;
}

/** What the server does instead of its work. With `forget`, a read finds nothing, and a write does not survive a restart. With `ignore`, it has no effect at all. With `log`, it works, after a write to its disk. */
export type Ailment = (moment: Moment) => 'refuse' | 'hang' | 'forget' | 'ignore' | 'log' | false;

export const healthy: Ailment = () => false;

function protocolOf(ailment: Ailment): Protocol {
  const disk = new Map<string, Value>();
  let restarts = -1;
  const server = async (host: Host<Wire>) => {
    const { clock } = host;
    const [memory, bootMs] = [new Map(disk), clock.now()];
    restarts += 1;
    const symptomOf = async (f: Moment['f'], key: string) => {
      const symptom = ailment({
        f,
        key,
        restarts,
        upMs: clock.elapsed(),
        isClockBehind: clock.now() < bootMs,
      });
      if (symptom === 'refuse') throw new Refused();
      if (symptom === 'log')
        return host.disk.write('log', 0, Uint8Array.of(1)).then(
          () => false,
          () => false,
        );
      return symptom === 'hang' ? new Promise<never>(() => {}) : symptom;
    };
    host.on('get', async ({ key }) => ((await symptomOf('get', key)) ? null : (memory.get(key) ?? null)));
    host.on('put', async ({ key, value }) => {
      const symptom = await symptomOf(value === null ? 'delete' : 'put', key);
      if (!symptom) disk.set(key, value);
      if (symptom !== 'ignore') memory.set(key, value);
      return null;
    });
    host.on('cas', async ({ key, from, to }) => {
      if ((await symptomOf('cas', key)) === 'ignore') return false;
      if ((memory.get(key) ?? null) !== from) return false;
      for (const copy of [disk, memory]) copy.set(key, to);
      return true;
    });
    const tickets = ['first'];
    host.expose(() => ({ tickets }));
    while (clock.now() < bootMs + 2500) await clock.sleep(250);
    tickets.pop();
  };
  const client = (host: Host<Wire>) => ({
    get: (key: string) => host.call('n1', 'get', { key }, { timeoutMs: 3_600_000 }),
    cas: (key: string, from: Value, to: Value) =>
      host.call('n1', 'cas', { key, from, to }, { timeoutMs: 3_600_000 }),
    delete: (key: string) => host.call('n1', 'put', { key, value: null }, { timeoutMs: 3_600_000 }),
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

const fromTenSeconds = (name: string, stage: Stage, timeoutMs: number): Check => ({
  name,
  about: '',
  kind: 'history',
  timing: { class: 'liveness', due: [stage], timeoutMs },
  judge: ({ faultTimeline }) =>
    faultTimeline.endUs! > 10_000_000 ? passed : failed({ check: name, message: 'not yet', about: {} }),
});

/** Variants of `kv` as a user might write them. */
const ownWorkloads = [
  { ...kv, name: 'declined-probe', probe: async () => ({ ok: false }) },
  { ...kv, name: 'nothing-to-probe', probe: async () => false, probedKeys: () => [] },
  {
    ...kv,
    name: 'reads-once',
    probe: undefined,
    readBack: ({ attempt }: FinalOperations) => attempt({ f: 'get', key: 'a' }),
  },
] as Workload[];

const ownChecks: Check[] = [
  fromTenSeconds('tight', 'reads', 1000),
  fromTenSeconds('loose', 'quiet', 20_000),
  fromTenSeconds('after-restart', 'final-faults', 0),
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
    timing: { ...inTime({ within: 2000 }), boundOption: undefined },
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
  const workloads = new Map([
    ...builtIn.workloads,
    ...ownWorkloads.map((each) => [each.name, each] as const),
  ]);
  const catalogue = { ...builtIn, checks, workloads, protocols: new Map([['store', protocolOf(ailment)]]) };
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

export async function runOf(
  ailment: Ailment,
  file: object,
  seed = '1',
  change: Partial<Scenario & Pick<DrawnScenario, 'shortRunEvents'>> = {},
) {
  const parsing = parsed(file, ailment);
  if (!parsing.ok) throw new Error(JSON.stringify(parsing.problems));
  // The store keeps its state outside the world. Naming the driver saves it from a run that measures its start.
  const driver = parsing.scenario.workload.script === undefined ? workloadDriver : undefined;
  return simulate({ ...parsing.scenario, ...change }, seed, parsing.catalogue, await makePump(), {
    driver,
    record: 'full',
  });
}

/** A run whose recovery phase ends as soon as the clients are served. */
export const shortRunOf = (ailment: Ailment, file: object, seed?: string) =>
  runOf(ailment, { ...file, nemesis: { faults: ['pause'], every: '1000s' } }, seed, {
    shortRunEvents: 1_000_000,
    varied: [],
  });
