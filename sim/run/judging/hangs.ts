/** Finds out what the hanging requests at the end of a run are waiting for, and who holds it. */
import type { HangEvidence, Holder, LeakEvidence, Violation } from '../../check/index.ts';
import type { StatementFacts } from '../../world/events.ts';
import {
  type AccessOrigin,
  type Dialled,
  guessRoute,
  type ServedConnection,
  type Task,
} from '../../world/programs/accesses.ts';
import type { Run } from '../build.ts';

/** A shorter wait does not count as a hang. */
const overdueUs = 1_000_000;

/** The kinds of waits, likeliest root cause first. One wait leads to others: a lock that is never released also empties the pool. */
const kinds: readonly HangEvidence['waitsFor'][] = ['lock', 'reply', 'half-open', 'pool', 'program'];

interface Wait {
  readonly waitsFor: HangEvidence['waitsFor'];
  readonly host: string;
  readonly origin: AccessOrigin;
  readonly sinceUs: number;
  /** The machine that should answer. */
  readonly peer?: string | undefined;
  readonly connection?: number | undefined;
  readonly statement?: Pick<StatementFacts, 'text' | 'parameters' | 'syntax'> | undefined;
  readonly holders: readonly ServedConnection[];
}

/** Adds a trace event for each statement that a request still waits for. The server may never have seen it, or its connection. */
export function traceWaits(run: Run): void {
  if (!run.world.observers.isTraced) return;
  for (const { waitsFor, host, origin, sinceUs, peer, connection, statement } of waitsIn(run, false)) {
    if (peer === undefined) continue;
    const spec = run.scenario.machines[run.world.machine(peer).entry];
    run.world.programs.traceStatement(peer, {
      client: host,
      ...(connection !== undefined && { connection }),
      stage: 'wait',
      store: spec?.kind === 'service' ? spec.service : 'call',
      ...(statement ?? { text: origin.sql ?? '(connection)' }),
      reads: [],
      writes: [],
      task: origin.task,
      callers: origin.callers?.(),
      unanswered: { sinceUs, isForgotten: waitsFor === 'half-open' },
    });
  }
}

/** Adds what the request waits for to a violation. Undefined if the run does not follow requests, or knows of none that waits. */
export function explainedHang(violation: Violation, run: Run): Violation | undefined {
  const [wait] = (run.followsRequests ? waitsIn(run, true) : []).sort(
    (left, right) =>
      kinds.indexOf(left.waitsFor) - kinds.indexOf(right.waitsFor) || left.sinceUs - right.sinceUs,
  );
  if (wait === undefined) return undefined;
  const {
    waitsFor,
    host,
    origin: { task },
    sinceUs,
    peer,
    connection,
  } = wait;
  const all = wait.holders.map((holder) => holderOf(holder, run));
  const weightOf = ({ route, hasAnswered }: Holder) =>
    all.length * Number(hasAnswered) + all.filter((other) => other.route === route).length;
  const holders = all.toSorted((left, right) => weightOf(right) - weightOf(left));
  const route = routeOf(task, run);
  const evidence: HangEvidence = {
    type: 'hang',
    waitsFor,
    host,
    request: { route, operation: task.operation },
    ...(peer !== undefined && { peer }),
    ...(connection !== undefined && { connection }),
    holders,
  };
  // Copies of one program have the same bug.
  const [program, server] = [host, peer].map((id) => id && run.world.machine(id).entry);
  const name = {
    lock: holders[0]?.isAbandoned
      ? `on a lock that a lost connection to ${server} holds`
      : `on a lock that ${holders[0]?.route} holds`,
    'half-open': `of ${program} on a half-open connection to ${server}`,
    reply: `of ${route} on a reply from ${server}`,
    pool: `on the pool of ${program}, which ${holders[0]?.route ?? route} has emptied`,
    program: `of ${route} within ${program}`,
  }[waitsFor];
  const ids = [task.operation, holders[0]?.operation].flatMap((id) => id ?? []);
  return {
    ...violation,
    about: { hosts: [host], ids, sinceUs: [sinceUs] },
    evidence,
    cause: { name: `hang ${name}`, severity: 'error', kind: 'hang' },
  };
}

export function explainedLeak(
  violation: Violation,
  { request: name, operation }: LeakEvidence,
  run: Run,
): Violation {
  const kind = 'connection leak';
  return {
    ...violation,
    cause: { name: `${kind} in ${routeOf({ name, operation }, run)}`, severity: 'error', kind },
  };
}

const routeOf = (task: Task, { driving }: Run): string =>
  (task.operation && driving.routeOf?.(task.operation)) ?? guessRoute(task);

function holderOf({ task, number, isAbandoned }: ServedConnection, run: Run): Holder {
  const hasAnswered = run.world.programs.accesses.taskAnsweredUs.has(task);
  return {
    route: routeOf(task, run),
    operation: task.operation,
    connection: number,
    hasAnswered,
    isAbandoned,
  };
}

/** @param asksServers whether to ask servers who holds their locks. Asking affects the run, so it must not depend on recording. */
function waitsIn({ world }: Run, asksServers: boolean): Wait[] {
  const { dialled, open, queued } = world.programs.accesses;
  const served = world.machines.flatMap(({ id, service }) =>
    (service?.connections() ?? []).map((connection) => ({ peer: id, connection })),
  );
  const isOpen = (task: Task) => open.get(task)?.socket?.isBroken === false;
  const onWire = ({ host, socket, lastWrite }: Dialled): Wait[] => {
    if (socket.isBroken || lastWrite === undefined || world.nowUs - lastWrite.atUs < overdueUs) return [];
    const { connection } = served.find((other) => other.connection.notes === socket.notes) ?? {};
    const { origin = lastWrite.origin, statement } = connection?.unanswered() ?? {};
    if ((statement === undefined && lastWrite.isAnswered) || !isOpen(origin.task)) return [];
    const peer = world.names[socket.to]!;
    // A program that has the request, and waits itself, is closer to the cause.
    const isPassedOn = [...open].some(
      ([task, place]) => place.host === peer && task.operation === origin.task.operation && isOpen(task),
    );
    if (isPassedOn && !socket.isForgotten) return [];
    const holders = asksServers && !socket.isForgotten ? (connection?.blockers() ?? []) : [];
    const waitsFor = socket.isForgotten ? 'half-open' : holders.length > 0 ? 'lock' : 'reply';
    return [
      {
        waitsFor,
        host,
        origin,
        sinceUs: lastWrite.atUs,
        peer,
        connection: connection?.number,
        statement,
        holders,
      },
    ];
  };
  const inProgram = [...open].flatMap(([task, { host, sinceUs }]): Wait[] => {
    if (!isOpen(task) || world.nowUs - sinceUs < overdueUs) return [];
    const origin = [...queued.values()].find((waiting) => waiting.task === task);
    if (origin === undefined) return [{ waitsFor: 'program', host, origin: { task }, sinceUs, holders: [] }];
    const borrowed = served.filter(({ connection }) => connection.client === host && connection.isBorrowed);
    const holders = borrowed.map(({ connection }) => connection);
    return [{ waitsFor: 'pool', host, origin, sinceUs, peer: borrowed[0]?.peer, holders }];
  });
  return [...dialled.flatMap(onWire), ...inProgram];
}
