/** Clients of PBFT, which believe only what f + 1 replicas say (Castro & Liskov, 2002, §4.1). */
import { inBackground } from '../building-blocks/background.ts';
import { answerOf, retryPauseMs } from '../building-blocks/calls.ts';
import { createKvClient, LogClient, type LogRoute } from '../building-blocks/log/client.ts';
import type { Operation, Query, Result } from '../building-blocks/log/entry.ts';
import type { LeaderClient } from '../building-blocks/log/leader-watch.ts';
import { type StatusClient, type StatusWire, statusOf } from '../building-blocks/status.ts';
import type { KvClient, Value } from '../clients.ts';
import { type Host, type HostId, type Message, TimedOut } from '../host.ts';
import type { Answer, Command, PbftStatus, PbftWire } from './messages.ts';
import type { PbftOptions } from './options.ts';
import { faultsOf, reachedBy } from './quorums.ts';
import type { Rules } from './rules.ts';

type ClientOptions = Pick<PbftOptions, 'attemptTimeout' | 'requestTimeout'>;

/** A client of any state machine. */
class PbftClient {
  readonly #host: Host<PbftWire>;
  readonly #servers: readonly HostId[];
  readonly #options: ClientOptions;
  readonly #answersNeeded: number;
  readonly #log: LogClient;

  constructor(
    host: Host<PbftWire>,
    servers: readonly HostId[],
    options: ClientOptions,
    rules: Pick<Rules, 'answersOf'>,
  ) {
    this.#host = host;
    this.#servers = servers;
    this.#options = options;
    this.#answersNeeded = rules.answersOf(servers.length);
    const request = (kind: 'register' | 'write', fields: object, deadlineMs: number) =>
      this.#request({ kind, ...fields } as Command, deadlineMs);
    this.#log = new LogClient({
      deadline: () => this.#deadlineMs(),
      request: request as LogRoute['request'],
    });
  }

  /**
   * Queries the state machine, as it is at some moment during the call.
   *
   * @throws TimedOut there was no reply
   */
  async read(query: Query): Promise<Message> {
    const answer = await this.#request({ kind: 'read', query }, this.#deadlineMs());
    return (answer as Extract<Answer, { status: 'read' }>).value;
  }

  /**
   * Has the state machine execute an operation exactly once.
   *
   * @throws Refused the operation was not executed and never will be
   * @throws TimedOut the outcome is unknown
   */
  async submit(operation: Operation): Promise<Result> {
    const { result } = await this.#log.submit(operation);
    return result;
  }

  #deadlineMs(): number {
    return this.#host.clock.elapsed() + this.#options.requestTimeout;
  }

  async #request(command: Command, deadlineMs: number): Promise<Answer> {
    const { clock, random } = this.#host;
    const request = { id: random.below(2 ** 32, 'request'), command };
    for (let leftMs = deadlineMs - clock.elapsed(); leftMs >= 1; leftMs = deadlineMs - clock.elapsed()) {
      const answer = await this.#attempt(request, Math.min(leftMs, this.#options.attemptTimeout));
      if (answer !== undefined) return answer;
      await clock.sleep(Math.min(retryPauseMs, Math.max(0, deadlineMs - clock.elapsed())));
    }
    throw new TimedOut(`too few equal answers within ${this.#options.requestTimeout} ms`);
  }

  /** Sends a request to all replicas. Undefined if too few of them give the same answer. */
  #attempt(request: Parameters<PbftWire['request']>[0], timeoutMs: number): Promise<Answer | undefined> {
    return new Promise((resolve, reject) => {
      const votes = new Map<string, number>();
      let left = this.#servers.length;
      const count = (answer: Answer | undefined) => {
        left--;
        const text = JSON.stringify(answer);
        votes.set(text, (votes.get(text) ?? 0) + 1);
        if (answer !== undefined && votes.get(text)! >= this.#answersNeeded) resolve(answer);
        else if (left === 0) resolve(undefined);
      };
      for (const server of this.#servers) {
        answerOf(this.#host.call(server, 'request', request, { timeoutMs })).then(count, reject);
      }
    });
  }
}

/** A client of the replicated map. */
export function pbftClient(
  host: Host<PbftWire>,
  servers: readonly HostId[],
  options: ClientOptions,
  rules: Pick<Rules, 'answersOf'>,
): KvClient & LeaderClient & StatusClient<PbftStatus> {
  const client = new PbftClient(host, servers, options, rules);
  const get = async (key: string) => (await client.read({ key })) as Value;
  const status = () =>
    statusOf(host as unknown as Host<StatusWire<PbftStatus>>, servers, options.attemptTimeout);
  return {
    ...createKvClient(get, (operation) => client.submit(operation)),
    status,
    onLeader(listener) {
      let isOver = false;
      const follow = async () => {
        for (let known = -1; !isOver; await host.clock.sleep(options.attemptTimeout)) {
          const reports = Object.values((await status()).servers).filter((report) => report !== null);
          // One of f + 1 replicas is correct, and has reached its view.
          const needed = faultsOf(servers.length) + 1;
          const view = reachedBy(
            needed,
            reports.map((report) => report.view),
          );
          if (isOver || reports.length < needed || view <= known) continue;
          known = view;
          listener(servers[view % servers.length]!, view);
        }
      };
      inBackground(host.clock, follow());
      return () => {
        isOver = true;
      };
    },
  };
}
