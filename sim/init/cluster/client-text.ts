/** The text of the client file that `skerry init` writes for a cluster without a put and a get over HTTP. Its gaps are marked with `TODO`. */
import { filesNamed, foldersBelow, textIn } from '../../programs/commands/files.ts';
import type { ClusterTrial } from './cluster-job.ts';
import { gapMark } from './scenario-text.ts';
import { words } from './words.ts';

/** The lines with which a client sends one message to `node`, and an example of their use. */
interface Transport {
  readonly lines: readonly string[];
  readonly example: string;
}

function grpc(): Transport | undefined {
  const files = filesNamed(/\.proto$/, foldersBelow('.', 3));
  const services = files.flatMap((file) =>
    [...textIn(file).matchAll(/^\s*service (\w+)\s*\{([\s\S]*?)^\}/gm)].map(([, name, body]) => ({
      file,
      name: [/^package ([\w.]+)/m.exec(textIn(file))?.[1] ?? [], name].flat().join('.'),
      methods: [...body!.matchAll(/\brpc (\w+)/g)].map(([, method]) => method!),
    })),
  );
  const service =
    services.find(({ methods }) => methods.some((method) => /^(get|acquire|lock)/i.test(method))) ??
    services[0];
  return (
    service && {
      lines: [
        '// It needs: npm install --save-dev @grpc/grpc-js @grpc/proto-loader',
        "import { fileURLToPath } from 'node:url';",
        "import { promisify } from 'node:util';",
        "import grpc from '@grpc/grpc-js';",
        "import loader from '@grpc/proto-loader';",
        '',
        `const proto = fileURLToPath(new URL('${service.file}', import.meta.url));`,
        `const Service = grpc.loadPackageDefinition(loader.loadSync(proto, { keepCase: true })).${service.name};`,
        // Shorten gRPC's idle timeout from its default of half an hour, since a run waits several times the longest timeout for a recovery.
        "const options = { 'grpc.use_local_subchannel_pool': 1, 'grpc.client_idle_timeout_ms': 1000 };",
        `// The methods are ${service.methods.join(', ')}.`,
        'function ask(node, method, request) {',
        '  // Each call has its own connection. If a node loses power while one is being opened, grpc-js waits for it forever.',
        '  const stub = new Service(node, grpc.credentials.createInsecure(), options);',
        '  return promisify(stub[method]).call(stub, request).finally(() => stub.close());',
        '}',
      ],
      example: `ask(node, '${service.methods.find((method) => !words.notForClients.test(method)) ?? service.methods[0]}', { key })`,
    }
  );
}

const webSocket: Transport = {
  lines: [
    "import { once } from 'node:events';",
    "import WebSocket from 'ws';",
    '',
    'async function ask(node, message) {',
    "  const socket = new WebSocket('ws://' + node);",
    "  await once(socket, 'open');",
    '  socket.send(JSON.stringify(message));',
    "  const [reply] = await once(socket, 'message').finally(() => socket.close());",
    '  return JSON.parse(reply);',
    '}',
  ],
  example: "ask(node, { type: 'get', key })",
};

const tcp: Transport = {
  lines: [
    "import { once } from 'node:events';",
    "import { connect } from 'node:net';",
    '',
    'async function ask(node, text) {',
    "  const [host, port] = node.split(':');",
    "  const socket = connect(port, host).on('error', () => {});",
    '  socket.write(text);',
    "  const [reply] = await once(socket, 'data').finally(() => socket.destroy());",
    '  return String(reply).trim();',
    '}',
  ],
  example: "ask(node, 'GET ' + key + '\\n')",
};

const http: Transport = {
  lines: [
    '',
    'const ask = (node, path, body) =>',
    "  fetch('http://' + node + path, { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) });",
  ],
  example: "ask(node, '/acquire', { key })",
};

const functions = {
  kv: [
    ['put', 'key, value', 'write the value, which is a number'],
    ['get', 'key', 'return the value, or null if there is none'],
  ],
  mutex: [
    ['acquire', 'key', 'return false if the lock is taken, and otherwise what release needs'],
    ['release', 'key, lock', 'release the lock'],
  ],
} as const;

const choiceLines = [
  '// Mostly keeps to the node that has served the last call, which is the leader if there is one.',
  'let serving;',
  'const onSomeNode = (call) => async (...args) => {',
  '  const node = serving && Math.random() < 0.75 ? serving : nodes[Math.floor(Math.random() * nodes.length)];',
  '  if (node === serving) serving = undefined;',
  '  const result = await call(node, ...args);',
  '  serving = node;',
  '  return result;',
  '};',
];

export function clientText(
  type: keyof typeof functions,
  { programs, source, origins }: ClusterTrial,
): string {
  const other =
    (/@grpc\/|google\.golang\.org\/grpc/.test(source) && grpc()) ||
    (/['"]ws['"]/.test(source) ? webSocket : tcp);
  const { lines, example } = origins.length > 0 ? http : other;
  const nodes = programs.flatMap(({ host, listened }) =>
    listened.map(
      ({ port, address }) => `'${/^(127\.|::1$)/.test(address ?? '') ? 'localhost' : host}:${port}'`,
    ),
  );
  const body = lines.indexOf('');
  return [
    '// Each client of the scenario runs this file. After an error or a timeout, the outcome of a call is unknown.',
    '// If a node has certainly done nothing, for example because it does not lead, write: throw new Refused();',
    ...lines.slice(0, body),
    "import { Refused } from 'skerry/host';",
    '',
    '// These are all the ports of the nodes. Keep those that serve clients.',
    `const nodes = [${[...new Set(nodes)].join(', ')}];`,
    ...lines.slice(body + 1),
    '',
    ...choiceLines,
    '',
    `// Use it like this: const reply = await ${example};`,
    ...functions[type].flatMap(([name, parameters, task]) => [
      `export const ${name} = onSomeNode(async (node, ${parameters}) => {`,
      `  throw new Error('${gapMark}: ${task}');`,
      '});',
    ]),
    '',
  ].join('\n');
}
