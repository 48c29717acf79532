/** What can be seen of a system after everything has settled: the answers to reads, and the calls that machines have recorded. */

import { addTo } from '../../check/collections.ts';
import {
  answerOf,
  type Call,
  type ConcurrentRun,
  changedBy,
  followsFault,
  isThrottled,
  isUnknown,
  mayHaveHarmlessRace,
  type Omission,
  type Operation,
  serialEquivalenceCheck,
  wasCrashed,
} from '../../check/index.ts';
import type { ScriptedInvocation } from '../../scenario/catalogue/content.ts';
import { conditions } from '../../scenario/conditions.ts';
import type { Scenario } from '../../scenario/index.ts';
import { withoutSelected } from '../../scenario/json-path.ts';
import { withoutMachineFaults } from '../../scenario/machines/spec.ts';
import { epochUs } from '../../world/machines/clock.ts';
import { type Access, guessRoute, type Task } from '../../world/programs/accesses.ts';
import type { SharedRunState } from '../../world/programs/run-state.ts';
import type { World } from '../../world/world.ts';
import { createFaultTimeline } from '../observing/availability.ts';
import { toJson } from '../observing/exposed.ts';
import type { Clients } from './clients.ts';
import { InTurn } from './in-turn.ts';
import { serialSupportOf } from './serial-support.ts';

/** The name of the operation that stands for what a machine exposes as `effects`. */
const effectsName = 'effects';
/** The same for the contents of a database or a disk. */
const storedDataName = 'stored data';

const readsMax = 60;
/** How long a system may need to answer again after faults. Circuit breakers stay open for up to half a minute. */
const patienceUs = 60_000_000;
/** How much longer than the concurrent run a serial one may take. */
const serialExtraUs = 120_000_000;

/** Whether a run has a final state that some check compares with those of serial runs. */
export const hasFinalState = ({ run: { scenario }, setUpFailure }: Clients): boolean =>
  setUpFailure === undefined && scenario.checks.some(({ name }) => name === serialEquivalenceCheck);

/** Reads the final state after the recovery phase, and returns everything that serial runs must explain. */
export async function readFinalState(clients: Clients): Promise<ConcurrentRun> {
  const { scenario, world, recovery, recorder, workload } = clients.run;
  const support = serialSupportOf(workload);
  const faults = [
    ...createFaultTimeline(clients.run.faults.started, world.nowUs).faults,
    ...world.programs.disturbances.periods,
  ];
  // What the network still retransmits has the same time to take effect as everything else.
  const atUs = Math.max(world.nowUs, recovery.settledUs + scenario.recoveryUs);
  const dueUsOf = ({ f }: Pick<Operation, 'f'>) => atUs + (support.staleUs?.get(f) ?? 0);
  const isTransient = (attempt: Operation) =>
    (isThrottled(attempt) || attempt.type === 'fail' || (attempt.type === 'info' && faults.length > 0)) &&
    world.nowUs < dueUsOf(attempt) + patienceUs;

  const { consistency = support.consistency, ignore = [] } = scenario.workload;
  const reads = support.finalReads(clients.context, recorder.history());
  const omissions = [
    ...reads.slice(readsMax).map(({ f }): Omission => ({ reason: 'unread', path: [f] })),
    ...ignore.map((path): Omission => ({ reason: 'ignored', path: [path] })),
    ...(support.unrecorded ?? []).map((name): Omission => ({ reason: 'unrecorded', path: [name] })),
  ];
  const inTurn = new InTurn(clients);
  const finalReads: Call[] = [];
  await clients.on('c1', () => {}, atUs);
  for (const invocation of reads.slice(0, readsMax).sort((left, right) => dueUsOf(left) - dueUsOf(right))) {
    const operation = await inTurn.perform(invocation, dueUsOf(invocation), isTransient);
    if (operation === undefined) continue;
    if (isThrottled(operation)) omissions.push({ reason: 'refusal', path: [operation.f] });
    else finalReads.push(callOf(clients, operation));
  }
  for (const f of new Set(finalReads.map(({ operation }) => operation.f))) {
    const isRejected = finalReads.every(
      ({ operation }) => operation.f !== f || answerOf(operation) === 'rejected',
    );
    if (
      isRejected &&
      recorder.history().some((operation) => operation.f === f && answerOf(operation) === 'success')
    )
      omissions.push({ reason: 'rejected', path: [f] });
  }
  const effects = world.machines.flatMap(({ id }) => effectsOf(world, id) ?? []);
  const hasWrongClocks =
    scenario.clocks.skewUs > 0 || clients.run.faults.started.some(({ line }) => line.fault.kind === 'clock');
  const clockRange = { fromMs: epochUs / 1000, toMs: (epochUs + world.nowUs + serialExtraUs) / 1000 };
  const calls = callsOf(clients, faults);
  const firstUs = calls[0]?.operation.callUs ?? 0;
  return {
    calls,
    background: world.programs.accesses.log.filter(
      ({ task, committedUs = -1 }) => task.operation === undefined && committedUs >= firstUs,
    ),
    ...unaskedWork(world.programs, firstUs),
    entries: new Map(world.machines.map(({ id, entry }) => [id, entry])),
    settleUs: scenario.recoveryUs,
    finalReads: [
      ...finalReads,
      ...effects.map((operation) => ({
        operation,
        isRead: true,
        footprint: [{ reads: [operation.client!, `${operation.client}/*`], writes: [], atUs }],
      })),
    ],
    storedData: mayHaveHarmlessRace(calls) ? storedDataOf(world, calls) : undefined,
    faults,
    consistency,
    ...(ignore.length > 0 && { comparedPart: (f, output) => withoutSelected(f, output, ignore) }),
    omissions,
    hasSequences: world.machines.some(({ service }) => service?.hasSequences),
    // The faults of mocks are among the others, if any has struck.
    hasHarshConditions:
      world.order !== undefined ||
      conditions.some(
        ({ remove }) =>
          remove({ ...scenario, machines: withoutMachineFaults(scenario.machines) }) !== undefined,
      ),
    isUnreliable: world.order !== undefined || isUnreliable(scenario),
    endUs: world.nowUs,
    ...(!hasWrongClocks && { clockRange }),
  };
}

