/** Has clients perform operations one at a time, outside the history of the run. */
import type { HostId } from '../../../protocols/host.ts';
import type { Operation } from '../../check/index.ts';
import type { ScriptedQuestion } from '../../scenario/content.ts';
import type { Question } from '../../scenario/session.ts';
import type { Clients } from '../drivers/clients.ts';
import { Recorder } from '../recorder.ts';

/** An operation without an answer by then is given up. */
const answerUsMax = 30_000_000;
const retryUs = 250_000;

export class InTurn {
  readonly #clients: Clients;
  readonly #recorder: Recorder;
  readonly #performers = new Map<HostId, (question: Question) => Promise<unknown>>();

  constructor(clients: Clients) {
    this.#clients = clients;
    this.#recorder = new Recorder(() => clients.world.nowUs);
  }

  /**
   * Resolves with the operation when it has ended. Undefined if the client could not perform it.
   * @param repeats whether it is tried again after such an attempt
   */
  async perform(
    question: ScriptedQuestion,
    atUs: number,
    repeats: (attempt: Operation) => boolean,
  ): Promise<Operation | undefined> {
    const attempt = await this.#attempt(question, atUs);
    const isOver = attempt === undefined || attempt.return === null || !repeats(attempt);
    return isOver ? attempt : this.perform(question, this.#clients.world.nowUs + retryUs, repeats);
  }

  #attempt({ client, ...question }: ScriptedQuestion, atUs: number): Promise<Operation | undefined> {
    const { workload, context, world } = this.#clients;
    return this.#clients.on(
      client,
      async (host) => {
        const own = { ...context, isSerial: true, session: () => this.#recorder.session(host) };
        const perform = this.#performers.get(client) ?? workload.performer!(own, host);
        const before = this.#recorder.history().length;
        const limit = this.#clients.on(client, () => false, world.nowUs + answerUsMax);
        const hasEnded = await Promise.race([perform(question).then(() => true), limit]);
        // A session that still waits cannot take another operation.
        if (hasEnded) this.#performers.set(client, perform);
        else this.#performers.delete(client);
        return this.#recorder.history().find(({ f }, index) => index >= before && f === question.f);
      },
      atUs,
    );
  }
}
