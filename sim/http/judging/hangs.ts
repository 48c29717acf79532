/** Finds out what the hanging requests at the end of a run are waiting for, and who holds it. */

import type { Violation } from '../../check/index.ts';
import type { AnalysedRun } from '../../engine/run/plugin.ts';
import type { StatementFacts } from '../../engine/world/events.ts';
import type { AccessOrigin, Dialled, ServedConnection, Task } from '../../engine/world/programs/accesses.ts';
import type { HangEvidence, Holder, LeakEvidence } from '../evidence.ts';
import { causeOfKind, routeText } from '../evidence.ts';
import { routeOf, sentAlongside } from './requests.ts';

/** A shorter wait does not count as a hang. */
const overdueUs = 1_000_000;

/** The kinds of waits, likeliest root cause first. One wait leads to others: a lock that is never released also empties the pool. */
const kinds: readonly HangEvidence['waitsFor'][] = [
  'second connection',
  'lock',
  'reply',
  'half-open',
  'pool',
  'program',
];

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
export function traceWaits(run: AnalysedRun): void {
  if (!run.world.observers.isTraced) return;
  const waits = waitsIn(run, false);
  // A request that waits for another machine also shows up as waiting for a promise. Trace only the remote wait.
  const remote = waits.flatMap(({ peer, origin }) => (peer === undefined ? [] : [origin.task.operation]));
  for (const wait of waits)
    if (wait.peer !== undefined || !remote.includes(wait.origin.task.operation)) traceWait(wait, run);
}

function traceWait(
  { waitsFor, host, origin, sinceUs, peer, connection, statement }: Wait,
  run: AnalysedRun,
): void {
  const callers = origin.callers?.();
  // A line inside a package (`quoted`) only counts if the request has made a statement or a call. Otherwise its handler has probably returned
  // without a response, and the line would merely point into the web framework.
  const hasLine = callers?.some(({ quoted }) => !quoted || afterLastAccessUs(origin.task, run) !== undefined);
  if (peer === undefined && (waitsFor === 'pool' || !hasLine)) return;
  const spec = run.scenario.machines[run.world.machine(peer ?? host).entry];
  run.world.programs.traceStatement(peer ?? host, {
    client: host,
    ...(connection !== undefined && { connection }),
    stage: 'wait',
    store: spec?.kind === 'service' ? spec.service : 'call',
    ...(statement ?? {
      text: origin.sql ?? (peer === undefined ? '(a promise)' : '(a connection from the pool)'),
    }),
    reads: [],
    writes: [],
    task: origin.task,
    callers,
    unanswered: {
      sinceUs: peer === undefined ? (afterLastAccessUs(origin.task, run) ?? sinceUs) : sinceUs,
      isForgotten: waitsFor === 'half-open',
    },
  });
}

/**
 * The violation for a pool whose connections are all held by requests that wait for it again, or for a lock. A timeout may break such a
 * deadlock before the run ends, so this can be called at any time, and it traces the wait. It does not affect the run.
 *
 * A request may have asked for a connection without waiting for it. The caller must rule that out by how long nothing has moved.
 */
export function poolDeadlockIn(run: AnalysedRun): Violation | undefined {
  const wait = secondConnectionIn(run);
  if (wait === undefined) return undefined;
  if (run.world.observers.isTraced) traceWait(wait, run);
  const message = `${wait.host} has no free connection to ${wait.peer}, and the requests that hold them wait for another`;
  return explained({ check: 'requests-answered', message, about: {}, atUs: run.world.nowUs }, wait, run);
}

/**
 * Like `poolDeadlockIn`, for when all open requests are waiting for something inside their own process. The violation names the oldest one.
 */
