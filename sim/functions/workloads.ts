/** The workloads `kv` and `mutex` for programs: their clients call the functions that the programs export. */
import { type KvClient, programClients, type Value } from '../../protocols/clients.ts';
import type { Host } from '../../protocols/host.ts';
import { duration } from '../../protocols/options.ts';
import type { Answer } from '../check/index.ts';
import type { ConfiguredWorkload, Workload, WorkloadContext } from '../scenario/catalogue/content.ts';
import { patientProgress } from '../scenario/catalogue/grace.ts';
import { writtenValue } from '../scenario/catalogue/key-writes.ts';
import type { Invocation, Session } from '../scenario/catalogue/session.ts';
import { think } from '../scenario/catalogue/think.ts';
import { variables } from '../scenario/machines/program.ts';
import { formatDuration } from '../scenario/notation/units.ts';
import { text } from '../scenario/notation/values.ts';
import type { Issue } from '../scenario/problem.ts';
import type { WorkloadSpec } from '../scenario/scenario.ts';
import { timeoutOption } from '../scenario/temporary.ts';
import { FunctionCaller, type Returned, type StartClient } from './caller.ts';

const keys = {
  run: text(1_000)
    .optional()
    .describe(
      'A program that each client runs and calls, such as `./client.js`. By default, clients call the programs of the machines.',
    ),
  env: variables.optional().describe('The environment variables of that program.'),
};

function forPrograms(workload: Omit<ConfiguredWorkload, 'needs'>): Workload {
  const listed = {
    ...workload,
    needs: programClients,
    options: { ...workload.options, timeout: timeoutOption },
  };
  // A lock may be held for that long after the faults.
  const configure = ({ options: { hold = 0 } }: WorkloadSpec) => ({
    ...listed,
    checkOptions: {
      ...patientProgress,
      'lock-granted': { grace: patientProgress.progress.grace + Number(hold) },
    },
  });
  const check = ({ settings = {} }: WorkloadSpec): Issue[] =>
    'env' in settings && !('run' in settings)
      ? [
          {
            path: ['workload', 'env'],
            at: 'key',
            code: 'no-effect',
            message: 'env has no effect without run',
            hint: 'move it to an entry of machines',
          },
        ]
      : [];
  return { ...listed, notation: { keys, check, configure } };
}

/** @param kv the workload of that name for protocols, which does all the work */
export function createKvWorkload(kv: Workload, startClient?: StartClient): Workload {
  const callerOn = (context: WorkloadContext, host: Host<never>) =>
    new FunctionCaller(context, host, startClient);
  return forPrograms({
    ...kv,
    tryOut: (context, host) => callerOn(context, host).tryOut(['get'], ['put', 'cas']),
    performer: (context, host) => kv.performer!(withStore(context, callerOn(context, host)), host),
    program: (context) => async (host: Host<never>) => {
      const caller = callerOn(context, host);
      await caller.awaitExport('get');
      await kv.program(withStore(context, caller))(host);
    },
  });
}

/** The context of a client whose `KvClient` calls functions, and which leaves out the operations that have none. */
function withStore(context: WorkloadContext, caller: FunctionCaller): WorkloadContext {
  let answer: Answer = { kind: 'success' };
  const call = async (name: string, ...args: Value[]) => {
    const returned = await caller.call(name, args, caller.timeoutMs);
    answer = returned.answer;
    return returned.result;
  };
  const store: KvClient = {
    get: async (key) => writtenValue(await call('get', key)) as Value,
    put: async (key, value) => void (await call('put', key, value)),
    delete: async (key) => void (await call('delete', key)),
    async cas(key, from, to) {
      const result = await call('cas', key, from, to);
      if (typeof result === 'boolean') return result;
      const output = 'cas must return true or false';
      throw Object.assign(new Error(output), {
        answer: { ...answer, kind: 'failed', label: output },
        output,
      });
    },
  };
  const session = (host: Host<never>): Session => {
    const { operate } = context.session(host);
    return { operate: (invocation, run) => operate(invocation, async () => ({ ...(await run()), answer })) };
  };
  const missing = Object.entries({ puts: 'put', cas: 'cas', deletes: 'delete' }).flatMap(([option, name]) =>
    caller.exporters(name).length === 0 ? [[option, 0]] : [],
  );
  const changed = {
    connect: () => store,
    session,
    options: { ...context.options, ...Object.fromEntries(missing) },
  };
  return Object.defineProperties({} as WorkloadContext, {
    ...Object.getOwnPropertyDescriptors(context),
    ...Object.getOwnPropertyDescriptors(changed),
  });
}

