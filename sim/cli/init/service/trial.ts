/** Runs a service once, simulated and without faults, to find its port and to try its requests. */

import { programClients } from '../../../../protocols/clients.ts';
import { CookieJar } from '../../../http/client/cookies.ts';
import { send } from '../../../http/client/exchange.ts';
import type { Heartbeat } from '../../../kernel/heartbeat.ts';
import { runGuarded } from '../../../load/guarded.ts';
import type { Loaded } from '../../../load/load.ts';
import type { Driver } from '../../../run/driver.ts';
import { bodyDriver } from '../../../run/drivers/test-body/body-driver.ts';
import type { TestWorld } from '../../../run/drivers/test-body/test-world.ts';
import type { UnhealthyProgram, Unsupported } from '../../../run/outcome.ts';
import { healthOf } from '../../../run/unhealthy.ts';
import { faultFreeScenario } from '../../../scenario/fault-free.ts';
import type { Machine } from '../../../world/machine.ts';
import { type Candidates, type DiscoveredWorkload, Discovery } from './discovery.ts';
import type { Column } from './guesses.ts';
import { type DraftMock, type OutsideCalls, watchOutsideCalls } from './mocks.ts';

export interface TrialPlan {
  /** The machines of the service and of its Postgres. */
  readonly program: string;
  readonly postgres: string | undefined;
  /** The port to prefer if the program listens on several. */
  readonly port: number | undefined;
  candidates(columns: readonly Column[]): Candidates;
}

export interface TrialResult {
  readonly outside?: OutsideCalls;
  /** The mocks that were added for it. */
  readonly mocks?: readonly DraftMock[];
  /** The port of the service; absent if it has not listened where other machines can reach it. */
  readonly port?: number;
  readonly findings?: DiscoveredWorkload;
  readonly health?: UnhealthyProgram;
  /** How many tables Postgres had once the service listened, without those in which tools record their migrations. */
  readonly tables?: number;
  readonly unsupported?: Unsupported;
  /** Why the run ended early, if it was not because of something unsupported. */
  readonly failure?: string;
}

const startMs = 60_000;
/** A service that listens may still be creating its tables, or restarting. */
const settleMs = 1_000;
const timeoutMs = 5_000;

const columnsQuery = `select table_name as table, column_name as name, data_type as type,
  column_default is not null or is_identity = 'YES' as "hasDefault"
  from information_schema.columns where table_schema not in ('pg_catalog', 'information_schema')
  order by table_name, ordinal_position`;

/** At most this many requests are left out because they need something that is not simulated. Each costs another run. */
const excludedMax = 5;

export async function runTrial(loaded: Loaded, plan: TrialPlan, heartbeat: Heartbeat): Promise<TrialResult> {
  const excluded = new Map<string, string>();
  const candidates: TrialPlan['candidates'] = (columns) => ({ ...plan.candidates(columns), excluded });
  const outside: OutsideCalls = { absences: [], inRequests: [], active: [] };
  for (;;) {
    const { lastRequest, ...trial } = await tryOnce(loaded, { ...plan, candidates }, heartbeat, outside);
    if (trial.unsupported === undefined || lastRequest === undefined || excluded.size === excludedMax)
      return { ...trial, outside };
    excluded.set(lastRequest, `it needs ${trial.unsupported.capability}, which is not simulated`);
  }
}

async function tryOnce(
  { scenario, catalogue }: Loaded,
  plan: TrialPlan,
  heartbeat: Heartbeat,
  outside: OutsideCalls,
): Promise<TrialResult & { readonly lastRequest?: string }> {
  // A run may start again, so these variables belong to its last attempt.
  let machine: Machine | undefined;
  let found: { port?: number; tables?: number; findings?: DiscoveredWorkload; lastRequest?: string } = {};
  const body = async (world: TestWorld) => {
    found = {};
    const port = await awaitPort(world, machine!, plan.port);
    if (port === undefined) return;
    found.port = port;
    const columns =
      plan.postgres === undefined ? [] : await world.query<Column[]>(plan.postgres, columnsQuery);
    if (plan.postgres !== undefined)
      found.tables = new Set(
        columns.map(({ table }) => table).filter((name) => !/(?<!im|e)migration|^SequelizeMeta$/.test(name)),
      ).size;
    found.findings = await discover(
      world,
      plan.candidates(columns),
      `http://${plan.program}:${port}`,
      (name) => {
        found.lastRequest = name;
      },
    );
  };
  const usual = bodyDriver(body, () => {});
  const driver: Driver = {
    ...usual,
    start(run) {
      machine = run.world.machine(plan.program);
      watchOutsideCalls(run.world, outside);
      return usual.start(run);
    },
  };
  const { unsupported, violations } = await runGuarded(
    faultFreeScenario(scenario),
    '1',
    catalogue,
    { driver },
    heartbeat,
  );
  return {
    ...found,
    ...(machine && { health: healthOf(machine, violations) }),
    ...(unsupported && { unsupported }),
    ...(violations[0] && { failure: violations[0].message }),
  };
}

async function awaitPort(world: TestWorld, machine: Machine, preferred: number | undefined) {
  const isSettled = () => machine.listened.length > 0 || machine.output.exitStatus !== undefined;
  await world.until(isSettled, { within: startMs }).catch(() => {});
  if (machine.listened.length === 0) return undefined;
  const { boots } = machine;
  await world.sleep(settleMs);
  if (machine.boots > boots + 1) return undefined;
  const ports = machine.listened.flatMap(({ port, address }) => (address === undefined ? [port] : []));
  return ports.find((port) => port === preferred) ?? ports[0];
}

async function discover(
  world: TestWorld,
  candidates: Candidates,
  target: string,
  onSend: (name: string) => void,
): Promise<DiscoveredWorkload> {
  const [host, jar] = [await world.on('c1', (client) => client), new CookieJar()];
  return new Discovery(candidates, target, async (request, name) => {
    await world.sleep(settleMs);
    onSend(name);
    return world.use(programClients, (client) => send({ host, client, jar, timeoutMs }, request));
  }).run();
}
