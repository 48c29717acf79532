/** The text of the client file that `skerry init` writes for a cluster without a put and a get over HTTP. Its gaps are marked with `TODO`. */
import { filesNamed, foldersBelow, textIn } from '../../programs/commands/files.ts';
import type { ClusterTrial } from './cluster-job.ts';
import { gapMark } from './scenario-text.ts';

/** The lines with which a client sends one message to `anyNode()`, and an example of their use. */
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
        "import { promisify } from 'node:util';",
        "import grpc from '@grpc/grpc-js';",
        "import loader from '@grpc/proto-loader';",
        '',
        `const Service = grpc.loadPackageDefinition(loader.loadSync('${service.file}', { keepCase: true })).${service.name};`,
        // A run waits for a recovery several times as long as the longest timeout, and this one is half an hour by default.
        "const options = { 'grpc.use_local_subchannel_pool': 1, 'grpc.client_idle_timeout_ms': 1000 };",
        `// The methods are ${service.methods.join(', ')}.`,
        'function ask(method, request) {',
        '  // Each call has its own connection. If a node loses power while one is being opened, grpc-js waits for it forever.',
        '  const stub = new Service(anyOf(nodes), grpc.credentials.createInsecure(), options);',
        '  return promisify(stub[method]).call(stub, request).finally(() => stub.close());',
        '}',
      ],
      example: `ask('${service.methods[0]}', { key })`,
    }
  );
}

const webSocket: Transport = {
  lines: [
    "import { once } from 'node:events';",
    "import WebSocket from 'ws';",
    '',
    'async function ask(message) {',
    "  const socket = new WebSocket('ws://' + anyOf(nodes));",
    "  await once(socket, 'open');",
    '  socket.send(JSON.stringify(message));',
    "  const [reply] = await once(socket, 'message').finally(() => socket.close());",
    '  return JSON.parse(reply);',
    '}',
  ],
  example: "ask({ type: 'get', key })",
};

const tcp: Transport = {
  lines: [
    "import { once } from 'node:events';",
    "import { connect } from 'node:net';",
    '',
    'async function ask(text) {',
    "  const [host, port] = anyOf(nodes).split(':');",
    "  const socket = connect(port, host).on('error', () => {});",
    '  socket.write(text);',
    "  const [reply] = await once(socket, 'data').finally(() => socket.destroy());",
    '  return String(reply).trim();',
    '}',
  ],
  example: "ask('GET ' + key + '\\n')",
};

const http: Transport = {
  lines: [
    '',
    'const ask = (path, body) =>',
    "  fetch('http://' + anyOf(nodes) + path, { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) });",
  ],
  example: "ask('/acquire', { key })",
};

const functions = {
  kv: [
    ['put(key, value)', 'write the value, which is a number'],
    ['get(key)', 'return the value, or null if there is none'],
  ],
  mutex: [
    ['acquire(key)', 'return false if the lock is taken, and otherwise what release needs'],
    ['release(key, lock)', 'release the lock'],
  ],
} as const;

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
    'const anyOf = (list) => list[Math.floor(Math.random() * list.length)];',
    ...lines.slice(body + 1),
    '',
    `// Use it like this: const reply = await ${example};`,
    ...functions[type].flatMap(([signature, task]) => [
      `export async function ${signature} {`,
      `  throw new Error('${gapMark}: ${task}');`,
      '}',
    ]),
    '',
  ].join('\n');
}
