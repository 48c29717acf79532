/** Calls the probe of a workload, which does its real work once on one key. */
import { groupBy } from '../../../check/collections.ts';
import type { History } from '../../../check/index.ts';
import type { ClientCommand, Reply } from '../../scenario/catalogue/session.ts';
import { type FinalServers, keysIn } from '../../scenario/catalogue/workload.ts';
import { orphanedLocksOf } from '../judging/orphans.ts';
import type { LoneClient } from './lone-client.ts';

/** After so many failures of a probe, the next client takes over, because a client may be tied to a server that takes no writes. */
const attemptsPerClient = 3;
/** The limits of the pause before an operation of a kind that has failed. */
const [pauseUsMin, pauseUsMax] = [25_000, 1_600_000];

/** One call of the probe. */
export interface ProbeAttempt {
  readonly hasSucceeded: boolean;
  readonly operations: History;
  /** The probe's description of an effect that did not show, such as a write that could not be read back. */
  readonly lack: string | undefined;
  /**
   * The server at which an operation failed, if the client had a choice of servers and this one is not known to serve that operation. It
   * may simply be a follower, so another server is worth trying.
   */
  readonly wrongServer: string | undefined;
}

/** What the calls of the probe for one key have in common. */
interface Series {
  readonly key: string;
  readonly isMeasuring: boolean;
  /** The position in the history at which the first of these calls began. */
  readonly position: number;
  readonly succeeded: Set<string>;
  /** The operations that have been granted, each with its key. */
  readonly steps: Set<string>;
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

  constructor(client: LoneClient, servers: FinalServers) {
    const { recorder, workload } = client.run;
    const [history, { context }] = [recorder.history(), client];
    const named = keysIn(history);
    const keys =
      workload.probedKeys?.(history, context) ?? (named.length > 0 ? named : context.keys.slice(0, 1));
    const orphaned = orphanedLocksOf(client.run);
    this.keys = keys.filter((key) => !orphaned.has(key));
    [this.#client, this.#servers, this.#tried] = [client, servers, groupBy(history, ({ key }) => key)];
  }

  /** Resolves once the probe has shown its effect on a key. Otherwise the client gives up at its deadline. */
  async repeatUntilEffect(key: string): Promise<void> {
    const client = this.#client;
    const series = this.#begin(key, false);
    let lacks = 0;
    await client.retry(async (failures) => {
      if (failures > 0 && failures % attemptsPerClient === 0) await client.handOver();
      const { hasSucceeded, lack, operations } = await this.#attempt(series);
      if (lack === undefined) return hasSucceeded;
      client.waitFor({ type: 'no-effect', text: lack, operations }, client.run.staleUs());
      // The client may be reading from a server that is still cut off from the others.
      if (++lacks === attemptsPerClient) await this.calmDown();
      return false;
    });
  }

  /** Does the work once. The client may turn to other servers, but repeats nothing else. */
  async tryOnce(key: string): Promise<ProbeAttempt> {
    const series = this.#begin(key, true);
    for (const left = new Set<string>(); ; ) {
      const attempt = await this.#attempt(series);
      const { hasSucceeded, wrongServer } = attempt;
      if (hasSucceeded || wrongServer === undefined || left.has(wrongServer)) return attempt;
      left.add(wrongServer);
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
      this.#pausesUs.set(command.f, nextUs > Math.min(pauseUsMax, client.patienceUs / 8) ? 0 : nextUs);
    }
    return reply;
  }

  #begin(key: string, isMeasuring: boolean): Series {
    this.#client.waitAnew();
    const position = this.#client.run.recorder.length;
    return { key, isMeasuring, position, succeeded: new Set(), steps: new Set() };
  }

  async #attempt({ key, isMeasuring, position, succeeded, steps }: Series): Promise<ProbeAttempt> {
    const client = this.#client;
    const { workload, recorder, scenario, ending } = client.run;
    const from = recorder.length;
    let lack: string | undefined;
    let wrongServer: string | undefined;
    const counting = (perform: LoneClient['attempt']) => async (command: ClientCommand) => {
      if (this.gapUs > 0) await client.rest(this.gapUs);
      this.#servers.chosen = undefined;
      const reply = await perform(command);
      const [step, server] = [`${command.f} ${command.key ?? key}`, this.#servers.chosen];
      if (reply === undefined) {
        wrongServer = this.#served.delete(`${step} ${server}`) ? undefined : server;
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
        mayMiss: ending.probed > 0 && scenario.checks.some(({ options }) => options.misses === true),
        attemptByAnother: counting((command) => client.attemptByAnother(command)),
        lacks(text) {
          lack = text;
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
    return { hasSucceeded: isMeasuring ? isSmooth : hasSucceeded, operations, lack, wrongServer };
  }
}