export function waitInMemory(run: AnalysedRun): Violation | undefined {
  const { open, queued, dialled } = run.world.programs.accesses;
  const [first] = open;
  const isWaiting = ({ task }: AccessOrigin) => open.has(task);
  const isOnWire = ({ lastWrite }: Dialled) => lastWrite?.isAnswered === false && isWaiting(lastWrite.origin);
  const isBusy = run.world.machines.some(({ database }) =>
    database?.connections().some((connection) => connection.isBusy && isWaiting(connection)),
  );
  if (first === undefined || isBusy || dialled.some(isOnWire) || [...queued.values()].some(isWaiting))
    return undefined;
  const [task, { host, sinceUs, callers }] = first;
  const wait: Wait = { waitsFor: 'each other', host, origin: { task, callers }, sinceUs, holders: [] };
  if (run.world.observers.isTraced) traceWait(wait, run);
  const message = `the requests of a burst wait for each other within ${host}`;
  return explained({ check: 'requests-answered', message, about: {}, atUs: run.world.nowUs }, wait, run);
}

function afterLastAccessUs(task: Task, { world }: AnalysedRun): number | undefined {
  const last = world.programs.accesses.log.findLast((access) => access.task === task);
  return last && last.atUs + 1;
}

function secondConnectionIn(run: AnalysedRun): Wait | undefined {
  const { world } = run;
  const { queued, taskAnsweredUs } = world.programs.accesses;
  const isRequest = ({ task }: AccessOrigin) => task.operation !== undefined && !taskAnsweredUs.has(task);
  const waiters = new Map([...queued.values()].filter(isRequest).map((origin) => [origin.task, origin]));
  for (const { id: peer, database } of waiters.size === 0 ? [] : world.machines) {
    const borrowed = (database?.connections() ?? []).filter(({ isBorrowed }) => isBorrowed);
    for (const [host, held] of Map.groupBy(borrowed, ({ client }) => client)) {
      const stuck = held.filter(({ task, isBusy }) => waiters.has(task) && !isBusy);
      const others = held.filter((connection) => !stuck.includes(connection));
      // A program may keep a connection for itself, to listen or to hold a lock.
      if (stuck.length === 0 || !others.every(({ isBusy, task }) => isBusy || task.operation === undefined))
        continue;
      const { task } = stuck[0]!;
      const sinceUs = afterLastAccessUs(task, run) ?? 0;
      return {
        waitsFor: 'second connection',
        host,
        origin: waiters.get(task)!,
        sinceUs,
        peer,
        holders: [...stuck, ...others],
      };
    }
  }
  return undefined;
}

/** Adds what the request waits for to a violation. Undefined if the run does not follow requests, or knows of none that waits. */
export function explainedHang(violation: Violation, run: AnalysedRun): Violation | undefined {
  const [wait] = (run.followsRequests ? waitsIn(run, true) : []).sort(
    (left, right) =>
      kinds.indexOf(left.waitsFor) - kinds.indexOf(right.waitsFor) || left.sinceUs - right.sinceUs,
  );
  return wait && explained(violation, wait, run);
}

