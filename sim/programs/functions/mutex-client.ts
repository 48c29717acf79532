/** One client of the workload `mutex`. */

import { lockContract } from '../../../protocols/contracts/lock.ts';
import { type LockHold, type LockLog, shouldGoOn } from '../../check/index.ts';
import { propertiesOf } from '../../check/plain.ts';
import type { Invocation, Reply, Session } from '../../engine/scenario/catalogue/session.ts';
import type { HandlerContext } from '../../engine/scenario/catalogue/workload.ts';
import { formatDuration } from '../../engine/scenario/notation/units.ts';
import { programmingErrorIn } from '../../engine/verdict/programming-errors.ts';
import type { Exporter } from '../../engine/world/programs/exported.ts';
import type { FunctionCaller, Returned } from './caller.ts';

/** How often a client that goes on after its work looks whether it may stop. */
const looksPerNotice = 50;
const releaseAgainMs = 400;

/** It holds a lock from the return of `acquire` until it is done, is told that it has lost it, or its process ends. */
export class MutexClient {
  readonly #caller: FunctionCaller;
  readonly #session: Session;
  readonly #locks: LockLog;
  readonly #expires: boolean;
  #hold: LockHold | undefined;

  constructor({ run, operate }: HandlerContext, caller: FunctionCaller) {
    this.#caller = caller;
    this.#session = { operate };
    this.#expires = run.options.expires !== false;
    this.#locks = run.locks!;
    // A lease expires in a database, where no timer shows it. It has to outlast the work, so faults aim for such times.
    const { holdUs, leaseUs = 2 * holdUs } = this.#locks.terms;
    for (const us of [holdUs, leaseUs]) caller.host.noteTimer(us / 1000, true);
    const held = () => (this.#hold ? [{ key: this.#hold.key }] : []);
    // A report would bring the checks of locks, which unlike `lease` have no exemption for a lost lease.
    if (run.isNeeded!(lockContract.facts.holds))
      caller.host.report(lockContract, () => ({ type: 'holds', locks: held() }));
    caller.host.expose(() => ({ role: 'client', held: held() }));
  }

  /** Acquires a lock, holds it for `value` milliseconds by the clock of the process, and releases it. */
  async use({ f, key = '', value = 0 }: Invocation): Promise<Reply | undefined> {
    const caller = this.#caller;
    const { host } = caller;
    let isLost = false;
    let stopWork = () => {};
    const lose = () => {
      isLost = true;
      for (const hold of this.#locks.holds) hold.canBeTold = true;
      stopWork();
    };
    let granted: Returned | undefined;
    const workUs = 1000 * Number(value);
    const title = `${f} "${key}" for ${formatDuration(workUs)}`;
    const reply = await this.#session.operate({ f, key, value, title }, async () => {
      const returned = await caller.call(f, [key, lose]);
      if (returned.result === false || returned.result === null)
        return { ok: false, answer: { ...returned.answer, kind: 'busy' } };
      this.#checkConvention(returned.result);
      granted = returned;
      return { ok: true, answer: returned.answer };
    });
    if (granted === undefined) return reply;

    const { process, result: lock, answer, begunUs } = granted;
    const hold: LockHold = {
      client: host.id,
      machine: answer.by ?? host.id,
      key,
      askedUs: begunUs,
      fromUs: host.run.nowUs,
      workUs,
      canBeTold: process.reportsLoss || isLost || this.#locks.holds.at(-1)?.canBeTold === true,
      token: tokenOf(lock),
    };
    this.#locks.holds.push(hold);
    const log = (event: string, detail?: object) => host.log(event, { key, ...detail });
    if (hold.token !== undefined) log('has a fencing token', { token: String(hold.token) });
    const stop = () => {
      hold.untilUs ??= host.run.nowUs;
      hold.wasTold ??= isLost;
    };
    const work = () =>
      new Promise<void>((resolve) => {
        stopWork = () => resolve(stop());
        void this.#work(hold, process).then(stopWork);
      });
    if (!isLost && process.isRunning) {
      this.#hold = hold;
      stopWork = stop;
      await process.run(host, () => (isLost ? undefined : work())).catch(() => {});
      this.#hold = undefined;
    }
    stop();

    if (!process.isRunning) {
      log('stops working, because its process has ended');
      return reply;
    }
    log(isLost ? 'is told that it has lost the lock' : 'releases the lock');
    hold.release = { fromUs: host.run.nowUs };
    // Nothing else would free a lock that does not expire.
    while (!(await this.#release(hold, lock)) && !this.#expires && process.isRunning)
      await host.clock.sleep(releaseAgainMs);
    return reply;
  }

  /**
   * An `acquire` that waits may always return nothing. But `0`, or nothing beside real locks, may just as well mean no.
   * @throws TypeError if the result is one of those
   */
  #checkConvention(result: unknown): void {
    this.#locks.grantsNothing ??= result === undefined;
    if (this.#locks.grantsNothing === (result === undefined) && (result === undefined || result)) return;
    const what =
      result === undefined || result
        ? 'sometimes a lock and sometimes undefined'
        : result === ''
          ? 'an empty string'
          : result;
    throw new TypeError(
      `acquire returned ${what}, which may mean yes or no: return false if the lock is taken, and otherwise true or an object`,
    );
  }

  /** Resolves with whether the release was answered in time. It may take effect long after that. */
  async #release({ machine, key, release }: LockHold, lock: unknown): Promise<boolean> {
    const caller = this.#caller;
    Object.assign(release!, { toUs: undefined, error: undefined });
    const released = caller.callOn(machine, 'release', [key, lock]).finally(() => {
      release!.toUs = caller.host.run.nowUs;
    });
    return caller.within(caller.timeoutMs, released).then(
      () => true,
      (error) => {
        // A release is no operation of the session, which would report a bug.
        const bug = programmingErrorIn(error);
        if (bug !== undefined) throw bug;
        release!.error = error.output ?? 'no answer in time';
        caller.host.log('cannot release the lock', { key, error: release!.error });
        return false;
      },
    );
  }

  async #work(hold: LockHold, process: Exporter): Promise<void> {
    const { run } = this.#caller.host;
    await process.sleep(hold.workUs / 1000);
    while (hold.untilUs === undefined && shouldGoOn(hold, this.#locks, run.nowUs)) {
      hold.doneUs ??= run.nowUs;
      await process.sleep(this.#locks.terms.noticeUs / looksPerNotice / 1000);
    }
  }
}

function tokenOf(lock: unknown): LockHold['token'] {
  const { fencingToken } = propertiesOf(lock) as { readonly fencingToken?: unknown };
  if (typeof fencingToken === 'string') return /^\d+$/.test(fencingToken) ? BigInt(fencingToken) : Number.NaN;
  const isNumber = typeof fencingToken === 'number' || typeof fencingToken === 'bigint';
  return isNumber || fencingToken === undefined ? fencingToken : Number.NaN;
}
