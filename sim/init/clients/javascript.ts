/** The text of the client file that `skerry init` writes for a cluster without a put and a get over HTTP. Its blanks are marked with `TODO`. */

import { filesNamed, foldersBelow, textIn } from '../../programs/commands/files.ts';
import type { ServerAddress } from '../cluster/addresses.ts';
import { blankMark, type ClientType } from '../cluster/scenario-text.ts';
import { isForClients, words } from '../cluster/words.ts';
import type { ClientProgram, ClientRequest } from './client-program.ts';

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
    services.find(({ methods }) => methods.some((method) => words.clientMethod.test(method))) ?? services[0];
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
      example: `ask(node, '${service.methods.find(isForClients) ?? service.methods[0]}', { key })`,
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

function transportOf({ source, speaksHttp }: ClientRequest): Transport {
  if (speaksHttp) return http;
  return (words.grpc.test(source) && grpc()) || (words.webSocket.test(source) ? webSocket : tcp);
}

const headLines = (imports: readonly string[]): string[] => [
  '// Each client of the scenario runs this file. After an error or a timeout, the outcome of a call is unknown.',
  '// If a server has certainly done nothing, for example because it does not lead, write: throw new Refused();',
  ...imports,
  "import { Refused } from 'skerry/host';",
  '',
];

const addressLines = (addresses: readonly ServerAddress[]): string[] => [
  'const addresses = {',
  ...addresses.map(({ server, address, note }) => `  '${server}': '${address}',${note ? ` // ${note}` : ''}`),
  '};',
];

const blankLines = (type: ClientType): string[] =>
  functions[type].flatMap(([name, parameters, task]) => [
    `export async function ${name}(${parameters}) {`,
    `  throw new Error('${blankMark}: ${task}');`,
    '}',
  ]);

function clientText(request: ClientRequest): string {
  const { type, addresses } = request;
  const { lines, example } = transportOf(request);
  const body = lines.indexOf('');
  return [
    ...headLines(lines.slice(0, body)),
    ...addressLines(addresses),
    'let node = Object.values(addresses)[0];',
    '// skerry chooses the server before each call.',
    'export function useServer(name) {',
    '  node = addresses[name] ?? node;',
    '}',
    '',
    ...lines.slice(body + 1),
    '',
    `// Use it like this: const reply = await ${example};`,
    ...blankLines(type),
  ].join('\n');
}

/** @param addresses those of the databases that the library talks to */
const libraryClientText = (type: ClientType, name: string, addresses: readonly ServerAddress[]): string =>
  [
    ...headLines([`import * as library from '${name}';`]),
    ...(addresses.length > 0 ? [...addressLines(addresses), ''] : []),
    ...(type === 'mutex'
      ? [
          '// If the lock can expire, give acquire a second parameter, lost, and call it once the lock can no longer be trusted.',
        ]
      : []),
    ...blankLines(type),
  ].join('\n');

export function javaScriptClient(request: ClientRequest): ClientProgram {
  const { type, library, addresses, scenario } = request;
  const file = `${scenario}.client.mjs`;
  const text = library === undefined ? clientText(request) : libraryClientText(type, library, addresses);
  return { run: `./${file}`, files: { [file]: text } };
}
