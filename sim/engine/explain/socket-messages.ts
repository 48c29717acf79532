/**
 * Makes messages of the data that programs write to their sockets, and tells which of them answer others. Both are guesses, and only
 * decide how a run is shown.
 */
import { addTo, getOrCreate } from '../../check/collections.ts';
import { isMap } from '../../check/plain.ts';
import type { TraceEvent, TraceEventOf } from '../world/events.ts';
import type { ConnectionReader, MessageReader } from '../world/sockets/bytes.ts';
import { isContinuing, type ReadEvent } from './continuation.ts';
import { isBlank, textOf } from './values.ts';

/** The part of a reader that works on a trace. */
export type ContentReader = Pick<MessageReader, 'read' | 'readerOf'>;

/** The arrival or the loss of a packet. */
export type PacketEnd = TraceEventOf<'deliver' | 'lost'>;

export const isPacket = (event: ReadEvent): event is PacketEnd =>
  event.type === 'deliver' || event.type === 'lost';

/** Whether a packet of a program only opens or closes a connection. */
export const isSignal = ({ ports, content }: Pick<PacketEnd, 'ports' | 'content'>): boolean =>
  ports !== undefined && content === undefined;

type Endpoints = Pick<PacketEnd, 'from' | 'to' | 'ports'>;

export const directionOf = ({ from, to, ports }: Endpoints) => `${from} ${to} ${ports}`;
export const oppositeOf = ({ from, to, ports }: Endpoints) => `${to} ${from} ${ports?.toReversed()}`;
/** The same for both directions. */
export const connectionOf = (ends: Endpoints) => (ends.from < ends.to ? directionOf(ends) : oppositeOf(ends));

/** The same for all attempts to send one segment of a connection. Each attempt to connect is a packet of its own. */
const segmentOf = (packet: PacketEnd) =>
  packet.isStream ? `${packet.packet}` : `${directionOf(packet)} ${packet.message}`;

/** A chunked request or response goes on in the segments that follow it within this time. Later ones, as of a stream, are messages of their own. */
const partUsMax = 10_000;
/** Of a message in several segments, this many characters are read. */
const lengthMax = 4096;

/**
 * Gives each packet with data a name, a body and, where its protocol has them, the role of a request or a response. Such a message ends with
 * its last segment. Of the attempts to send a segment, the first loss and the arrival stay.
 */
export function withReadMessages(trace: readonly TraceEvent[], reader: ContentReader): TraceEvent[] {
  const replaced = new Map<TraceEvent, TraceEvent[]>();
  const losses = new Set<string>();
  /** By direction of a connection: the last request or response, as far as it has arrived. */
  const begun = new Map<
    string,
    { first: PacketEnd; last: PacketEnd; content: string; bytes: number; untilUs: number }
  >();
  const streams = new Streams(reader, replaced);
  for (const segment of trace) {
    if (!isPacket(segment)) continue;
    const direction = directionOf(segment);
    if (segment.isStream || isSignal(segment)) {
      if (segment.type === 'deliver') losses.delete(segmentOf(segment));
      else if (losses.has(segmentOf(segment))) {
        replaced.set(segment, []);
        continue;
      } else losses.add(segmentOf(segment));
    }
    let { content, bytes = 0, message: kind } = segment;
    if (content === undefined || streams.read(segment)) continue;
    let read = reader.read(kind, content, bytes);
    const open = read.role === undefined && segment.type === 'deliver' ? begun.get(direction) : undefined;
    const head = open && segment.atUs <= open.untilUs && open.content.length < lengthMax ? open : undefined;
    if (head !== undefined) {
      [kind, content, bytes] = [head.first.message, head.content + content, head.bytes + bytes];
      read = reader.read(kind, content, bytes);
      replaced.set(head.last, []);
    }
    const { name, body, role, isLast, isChunked } = read;
    if (segment.type === 'deliver') begun.delete(direction);
    if (segment.type === 'deliver' && role !== undefined && !isLast) {
      const first = head?.first ?? segment;
      const untilUs = isChunked ? first.atUs + partUsMax : Number.POSITIVE_INFINITY;
      begun.set(direction, { first, last: segment, content, bytes, untilUs });
    }
    const message = `${kind.slice(0, kind.indexOf('/'))}/${name}`;
    replaced.set(segment, [
      { ...segment, message, body: withoutAddresses(body, segment), ...(role && { role }) },
    ]);
  }
  return withoutDefaults(trace.flatMap((event) => replaced.get(event) ?? event));
}

