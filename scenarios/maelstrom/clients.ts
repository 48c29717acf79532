/** Clients of Maelstrom nodes. Each client talks to one node. */
import { clientKind, type KvClient } from '../../protocols/clients.ts';
import { type Host, type HostId, Refused, TimedOut } from '../../protocols/host.ts';
import type { IdClient } from '../../protocols/ids/main.ts';
import type { Protocol } from '../../protocols/protocol.ts';
import { eventLogClient, transactionalClient } from './contracts.ts';
import { type Body, type Envelope, isDefinite, type MaelstromWire } from './messages.ts';
import { anything, flawIn, malformedReply } from './replies.ts';
import { answered, numberOf, type Request } from './requests.ts';
import { serviceHost } from './services.ts';

export const requestClients = clientKind<Request>('maelstrom');

interface ClientOptions {
  /** In milliseconds. */
  readonly timeout: number;
}

/** By then, all nodes run. What is sent to a node before is lost. */
const startMs = 20;

/** An error with which a node replied. */
class ReplyError extends Refused {
  readonly code: unknown;
  constructor({ code, text }: Body) {
    super(`error ${code}: ${text ?? 'no text'}`);
    this.code = code;
  }
}

function connect(host: Host<MaelstromWire>, servers: readonly HostId[], { timeout }: ClientOptions): Request {
  const nodes = servers.filter((server) => server !== serviceHost.id);
  const node = nodes[(Number(/\d+$/.exec(host.id)?.[0] ?? 1) - 1) % nodes.length]!;
  const waiting = new Map<unknown, (reply: Envelope) => void>();
  // Not only from that node: it may have passed the request on.
  host.on('message', (reply) => waiting.get(reply.body.in_reply_to)?.(reply));
  const started = host.clock.sleep(startMs);
  return async (type, fields = {}, replyFields = {}) => {
    await started;
    const msg_id = host.random.below(2 ** 31, 'msg_id') + 1;
    const reply = await new Promise<Body>((resolve, reject) => {
      const timer = host.clock.after(timeout, () => {
        waiting.delete(msg_id);
        reject(new TimedOut(`no answer to ${type}`));
      });
      waiting.set(msg_id, ({ src, body }) => {
        const flaw = body.type === 'error' ? undefined : flawIn(body, type, replyFields);
        if (flaw !== undefined) throw malformedReply(src, type, body, flaw);
        timer.cancel();
        waiting.delete(msg_id);
        resolve(body);
      });
      host.send(node, 'message', { src: host.id, dest: node, body: { ...fields, type, msg_id } });
    });
    if (reply.type !== 'error') return reply;
    throw isDefinite(reply) ? new ReplyError(reply) : new TimedOut(`error ${reply.code}: ${reply.text}`);
  };
}

/** The result of a request, or `otherwise` if it fails with an error of this code. */
async function unless<T>(code: number, otherwise: T, result: Promise<T>): Promise<T> {
  try {
    return await result;
  } catch (error) {
    if (error instanceof ReplyError && error.code === code) return otherwise;
    throw error;
  }
}

const keyMissing = 20;
const valueDiffers = 22;

export const clients: Protocol['clients'] = {
  [requestClients.name]: connect,
  /** Of the workload `lin-kv`, which has no deletions. */
  kv(host: Host<MaelstromWire>, servers: readonly HostId[], options: ClientOptions): KvClient {
    const request = connect(host, servers, options);
    return {
      get: (key) =>
        unless(
          keyMissing,
          null,
          answered(request, 'read', ['value', anything], { key: numberOf(key) }) as Promise<never>,
        ),
      put: async (key, value) => void (await request('write', { key: numberOf(key), value })),
      cas: (key, from, to) =>
        unless(
          valueDiffers,
          false,
          request('cas', { key: numberOf(key), from, to }).then(() => true),
        ),
      delete: () => Promise.reject(new Refused('Maelstrom has no deletions')),
    };
  },
  txn: (host, servers, options: ClientOptions) => transactionalClient(connect(host, servers, options)),
  events: (host, servers, options: ClientOptions) => eventLogClient(connect(host, servers, options)),
  /** Of the workload `unique-ids`. */
  ids(host: Host<MaelstromWire>, servers: readonly HostId[], options: ClientOptions): IdClient {
    const request = connect(host, servers, options);
    return { generate: async () => (await answered(request, 'generate', ['id', anything])) as string };
  },
};
