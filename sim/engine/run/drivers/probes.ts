/** Calls the probe of a workload, which does its real work once on one key. */
import type { History } from '../../../check/index.ts';
import { keyNames } from '../../scenario/catalogue/key-writes.ts';
import type { ClientCommand, Reply } from '../../scenario/catalogue/session.ts';
import { type FinalServers, keysIn } from '../../scenario/catalogue/workload.ts';
import { orphanedLocksOf } from '../judging/orphans.ts';
import type { LoneClient } from './lone-client.ts';

/** After so many failures of a probe, the next client takes over, because a client may be tied to a server that takes no writes. */
const attemptsPerClient = 3;
/** The limits of the pause before an operation of a kind that has failed. */
const [pauseUsMin, pauseUsMax] = [25_000, 1_600_000];

const spareKeys = keyNames(8);
/** For so long, a client waits until the wall clocks have caught up with each other. Servers that have peers keep busy in that time. */
const clockWaitUsMax = { alone: 600_000_000, withPeers: 2_000_000 };

/** One call of the probe. */
export interface ProbeAttempt {
  readonly hasSucceeded: boolean;
  readonly operations: History;
  /** The probe's description of an effect that did not show, such as a write that could not be read back. */
  readonly lack: string | undefined;
  /** Whether the missing effect is that of a write, which an earlier write with a later timestamp may have overruled. */
  readonly isWriteLost: boolean;
  /** The server at which an operation failed, if the client had a choice of servers. */
  readonly refusal: Refusal | undefined;
}

/** An operation on a key, such as `put a`, that a server has failed. The server may simply be a follower, so another one is worth trying. */
interface Refusal {
  readonly step: string;
  readonly server: string;
  /** Whether this server served the same step the last time it was asked. */
  readonly hadServed: boolean;
}

/** How much time a measurement takes over its work. */
export interface ProbePace {
  /** Whether the work is spread over time at the moment. */
  readonly hasTime: boolean;
  /** Whether the probe waits for the effect of each write. */
  readonly awaitsEffects: boolean;
  /** The pause before every operation, in which the writes before it can reach all copies. */
  readonly settlingUs: number;
}

/** What the calls of the probe for one key have in common. */
interface Series {
  readonly key: string;
  /** Set while the calls belong to a measurement; see `measurement.ts`. */
  readonly pace: ProbePace | undefined;
  /** The position in the history at which the first of these calls began. */
  readonly position: number;
  readonly succeeded: Set<string>;
  /** The operations that have been granted, each with its key. */
  readonly steps: Set<string>;
  /** The step for which a server is to be asked once more. */
  again?: Refusal | undefined;
}

export class Probes {
  readonly keys: readonly string[];
  /** Whether any call of the probe has failed, or has contained an operation that failed. */
  hasMetFailure = false;
  /** The number of operations in those calls of the probe in which nothing failed. */
  smoothOperations = 0;
  /** The pause before every operation that a rate limit has asked for, in microseconds. */
  gapUs = 0;
  readonly #client: LoneClient;
  readonly #servers: FinalServers;
  /** By key: the operations that clients have tried. */
  readonly #tried: ReadonlyMap<string | undefined, History>;
  /** The current pause before each kind of operation, by its `f`; see `#attemptAfterPause`. */
  readonly #pausesUs = new Map<string, number>();
  /** Which servers have served which operations on which keys, as strings such as `put a n1`. */
  readonly #served = new Set<string>();
  readonly #allowsMisses: boolean;
  /** Whether a call has shown its effect, on any key. */
  #hasSeenEffect = false;

