/** The texts and commands of the clients that `skerry init` writes. Nothing is built or run. */
import { describe, expect, test } from 'vitest';
import type { ClientRequest } from '../../../sim/init/clients/client-program.ts';
import { clientFor } from '../../../sim/init/clients/clients.ts';
import type { Language } from '../../../sim/init/cluster/languages.ts';
import { inProject } from '../projects.ts';

type Files = Readonly<Record<string, string>>;

const crate = (more = '') => `[package]\nname = "kv"\n${more}`;

const written = (
  language: Language,
  request: Partial<ClientRequest> = {},
  project: Files = { 'go.mod': '', 'Cargo.toml': crate() },
) =>
  inProject(project, () => {
    const { run, files } = clientFor(language, {
      type: 'kv',
      addresses: [{ server: 'node1', address: 'node1:7001', note: 'it also listens on 8001' }],
      scenario: 'skerry',
      commands: [],
      speaksHttp: false,
      source: '',
      ...request,
    });
    return { run, paths: Object.keys(files), blanks: Object.values(files)[0]! };
  });

describe.each([
  ['javascript', 'skerry.client.mjs', 'signal'],
  ['go', 'skerry-client/calls.go', 'ctx context.Context'],
  ['rust', 'examples/skerry_client/main.rs', 'cancel: &Cancel'],
  ['python', 'skerry_client.py', 'cancelled'],
  ['java', 'skerry-client/SkerryClient.java', 'skerry interrupts'],
  ['cpp', 'skerry-client/calls.cpp', 'std::stop_token stop'],
] as const)('%s', (language, path, cancellation) => {
  test.each([
    ['kv', 2],
    ['mutex', 1],
    ['transfer', 4],
    ['txn', 2],
    ['book', 4],
  ] as const)('the file for %s is short, and has %i blanks', async (type, count) => {
    const { paths, blanks } = await written(language, { type });
    expect([paths[0], paths.length]).toEqual([path, 2]);
    expect(blanks.match(/TODO/g)).toHaveLength(count);
    expect(blanks.split('\n').length).toBeLessThan(45);
    expect(blanks).toContain(cancellation);
    expect(blanks).toMatch(/node1.*7001.* it also listens on 8001$/m);
  });

  test('the example fits the protocol of the nodes', async () => {
    expect((await written(language, { speaksHttp: true })).blanks).toMatch(/send_?http\(/i);
    expect((await written(language)).blanks).toMatch(/send_?line\(/i);
  });
});

test.each(['go', 'rust'] as const)(
  'a project in %s without a manifest gets a client in Python',
  async (language) => {
    expect((await written(language, {}, {})).paths[0]).toBe('skerry_client.py');
  },
);

test('only a Python project that is async gets async functions', async () => {
  expect((await written('python', { source: 'async def main():' })).blanks).toMatch(/^async def put/m);
  expect((await written('python')).blanks).toMatch(/^def put/m);
});

test.each([
  [true, '[dependencies]\ntokio = { version = "1", features = ["full"] }'],
  [true, '[dependencies]\ntokio = { version = "1.40", features = [\n  "net",\n  "rt-multi-thread",\n] }'],
  [true, '[dependencies.tokio]\nversion = "1"\nfeatures = ["rt"]'],
  [
    true,
    '[workspace.dependencies]\ntokio = { version = "1", features = ["full"] }\n[dependencies]\ntokio.workspace = true',
  ],
  [false, '[dependencies]\ntokio = { version = "1", features = ["sync"] }\nother = { features = ["full"] }'],
  [false, '[dependencies]\ntokio = { version = "0.2", features = ["full"] }'],
  [false, '[dependencies]\ntokio = { version = "1", features = ["full"], optional = true }'],
  [false, '[workspace.dependencies]\ntokio = { version = "1", features = ["full"] }'],
])('calls in Rust are async (%s) with %j', async (isAsync, dependencies) => {
  const { blanks } = await written('rust', {}, { 'Cargo.toml': crate(dependencies) });
  expect(blanks.includes('async fn put')).toBe(isAsync);
});

test.each<[string, Files, string]>([
  ['java -cp out:lib/* kv.Server 1', {}, "-cp 'out:lib/*' "],
  ['java -Xmx1g -jar target/kv.jar', {}, '-cp target/kv.jar '],
  ['cd server && java -classpath bin Main', { 'server/bin/Main.class': '' }, '-cp server/bin '],
  ['sh start.sh', { 'start.sh': 'JAR=kv.jar\nexec java -cp "$JAR:$OTHER" Main' }, '-cp kv.jar '],
  ['./bin/server', { 'target/classes/Main.class': '' }, '-cp target/classes '],
  ['java Server.java', {}, '-cp . '],
])('a client in Java is compiled against the classes of %s', async (command, project, option) => {
  const { run } = await written('java', { commands: [command, command] }, project);
  expect(run).toContain(`javac ${option}-d skerry-client/classes `);
});

test.each<[Partial<ClientRequest>, string]>([
  [{ source: "require('@grpc/grpc-js')" }, "callGrpc(address, 'Get'"],
  [{ source: "new WebSocketServer(); require('ws')" }, 'sendMessage('],
  [{ library: './index.js' }, "import * as library from './index.js'"],
])('a client in JavaScript for %j has %s', async (request, text) => {
  const project = { 'kv.proto': 'service Store {\n  rpc Get (Key) returns (Value);\n}\n' };
  expect((await written('javascript', request, project)).blanks).toContain(text);
});
