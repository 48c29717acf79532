/** The workloads `kv` and `mutex`, and those of contracts, for programs: their clients call the functions that the programs export. */
import { type KvClient, programClients, type Value } from '../../../protocols/clients.ts';
import type { Host } from '../../../protocols/host.ts';
import { duration, flag } from '../../../protocols/options.ts';
import type { Answer, Operation } from '../../check/index.ts';
import { calledFunctions } from '../../engine/scenario/called-functions.ts';
import { zeroWeights } from '../../engine/scenario/catalogue/implemented.ts';
import { writtenValue } from '../../engine/scenario/catalogue/key-writes.ts';
import { expires, releases } from '../../engine/scenario/catalogue/lock-options.ts';
import {
  type ConfiguredWorkload,
  defineWorkload,
  type HandlerContext,
  keysIn,
  type Workload,
  type WorkloadContext,
} from '../../engine/scenario/catalogue/workload.ts';
import { clientIds } from '../../engine/scenario/hosts.ts';
import { setUpProgram } from '../../engine/scenario/machines/program.ts';
import { variables } from '../../engine/scenario/machines/variables.ts';
import { text } from '../../engine/scenario/notation/values.ts';
import type { Issue } from '../../engine/scenario/problem.ts';
import { patientProgressMs } from '../../engine/scenario/progress-bound.ts';
import type { WorkloadSpec } from '../../engine/scenario/scenario.ts';
import { timeoutOption } from '../../engine/scenario/temporary.ts';
import { deepCopyOf } from '../../engine/world/machines/copy.ts';
import { type FunctionCall, FunctionCaller, type Returned, type StartClient } from './caller.ts';
import { MutexClient } from './mutex-client.ts';
import { briefHoldMs, probeMutex } from './mutex-probe.ts';
import { eventLogClientOf, transactionalClientOf } from './sessions.ts';
import { tryUnwrittenKey } from './unwritten-key.ts';

const keys = {
  run: text(1_000)
    .optional()
    .describe(
      'A program that each client runs, such as `./client.js` or `./cmd/client`. It exports functions, or takes calls as lines of JSON. By default, clients call the programs of the machines.',
    ),
  env: variables.optional().describe('The environment variables of the program in `run`.'),
  setup: setUpProgram.optional().describe('The step that sets up the cluster.'),
};

/**
 * The workloads that call functions.
 * @param originals has those of the same names for protocols
 */
export const workloadsForPrograms = (
  originals: ReadonlyMap<string, Workload>,
  startClient?: StartClient,
): Workload[] =>
  Object.keys(calledFunctions).map((name) => {
    if (name === 'mutex') return createMutexWorkload(startClient);
    if (name === 'txn')
      return createSessionWorkload(originals.get(name)!, transactionalClientOf, startClient);
    if (name === 'events') return createSessionWorkload(originals.get(name)!, eventLogClientOf, startClient);
    return (name === 'kv' ? createKvWorkload : createContractWorkload)(originals.get(name)!, startClient);
  });

const isWrite = ({ f, value }: Operation): boolean =>
  f === 'txn'
    ? (value as [string][]).some(([step]) => step !== 'r')
    : ['put', 'cas', 'acquire', 'transfer', 'book', 'send'].includes(f);

function forPrograms(
  startClient: StartClient | undefined,
  workload: Omit<ConfiguredWorkload, 'needs'>,
): Workload {
  const listed: Workload = defineWorkload({
    ...workload,
    needs: programClients,
    calls: [],
    options: { ...workload.options, timeout: timeoutOption },
  });
  // A lock may be held for that long after the faults.
  const configure = ({ options: { hold = 0, lease = 0, notice = 0 } }: WorkloadSpec) => ({
    ...listed,
    isWrite,
    close: (context: WorkloadContext, host: Host<never>) =>
      new FunctionCaller(context, host, startClient).close(),
    checkOptions: { progress: { within: patientProgressMs + Number(hold) + Number(lease) + Number(notice) } },
  });
  return { ...listed, notation: { keys, check: issuesOf, configure } };
}

function issuesOf({ settings = {}, options }: WorkloadSpec): Issue[] {
  const issues: Issue[] = [];
  const reject = (key: string, message: string, hint: string) =>
    issues.push({ path: ['workload', key], at: 'key', code: 'no-effect', message, hint });
  if ('env' in settings && !('run' in settings))
    reject('env', 'env has no effect without run', 'move it to an entry of machines');
  if (options.releases === false && !options.lease)
    reject('releases', 'a lock that is not released needs a lease', 'say when it expires, as in lease: 10s');
  return issues;
}

