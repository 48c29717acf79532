/** What a run has shown to work. A sweep passes only if its runs together have shown enough. */

import { distinctBy } from '../../../check/collections.ts';
import {
  answerOf,
  type History,
  illegal,
  isServerFailure,
  type Model,
  type Operation,
} from '../../../check/index.ts';
import type { FinishedRun } from '../../scenario/catalogue/content.ts';
import { firstGrantUs } from '../../scenario/slow-start.ts';
import type { Machine } from '../../world/machines/machine.ts';
import { finishedRun, type Run } from '../build.ts';
import type { Contacts, Exercised, KindCounts } from '../outcome.ts';
import { createFaultTimeline } from './availability.ts';

/** A system needs at least this long after the last fault to show that it works again. */
const faultFreeUsMin = 1_000_000;

export function exercisedIn(run: Run): Exercised {
  const finished = finishedRun(run);
  const { history, model } = finished;
  const readsBack =
    model !== undefined
      ? leavesInitialState(history, model)
      : run.workload.mustReadBack
        ? returnsWrittenValue(history)
        : undefined;
  const listedKinds = run.driver.controlsRun ? [] : (run.workload.requiredOperations ?? []);
  const replicas = replicasIn(run);
  const idleRoles = finished.isApplication ? [] : idleRolesIn(run, history);
  return {
    kinds: countKinds(history, listedKinds, faultFreeSinceUs(run, finished), run.recorder.errorOutputs),
    ...(readsBack !== undefined && { readsBack }),
    ...(replicas.length > 0 && { replicas }),
    ...(run.kind.isClusterOfPrograms && { contacts: contactsIn(run) }),
    ...Object.assign({}, ...run.analyses.map((analysis) => analysis.exercisedIn(run))),
    ...(run.ending.probed > 0 && { probes: run.ending.probed }),
    ...(hasOnlyEarlyFaults(run, history) && { hasOnlyEarlyFaults: true }),
    ...(idleRoles.length > 0 && { idleRoles }),
    ...(isIdle(run) && { isIdle: true }),
  };
}

/**
 * Whether all faults were over before the first operation succeeded. A fault that outlasts the safety phase, on a server that is never
 * healed, counts as ending with that phase.
 */
function hasOnlyEarlyFaults({ faults, phases }: Run, history: History): boolean {
  const firstUs = firstGrantUs(history);
  const injected = createFaultTimeline(faults.started, phases.safetyEndUs).faults.filter(
    ({ started, fromUs }) => fromUs <= phases.safetyEndUs && started.tookEffect(),
  );
  return history.length > 0 && injected.length > 0 && injected.every(({ toUs }) => toUs < firstUs);
}

function idleRolesIn({ world, system }: Run, history: History): string[] {
  const roles = Object.entries(system.roles);
  if (roles.length < 2) return [];
  const called = new Set(history.map(({ answer }) => answer?.by));
  const hasTalked = ({ index, entry }: Machine) =>
    world.machines.some((other) => other.entry !== entry && world.network.haveTalked(index, other.index));
  // A role takes part if it has answered a client. Otherwise it must have talked to another role and, if it has handlers, have received a
  // request. So a cache that only follows its store, and that nobody queries, takes no part.
  const takePart = (machines: readonly Machine[]) =>
    machines.some(({ id }) => called.has(id)) ||
    (machines.some(hasTalked) && machines.some(({ hasHandlers, wasAsked }) => wasAsked || !hasHandlers));
  return roles.flatMap(([name, { prefix, sharesDisk }]) => {
    const machines = world.serverMachines.filter(({ entry }) => entry === prefix);
    return machines.length === 0 || sharesDisk || takePart(machines) ? [] : name;
  });
}

function contactsIn({ world }: Run): Contacts {
  const { refusals, localhost } = world.network;
  const isClient = ({ from }: { readonly from: string }) => !world.servers.includes(from);
  const isToPeer = ({ from, to }: { readonly from: string; readonly to: string }) => {
    const [name = '', port] = to.split(':');
    const owner = name === 'localhost' ? world.names[localhost.forwarded.get(Number(port)) ?? -1] : name;
    return !isClient({ from }) && owner !== from && world.servers.includes(owner ?? '');
  };
  const refused = refusals.list().filter((failed) => isClient(failed) && !failed.wasAccepted);
  return {
    reached: distinctBy(refusals.accepted().flatMap((made) => (isClient(made) ? made.to : []))),
    refused: distinctBy(refused.map(({ to }) => to)),
    arePeersConnected:
      world.servers.length === 1 ||
      refusals.accepted().some(isToPeer) ||
      world.serverMachines.some(({ hasDatagramSocket }) => hasDatagramSocket),
  };
}

function replicasIn({ world }: Run): NonNullable<Exercised['replicas']> {
  const { receivers } = world.programs.accesses;
  if (receivers.size === 0) return [];
  return [...Map.groupBy(world.serverMachines, ({ entry }) => entry).values()]
    .filter((machines) => machines.length > 1 && machines.some(({ id }) => receivers.has(id)))
    .flatMap((machines) => machines.map(({ entry, id }) => ({ entry, id, wasAsked: receivers.has(id) })));
}

