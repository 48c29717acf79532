/** What a service talks to during one round: a slow network in front of each server, and the provider. */
import { createServer as createHttpServer } from 'node:http';
import { connect, createServer, type Socket } from 'node:net';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Row } from '../catalogue/entries.ts';
import { listen, loopback, postgresUrl, type Servers } from './servers.ts';

export interface Surroundings {
  /** The environment variables that lead a program here. */
  readonly env: Readonly<Record<string, string>>;
  /** The calls that have taken effect at the provider. */
  readonly calls: readonly { readonly path: string; readonly body: Row }[];
  close(): void;
}

/** On the loopback interface, most races have a window of microseconds. Real networks are slower, and now and then much slower. */
const delay = () => sleep(Math.random() * (Math.random() < 0.08 ? 30 : 2));

export async function surround({ postgresPort, redisPort }: Servers): Promise<Surroundings> {
  const sockets: Socket[] = [];
  const proxyTo = (port: number) =>
    createServer({ noDelay: true }, (client) => {
      const server = connect({ port, host: loopback, noDelay: true });
      sockets.push(client, server);
      forwardSlowly(client, server);
      forwardSlowly(server, client);
    });
  const [postgres, redis] = [proxyTo(postgresPort), proxyTo(redisPort)];

  const calls: { path: string; body: Row }[] = [];
  const usedKeys = new Set<unknown>();
  const provider = createHttpServer(async (request, response) => {
    const body = (await json(request).catch(() => undefined)) as Row | undefined;
    if (body === undefined) return;
    const key = request.headers['idempotency-key'];
    if (key === undefined || !usedKeys.has(key)) calls.push({ path: request.url!, body });
    usedKeys.add(key);
    await delay();
    response.end(JSON.stringify({ id: `call_${calls.length}` }));
  });

  return {
    env: {
      DATABASE_URL: postgresUrl(await listen(postgres)),
      REDIS_URL: `redis://${loopback}:${await listen(redis)}`,
      PROVIDER_URL: `http://${loopback}:${await listen(provider)}`,
    },
    calls,
    close() {
      for (const server of [postgres, redis, provider]) server.close();
      for (const socket of sockets) socket.destroy();
      provider.closeAllConnections();
    },
  };
}

/** Keeps the order of the bytes, and delivers those that were sent before a crash. */
function forwardSlowly(from: Socket, to: Socket): void {
  let queue: Promise<unknown> = Promise.resolve();
  from.on('data', (chunk) => {
    queue = Promise.all([queue, delay()]).then(() => to.writable && to.write(chunk));
  });
  from.on('close', () => queue.then(() => to.end()));
  // A reset is followed by `close`.
  from.on('error', () => {});
}