/** @param kv the workload of that name for protocols, which does all the work */
function createKvWorkload(kv: Workload, startClient?: StartClient): Workload {
  const callerOn = (context: WorkloadContext, host: Host<never>) =>
    new FunctionCaller(context, host, startClient);
  // Clients leave out what is not exported, instead of refusing to start.
  const { uses: _, ...rest } = kv;
  return forPrograms(startClient, {
    ...rest,
    tryOut: (context, host) => callerOn(context, host).tryOut([['get'], ['put', 'cas']]),
    tryReads: (context, host, { key }) => tryUnwrittenKey(callerOn(context, host), key!),
    async handlers(context) {
      const caller = callerOn(context.run, context.host);
      await caller.awaitExports(['get']);
      return kv.handlers(withClient(context, caller, storeOf));
    },
    view({ run, host }) {
      const caller = callerOn(run, host);
      return zeroWeights(kv.weights!, (f) => caller.exporters(f).length > 0);
    },
  });
}

/** @param workload that of a contract, such as `transfer`. Programs export the functions and the constants of its client. */
function createContractWorkload(workload: Workload, startClient?: StartClient): Workload {
  const { calls: functions = [], uses, ...rest } = workload;
  const callerOn = (context: WorkloadContext, host: Host<never>) =>
    new FunctionCaller(context, host, startClient);
  const usedIn = ({ options }: WorkloadContext) => uses?.(options as never) ?? functions;
  /** @param optional the functions that the client has besides those that it must have */
  const contextOf = (context: HandlerContext, caller: FunctionCaller, optional: readonly string[]) =>
    withClient(context, caller, (call) => {
      const properties = [...usedIn(context.run), ...optional].map((name) => {
        // The arguments are part of the history, so the program gets copies that it may change.
        const method = async (...args: Value[]) => resultOf(name, await call(name, ...args.map(deepCopyOf)));
        return [name, { get: () => (functions.includes(name) ? method : caller.constant(name)) }];
      });
      return Object.defineProperties({}, Object.fromEntries(properties));
    });
  return forPrograms(startClient, {
    ...rest,
    async tryOut(context, host) {
      const caller = callerOn(context, host);
      const used = usedIn(context);
      const failure = await caller.tryOut(
        used.flatMap((name) => (functions.includes(name) ? [[name]] : [])),
        used,
      );
      const missing = used.find((name) => !functions.includes(name) && caller.constant(name) === undefined);
      if (failure !== undefined || missing === undefined) return failure;
      return caller.lackOfConstant(missing);
    },
    async handlers(context) {
      const caller = callerOn(context.run, context.host);
      await caller.awaitExports(usedIn(context.run));
      return workload.handlers(contextOf(context, caller, functions));
    },
    view(context) {
      const caller = callerOn(context.run, context.host);
      const exported = functions.filter((name) => caller.exporters(name).length > 0);
      return workload.view?.(contextOf(context, caller, exported));
    },
  });
}

/** @param workload that of a contract whose client opens transactions or consumers */
function createSessionWorkload(
  { uses, ...workload }: Workload,
  clientOf: (call: FunctionCall, caller: FunctionCaller) => unknown,
  startClient?: StartClient,
): Workload {
  const callerOn = (context: WorkloadContext, host: Host<never>) =>
    new FunctionCaller(context, host, startClient);
  /** If a workload requires no particular function, the module must export at least one of those that it may call. */
  const neededIn = ({ options }: WorkloadContext) => {
    const used = uses!(options);
    return used.length === 0 ? [workload.calls!] : used.map((name) => [name]);
  };
  const contextOf = (context: HandlerContext, caller: FunctionCaller) =>
    withClient(context, caller, (call) => clientOf(call, caller));
  return forPrograms(startClient, {
    ...workload,
    tryOut: (context, host) => callerOn(context, host).tryOut(neededIn(context), neededIn(context)),
    async handlers(context) {
      const caller = callerOn(context.run, context.host);
      await caller.awaitExports(neededIn(context.run));
      return workload.handlers(contextOf(context, caller));
    },
    view: (context) => workload.view?.(contextOf(context, callerOn(context.run, context.host))),
  });
}