function unaskedWork(
  { accesses }: SharedRunState,
  fromUs: number,
): Pick<ConcurrentRun, 'workers' | 'callbacks'> {
  const [workers, callbacks] = [new Map<string, Access[]>(), new Map<Task, Access[]>()];
  for (const access of accesses.log.filter(
    ({ task, atUs }) => task.operation === undefined && atUs >= fromUs,
  )) {
    if (access.task === accesses.background) addTo(workers, access.host, access);
    else addTo(callbacks, access.task, access);
  }
  return {
    workers: [...workers.values()],
    callbacks: [...callbacks].map(([task, footprint]) => ({ route: guessRoute(task), footprint })),
  };
}

/** Whether requests can fail without any fault. Links with settings of their own are taken to be bad ones. */
const isUnreliable = ({
  network: { loss, corrupt, reset, reorder, links, between },
  buggify,
}: Scenario): boolean =>
  buggify !== undefined ||
  links.length > 0 ||
  between !== undefined ||
  [loss, corrupt, reset, reorder.odds].some((odds) => odds !== undefined && odds[0] > 0);

function callOf({ run: { workload }, context, interruptions }: Clients, operation: Operation): Call {
  const traits = serialSupportOf(workload).traitsOf(context, operation);
  const { id = '' } = traits;
  return {
    operation,
    footprint: interruptions.footprintOf(id),
    interruption: interruptions.byOperation.get(id),
    ...traits,
  };
}

/** The history, with what the log of accesses adds to it. */
function callsOf(clients: Clients, faults: ConcurrentRun['faults']): Call[] {
  const { recorder, world } = clients.run;
  // Programs take no time, so they often answer several operations at one instant. A fraction of a microsecond keeps the order.
  const answers = [...world.programs.accesses.answeredUs];
  const answersUs = new Map(answers.map(([id, atUs], place) => [id, atUs + place / answers.length]));
  const calls = recorder
    .history()
    .map((operation) => callOf(clients, operation))
    .map(
      (call): Call => ({
        ...call,
        answeredUs: answersUs.get(call.id!),
        isInstant: world.programs.accesses.instant.has(call.id!),
      }),
    );
  return calls.map((call) => {
    const { operation, footprint = [], answeredUs } = call;
    // If the client has timed out after some program answered, that was an inner call or an earlier attempt.
    const isAnswered =
      answeredUs !== undefined &&
      (operation.answer?.label !== undefined || answeredUs >= operation.returnUs!);
    const isOver = wasCrashed(call) || (isAnswered && !followsFault(operation, faults));
    if (!isUnknown(call) || !isOver || operation.return === null) return call;
    const lastUs = Math.max(answeredUs ?? 0, footprint.at(-1)?.atUs ?? 0);
    const last = calls.findLast((other) => other.operation.callUs! <= lastUs);
    return { ...call, end: Math.max(operation.return, last?.operation.call ?? 0) };
  });
}

/** The calls that a mock has recorded, as the output of an operation. Undefined for other machines. */
function effectsOf(world: World, machine: string): Operation | undefined {
  const { effects } = (world.machine(machine).state() ?? {}) as { readonly effects?: unknown };
  if (!Array.isArray(effects)) return undefined;
  return observation(machine, effectsName, `the record of calls to ${machine}`, effects);
}

/** The contents of the databases and disks to which operations have written. Undefined if one of them cannot be read. */
function storedDataOf(world: World, calls: readonly Call[]): Call[] | undefined {
  // Unlike a mock, a program keeps no record of its calls that could be compared.
  const called = calls.flatMap(({ idempotence, footprint }) => (idempotence ? changedBy(footprint) : []));
  if (world.machines.some(({ id }) => called.includes(id) && effectsOf(world, id) === undefined))
    return undefined;
  const owners = calls
    .flatMap(({ footprint = [] }) => footprint as readonly Access[])
    .flatMap(({ host, writes }) =>
      writes.map((name) => (name.startsWith('shared/') ? host : name.split('/')[0])),
    );
  const all = world.machines.filter(({ id }) => owners.includes(id)).map(({ id }) => contentsOf(world, id));
  return all.includes(undefined)
    ? undefined
    : all.map((operation) => ({ operation: operation!, isRead: true }));
}

function contentsOf(world: World, machine: string): Operation | undefined {
  const { service, files } = world.machine(machine);
  const textOf = (name: string) => new TextDecoder().decode(files.read(name, 0, files.size(name)));
  try {
    const contents = service?.contents() ?? {
      ...world.programs.sqlite.contentsOn(machine),
      ...Object.fromEntries(
        files.list('').flatMap((name) => (name.endsWith('/') ? [] : [[name, textOf(name)]])),
      ),
    };
    return observation(machine, storedDataName, `the data in ${machine}`, contents);
  } catch {
    // The database is down, or a table is locked.
    return undefined;
  }
}

/** Repeats a final read that looks into a machine instead of asking it. */
export const lookInto = (world: World, { client, f }: ScriptedInvocation): Operation | undefined =>
  (f === effectsName ? effectsOf : contentsOf)(world, client);

const observation = (client: string, f: string, title: string, data: unknown): Operation => ({
  process: 0,
  client,
  f,
  title,
  type: 'ok',
  output: JSON.parse(toJson(data)!),
  call: 0,
  return: 0,
});