/** Reads the connections that carry many calls at once. */
class Streams {
  readonly #reader: ContentReader;
  readonly #replaced: Map<TraceEvent, TraceEvent[]>;
  /** By the direction from the client. */
  readonly #connections = new Map<string, ConnectionReader>();
  /** By direction and stream: the segment with which a request or a response is shown so far. */
  readonly #unfinished = new Map<string, PacketEnd>();

  /** @param replaced gets what each segment of such a connection is shown as */
  constructor(reader: ContentReader, replaced: Map<TraceEvent, TraceEvent[]>) {
    this.#reader = reader;
    this.#replaced = replaced;
  }

  /** Returns false if the segment belongs to another kind of connection. */
  read(segment: PacketEnd): boolean {
    const direction = directionOf(segment);
    const opened = this.#reader.readerOf(segment.content!);
    if (opened !== undefined) this.#connections.set(direction, opened);
    const connection = this.#connections.get(direction) ?? this.#connections.get(oppositeOf(segment));
    if (connection === undefined) return false;
    const read = connection(segment.content!, this.#connections.has(direction));
    this.#replaced.set(segment, []);
    if (read === undefined) return true;
    const { name, body, role, stream, isLast } = read;
    this.#replaced.set(segment, [{ ...segment, message: `tcp/${name}`, body, role: role!, stream }]);
    if (segment.type !== 'deliver') return true;
    const key = `${direction} ${stream}`;
    const earlier = this.#unfinished.get(key);
    if (earlier !== undefined && (isLast || segment.atUs <= earlier.atUs + partUsMax))
      this.#replaced.set(earlier, []);
    this.#unfinished.set(key, segment);
    return true;
  }
}

/** If messages of all kinds have the same fields, as with Protocol Buffers, a kind does not use those that it always leaves empty or zero. */
function withoutDefaults(trace: TraceEvent[]): TraceEvent[] {
  const messages = trace.filter(isPacket).filter(({ role, body }) => role === 'send' && isMap(body));
  const shapes = Map.groupBy(messages, ({ body }) => Object.keys(body as object).join());
  const [commonest = []] = [...shapes.values()].sort((left, right) => right.length - left.length);
  const kinds = new Set(commonest.map(({ message }) => message));
  if (kinds.size < 3 || commonest.length < 0.9 * messages.length) return trace;
  const used = new Set(
    messages.flatMap(({ message, body }) =>
      Object.entries(body as object).flatMap(([field, value]) =>
        isBlank(value) ? [] : `${message} ${field}`,
      ),
    ),
  );
  return trace.map((event) =>
    isPacket(event)
      ? {
          ...event,
          body: withoutFields(
            event.body,
            (field, value) => isBlank(value) && !used.has(`${event.message} ${field}`),
          ),
        }
      : event,
  );
}

/** The arrow of a message shows its sender and its receiver. */
const withoutAddresses = (body: unknown, { from, to }: PacketEnd): unknown =>
  withoutFields(
    body,
    (field, value) =>
      (value === from && /^(from|src|source|sender)$/.test(field)) ||
      (value === to && /^(to|dest|dst)$/.test(field)),
  );

/**
 * Numbers the calls. A response belongs to the open request on its connection. Any other message answers one from its receiver if
 * only the two share an identifier, or else if it is the only one of its kind that is sent in reaction to it.
 */
export function withAnswers(trace: readonly ReadEvent[]): ReadEvent[] {
  const packets = trace.filter(isPacket).filter(({ content }) => content !== undefined);
  const requests = new Map<PacketEnd, PacketEnd>();

  const open = new Map<string, PacketEnd[]>();
  const channelOf = (packet: PacketEnd) => `${directionOf(packet)} ${packet.stream}`;
  // One segment may hold several responses, so on these connections, it is unknown which requests are still open.
  const pipelined = new Set<string>();
  for (const packet of packets) {
    if (packet.role === 'call' && packet.type === 'deliver') {
      if (open.get(channelOf(packet))?.length) pipelined.add(directionOf(packet));
      addTo(open, channelOf(packet), packet);
    }
    if (packet.role === 'call' || packet.role === 'send') continue;
    const waiting = open.get(`${oppositeOf(packet)} ${packet.stream}`);
    const request = packet.type === 'lost' ? waiting?.[0] : waiting?.shift();
    if (request !== undefined && !pipelined.has(oppositeOf(packet))) requests.set(packet, request);
  }

  const sends = packets.filter(({ role }) => role === 'send');
  const { field: identifier, pairs = [] } = callIdentifier(sends) ?? {};
  for (const [request, answer] of pairs) requests.set(answer!, request!);

  const callKinds = new Set(pairs.flat().map(({ message }) => message));

  const answered = new Set(requests.values());
  const occasions = occasionsIn(trace);
  const reactions = Map.groupBy(sends, (packet) => `${packet.sentIn} ${packet.from} ${packet.message}`);
  for (const [packet, ...others] of reactions.values()) {
    const request = occasions.get(packet!.sentIn);
    if (request?.role !== 'send' || request.content === undefined || request.from !== packet!.to) continue;
    if (others.some(({ to }) => to !== packet!.to) || request.message === packet!.message) continue;
    if ([request, packet!].some((either) => requests.has(either) || answered.has(either))) continue;
    requests.set(packet!, request);
    answered.add(request);
  }

  return trace.map((event): ReadEvent => {
    if (!isPacket(event) || event.content === undefined) return event;
    const request = requests.get(event);
    const body = withoutFields(event.body, (field) => field === identifier && callKinds.has(event.message));
    if (request !== undefined)
      return {
        ...event,
        body,
        call: request.seq,
        role: event.role === 'send' ? 'reply' : event.role,
      } as PacketEnd;
    if (pipelined.has(directionOf(event)) && !answered.has(event)) return { ...event, role: 'send' as const };
    const isCall = answered.has(event) || event.role === 'call';
    return isCall ? { ...event, body, role: 'call' as const, call: event.seq } : { ...event, body };
  });
}

/** By event: the message to which a machine reacts in it. */
function occasionsIn(trace: readonly ReadEvent[]): Map<number, PacketEnd> {
  const occasions = new Map<number, PacketEnd>();
  for (const event of trace) {
    const occasion = event.type === 'deliver' ? event : isContinuing(event) && occasions.get(event.cause);
    if (occasion && occasion.to === event.host) occasions.set(event.event, occasion);
  }
  return occasions;
}

const identifierField = /^(id|call|nonce|(req|request|rpc|call|msg|message|correlation)_?id)$/i;

const mayAnswer = (answer: PacketEnd, request: PacketEnd): boolean =>
  answer.from === request.to &&
  answer.message !== request.message &&
  (answer.sentUs ?? answer.atUs) >= request.atUs;

/**
 * A field identifies calls if nearly each of its values makes one way there and at most one way back. One whose values go to several
 * machines identifies something else, such as a transaction.
 */
function callIdentifier(sends: readonly PacketEnd[]): { field: string; pairs: PacketEnd[][] } | undefined {
  const uses = new Map<string, Map<string, PacketEnd[]>>();
  for (const packet of sends) {
    for (const [field, value] of isMap(packet.body) ? Object.entries(packet.body) : []) {
      if (!identifierField.test(field) || (typeof value !== 'string' && typeof value !== 'number')) continue;
      const values = getOrCreate(uses, field, () => new Map<string, PacketEnd[]>());
      addTo(values, textOf([[packet.from, packet.to].sort(), value]), packet);
    }
  }
  const candidates = [...uses].map(([field, values]) => {
    const isPair = ([request, ...rest]: PacketEnd[]) =>
      request!.type === 'deliver' && rest.length === 1 && mayAnswer(rest[0]!, request!);
    const pairs = [...values.values()].filter(isPair);
    const others = [...values.values()].filter((packets) => packets.length > 1 && !isPair(packets));
    const firsts = [...values.values()].map(([first]) => first!);
    const senders = new Set(firsts.map(({ from, body }) => textOf([from, isMap(body) && body[field]])));
    const strays = others.flat().length + 2 * (firsts.length - senders.size);
    return { field, pairs: strays <= pairs.length / 2 ? pairs : [] };
  });
  return candidates
    .filter(({ pairs }) => pairs.length > 0)
    .sort((left, right) => right.pairs.length - left.pairs.length)[0];
}

const withoutFields = (body: unknown, isLeftOut: (field: string, value: unknown) => boolean): unknown =>
  isMap(body) ? Object.fromEntries(Object.entries(body).filter((entry) => !isLeftOut(...entry))) : body;
