/**
 * The client libraries of databases queue statements, and send them later from the callback of another request. Like a tracing agent,
 * this class wraps the few methods at which the async context gets lost. ORMs need nothing, because they wait for these libraries with
 * promises. With any other library, a statement belongs to the task that writes it to the socket.
 */

import type { AccessOrigin, Claim, Task } from '../../../engine/world/programs/accesses.ts';
import { withSlashes } from '../../../platform/paths.ts';
import type { Untyped } from '../../../sandbox/modules/node-internals.ts';
import { socketBelow } from './calls.ts';
import type { Tasks } from './tasks.ts';

type Method = (...args: Untyped[]) => unknown;

/** Replaces a method, if this version of the package has it. */
function wrap(
  owner: Untyped,
  name: string,
  around: (method: Method, self: Untyped, args: Untyped[]) => unknown,
) {
  const method = owner?.[name];
  if (typeof method !== 'function') return;
  function wrapper(this: unknown, ...args: unknown[]): unknown {
    return around(method, this, args);
  }
  Object.defineProperties(wrapper, { name: { value: method.name }, length: { value: method.length } });
  Reflect.set(owner, name, wrapper);
}

/** The name of a package, without the version that an alias may add, and the path of a file in it. */
const packageFile =
  /^.*\/node_modules\/(pg-pool|pg|postgres|sequelize-pool|tarn|ioredis|redis|@redis\/client)(?:-[\d.]+)?(\/.*)/;

export class ClientLibraries {
  readonly #tasks: Tasks;
  /** The origin of each statement, keyed by the library's object for it. */
  readonly #origins = new WeakMap<object, AccessOrigin>();
  /** The claims that wait for the next write, keyed by the library's object for the connection. */
  readonly #batches = new WeakMap<object, Claim[]>();

  constructor(tasks: Tasks) {
    this.#tasks = tasks;
  }

  /** Called when a module has run. */
  adapt(file: string, exports: () => Untyped): void {
    switch (packageFile.exec(withSlashes(file))?.slice(1).join('')) {
      case 'pg-pool/index.js':
        this.#adaptPg(exports().prototype);
        this.#noteLoans(exports().prototype);
        break;
      case 'pg/lib/client.js':
        this.#adaptPg(exports().prototype);
        break;
      case 'postgres/src/query.js':
      case 'postgres/cjs/src/query.js':
        this.#adaptPostgresQuery(exports().Query?.prototype);
        break;
      case 'sequelize-pool/lib/Pool.js':
      case 'tarn/dist/Pool.js':
        this.#noteAcquisitions(exports().Pool?.prototype);
        break;
      case 'ioredis/built/index.js':
        this.#adaptIoredis(exports());
        break;
      case 'redis/index.js':
        this.#adaptRedisCallbacks(exports().RedisClient?.prototype);
        break;
      case '@redis/client/dist/lib/client/commands-queue.js':
        this.#adaptRedisQueue(exports().default?.prototype);
        break;
      case '@redis/client/dist/lib/RESP/encoder.js':
      case '@redis/client/dist/lib/client/RESP2/encoder.js':
        this.#adaptRedisEncoder(exports());
    }
  }