  constructor(client: LoneClient, servers: FinalServers) {
    const { recorder, workload, scenario } = client.run;
    const [history, { context }] = [recorder.history(), client];
    const named = keysIn(history);
    const keys =
      workload.probedKeys?.(history, context) ?? (named.length > 0 ? named : context.keys.slice(0, 1));
    this.#allowsMisses = scenario.checks.some(({ options }) => options.misses === true);
    const orphaned = orphanedLocksOf(client.run);
    this.keys = keys.filter((key) => !orphaned.has(key));
    [this.#client, this.#servers, this.#tried] = [client, servers, Map.groupBy(history, ({ key }) => key)];
  }

  /** For how long a timestamp from a wrong clock may overrule later writes. Undefined if that is too long to wait for. */
  get overrulingUs(): number | undefined {
    const { world, clockErrorUs } = this.#client.run;
    const us = Math.ceil(2 * clockErrorUs());
    return us <= clockWaitUsMax[world.servers.length > 1 ? 'withPeers' : 'alone'] ? us : undefined;
  }

  /** Resolves once the probe has shown its effect on a key. Otherwise the client gives up at its deadline. */
  async repeatUntilEffect(key: string): Promise<void> {
    // A cache need not admit every key, or even one of those in use, so a hit on any key will do.
    const keys =
      this.#allowsMisses && !this.#hasSeenEffect ? [...new Set([...this.keys, ...spareKeys])] : [key];
    if ((await this.#repeatUntilAnyEffect(keys)) !== key) await this.#repeatUntilAnyEffect([key]);
  }

  /** Moves on to the next key whenever the effect is lacking. Resolves with the key on which it has shown. */
  async #repeatUntilAnyEffect(keys: readonly string[]): Promise<string> {
    const client = this.#client;
    const begun: Series[] = [];
    let lacks = 0;
    await client.retry(async (failures) => {
      const at = lacks % keys.length;
      begun[at] ??= this.#begin(keys[at]!);
      if (failures > 0 && failures % attemptsPerClient === 0) await client.handOver();
      const { hasSucceeded, lack, isWriteLost, operations } = await this.#attempt(begun[at]);
      if (lack === undefined) return hasSucceeded;
      const addedUs = client.run.staleUs() + (isWriteLost ? (this.overrulingUs ?? 0) : 0);
      client.waitFor({ type: 'no-effect', text: lack, operations }, addedUs);
      // The client may be reading from a server that is still cut off from the others.
      if (++lacks === attemptsPerClient) await this.calmDown();
      return false;
    });
    return keys[lacks % keys.length]!;
  }

  /**
   * Does the work once. The client may turn to other servers, but repeats nothing else. A server that has served a step before may have
   * stepped down since, so it is asked once more. If it then serves the step, its failure counts.
   */
  async tryOnce(key: string, pace: ProbePace): Promise<ProbeAttempt> {
    const series = this.#begin(key, pace);
    const warned: ProbeAttempt[] = [];
    for (const left = new Set<string>(); ; this.#client.waitAnew()) {
      const attempt = await this.#attempt(series);
      const erratic = warned.find(({ refusal }) => this.#served.has(`${refusal!.step} ${refusal!.server}`));
      if (erratic !== undefined) return erratic;
      const { hasSucceeded, refusal } = attempt;
      if (hasSucceeded || refusal === undefined || left.has(refusal.server)) return attempt;
      if (refusal.hadServed && !warned.some((each) => each.refusal!.server === refusal.server)) {
        warned.push(attempt);
        series.again = refusal;
      } else left.add(refusal.server);
    }
  }

  /** Removes whatever could explain a failure, other than the system itself. */
  calmDown(): Promise<void> {
    const { world, recovery } = this.#client.run;
    world.at(world.nowUs, () => recovery.calmDown());
    return this.#client.rest(1);
  }

  /**
   * Performs an operation, after a pause if operations of its kind have failed before. A correct system may refuse an operation while it is
   * finishing the previous one, as between the phases of a commit, so each failure doubles the pause. Past a limit, the pause goes back to
   * 0, because a long pause may itself let a lease expire.
   */
  async #attemptAfterPause(command: ClientCommand): Promise<Reply | undefined> {
    const client = this.#client;
    const pauseUs = this.#pausesUs.get(command.f) ?? 0;
    if (pauseUs > 0) await client.pause(pauseUs);
    const position = client.run.recorder.length;
    const reply = await client.attempt(command);
    if (reply === undefined && client.run.recorder.length > position) {
      const nextUs = Math.max(pauseUsMin, 2 * pauseUs);
      this.#pausesUs.set(command.f, nextUs > Math.min(pauseUsMax, client.timeoutUs / 8) ? 0 : nextUs);
    }
    return reply;
  }

  /** Reads until a write shows, for the bound and any staleness that the checks allow. */
  async #awaitEffect(look: () => Promise<boolean | undefined>): Promise<boolean | undefined> {
    const client = this.#client;
    const { world, staleUs } = client.run;
    const untilUs = world.nowUs + client.timeoutUs + staleUs();
    for (let looks = 1; ; looks += 1) {
      const isLast = world.nowUs >= untilUs;
      const hasShown = await look();
      if (hasShown !== false || isLast) return hasShown;
      client.waitAnew();
      if (looks === attemptsPerClient) await this.calmDown();
      await client.rest(client.pauseUsAfter(looks));
    }
  }

  #begin(key: string, pace?: ProbePace): Series {
    this.#client.waitAnew();
    const position = this.#client.run.recorder.length;
    return { key, pace, position, succeeded: new Set(), steps: new Set() };
  }

