/** What can be seen of a system after everything has settled: the answers to reads, and the calls that machines have recorded. */
import type { Call, History, Operation } from '../../check/index.ts';
import type { ScriptedQuestion } from '../../scenario/content.ts';
import type { World } from '../../world/world.ts';
import type { Clients } from '../drivers/clients.ts';
import { toJson } from '../exposed.ts';
import { InTurn } from './in-turn.ts';

/** The name of the operation that stands for what a machine exposes as `effects`. */
const effectsName = 'effects';

const readsMax = 60;
/** How long a system may need to answer again after faults. Circuit breakers stay open for up to half a minute. */
const patienceUs = 60_000_000;

const isReadName = (f: string): boolean => /^(get|read)$/.test(f);

/** An operation with what its workload knows about it. */
export const callOf = ({ workload, context }: Clients, operation: Operation): Call => ({
  ...(workload.traitsOf?.(context, operation) ?? { isRead: isReadName(operation.f) }),
  operation,
});

/** @param hadFaults whether reads that fail are repeated */
export async function readFinalState(
  clients: Clients,
  history: History,
  atUs: number,
  hadFaults: boolean,
): Promise<Call[]> {
  const inTurn = new InTurn(clients);
  const isTransient = ({ type, status }: Operation) =>
    (status === 429 || (type !== 'ok' && (hadFaults || type === 'fail'))) &&
    clients.world.nowUs < atUs + patienceUs;
  const calls: Call[] = [];
  await clients.on('c1', () => {}, atUs);
  for (const question of finalReadsOf(clients, history).slice(0, readsMax)) {
    const operation = await inTurn.perform(question, atUs, isTransient);
    if (operation !== undefined && operation.status !== 429) calls.push(callOf(clients, operation));
  }
  const effects = clients.world.machines.flatMap(({ id }) => effectsOf(clients.world, id) ?? []);
  return [...calls, ...effects.map((operation) => ({ operation, isRead: true }))];
}

/** The calls that a stand-in for an outside service has recorded, as the output of an operation. Undefined for other machines. */
export function effectsOf(world: World, machine: string): Operation | undefined {
  const { effects } = (world.machine(machine).state() ?? {}) as { readonly effects?: unknown };
  if (!Array.isArray(effects)) return undefined;
  const output = JSON.parse(toJson(effects));
  return {
    process: 0,
    client: machine,
    f: effectsName,
    title: `the record of calls to ${machine}`,
    type: 'ok',
    output,
    call: 0,
    return: 0,
  };
}

/** Unless the workload knows better: its operations `get` and `read`, for each key. */
function finalReadsOf({ workload, context }: Clients, history: History): readonly ScriptedQuestion[] {
  if (workload.finalReads !== undefined) return workload.finalReads(context, history);
  const names = new Set([...(workload.operations ?? []), ...history.map(({ f }) => f)].filter(isReadName));
  const keys = new Set(history.map(({ key }) => key));
  return [...names].flatMap((f) =>
    [...keys].map((key) => ({ client: 'c1', f, ...(key !== undefined && { key }) })),
  );
}
