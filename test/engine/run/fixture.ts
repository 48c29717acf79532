/** Runs of a minimal protocol: a store on one server, with clients and checks that the test provides. */

import { type KvClient, kvClients, type Value } from '../../../protocols/clients.ts';
import { type AnyProgram, type Host, type HostId, Refused, TimedOut } from '../../../protocols/host.ts';
import type { Protocol } from '../../../protocols/protocol.ts';
import {
  type Catalogue,
  type Check,
  createCatalogue,
  type FinishedRun,
  type Outcome,
  parseScenario,
  type RunOptions,
  type Scenario,
  type Session,
  simulate,
  type Verdict,
} from '../../../sim/engine/index.ts';
import { defineWorkload } from '../../../sim/engine/scenario/catalogue/workload.ts';
import { makePump } from '../../../sim/sandbox/guards/pump.ts';

type Wire = {
  get(ask: { key: string }): { value: Value };
  put(ask: { key: string; value: Value }): void;
};

export interface Setup {
  /** Called when a server boots, in addition to the store. */
  readonly server?: (host: Host<Wire>) => void | Promise<void>;
  /** The servers expose no state. */
  readonly isSilent?: boolean;
  /** An error that the server throws instead of answering. */
  readonly answer?: () => Error | undefined;
  /** The program of each client. Default: a put and a get every 100 ms. */
  readonly client?: (store: KvClient, session: Session, host: Host<never>) => Promise<void>;
  readonly checks?: readonly Check[];
  /** Further lines of the scenario. */
  readonly lines?: readonly string[];
  readonly change?: (scenario: Scenario) => Scenario;
  readonly seed?: string;
  readonly options?: RunOptions;
}

export async function runOf(setup: Setup = {}): Promise<Outcome> {
  const catalogue = catalogueFor(setup);
  const scenario = scenarioOf(setup, catalogue);
  return simulate(scenario, setup.seed ?? '1', catalogue, await makePump(), setup.options);
}

export function scenarioOf(setup: Setup, catalogue: Catalogue = catalogueFor(setup)): Scenario {
  const checks = (setup.checks ?? []).map(({ name }) => name);
  const text = [
    ...['schema: 1', 'name: store', 'protocol: store', 'duration: 2s', 'recovery: 1s'],
    'workload: { type: clients, clients: 2, rate: 20, keys: 1 }',
    `checks: [${checks.join(', ')}]`,
    ...(setup.lines?.some((line) => line.startsWith('faults:')) ? [] : ['faults: []']),
    ...(setup.lines ?? []),
    '',
  ].join('\n');
  const parsed = parseScenario(text, { file: 'x.yaml', catalogue });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return setup.change?.(parsed.scenario) ?? parsed.scenario;
}

export function catalogueFor(setup: Setup): Catalogue {
  const client = setup.client ?? putAndGet;
  const workload = defineWorkload({
    name: 'clients',
    about: 'The clients of the test.',
    needs: kvClients,
    checks: [],
    handlers({ client: store, host, operate }) {
      void client(store, { operate }, host);
      return {};
    },
    async generate() {},
  });
  return createCatalogue({
    protocols: [storeOf(setup)],
    workloads: [workload],
    checks: [...(setup.checks ?? [])],
    models: [],
  });
}

async function putAndGet(store: KvClient, session: Session, { clock }: Host<never>): Promise<void> {
  for (let value = 1; ; value += 1) {
    await clock.sleep(100);
    await session.operate({ f: 'put', key: 'a', value }, () => store.put('a', value).then(() => ({})));
    await session.operate({ f: 'get', key: 'a' }, async () => ({ value: await store.get('a') }));
  }
}

function storeOf({ server, answer, isSilent = false }: Setup): Protocol {
  const program = (host: Host<Wire>): void | Promise<void> => {
    const map = new Map<string, Value>();
    const unlessThrown = <T>(value: T): T => {
      const error = answer?.();
      if (error !== undefined) throw error;
      return value;
    };
    if (!isSilent) host.expose(() => ({ id: host.id, keys: map.size }));
    host.on('get', ({ key }) => unlessThrown({ value: map.get(key) ?? null }));
    host.on('put', ({ key, value }) => void map.set(unlessThrown(key), value));
    return server?.(host);
  };
  return {
    name: 'store',
    about: 'A map in the memory of its first server.',
    guarantee: 'Nothing in particular.',
    options: {},
    roles: { node: { prefix: 'n', count: 2, program: () => program as AnyProgram } },
    clients: { kv: (host, servers) => clientOf(host as unknown as Host<Wire>, servers) },
  };
}

function clientOf(host: Host<Wire>, [first]: readonly HostId[]): KvClient {
  const within = { timeoutMs: 50 };
  return {
    get: async (key) => (await host.call(first!, 'get', { key }, within)).value,
    put: async (key, value) => void (await host.call(first!, 'put', { key, value }, within)),
    delete: () => Promise.reject(new Refused()),
    cas: () => Promise.reject(new TimedOut()),
  };
}

/** A check of the finished run. */
export const checkOf = (name: string, judge: (run: FinishedRun) => Verdict): Check => ({
  name,
  about: 'A check of a test.',
  kind: 'history',
  options: {},
  judge,
});
