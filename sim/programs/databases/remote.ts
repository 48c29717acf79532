/** The traffic between a machine and its `Instance` as plain data, so that it can be recorded, replayed, or sent to another thread. */
import type { Endpoint } from '../../engine/world/sockets/api.ts';
import type {
  Activity,
  Instance,
  Peer,
  Server,
  ServerConnection,
  ServerEnvironment,
  ServerNote,
} from './engine.ts';

/** Connections that a server accepts have positive numbers; those that it opens have negative ones. */
type Request =
  | { readonly type: 'start'; readonly seed: number }
  | { readonly type: 'advance' | 'deadline' | 'shutDown' | 'kill' | 'losePower' | 'wipe' }
  | { readonly type: 'accept'; readonly connection: number; readonly from: Endpoint }
  | { readonly type: 'write'; readonly connection: number; readonly bytes: Uint8Array }
  | { readonly type: 'end' | 'reset'; readonly connection: number };

/** A call of a method of `Instance`, `Server` or `ServerConnection`, with the time of the machine. */
export type RemoteCall = Request & { readonly monotonicUs: number; readonly wallUs: number };

/** What a server does during a call. */
export type ServerEffect =
  | { readonly type: 'received'; readonly connection: number; readonly bytes: Uint8Array }
  | { readonly type: 'closed'; readonly connection: number }
  | { readonly type: 'busy'; readonly connection: number; readonly isBusy: boolean }
  | { readonly type: 'dial'; readonly connection: number; readonly to: Endpoint }
  | { readonly type: 'draw'; readonly limit: number }
  | { readonly type: 'duration'; readonly activity: Activity }
  | { readonly type: 'note'; readonly note: ServerNote }
  | { readonly type: 'stopped' };

/** Carries out an effect, which may lead to further calls. Returns the number for a `draw` or a `duration`. */
export type Apply = (effect: ServerEffect) => number | undefined;

export interface Remote extends Pick<Instance, 'snapshot' | 'release'> {
  /**
   * @param environment that of the last start
   * @returns the deadline; the number of lost writes; for `accept`, 1 if the server listens
   * @throws DatabaseError but never for `deadline` and `kill`
   */
  call(call: RemoteCall, environment: ServerEnvironment | undefined): number | undefined;
}

/** An instance whose methods become calls. */
export function instanceOf(open: (apply: Apply) => Remote): Instance {
  const peers = new Map<number, Peer>();
  let environment: ServerEnvironment | undefined;
  let draw = (_limit: number) => 0;
  let accepted = 0;
  const remote = open((effect) => {
    if (effect.type === 'draw') return draw(effect.limit);
    if (effect.type === 'duration') return environment!.durationUs(effect.activity);
    if (effect.type === 'stopped') environment!.stopped();
    else if (effect.type === 'note') environment!.noted?.(effect.note);
    else if (effect.type === 'received') peers.get(effect.connection)?.received(Buffer.from(effect.bytes));
    else if (effect.type === 'closed') peers.get(effect.connection)?.closed();
    else if (effect.type === 'busy') peers.get(effect.connection)?.busy?.(effect.isBusy);
    else peers.set(effect.connection, environment!.dial(effect.to, connectionOf(effect.connection)));
    return undefined;
  });
  const call = (request: Request, monotonicUs = environment?.monotonicUs() ?? 0) =>
    remote.call({ ...request, monotonicUs, wallUs: environment?.wallUs() ?? 0 }, environment);
  const connectionOf = (connection: number): ServerConnection => ({
    write: (bytes) => void call({ type: 'write', connection, bytes }),
    end: () => void call({ type: 'end', connection }),
    reset: () => void call({ type: 'reset', connection }),
  });
  const server: Server = {
    get deadlineUs() {
      return call({ type: 'deadline' }) ?? Number.POSITIVE_INFINITY;
    },
    advance: () => void call({ type: 'advance' }),
    accept({ address, port }, peer) {
      accepted += 1;
      const connection = accepted;
      peers.set(connection, peer);
      return call({ type: 'accept', connection, from: { address, port } })
        ? connectionOf(connection)
        : undefined;
    },
    shutDown: () => void call({ type: 'shutDown' }),
    kill() {
      peers.clear();
      call({ type: 'kill' });
    },
  };
  return {
    start(given) {
      environment = given;
      draw = (count) => given.choose(count);
      call({ type: 'start', seed: given.seed });
      return server;
    },
    losePower(below, monotonicUs) {
      draw = below;
      return call({ type: 'losePower' }, monotonicUs) ?? 0;
    },
    wipe: () => void call({ type: 'wipe' }),
    snapshot: () => remote.snapshot(),
    release: () => remote.release(),
  };
}

/** The inverse of `instanceOf`: calls become methods of an instance. */
export function remoteOf(instance: Instance, apply: Apply): Remote {
  const connections = new Map<number, ServerConnection | undefined>();
  let server!: Server;
  let dialled = 0;
  const draw = (limit: number) => apply({ type: 'draw', limit })!;
  const durationUs = (activity: Activity) => apply({ type: 'duration', activity })!;
  const peerOf = (connection: number): Peer => ({
    received: (bytes) => void apply({ type: 'received', connection, bytes }),
    closed: () => void apply({ type: 'closed', connection }),
    busy: (isBusy) => void apply({ type: 'busy', connection, isBusy }),
  });
  const dial: ServerEnvironment['dial'] = (to, peer) => {
    dialled -= 1;
    const connection = dialled;
    connections.set(connection, peer);
    apply({ type: 'dial', connection, to });
    return peerOf(connection);
  };
  const stopped = () => void apply({ type: 'stopped' });
  // Notes are always passed on, so that the same calls have the same effects in a run that is recorded and in one that is not.
  const noted = (note: ServerNote) => void apply({ type: 'note', note });
  return {
    call(call, environment) {
      switch (call.type) {
        case 'deadline':
          return server.deadlineUs;
        case 'losePower':
          return instance.losePower(draw, call.monotonicUs);
        case 'accept':
          connections.set(call.connection, server.accept(call.from, peerOf(call.connection)));
          return Number(connections.get(call.connection) !== undefined);
        case 'start':
          server = instance.start({ ...environment!, choose: draw, durationUs, dial, stopped, noted });
          break;
        case 'wipe':
          instance.wipe();
          break;
        case 'write':
          connections.get(call.connection)?.write(call.bytes);
          break;
        case 'end':
        case 'reset':
          connections.get(call.connection)?.[call.type]();
          break;
        default:
          server[call.type]();
      }
      return undefined;
    },
    snapshot: () => instance.snapshot(),
    release: () => instance.release(),
  };
}