/** What a workload makes of the result of a function. Numbers may return from a database as text, and only reads have results that count. */
function resultOf(name: string, { result, answer }: Returned): unknown {
  // Some stores say no in this way, and others that the key is new. So it is unknown whether the value was written.
  if (result === false && (name === 'put' || name === 'set'))
    throw unusable(`${name} returned false; return nothing once it has written, or throw Refused`, answer);
  if (name === 'booked') return Array.from(result as Iterable<unknown>, writtenValue);
  return name === 'get' || name === 'balance' ? writtenValue(deepCopyOf(result)) : undefined;
}

/** Leaves the outcome of an operation unknown, because its result says nothing. */
const unusable = (output: string, answer: Answer): Error =>
  Object.assign(new Error(output), { answer: { ...answer, kind: 'failed', label: output }, output });

const storeOf = (call: FunctionCall): KvClient => ({
  get: async (key) => writtenValue((await call('get', key)).result) as Value,
  put: async (key, value) => void resultOf('put', await call('put', key, value)),
  delete: async (key) => void (await call('delete', key)),
  async cas(key, from, to) {
    const { result, answer } = await call('cas', key, from, to);
    if (typeof result === 'boolean') return result;
    throw unusable('cas must return true or false', answer);
  },
});

/** The context of a client whose library calls the functions of programs. Its operations say which machine has answered them. */
function withClient(
  context: HandlerContext,
  caller: FunctionCaller,
  clientOf: (call: FunctionCall) => unknown,
): HandlerContext {
  let answer: Answer = { kind: 'success' };
  const call: FunctionCall = async (name, ...args) => {
    const returned = await caller.call(name, args, caller.timeoutMs);
    answer = returned.answer;
    return returned;
  };
  return {
    ...context,
    client: clientOf(call),
    operate: (invocation, run) => context.operate(invocation, async () => ({ ...(await run()), answer })),
  };
}

export function createMutexWorkload(startClient?: StartClient): Workload {
  const callerOn = (context: WorkloadContext, host: Host<never>) => {
    // Clients wait for `acquire` without a limit. If they picked machines at random, one that is paused would soon have caught them all.
    const home = Math.max(0, clientIds(context.clients).indexOf(host.id));
    return new FunctionCaller(context, host, startClient, home);
  };
  return forPrograms(startClient, {
    name: 'mutex',
    about: 'acquiring a lock through the functions of a program, holding it, and releasing it',
    options: {
      hold: duration(1000, 'The longest time for which a client holds a lock.'),
      lease: duration(
        0,
        'The time after which the lock expires unless it is renewed. If you give it, two holders are accepted where a fault has cost one of them its lease.',
      ),
      session: flag(
        false,
        'The lease belongs to a session, as in etcd or ZooKeeper, so it may have begun before the lock was granted.',
      ),
      expires,
      releases,
      notice: duration(
        0,
        'The time within which a holder must be told that it has lost the lock, once no fault hinders it. Unless you give it, that is 10 s more than `lease`, or than twice `hold`.',
      ),
    },
    operations: ['acquire'],
    checks: ['lease', 'progress'],
    // A crashed holder may still have a lock, so one attempt has to do.
    async readBack(operations) {
      for (const key of keysIn(operations.history))
        await operations.attempt({ f: 'acquire', key, value: briefHoldMs });
    },
    view: ({ run }) => run.locks,
    probe: probeMutex,
    tryOut: (context, host) => callerOn(context, host).tryOut([['acquire'], ['release']]),
    async handlers(context) {
      const caller = callerOn(context.run, context.host);
      const holder = new MutexClient(context, caller);
      await caller.awaitExports(['acquire']);
      return { acquire: (command) => holder.use(command) };
    },
    async generate(ask, { random, options, think, anyKey, isDirected, isRecovering }) {
      for (;;) {
        await think();
        const longestMs = Number(options.hold) / [1, 1, 10, 100][random.below(4, 'hold')]!;
        const drawnMs = Math.ceil(longestMs * ((1 + random.below(10, 'hold')) / 10));
        const ms = isDirected() ? Number(options.hold) : drawnMs;
        await ask({ f: 'acquire', key: anyKey(), value: isRecovering() ? Math.min(ms, briefHoldMs) : ms });
      }
    },
  });
}