/** How long a lock is held once the faults are over, so that all clients soon get their turn. */
const briefHoldMs = 10;

export function createMutexWorkload(startClient?: StartClient): Workload {
  const holderOn = (context: WorkloadContext, host: Host<never>) =>
    new Holder(context, new FunctionCaller(context, host, startClient));
  return forPrograms({
    name: 'mutex',
    about: 'acquiring a lock through the functions of a program, holding it, and releasing it',
    options: { hold: duration(1000, 'The longest time for which a client holds a lock.') },
    operations: ['acquire'],
    checks: ['mutual-exclusion', 'lock-granted'],
    tryOut: (context, host) => holderOn(context, host).caller.tryOut(['acquire'], ['release']),
    performer(context, host) {
      const holder = holderOn(context, host);
      return (invocation) => holder.use(invocation);
    },
    program: (context) => async (host: Host<never>) => {
      const { random } = host;
      const holder = holderOn(context, host);
      await holder.caller.awaitExport('acquire');
      for (;;) {
        await think(context, host);
        const longestMs = Number(context.options.hold) / [1, 1, 10, 100][random.below(4, 'hold')]!;
        const ms = Math.ceil(longestMs * ((1 + random.below(10, 'hold')) / 10));
        const key = context.keys[random.below(context.keys.length, 'key')]!;
        await holder.use({ f: 'acquire', key, value: context.isRecovering ? Math.min(ms, briefHoldMs) : ms });
      }
    },
  });
}

/** A client that takes locks. It holds one from the return of `acquire` until it is done, is told that it has lost it, or its process ends. */
class Holder {
  readonly caller: FunctionCaller;
  readonly #session: Session;
  #held: readonly { readonly key: string }[] = [];

  constructor(context: WorkloadContext, caller: FunctionCaller) {
    this.caller = caller;
    this.#session = context.session(caller.host);
    // A lease expires in a database, where no timer shows it. It has to outlast the work, so faults aim for such times.
    for (const factor of [1, 2]) caller.host.noteTimer(factor * Number(context.options.hold), true);
    // The check `mutual-exclusion` reads this.
    caller.host.expose(() => ({ role: 'client', held: this.#held }));
  }

  /** Acquires a lock, holds it for `value` milliseconds by the clock of the process, and releases it. */
  async use({ f, key = '', value = 0 }: Invocation): Promise<void> {
    const { caller } = this;
    let isLost = false;
    let stopWork = () => {};
    const lose = () => {
      isLost = true;
      stopWork();
    };
    let granted: Returned | undefined;
    const title = `${f} "${key}" for ${formatDuration(1000 * Number(value))}`;
    await this.#session.operate({ f, key, value, title }, async () => {
      const returned = await caller.call(f, [key, lose]);
      if (returned.result === false || returned.result === null)
        return { ok: false, answer: { ...returned.answer, kind: 'busy' } };
      granted = returned;
      return { ok: true, answer: returned.answer };
    });
    if (granted === undefined) return;
    const { process, result: lock, answer } = granted;
    const log = (event: string, detail?: object) => caller.host.log(event, { key, ...detail });
    const work = () =>
      new Promise<void>((resolve) => {
        stopWork = resolve;
        void process.sleep(Number(value)).then(resolve);
      });
    if (!isLost && process.isRunning) {
      this.#held = [{ key }];
      await process.run(caller.host, () => (isLost ? undefined : work())).catch(() => {});
      this.#held = [];
    }
    if (!process.isRunning) return log('stops working, because its process has ended');
    log(isLost ? 'is told that it has lost the lock' : 'releases the lock');
    await caller
      .callOn(answer.by ?? caller.host.id, 'release', [key, lock], caller.timeoutMs)
      .catch(({ output }) => log('cannot release the lock', { error: output }));
  }
}
