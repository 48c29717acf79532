/** The one backend of PGlite: the process that serves a connection in a real Postgres. */
import { createRequire } from 'node:module';
import { Framer, integer, message, protocolVersion } from '../postgres/wire.ts';
import type { AdapterContext } from './messages.ts';

interface PGlite {
  execProtocolRawStream(bytes: Uint8Array, options: { onRawData(bytes: Uint8Array): void }): Promise<void>;
  dumpDataDir(compression: 'none'): Promise<Blob>;
}

/** The part of `@electric-sql/pglite` that is used. */
interface Package {
  readonly PGlite: { readonly defaultStartParams: string[]; create(options: object): Promise<PGlite> };
}

export interface Message {
  readonly type: string;
  readonly body: Buffer;
}

export class Backend {
  readonly database: string;
  /** The backend's answer to the first message of a connection. */
  greeting: Message[] = [];
  readonly #pglite: PGlite;

  /** @param data undefined for a new cluster */
  static open(
    { entry, spec, loading }: AdapterContext,
    data: Uint8Array | undefined,
    database: string,
  ): Promise<Backend> {
    return loading(async () => {
      const { PGlite } = createRequire(entry)(entry) as Package;
      const settings = Object.entries(spec.settings).flatMap(([name, value]) => ['-c', `${name}=${value}`]);
      const pglite = await PGlite.create({
        database,
        startParams: [
          ...PGlite.defaultStartParams,
          '-c',
          'shared_buffers=8MB',
          '-c',
          'timezone=UTC',
          ...settings,
        ],
        initDbStartParams: ['--wal-segsize=1'],
        ...(data !== undefined && { loadDataDir: new Blob([data as Uint8Array<ArrayBuffer>]) }),
      });
      const backend = new Backend(pglite, database);
      const startup = message('', integer(protocolVersion, 4), 'user', 'postgres', 'database', database, '');
      backend.greeting = await backend.send(startup);
      return backend;
    });
  }

  private constructor(pglite: PGlite, database: string) {
    this.#pglite = pglite;
    this.database = database;
  }

  /** @param bytes one whole message */
  async send(bytes: Buffer): Promise<Message[]> {
    const framer = new Framer();
    await this.#pglite.execProtocolRawStream(bytes, { onRawData: (part) => framer.add(part) });
    const messages: Message[] = [];
    for (let next = framer.next(); next !== undefined; next = framer.next()) {
      messages.push({ type: next.type, body: next.fields.rest() });
    }
    return messages;
  }

  query(text: string): Promise<Message[]> {
    return this.send(message('Q', text));
  }

  async dump(): Promise<Uint8Array> {
    return new Uint8Array(await (await this.#pglite.dumpDataDir('none')).arrayBuffer());
  }
}
