/** A client's turn, seen from the round that directs it: each operation waits until the round lets it go. */
import type { HostId } from '../../../../protocols/host.ts';
import { type Interruption, isThrottled, wasTurnedDown } from '../../../check/index.ts';
import type { Reply } from '../../../scenario/catalogue/session.ts';
import type { NextOperation, Turn, TurnCue, VariableValues } from '../../../scenario/rounds.ts';
import { alarm } from '../../../world/machines/host.ts';
import type { Clients } from '../clients.ts';

/** An operation that a round has let go. */
export interface Played extends NextOperation {
  readonly client: HostId;
  readonly action: string;
  /** `unknown` also until it has ended. */
  result: 'success' | 'refusal' | 'throttled' | 'unknown';
}

interface Waiting {
  readonly operation: NextOperation;
  perform(interruption: Interruption | undefined): Promise<Reply | undefined>;
}

function resultOf({ ok, answer }: Reply): Played['result'] {
  if (isThrottled({ type: 'ok', answer })) return 'throttled';
  return wasTurnedDown({ output: ok, answer }) ? 'refusal' : 'success';
}

export class Actor implements Turn {
  readonly client: HostId;
  readonly cue: TurnCue;
  /** What it has chosen and captured so far. */
  variables: VariableValues;
  readonly #clients: Clients;
  readonly #played: Played[];
  readonly #waiting: Waiting[] = [];
  #underWay = 0;
  #isOver = false;
  #wake = () => {};

  /** @param played receives its operations */
  constructor(clients: Clients, client: HostId, cue: TurnCue, played: Played[]) {
    this.#clients = clients;
    this.client = client;
    this.cue = cue;
    this.variables = cue.given ?? {};
    this.#played = played;
  }

  readonly gate: Turn['gate'] = (operation, perform) => {
    // An operation that is under way may be waiting for this one, as a long poll does.
    if (this.#isOver || this.#underWay > 0) return perform();
    this.variables = { ...this.variables, ...operation.variables };
    return new Promise((resolve, reject) => {
      this.#waiting.push({
        operation,
        perform: (interruption) => {
          this.#underWay += 1;
          const reply = this.#clients.interruptions
            .during(operation.id, interruption, perform)
            .finally(() => {
              this.#underWay -= 1;
            });
          reply.then(resolve, reject);
          return reply;
        },
      });
      this.#wake();
    });
  };

  end(variables: VariableValues = {}): void {
    this.variables = { ...this.variables, ...variables };
    this.#isOver = true;
    this.#wake();
  }

  /** The operation that waits to be let go. Undefined when the turn is over. */
  async next(): Promise<NextOperation | undefined> {
    if (this.#waiting.length === 0 && !this.#isOver) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
    return this.#waiting[0]?.operation;
  }

  /** Lets the waiting operation go, with any that its client has begun at the same time. Resolves when they have ended. */
  async step(interruption?: Interruption, delayUs = 0): Promise<void> {
    const { incarnation } = this.#clients.run.world.machine(this.client);
    if (incarnation !== undefined) await alarm(incarnation, delayUs);
    await Promise.all(
      this.#waiting.splice(0).map(async ({ operation, perform }, index) => {
        const played: Played = {
          client: this.client,
          action: this.cue.action,
          result: 'unknown',
          ...operation,
        };
        this.#played.push(played);
        const reply = await perform(index === 0 ? interruption : undefined);
        if (reply !== undefined) played.result = resultOf(reply);
      }),
    );
  }

  /** Lets operations go one by one, up to the first with this name, which it returns. Without a name, up to the end of the turn. */
  async advance(f?: string): Promise<NextOperation | undefined> {
    for (;;) {
      const operation = await this.next();
      if (operation === undefined || operation.f === f) return operation;
      await this.step();
    }
  }
}
