/** A server outside a world, with a clock of its own and no network. It prepares images. */
import type { DatabaseSpec } from '../../engine/scenario/machines/spec.ts';
import { startUsOf } from '../../engine/world/machines/clock.ts';
import { type DatabaseRequest, type Dialect, QueryError } from './dialect.ts';
import { DatabaseError, type Instance, type Server, type ServerEnvironment } from './engine.ts';
import { DatabaseSession } from './session.ts';

const waitUsMax = 600_000_000;
/** Migrations may load a lot of data. */
const turnMsMax = 60_000;

export class Standalone {
  readonly server: Server;
  readonly #dialect: Dialect;
  #nowUs = 0;
  #hasStopped = false;

  /** @param date see `Scenario.date`. The server starts a second before that time. */
  constructor(
    instance: Instance,
    dialect: Dialect,
    options: Partial<Pick<ServerEnvironment, 'seed' | 'choose' | 'durationUs' | 'turnMsMax' | 'noted'>> = {},
    date?: string,
  ) {
    const startWallUs = startUsOf(date) - 1_000_000;
    this.#dialect = dialect;
    this.server = instance.start({
      seed: 1,
      addresses: {},
      turnMsMax,
      monotonicUs: () => 1_000_000 + this.#nowUs,
      wallUs: () => startWallUs + this.#nowUs,
      choose: () => 0,
      durationUs: () => 0,
      ...options,
      dial(_, connection) {
        connection.reset();
        return { received() {}, closed() {} };
      },
      stopped: () => {
        this.#hasStopped = true;
      },
    });
    this.server.advance();
  }

  connect(spec: DatabaseSpec, address?: string): DatabaseSession {
    return new DatabaseSession(this.server, this.#dialect, spec, address);
  }

  /**
   * Lets time pass until there is a result.
   * @throws QueryError
   */
  run(session: DatabaseSession, request: DatabaseRequest): unknown {
    const results: unknown[] = [];
    session.request(request, (result) => results.push(result));
    this.#until(() => results.length > 0, 'a result');
    if (results[0] instanceof QueryError) throw results[0];
    return results[0];
  }

  sleep(us: number): void {
    const untilUs = this.#nowUs + us;
    while (this.#nowUs < untilUs) this.#advance(untilUs);
  }

  shutDown(): void {
    this.server.shutDown();
    this.#until(() => this.#hasStopped, 'its shutdown');
  }

  #until(isDone: () => boolean, what: string): void {
    const untilUs = this.#nowUs + waitUsMax;
    while (!isDone()) {
      if (this.#nowUs >= untilUs)
        throw new DatabaseError(`the server has waited ten virtual minutes for ${what}`);
      this.#advance(untilUs);
    }
  }

  #advance(untilUs: number): void {
    this.#nowUs = Math.min(untilUs, this.server.deadlineUs - 1_000_000);
    this.server.advance();
  }
}
