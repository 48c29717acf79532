/** Keeps a connection from one boot of a machine to each of its peers, and opens it again whenever it ends. */
import type { Envelope } from '../../engine/world/network/envelope.ts';
import type { LinkEnd, LinkEndHandler } from '../../engine/world/sockets/link-ends.ts';
import type { ObjectMachine, RunningObject } from './running-object.ts';
import type { ObjectTransport } from './transport.ts';
import { kindOf } from './values.ts';

/** An ordered connection to another machine, like a WebSocket. What arrives is a prefix of what was sent. */
// biome-ignore lint/suspicious/noExplicitAny: the transport interface of the user supplies the type
export interface PeerLink<Message = any> {
  /** The name of the machine at the other end. */
  readonly peer: string;
  /** Sends a copy of the message. Does nothing once the link has closed. */
  send(message: Message): void;
  onMessage(handler: (message: Message) => void): void;
  /** The handler is called once, when this end learns that the link has ended. A new link to the same peer only opens after that. */
  onClose(handler: () => void): void;
  close(): void;
}

/** The pause before each attempt to connect doubles from the first of these to the second. */
const [pauseMsMin, pauseMsMax] = [1, 1000];
/** The first pause after a link has ended. */
const reconnectMs = 200;

export class PeerLinks {
  readonly #running: RunningObject;
  readonly #transport: ObjectTransport;
  readonly #machines: ReadonlyMap<string, ObjectMachine>;
  readonly #onOpen: (link: PeerLink) => void;
  readonly #open = new Map<string, PeerLink>();

  constructor(
    running: RunningObject,
    transport: ObjectTransport,
    machines: ReadonlyMap<string, ObjectMachine>,
    onOpen: (link: PeerLink) => void,
  ) {
    [this.#running, this.#transport, this.#machines, this.#onOpen] = [running, transport, machines, onOpen];
  }

  /** Accepts connections from any machine, and connects to these. */
  start(peers: readonly string[]): void {
    const { world, owner, incarnation } = this.#running;
    if (!incarnation.alive) return;
    owner.dialled = peers;
    world.network.linkEnds.listen(owner.machine.index, {
      owner: incarnation,
      handlerFor: (end) => this.#handlerFor(end, () => {}),
    });
    for (const peer of peers) this.#dial(peer, pauseMsMin);
  }

  #dial(peer: string, pauseMs: number): void {
    const { world, owner, incarnation, host } = this.#running;
    const again = (wasOpen: boolean) =>
      this.#dial(peer, wasOpen ? reconnectMs : Math.min(2 * pauseMs, pauseMsMax));
    host.clock.after(pauseMs, () => {
      const [{ index }, other] = [owner.machine, this.#machines.get(peer)];
      if (other === undefined) return again(false);
      // If both have named each other, two connections would keep replacing one another.
      if (other.machine.index <= index && other.dialled.includes(host.id)) return;
      world.network.linkEnds.connect(index, other.machine.index, {
        owner: incarnation,
        handlerFor: (end) => this.#handlerFor(end, again),
      });
    });
  }

  #handlerFor(end: LinkEnd, onEnd: (wasOpen: boolean) => void): LinkEndHandler {
    const [running, transport] = [this.#running, this.#transport];
    const peer = running.world.names[end.to]!;
    const [messageHandlers, closeHandlers, unread] = [
      [] as ((message: unknown) => void)[],
      [] as (() => void)[],
      [] as unknown[],
    ];
    let isClosed = false;
    const read = () => {
      while (unread.length > 0 && messageHandlers.length > 0 && !isClosed) {
        const message = unread.shift();
        for (const handler of [...messageHandlers]) handler(message);
      }
    };
    const close = () => {
      if (isClosed || !running.incarnation.alive) return;
      isClosed = true;
      end.close();
      const wasOpen = this.#open.get(peer) === link;
      onEnd(wasOpen);
      if (!wasOpen) return;
      this.#open.delete(peer);
      running.linked.delete(peer);
      running.host.log(`lost its link to ${peer}`);
      for (const handler of closeHandlers) handler();
    };
    const link: PeerLink = {
      peer,
      close,
      onClose: (handler) => void closeHandlers.push(handler),
      onMessage(handler) {
        messageHandlers.push(handler);
        if (unread.length > 0) queueMicrotask(read);
      },
      send: (message) => {
        const kind = transport.kindCalled(kindOf(message));
        if (isClosed || !running.mayAct('link', kind)) return;
        const envelope = transport.envelope(
          'link',
          transport.copyFor(this.#machines.get(peer)!, message),
          message,
        );
        end.post(envelope.packet('send', kind, end.from, end.to));
      },
    };
    return {
      opened: () => {
        this.#open.get(peer)?.close();
        this.#open.set(peer, link);
        running.linked.add(peer);
        running.host.log(`has a link to ${peer}`);
        this.#onOpen(link);
      },
      received({ body }) {
        unread.push((body as Envelope).value);
        read();
      },
      closed: close,
    };
  }
}
