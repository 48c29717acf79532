/** The client in JavaScript: a client file whose default export is built by its runtime. */
import { basename } from 'node:path';
import { filesNamed, foldersBelow, textIn } from '../../programs/commands/files.ts';
import { isForClients, words } from '../cluster/words.ts';
import { type ClientSyntax, functionsOf, headingOf, settingsOf } from './blanks.ts';
import { callsOf, parameterWord } from './calls.ts';
import { type ClientRequest, type ClientWriter, paragraphs, runtimeText } from './client-program.ts';

/** How the calls reach a server. */
interface Transport {
  /** What the file with the blanks imports from the runtime. */
  readonly helpers: readonly string[];
  readonly example: readonly string[];
  /** What the runtime needs in addition. */
  readonly code: readonly string[];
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
  if (service === undefined) return undefined;
  const code = `import { fileURLToPath } from 'node:url';
import grpc from '@grpc/grpc-js';
import loader from '@grpc/proto-loader';

const proto = fileURLToPath(new URL('${service.file}', import.meta.url));
const Service = grpc.loadPackageDefinition(loader.loadSync(proto, { keepCase: true })).${service.name};
// The default idle timeout is half an hour, and a run waits several times the longest timeout for a recovery.
const options = { 'grpc.use_local_subchannel_pool': 1, 'grpc.client_idle_timeout_ms': 1000 };

/** Each call has its own connection. If a node loses power while one is being opened, grpc-js waits for it forever. */
export function callGrpc(address, method, request, signal) {
  const stub = new Service(address, grpc.credentials.createInsecure(), options);
  return new Promise((resolve, reject) => {
    const call = stub[method](request, (error, reply) => (error ? reject(error) : resolve(reply)));
    signal?.addEventListener('abort', () => call.cancel());
  }).finally(() => stub.close());
}`;
  return {
    helpers: ['callGrpc'],
    example: [
      `For one call: const reply = await callGrpc(address, '${service.methods.find(isForClients) ?? service.methods[0]}', { key }, signal);`,
      `The methods are ${service.methods.join(', ')}. It needs the packages @grpc/grpc-js and @grpc/proto-loader.`,
    ],
    code: [code],
  };
}

const webSocket: Transport = {
  helpers: ['sendMessage'],
  example: [
    "For one message of JSON over a WebSocket: const reply = await sendMessage(address, { type: 'get', key }, signal);",
  ],
  code: [
    `import { once } from 'node:events';
import WebSocket from 'ws';

export async function sendMessage(address, message, signal) {
  const socket = new WebSocket('ws://' + address).on('error', () => {});
  try {
    await once(socket, 'open', { signal });
    socket.send(JSON.stringify(message));
    return JSON.parse((await once(socket, 'message', { signal }))[0]);
  } finally {
    socket.close();
  }
}`,
  ],
};

const tcp: Transport = {
  helpers: ['sendLine'],
  example: ["For one line over TCP: const reply = await sendLine(address, 'GET a', signal);"],
  code: [],
};

const http: Transport = {
  helpers: ['sendHttp'],
  example: [
    "For one request: const { status, body, json } = await sendHttp(address, 'PUT', '/keys/a', { value: 7 }, signal);",
  ],
  code: [],
};

function transportOf({ source, speaksHttp, library }: ClientRequest): Transport {
  if (library !== undefined) return { helpers: [], example: [], code: [] };
  if (speaksHttp) return http;
  return (words.grpc.test(source) && grpc()) || (words.webSocket.test(source) ? webSocket : tcp);
}

const syntaxWith = ({ example }: Transport): ClientSyntax => ({
  mark: '//',
  refusal: 'throw new Refused();',
  cancellation: 'When skerry gives up on a call, it aborts signal.',
  example,
  resultNotes: {
    optionalText: 'Return null if the key has no value.',
    lock: 'Return null if the lock is taken, or else { release, fencingToken } with a function. The token is optional.',
  },
  table: {
    open: 'const addresses = {',
    entry: ({ server, address }) => `  '${server}': '${address}',`,
    close: '};',
  },
  constant: ({ name, kind }) => `const ${name} = ${{ names: '[]', number: '-1', flag: 'false' }[kind]};`,
  function({ name, parameters }, blank) {
    const all = [parameters.map(parameterWord), blank ? 'signal' : []].flat().join(', ');
    return `async function ${name}(${all}) {${blank ? `\n  throw new Error('${blank}');\n` : ''}}`;
  },
});

export const javaScriptClient: ClientWriter = (request) => {
  const { type, library, scenario } = request;
  const [file, runtime] = [`${scenario}.client.mjs`, `${scenario}.runtime.mjs`];
  const transport = transportOf(request);
  const syntax = syntaxWith(transport);
  const { constants, functions } = callsOf(type);
  const head = [
    headingOf(syntax),
    library === undefined ? [] : `import * as library from '${library}';`,
    `import { ${['clientOf', 'Refused', ...transport.helpers].join(', ')} } from './${basename(runtime)}';`,
  ];
  return {
    run: `./${file}`,
    files: {
      [file]: paragraphs(
        head.flat().join('\n'),
        settingsOf(syntax, request),
        functionsOf(syntax, request),
        `export default clientOf({ addresses, ${[...constants, ...functions].map(({ name }) => name).join(', ')} });`,
      ),
      [runtime]: paragraphs(runtimeText('runtime.mjs'), transport.code),
    },
  };
};
