/** The ways in which projects in Go start their nodes. Nothing is built. */
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { clusterStarts } from '../../../sim/init/cluster/nodes.ts';
import { machineBlankLines } from '../../../sim/init/cluster/scenario-text.ts';
import { inProject } from '../projects.ts';

const main = 'package main\nfunc main() {}\n';
const project = {
  'go.mod': 'module example.com/kv\n',
  'cmd/node/main.go': main,
  'cmd/dashboard/main.go': main,
};

/** Each node of the first start as its name, package, arguments and variables. */
const nodesIn = (files: Readonly<Record<string, string>>) =>
  inProject({ ...project, ...files }, async () => {
    for await (const { nodes } of clusterStarts(async () => []))
      return nodes.map(({ name, run, args, env }) => [name, run, ...args, ...Object.values(env)].join(' '));
    return undefined;
  });

test('a Compose file runs the package from which its Dockerfile builds the binary', async () => {
  const files = {
    Dockerfile: `FROM golang:1.22 AS builder
      ENV CGO_ENABLED=0
      RUN GOOS=linux go build -o /out/kvd ./cmd/node
      FROM scratch
      COPY --from=builder /out/kvd /kvd
      ENTRYPOINT ["/kvd"]`.replace(/^ +/gm, ''),
    'compose.yaml': `services:
      n1: { build: ., command: [-peer=n2:9000], environment: [ID=1] }
      n2: { build: ., command: [-peer=n1:9000], environment: [ID=2] }`,
  };
  expect(await nodesIn(files)).toEqual(['n1 ./cmd/node -peer=n2:9000 1', 'n2 ./cmd/node -peer=n1:9000 2']);
});

test('a Makefile runs the package from which it builds the binary, with its variables filled in', async () => {
  const Makefile = `BIN := bin/kvd
PEERS ?= 7001,7002
build:
\tgo build -o $(BIN) ./cmd/node
first: build
\t@./$(BIN) -port 7001 -peers $(PEERS)
second: build
\t@./$(BIN) -port 7002 -peers $(PEERS)
`;
  expect(await nodesIn({ Makefile })).toEqual([
    'node1 ./cmd/node -port 7001 -peers 7001,7002',
    'node2 ./cmd/node -port 7002 -peers 7001,7002',
  ]);
});

test.each([
  ['`PEERS`: the URLs of the other nodes', 'http://'],
  ['PEERS="http://a:1" go run .', 'http://'],
  ['`PEERS`: the addresses of the other nodes', ''],
])(
  'if nothing starts the nodes, their peers are guessed from the variables and a README with %s',
  async (readme, scheme) => {
    const source = ['PORT', 'PEER_PORT', 'NODE_ID', 'PEERS', 'PEER_IDS']
      .map((name) => `os.Getenv("${name}")`)
      .join();
    const lines = await inProject({ 'README.md': readme }, () => machineBlankLines(undefined, source));
    expect(parse(lines.join('\n')).machines.node.env).toEqual({
      PORT: '{n+3000}',
      PEER_PORT: '{n+3100}',
      NODE_ID: '{machine}',
      PEERS: `{peers ${scheme}localhost:{n+3100}}`,
      PEER_IDS: '{peers}',
    });
  },
);