  async #attempt(series: Series): Promise<ProbeAttempt> {
    const { key, pace, position, succeeded, steps } = series;
    const isMeasuring = pace !== undefined;
    const client = this.#client;
    const { workload, recorder } = client.run;
    const from = recorder.length;
    let lack: string | undefined;
    let refusal: Refusal | undefined;
    let isWriteLost = false;
    const counting = (perform: LoneClient['attempt']) => async (command: ClientCommand) => {
      const gapUs = Math.max(this.gapUs, pace?.settlingUs ?? 0);
      if (gapUs > 0) await client.rest(gapUs);
      const step = `${command.f} ${command.key ?? key}`;
      this.#servers.chosen = undefined;
      if (series.again?.step === step) [this.#servers.again, series.again] = [series.again.server, undefined];
      const reply = await perform(command);
      const server = this.#servers.chosen as string | undefined;
      this.#servers.again = undefined;
      if (reply === undefined) {
        const hadServed = this.#served.delete(`${step} ${server}`);
        refusal = server === undefined ? undefined : { step, server, hadServed };
        return undefined;
      }
      // Each new step that succeeds restarts the deadline. Repeating a step does not, or a probe that keeps failing at its last step would
      // never time out.
      if (reply.ok !== false && !steps.has(step)) {
        steps.add(step);
        client.waitAnew();
      }
      succeeded.add(command.f);
      this.#served.add(`${step} ${server}`);
      return reply;
    };
    const result = await workload.probe!(
      client.operationsFor(counting((command) => this.#attemptAfterPause(command))),
      key,
      {
        tried: new Set(this.#tried.get(key)?.map(({ f }) => f)),
        succeeded,
        earlier: recorder.since(position),
        isMeasuring,
        hasTime: pace?.hasTime === true,
        awaitEffect: pace?.awaitsEffects ? (look) => this.#awaitEffect(look) : undefined,
        mayMiss: this.#allowsMisses && this.#hasSeenEffect,
        attemptByAnother: counting((command) => client.attemptByAnother(command)),
        lacks(text, about) {
          [lack, isWriteLost] = [text, about === 'write'];
          return false;
        },
        ...client.context,
      },
    );
    const operations = recorder.since(from);
    const hasSucceeded = Boolean(result) && (result as Reply).ok !== false;
    const isSmooth = hasSucceeded && operations.every(({ type }) => type === 'ok');
    // If the checks allow stale reads, an effect that has not shown yet is not a failure: the replica may just be lagging.
    this.hasMetFailure ||= !isSmooth && (lack === undefined || client.run.staleUs() === 0);
    if (isSmooth) this.smoothOperations += operations.length;
    this.#hasSeenEffect ||= hasSucceeded;
    // The client's pauses may have let a lease run out, or have delayed a hand-over.
    if (lack !== undefined && !isWriteLost) this.#pausesUs.clear();
    return { hasSucceeded: isMeasuring ? isSmooth : hasSucceeded, operations, lack, isWriteLost, refusal };
  }
}
