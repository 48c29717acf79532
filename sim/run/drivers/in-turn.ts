/** Has clients perform operations one at a time, outside the history of the run. */
import type { HostId } from '../../../protocols/host.ts';
import type { Operation } from '../../check/index.ts';
import type { ScriptedInvocation } from '../../scenario/catalogue/content.ts';
import type { Invocation } from '../../scenario/catalogue/session.ts';
import { Recorder } from '../observing/recorder.ts';
import type { Clients } from './clients.ts';

/** An operation without an answer by then is given up. */
const answerUsMax = 30_000_000;
const retryUs = 250_000;

export class InTurn {
  readonly #clients: Clients;
  readonly #recorder: Recorder;
  readonly #performers = new Map<HostId, (invocation: Invocation) => Promise<unknown>>();

  constructor(clients: Clients) {
    this.#clients = clients;
    this.#recorder = new Recorder(() => clients.run.world.nowUs);
  }

  /**
   * Resolves with the operation when it has ended. Undefined if the client could not perform it.
   * @param repeats whether it is tried again after such an attempt
   */
  async perform(
    invocation: ScriptedInvocation,
    atUs: number,
    repeats: (attempt: Operation) => boolean,
  ): Promise<Operation | undefined> {
    const attempt = await this.#attempt(invocation, atUs);
    const isOver = attempt === undefined || attempt.return === null || !repeats(attempt);
    return isOver ? attempt : this.perform(invocation, this.#clients.run.world.nowUs + retryUs, repeats);
  }

  #attempt({ client, ...invocation }: ScriptedInvocation, atUs: number): Promise<Operation | undefined> {
    const { context, run } = this.#clients;
    const { workload, world } = run;
    return this.#clients.on(
      client,
      async (host) => {
        const unrecorded = { ...context, session: () => this.#recorder.session(host) };
        const perform = this.#performers.get(client) ?? workload.performer!(unrecorded, host);
        const before = this.#recorder.history().length;
        const limit = this.#clients.on(client, () => false, world.nowUs + answerUsMax);
        const hasEnded = await Promise.race([
          perform({ ...invocation, isUndisturbed: true }).then(() => true),
          limit,
        ]);
        // A session that still waits cannot take another operation.
        if (hasEnded) this.#performers.set(client, perform);
        else this.#performers.delete(client);
        return this.#recorder.history().find(({ f }, index) => index >= before && f === invocation.f);
      },
      atUs,
    );
  }
}