/** When the last fault ended; infinite if there was none, or if the run does not guarantee that anything works afterwards. */
function faultFreeSinceUs(run: Run, { faultTimeline, recoveryUs }: FinishedRun): number {
  const lastUs = (faultTimeline.faults ?? []).reduce((last, { toUs }) => Math.max(last, toUs), 0);
  const sinceUs = Math.min(lastUs, recoveryUs?.from ?? lastUs);
  const isGuaranteed =
    lastUs > 0 &&
    run.workload.mayRunDry !== true &&
    run.scenario.nemesis?.damage !== 'any' &&
    run.world.nowUs - sinceUs >= faultFreeUsMin;
  return isGuaranteed ? sinceUs : Number.POSITIVE_INFINITY;
}

type Counting = { -readonly [Field in keyof KindCounts]: KindCounts[Field] };

const outputLengthMax = 500;

/** @param listed kinds that count even if no client asked for them */
function countKinds(
  history: History,
  listed: readonly string[],
  faultFreeUs: number,
  errorOutputs: ReadonlyMap<string, string>,
): Record<string, KindCounts> {
  const none = (): Counting => ({ ended: 0, succeeded: 0, afterFaults: 0, succeededAfterFaults: 0 });
  const kinds = new Map(listed.map((f) => [f, none()]));
  for (const operation of history) {
    const { f, returnUs, answer } = operation;
    const counts = kinds.get(f) ?? none();
    const isSuccess = answerOf(operation) === 'success';
    const isAfterFaults = faultFreeUs < Number.POSITIVE_INFINITY && (returnUs ?? faultFreeUs) >= faultFreeUs;
    if (operation.return !== null) counts.ended += 1;
    if (isSuccess) counts.succeeded += 1;
    else if (answer?.label !== undefined) counts.lastAnswer = answer.label;
    if (
      !isSuccess &&
      answer?.label !== undefined &&
      !isServerFailure(answer.kind) &&
      answer.kind !== 'failed'
    )
      counts.turnedDown = (counts.turnedDown ?? 0) + 1;
    // An operation that was called during a fault may fail because of it, so it only counts if it succeeded.
    if (isAfterFaults && (isSuccess || (operation.callUs ?? faultFreeUs) >= faultFreeUs))
      counts.afterFaults += 1;
    if (isAfterFaults && isSuccess) counts.succeededAfterFaults += 1;
    kinds.set(f, counts);
  }
  for (const [f, counts] of kinds) {
    const output = errorOutputs.get(f)?.replace(/\s+/g, ' ').trim();
    if (output && counts.succeeded === 0) counts.lastOutput = output.slice(0, outputLengthMax);
  }
  return Object.fromEntries(kinds);
}

const hasValue = ({ value }: Operation): boolean => value !== undefined && value !== null;

/** Whether some answer would have been wrong in the initial state. Undefined if nothing is written. */
function leavesInitialState(history: History, model: Model): boolean | undefined {
  const understood = history.filter(
    (operation) => Object.hasOwn(model.vocabulary, operation.f) && model.problem?.(operation) === undefined,
  );
  if (!understood.some((operation) => hasValue(operation) && !model.isReadOnly(operation))) return undefined;
  return understood.some(
    (operation) => operation.type === 'ok' && model.step(model.initial, operation) === illegal,
  );
}

/**
 * Whether some answer contains a word or number that another request had sent, and that the answer's own request did not contain. This
 * shows that written data is read back. Undefined if nothing is written.
 */
function returnsWrittenValue(history: History): boolean | undefined {
  if (!history.some(hasValue)) return undefined;
  const writtenAt = new Map<string, number>();
  for (const { value, call } of history) {
    for (const word of wordsIn(value)) if (!writtenAt.has(word)) writtenAt.set(word, call);
  }
  return history.some((operation) => {
    if (answerOf(operation) !== 'success') return false;
    const sent = wordsIn(operation.value);
    const isWritten = (word: string) => (writtenAt.get(word) ?? operation.return!) < operation.return!;
    return wordsIn(operation.output).some((word) => isWritten(word) && !sent.includes(word));
  });
}

function wordsIn(data: unknown): string[] {
  if (typeof data === 'object' && data !== null) return Object.values(data).flatMap(wordsIn);
  if (typeof data !== 'string' && typeof data !== 'number') return [];
  return String(data).match(/[\p{L}\p{N}]+(?:\.\d+)?/gu) ?? [];
}

/** Whether nothing was requested, sent or asserted. A check that the scenario adds is an assertion. */
function isIdle({ scenario, catalogue, world, recorder, assertions }: Run): boolean {
  if (recorder.history().length > 0 || world.network.counters.sent > 0 || assertions.hasAsserted)
    return false;
  if (Object.keys(scenario.invariants ?? {}).length > 0) return false;
  const usual = catalogue.workloads.get(scenario.workload.type)?.checks ?? [];
  return scenario.checks.every(({ name }) => usual.includes(name));
}
