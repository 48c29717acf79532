/**
 * In the trial run before a sweep, lets the clients follow their workload until a write has succeeded. If none does without faults, the
 * scenario is most likely wrong, and every check would either pass or blame the faults.
 */
import type { HostId } from '../../../../protocols/host.ts';
import type { Operation } from '../../../check/index.ts';
import { counted, show } from '../../../check/plain.ts';
import type { SetUpFailure } from '../../scenario/catalogue/workload.ts';
import { clientIds } from '../../scenario/hosts.ts';
import { isGranted } from '../../scenario/slow-start.ts';
import { neverSettles } from '../../world/machines/incarnation.ts';
import type { Clients } from './clients.ts';

/** Clients try to write until `deadlineUs`, which gives programs time to start and elect a leader, and for at least `tryingUsMin`. */
const [deadlineUs, tryingUsMin] = [60_000_000, 5_000_000];
/** A client pauses for at least the elapsed time divided by this number, so that a system which never works costs few operations. */
const pausesPerAge = 8;
/** If so many operations have succeeded and none has tried to write, the workload has no writes. */
const readsMax = 50;
const stepUs = 20_000;

/** The first write that has succeeded, or why there is none. Undefined if the workload has no writes. */
type FirstWrite = { readonly write: Operation } | { readonly failure: SetUpFailure } | undefined;

export async function awaitFirstWrite(
  clients: Clients,
  isWrite: (operation: Operation) => boolean,
): Promise<FirstWrite> {
  const { world, recorder } = clients.run;
  const fromUs = world.nowUs;
  let isOver = false;
  recorder.errors = new Map();
  const follow = (id: HostId) =>
    clients.on(id, async (host) => {
      const client = await clients.start(host);
      await clients.generators.generate(client, {
        random: host.random,
        sleep: (ms) => host.clock.sleep(Math.max(ms, (world.nowUs - fromUs) / 1000 / pausesPerAge)),
        ask: (command) => (isOver ? neverSettles() : client.perform(command)),
      });
    });
  for (const id of clientIds(clients.context.clients)) void follow(id);

  const untilUs = Math.max(deadlineUs, fromUs + tryingUsMin);
  while (!isOver) {
    // The pauses grow with the time so far, so that a long wait takes few looks at the history.
    await clients.sleep(Math.max(stepUs, Math.floor((world.nowUs - fromUs) / 16)));
    const writes = recorder.history().filter(isWrite);
    const write = writes.find(isGranted);
    const hasNoWrites = writes.length === 0 && recorder.ok >= (world.nowUs < untilUs ? readsMax : 1);
    isOver = write !== undefined || hasNoWrites || world.nowUs >= untilUs;
    if (write !== undefined) return { write };
    if (hasNoWrites) return undefined;
  }
  return { failure: failureOf(clients, isWrite) };
}

const attemptsShownMax = 5;

function failureOf(
  { run: { recorder, world } }: Clients,
  isWrite: (operation: Operation) => boolean,
): SetUpFailure {
  const writes = recorder.history().filter(isWrite);
  const tried = writes.length > 0 ? writes : recorder.history();
  const kinds = [...new Set(tried.map(({ f }) => f))].join(' or ') || 'operation';
  // An operation that is still open has no answer to show.
  const lastOf = (operations: readonly Operation[]) =>
    operations.findLast(({ returnUs }) => typeof returnUs === 'number') ?? operations.at(-1)!;
  const ended = tried.filter(({ returnUs }) => typeof returnUs === 'number');
  const shown = [...Map.groupBy(ended.length > 0 ? ended : tried, ({ answer }) => answer?.by).values()]
    .map(lastOf)
    .map((operation) => attemptText(operation, recorder.errors!.get(operation.call)))
    .sort();
  const isSlow = tried.some(({ answer, type }) => type === 'info' && (answer?.kind ?? 'none') === 'none');
  return {
    path: ['workload'],
    message: `no ${kinds} has succeeded in ${Math.round(world.nowUs / 1_000_000)} s without faults, so there is nothing to judge`,
    ...(isSlow && {
      hint: 'if an answer may take longer, raise the timeout of the workload, as in timeout: 5s',
    }),
    notes: [
      `Clients have made ${counted(tried.length, 'attempt')}${shown.length === 0 ? '.' : `, and last:`}`,
      ...shown.slice(0, attemptsShownMax).map((text) => `  ${text}`),
    ],
    refusedConnections: world.network.refusals.list(),
  };
}

/** @param error what the operation has ended with. Its `exchange` is the request and the response as they were sent. */
export function attemptText({ f, key, value, answer, output, returnUs }: Operation, error: unknown): string {
  const { exchange, output: said, message } = (error ?? {}) as Readonly<Record<string, string | undefined>>;
  const call = [f, ...[key, value].flatMap((part) => (part === undefined ? [] : show(part)))].join(' ');
  const result =
    typeof returnUs === 'number' ? said || answer?.label || message || show(output) : 'no answer';
  return `${answer?.by === undefined ? '' : `${answer.by}: `}${exchange ?? `${call} → ${result}`}`;
}