  /** A pool calls back when a connection becomes free, and a client submits a query when the previous one ends. Both lose the task. */
  #adaptPg(prototype: Untyped): void {
    const tasks = this.#tasks;
    const bound = (args: Untyped[]) => args.map((arg) => (typeof arg === 'function' ? tasks.bind(arg) : arg));
    wrap(prototype, 'connect', (connect, self, args) => connect.apply(self, bound(args)));
    wrap(prototype, 'query', (query, self, args) => {
      const origin = { ...tasks.here(), sql: typeof args[0] === 'string' ? args[0] : args[0]?.text };
      const result = tasks.bind(query, origin).apply(self, bound(args));
      const queued = (self._queryQueue ?? self.queryQueue)?.at(-1);
      if (queued !== undefined) queued.submit = tasks.bind(queued.submit, origin);
      return result;
    });
  }

  /** Notes who has borrowed each connection. The wire does not show that. */
  #noteLoans(prototype: Untyped): void {
    const { queued } = this.#tasks;
    // An entry of the pool as a key would keep a killed process in memory.
    const keys = new WeakMap<object, object>();
    const dequeue = (entry: object) => queued.delete(keys.get(entry)!);
    const note = (client: Untyped, borrower?: Task) => {
      const socket = socketBelow(client?.connection?.stream ?? {});
      if (socket !== undefined) socket.notes.borrower = borrower;
    };
    // An entry of the queue is made during `connect`, and either waits or gets a new connection at once.
    wrap(prototype, 'connect', (connect, pool, args) => {
      const result = connect.apply(pool, args);
      const waiting = pool._pendingQueue?.at(-1);
      if (waiting !== undefined) this.#remember(waiting);
      if (!this.#origins.has(waiting)) return result;
      if (!keys.has(waiting)) keys.set(waiting, {});
      queued.set(keys.get(waiting)!, this.#origins.get(waiting)!);
      return result;
    });
    wrap(prototype, 'newClient', (open, pool, args) => {
      dequeue(args[0]);
      this.#remember(args[0]);
      return this.#tasks.bind(open, this.#origins.get(args[0])).apply(pool, args);
    });
    wrap(prototype, '_acquireClient', (acquire, pool, args) => {
      dequeue(args[1]);
      note(args[0], pool._release && this.#origins.get(args[1])?.task);
      return acquire.apply(pool, args);
    });
    wrap(prototype, '_release', (release, pool, args) => {
      note(args[0]);
      return release.apply(pool, args);
    });
  }

  /** Notes who waits for the pools of Sequelize and Knex. Their connections are only held during transactions, which the wire shows. */
  #noteAcquisitions(prototype: Untyped): void {
    wrap(prototype, 'acquire', (acquire, pool, args) => {
      const result: Untyped = acquire.apply(pool, args);
      const dequeue = this.#enqueue(this.#tasks.here());
      (result?.promise ?? result)?.then?.(dequeue, dequeue);
      return result;
    });
  }

  /** Returns a function that ends the wait. */
  #enqueue(origin: AccessOrigin): () => void {
    const [{ queued }, key] = [this.#tasks, {}];
    queued.set(key, origin);
    return () => void queued.delete(key);
  }

  /** A query gets the `state` of its connection when it joins the queue of that connection. */
  #adaptPostgresQuery(prototype: Untyped): void {
    if (prototype === undefined) return;
    const states = new WeakMap<object, object | null>();
    const dequeues = new WeakMap<object, () => void>();
    wrap(prototype, 'handle', (handle, query, args) => {
      if (!query.executed) dequeues.set(query, this.#enqueue(this.#origins.get(query) ?? this.#tasks.here()));
      return handle.apply(query, args);
    });
    const assign = (query: Untyped, state: object | null) => {
      states.set(query, state);
      dequeues.get(query)?.();
      if (state) this.#claim(query, () => query.string ?? query.built?.text, this.#batchOf(state));
      else this.#remember(query);
    };
    Object.defineProperty(prototype, 'state', {
      get() {
        return states.get(this);
      },
      set(state) {
        assign(this, state);
      },
    });
  }

  /** Commands wait while the client is offline, and in pipelines. */
  #adaptIoredis({ prototype, Command }: Untyped): void {
    const tasks = this.#tasks;
    wrap(Command?.prototype, 'initPromise', (init, command, args) => {
      this.#remember(command);
      return init.apply(command, args);
    });
    wrap(prototype, 'sendCommand', (send, client, args) =>
      tasks.bind(send, { task: tasks.current.task, batch: this.#batchOf(client) }).apply(client, args),
    );
    wrap(Command?.prototype, 'toWritable', (encode, command, args) => {
      this.#claim(command, () => String(command.name).toLowerCase(), tasks.current.batch);
      return encode.apply(command, args);
    });
  }

  /** Up to its version 3, node-redis takes callbacks, and calls them all from its socket. Commands also wait while it is offline. */
  #adaptRedisCallbacks(prototype: Untyped): void {
    const tasks = this.#tasks;
    const known = new WeakSet<object>();
    wrap(prototype, 'internal_send_command', (send, client, args) => {
      const [command] = args;
      this.#remember(command);
      if (!known.has(command) && typeof command.callback === 'function')
        command.callback = tasks.bind(command.callback, { task: tasks.current.task });
      known.add(command);
      const write = () => {
        if (client.ready !== false && client.stream?.writable !== false)
          this.#claim(command, () => String(command.command).toLowerCase(), this.#batchOf(client));
        return send.apply(client, args);
      };
      // A pipeline is written when the caller has added its last command, so the claims must outlast this call.
      return client.pipeline ? write() : tasks.bind(write)();
    });
  }

  #adaptRedisQueue(prototype: Untyped): void {
    const remember = (queue: object, words: unknown) => {
      if (this.#tasks.areFollowed && Array.isArray(words))
        this.#origins.set(words, { ...this.#tasks.here(), batch: this.#batchOf(queue) });
    };
    wrap(prototype, 'addCommand', (add, queue, args) => {
      remember(queue, args[0]);
      return add.apply(queue, args);
    });
    wrap(prototype, 'addBatch', (add, queue, args) => {
      for (const command of args[0]) remember(queue, command.args);
      return add.apply(queue, args);
    });
  }

  #adaptRedisEncoder(exports: Untyped): void {
    wrap(exports, 'default', (encode, self, args) => {
      const [words] = args;
      this.#claim(words, () => String(words[0]).toLowerCase(), this.#origins.get(words)?.batch);
      return encode.apply(self, args);
    });
  }

  #remember(statement: object): void {
    if (this.#tasks.areFollowed && !this.#origins.has(statement))
      this.#origins.set(statement, this.#tasks.here());
  }

  /** Adds a claim for a statement to its connection's list. The next write that the library makes or schedules carries that list. */
  #claim(statement: object, key: Claim['key'], batch: Claim[] | undefined): void {
    const origin = this.#origins.get(statement);
    if (origin === undefined || batch === undefined) return;
    batch.push({ key, origin });
    this.#tasks.enter({ task: origin.task, batch });
  }

  #batchOf(connection: object): Claim[] {
    if (!this.#batches.has(connection)) this.#batches.set(connection, []);
    return this.#batches.get(connection)!;
  }
}
