/** The requests that a replica has executed, and the state that follows from them. */

import { Log } from '../building-blocks/log/log.ts';
import type { LogRules } from '../building-blocks/log/rules.ts';
import { parseSnapshot, snapshotText } from '../building-blocks/log/snapshot.ts';
import { ReplicatedState, type Service } from '../building-blocks/log/state.ts';
import type { HostId } from '../host.ts';
import type { Answer, Command } from './messages.ts';

/** The text of a request: what the replicas agree on. */
export const requestText = (client: HostId, id: number, command: Command): string =>
  JSON.stringify([client, id, command]);

export class Execution {
  readonly log = new Log();
  readonly #newState: () => ReplicatedState;
  readonly #answersMax: number;
  #state: ReplicatedState;
  /** The latest requests: a copy that comes late must not wait for being executed. */
  readonly #answers = new Map<string, Answer>();

  /** @param answersMax how many answers it remembers, for requests that arrive after they were executed */
  constructor(
    { machine }: Service,
    sessionsMax: number,
    answersMax: number,
    rules: Pick<LogRules, 'freshness'>,
    onError: (error: unknown) => void,
  ) {
    this.#newState = () => new ReplicatedState(machine(), [], sessionsMax, rules.freshness, onError);
    this.#state = this.#newState();
    this.#answersMax = answersMax;
  }

  get state(): ReplicatedState {
    return this.#state;
  }

  /** The number of the last request. */
  get last(): number {
    return this.log.lastIndex;
  }

  answerTo(request: string): Answer | undefined {
    return this.#answers.get(request);
  }

  /** Executes the next request; an empty one does nothing. */
  execute(request: string): void {
    this.log.append({ term: 0, command: { kind: 'noop' } }, request);
    if (request === '') return;
    const [client, , command] = JSON.parse(request) as [HostId, number, Command];
    this.#answers.delete(request);
    this.#answers.set(request, this.#answer(client, command));
    const [oldest] = this.#answers.keys();
    if (this.#answers.size > this.#answersMax) this.#answers.delete(oldest!);
  }

  /** The state after the last request, the same text on all replicas. */
  save(): string {
    const { log } = this;
    const hash = log.prefixHashAt(this.last);
    return snapshotText({ lastIndex: this.last, lastTerm: 0, hash, state: this.#state.save() }).text;
  }

  restore(saved: string): void {
    const snapshot = parseSnapshot(saved);
    this.#state = this.#newState();
    this.#state.load(snapshot.state);
    this.log.startAfter(snapshot, snapshot.hash);
  }

  #answer(client: HostId, command: Command): Answer {
    switch (command.kind) {
      case 'read':
        return { status: 'read', value: this.#state.machine.read(command.query, 0) };
      case 'register':
        return this.#state.apply(this.last, { term: 0, command: { ...command, client } }) as Answer;
      case 'write': {
        const outcome = this.#state.apply(this.last, { term: 0, command }) as Answer;
        // A retry may be executed at another index, and clients compare answers.
        return outcome.status === 'done' ? { ...outcome, index: 0 } : outcome;
      }
    }
  }
}
