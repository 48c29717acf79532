/** A direct connection to a server, which bypasses the network. */
import type { DatabaseSpec } from '../../engine/scenario/machines/spec.ts';
import { type Client, type DatabaseRequest, type Dialect, type Done, QueryError } from './dialect.ts';
import { directAddress, type Server, type ServerConnection } from './engine.ts';

export class DatabaseSession {
  readonly #client: Client;
  readonly #connection: ServerConnection | undefined;
  isClosed = false;

  /** @param address from which the connection seems to come; with another one, requests take time like those of programs */
  constructor(server: Server, dialect: Dialect, spec: DatabaseSpec, address = directAddress) {
    this.#client = dialect.client(spec, (bytes) => this.#connection?.write(bytes));
    this.#connection = server.accept(
      { address, port: 1 },
      {
        received: (bytes) => this.#client.received(bytes),
        closed: () => this.abandon(),
      },
    );
    if (this.#connection === undefined) this.abandon();
  }

  /** `done` is called before this returns, unless the request has to wait. */
  request(request: DatabaseRequest, done: Done): void {
    this.#client.request(request, done);
  }

  /**
   * @throws QueryError the request has failed, or has to wait; then the session is closed
   */
  requestNow(request: DatabaseRequest): unknown {
    const results: unknown[] = [];
    this.request(request, (result) => results.push(result));
    if (results.length === 0) {
      this.close();
      throw new QueryError('WAIT', 'the query has to wait');
    }
    if (results[0] instanceof QueryError) throw results[0];
    return results[0];
  }

  close(): void {
    if (!this.isClosed) this.#connection?.reset();
    this.abandon();
  }

  /** Fails the requests that are left, because the server has closed the connection or is gone. */
  abandon(): void {
    this.isClosed = true;
    this.#client.closed();
  }
}
