/** The usual mistakes behind hangs, crashes and dropped requests, and their usual fixes. */

import { isFatal } from '../../sim/engine/verdict/fatal-errors.ts';
import type { Crash } from '../../sim/http/evidence.ts';
import type { RequestPattern } from '../../sim/http/explain/patterns.ts';
import type { PluginWords } from './plugin.ts';
import { askPlugins, type Remedy } from './plugin.ts';

const remedies: Readonly<Record<RequestPattern, Remedy>> = {
  deadlock: {
    about: 'Each of two transactions holds a lock that the other needs, so the database aborts one of them.',
    fix: 'Take the locks in the same order everywhere, for example sorted by id, or retry the transaction after SQLSTATE 40P01.',
  },
  'invisible commit': {
    about:
      'Logical replication announces a row before its commit has ended, and a query in between does not find the row.',
    fix: 'If an announced row is missing, ask again until it is there. Confirm its position in the log only after that.',
  },
  'start-up race': {
    about:
      'Replicas that start at the same time both find a migration or a seed still to be done, and both do it.',
    fix: 'Take a lock before you look at what is to be done, and keep it until you have recorded the result: pg_advisory_xact_lock in the same transaction. Or migrate in a step of its own, before any replica starts.',
  },
  'pool deadlock': {
    about:
      'A request asks the pool for a second connection while it holds one. With enough requests at once, none is left to hand out.',
    fix: "Pass the transaction's connection to the code that needs one, or run that code before or after the transaction. A larger pool only takes a larger burst.",
    consequences: { waits: ' for a second one' },
  },
  'early shutdown': {
    about:
      'The load balancer hears of a deployment later than the replica does, and sends it requests until then.',
    fix: 'On SIGTERM, fail the health check but keep serving for a few seconds, and only then close the server. If your platform stops the traffic first, give the balancer lag: 0s.',
  },
  'closed keep-alive connection': {
    about: 'The replica closes an idle connection just as the load balancer sends a request on it.',
    fix: 'After SIGTERM, leave idle connections open and answer with "Connection: close". Set server.keepAliveTimeout above the 60 s for which the balancer keeps them.',
  },
  'unfinished request': {
    about: 'The program exits, or closes something that its requests need, while they are under way.',
    fix: 'Handle SIGTERM, and wait for the callback of server.close() before you close pools and exit.',
  },
  'slow shutdown': {
    about: 'The grace period ends before the program has finished its requests.',
    fix: 'Make the grace period longer than the wait after SIGTERM plus the slowest request, or move long work to a queue.',
  },
  'early readiness': {
    about: 'A new replica gets requests as soon as it passes a health check.',
    fix: 'Listen only once the program can serve, or fail the health check until then and name it as the health of the balancer.',
  },
  'connection leak': {
    about:
      'On one path through its handler, a request leaves its transaction open or does not return its connection.',
    fix: 'Roll back and release the connection in a finally block, so that this also happens after an early return or an error.',
  },
  'lock that is never released': {
    about: 'One connection keeps a lock, and every statement that needs it waits for ever.',
    fix: 'Commit, roll back or unlock on every path, and send all statements of a transaction on its own connection. Never wait for a mutex inside a transaction. Set lock_timeout as a safety net.',
  },
  'abandoned transaction': {
    about:
      'A program has lost its connection in the middle of a transaction, and the database keeps the locks until it notices.',
    fix: 'Set idle_in_transaction_session_timeout or tcp_keepalives_idle in the database.',
  },
  'half-open connection': {
    about:
      'The other machine went away without closing the connection, so neither a reply nor an error will ever come.',
    fix: 'Set a timeout or a TCP keep-alive in the client: query_timeout and connectionTimeoutMillis for pg, commandTimeout for ioredis, AbortSignal.timeout for fetch.',
  },
  'missing timeout': {
    about: 'A request waits for another machine without a timeout.',
    fix: 'Give the call a timeout, and answer with an error when it expires.',
  },
  'exhausted pool': {
    about: 'Every connection in the pool is in use, and none is ever released.',
    fix: 'Release each connection in a finally block, and never ask the pool for a second one while holding the first. Set connectionTimeoutMillis as a safety net.',
  },
  'missing response': {
    about: 'The request is not waiting for anything outside its own process.',
    fix: 'Look for a path through its handler that sends no response, for a promise, a mutex or a queue that is never released, or for a semaphore that a request enters twice.',
  },
  crash: {
    about: 'The whole process ends, and with it every request that is under way.',
    fix: 'Catch the error where it can be answered or logged. The error handler of a framework does not see timers, event listeners, or promises that nobody awaits.',
  },
};

/** Undefined if the plug-in that has named the pattern is not loaded. */
export const remedyFor = (pattern: string, plugins?: readonly PluginWords[]): Remedy | undefined =>
  remedies[pattern as RequestPattern] ?? askPlugins(plugins, (plugin) => plugin.remedies[pattern]);

/** The fix for a request that a unique constraint has stopped. */
export const duplicateFix =
  'The unique constraint has kept the data right, but the program does not expect its error. Insert with ON CONFLICT DO NOTHING and check the row count, or catch the error, and answer as if the row had been there before.';

/** The fix for a crash, if its circumstances suggest a better one than the usual. */
export function crashFix({ error, request, alongside, occasion }: Crash): string | undefined {
  if (error === undefined)
    return 'Answer with an error instead of exiting. If the exit is intended, and a supervisor restarts the program, give its machine restart: 1s.';
  if (isFatal(error))
    return 'Remove its cause, or return an error instead. Any goroutine that panics ends the whole process, unless it recovers itself.';
  if (occasion !== undefined && occasion !== 'start')
    return 'Expect every call to another machine to fail. Catch its error, and listen for "error" on each pool, client and socket, including a client that is borrowed from a pool.';
  return request !== undefined && alongside.length > 0
    ? 'Look for something that the request checks before an await and uses after it, when another request may have changed it. Catch errors too, so that they fail only their own request.'
    : undefined;
}