function explained(violation: Violation, wait: Wait, run: AnalysedRun): Violation {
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
  const isDeadlock = waitsFor === 'second connection';
  const holders = isDeadlock ? all : all.toSorted((left, right) => weightOf(right) - weightOf(left));
  const route = routeOf(task, run);
  const evidence: HangEvidence = {
    type: 'hang',
    waitsFor,
    host,
    request: { route: routeText(route), operation: task.operation },
    ...(peer !== undefined && { peer }),
    ...(connection !== undefined && { connection }),
    holders,
    ...(waitsFor === 'program' && { alongside: sentAlongside(task.operation, sinceUs + overdueUs / 2, run) }),
  };
  // Name the cause after the scenario's entries rather than single machines, since all replicas of a program have the same bug.
  const [program, server] = [run.world.machine(host).entry, run.world.machine(peer ?? host).entry];
  const blamed = wait.holders.find((_, at) => all[at] === holders[0]);
  const blamedRoute = blamed === undefined ? route : routeOf(blamed.task, run);
  const [waiting, holding] = [route, blamedRoute].map(routeText);
  const inProgram = { name: `of ${waiting} within ${program}`, routes: [route], data: [program] };
  const { name, ...parts } = {
    lock: holders[0]?.isAbandoned
      ? { name: `on a lock that a lost connection to ${server} holds`, data: [server] }
      : { name: `on a lock that ${holding} holds`, routes: [blamedRoute] },
    'half-open': { name: `of ${program} on a half-open connection to ${server}`, data: [program, server] },
    reply: { name: `of ${waiting} on a reply from ${server}`, routes: [route], data: [server] },
    pool: {
      name: `on the pool of ${program}, which ${holding} has emptied`,
      routes: [blamedRoute],
      data: [program],
    },
    'second connection': { name: `in ${waiting}`, routes: [route] },
    program: inProgram,
    'each other': inProgram,
  }[waitsFor];
  const details = [waitsFor === 'each other' ? 'program' : waitsFor];
  const ids = [...new Set([task.operation, holders[0]?.operation])].flatMap((id) => id ?? []);
  const kind = isDeadlock ? 'pool deadlock' : 'hang';
  return {
    ...violation,
    about: { hosts: [host], ids, sinceUs: [sinceUs] },
    evidence,
    cause: causeOfKind(kind, 'error', `${kind} ${name}`, { ...parts, details }),
  };
}

export function explainedLeak(
  violation: Violation,
  { request, operation }: LeakEvidence,
  run: AnalysedRun,
): Violation {
  const route = routeOf({ name: request, operation }, run);
  const name = `connection leak in ${routeText(route)}`;
  return { ...violation, cause: causeOfKind('connection leak', 'error', name, { routes: [route] }) };
}

function holderOf({ task, number, isAbandoned }: ServedConnection, run: AnalysedRun): Holder {
  const hasAnswered = run.world.programs.accesses.taskAnsweredUs.has(task);
  return {
    route: routeText(routeOf(task, run)),
    operation: task.operation,
    connection: number,
    hasAnswered,
    isAbandoned,
  };
}

/** @param asksServers whether to ask servers who holds their locks. Asking affects the run, so it must not depend on recording. */
function waitsIn(run: AnalysedRun, asksServers: boolean): Wait[] {
  const { world } = run;
  const deadlock = secondConnectionIn(run);
  if (deadlock !== undefined && world.nowUs - deadlock.sinceUs >= overdueUs) return [deadlock];
  const { dialled, open, queued } = world.programs.accesses;
  const served = world.machines.flatMap(({ id, database }) =>
    (database?.connections() ?? []).map((connection) => ({ peer: id, connection })),
  );
  const isOpen = (task: Task) => open.get(task)?.socket?.isBroken === false;
  const onWire = ({ host, socket, lastWrite }: Dialled): Wait[] => {
    if (socket.isBroken || lastWrite === undefined || world.nowUs - lastWrite.atUs < overdueUs) return [];
    const { connection } = served.find((other) => other.connection.notes === socket.notes) ?? {};
    const { origin = lastWrite.origin, statement } = connection?.unanswered() ?? {};
    if ((statement === undefined && lastWrite.isAnswered) || !isOpen(origin.task)) return [];
    const peer = world.names[socket.to]!;
    // Skip this wait if the peer is itself still handling the request, since the peer's own wait is closer to the cause.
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
  const inProgram = [...open].flatMap(([task, { host, sinceUs, callers }]): Wait[] => {
    if (!isOpen(task) || world.nowUs - sinceUs < overdueUs) return [];
    const origin = [...queued.values()].find((waiting) => waiting.task === task);
    if (origin === undefined)
      return [{ waitsFor: 'program', host, origin: { task, callers }, sinceUs, holders: [] }];
    const borrowed = served.filter(({ connection }) => connection.client === host && connection.isBorrowed);
    const holders = borrowed.map(({ connection }) => connection);
    return [{ waitsFor: 'pool', host, origin, sinceUs, peer: borrowed[0]?.peer, holders }];
  });
  return [...dialled.flatMap(onWire), ...inProgram];
}
