/** A Maelstrom node as a protocol: an ordinary program that reads and writes messages on its standard streams. */
import type { Host } from '../../protocols/host.ts';
import { duration, type OptionsOf, type OptionTable } from '../../protocols/options.ts';
import type { Protocol } from '../../protocols/protocol.ts';
import { clients } from './clients.ts';
import { parseEnvelope } from './envelope.ts';
import type { Body, Envelope, MaelstromWire } from './messages.ts';
import { flawIn, malformedReply } from './replies.ts';
import { isService, serviceHost, services } from './services.ts';
import { neighborsOf, topologies } from './topology.ts';

/**
 * Starts the program on a machine, as a new process. Returns a function that writes a line to its standard input.
 * @param argv its arguments
 * @param onLine receives the lines of its standard output. If it throws, the run fails
 */
export type StartNode = (
  host: Host<never>,
  argv: readonly string[],
  onLine: (line: string) => void,
) => (line: string) => void;

const jsonString = String.raw`\s*"([^"\\\x00-\x1f]|\\["\\/bfnrt]|\\u[\da-fA-F]{4})*"\s*`;

const options = {
  args: {
    type: 'text',
    default: '[]',
    pattern: String.raw`^\[(${jsonString}(,${jsonString})*)?\]$`,
    example: '["--fanout", "3"]',
    about: 'The arguments of the program, as a JSON list of strings.',
  },
  topology: {
    type: 'choice',
    of: ['none', ...topologies],
    default: 'none',
    about:
      'Sends each node a topology message with the neighbors of all nodes: the broadcast workload needs one.',
  },
  timeout: duration(5000, 'How long a client waits for a reply.'),
} as const satisfies OptionTable;

export const maelstromProtocol = (start: StartNode): Protocol => ({
  name: 'maelstrom',
  about: 'A program for Maelstrom, which exchanges JSON messages on its standard input and output.',
  guarantee: 'What the program guarantees.',
  options,
  roles: {
    node: {
      prefix: 'n',
      // As in Maelstrom: programs calculate with these numbers.
      firstNumber: 0,
      count: 3,
      program: (values: OptionsOf<typeof options>) => (host: Host<MaelstromWire>) =>
        runNode(host, start, values),
    },
    // In Maelstrom, every node always reaches the services.
    services: {
      prefix: serviceHost.prefix,
      isExemptFromFaults: true,
      count: 1,
      countMax: 1,
      program: () => services,
    },
  },
  clients,
});

/** The sender of the requests that prepare a node, as in Maelstrom. */
const setup = 'c0';

/** In Maelstrom, the services are there before any node. Here, all machines boot within this time. */
const servicesUpMs = 10;

/** The scenario in a failure file may lack `args`. */
function runNode(
  host: Host<MaelstromWire>,
  start: StartNode,
  { args = options.args.default, topology }: OptionsOf<typeof options>,
): void {
  const nodes = host.peers;
  /** Messages that arrive before the node is prepared; undefined afterwards. It may need the replies of services for that. */
  let early: Envelope[] | undefined = [];
  /** The request that prepares the node, until it is answered. */
  let asked: Body | undefined;
  const input = start(host as unknown as Host<never>, JSON.parse(args), (line) =>
    receive(parseEnvelope(line, nodes)),
  );
  const ask = (body: Body) => {
    asked = body;
    input(JSON.stringify({ src: setup, dest: host.id, body }));
  };
  const deliver = (envelope: Envelope) => {
    if (early === undefined || isService(envelope.src)) input(JSON.stringify(envelope));
    else early.push(envelope);
  };

  /** The source can be a client: nodes may pass a request on to another one, which then answers the client. */
  function receive({ src, dest, body }: Envelope): void {
    if (dest === setup) receiveForSetup(body);
    else if (isService(dest)) askService({ src, dest, body });
    else host.send(dest, 'message', { src, dest, body });
  }

  function askService(envelope: Envelope): void {
    const send = () => host.send(serviceHost.id, 'message', envelope);
    const waitMs = servicesUpMs - host.clock.elapsed();
    if (waitMs > 0) host.clock.after(waitMs, send);
    else send();
  }

  /** @throws Error the node has refused to be prepared, or its reply is malformed */
  function receiveForSetup(reply: Body): void {
    const request = asked;
    if (request === undefined) return;
    const isAnswer = reply.in_reply_to === request.msg_id;
    if (!isAnswer && reply.type !== `${request.type}_ok`) return;
    const flaw = isAnswer ? flawInSetup(reply, request.type) : `its in_reply_to must be ${request.msg_id}`;
    if (flaw !== undefined) throw malformedReply(host.id, request.type, reply, flaw);
    asked = undefined;
    // In a later turn: the program is still writing, and must not receive the next message meanwhile.
    host.clock.after(0, () => prepare(reply));
  }

  function prepare({ type }: Body): void {
    if (type === 'init_ok' && topology !== 'none') {
      ask({ type: 'topology', msg_id: 2, topology: neighborsOf(nodes, topology) });
      return;
    }
    const waiting = early ?? [];
    early = undefined;
    for (const envelope of waiting) deliver(envelope);
  }

  host.on('message', deliver);
  ask({ type: 'init', msg_id: 1, node_id: host.id, node_ids: nodes });
}

/** Maelstrom accepts no error before the test begins, and only looks at the type of the reply to `init`. */
function flawInSetup(reply: Body, request: string): string | undefined {
  if (reply.type !== `${request}_ok`) return `its type must be ${request}_ok`;
  return request === 'init' ? undefined : flawIn(reply, request, {});
}
