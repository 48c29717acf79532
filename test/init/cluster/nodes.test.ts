/** The ways in which projects start their nodes. */
import { expect, test } from 'vitest';
import { type ClusterStart, clusterStarts, withoutRivals } from '../../../sim/init/cluster/nodes.ts';
import { describesCluster, exampleRequests, isIntroduction } from '../../../sim/init/cluster/readme.ts';
import { inProject } from '../projects.ts';

const scripts = (all: object, more: object = {}) => ({
  'package.json': JSON.stringify({ scripts: all, ...more }),
});

/** Each node of the first start as its name, arguments and variables. */
const nodesIn = (files: Readonly<Record<string, string>>, launched: string[] = []) =>
  inProject(
    { ...(!('main.js' in files) && { 'server.js': 'require("http").createServer().listen(80)' }), ...files },
    async () => {
      for await (const { nodes } of clusterStarts(async () => launched))
        return nodes.map(({ name, args, env }) => [name, ...args, ...Object.values(env)].join(' '));
      return undefined;
    },
  );

test.each<[string, Record<string, string>, string[]]>([
  [
    'one script for each node',
    scripts({
      'start:node0': 'PORT=3000 node server.js',
      'start:node1': 'PORT=3001 node server.js',
      test: 'PORT=1 node server.js',
    }),
    ['node0 3000', 'node1 3001'],
  ],
  [
    'the alternatives of a README',
    {
      'README.md':
        '# Raft\n```sh\n# Alone\nnode server.js\n\n# Or as a cluster\nnode server.js 1\nnode server.js 2\n```',
    },
    ['node1 1', 'node2 2'],
  ],
  [
    'npm-run-all with a pattern',
    scripts({ start: 'npm-run-all -p n:*', 'n:a': 'node server.js 1', 'n:b': 'node server.js 2' }),
    ['a 1', 'b 2'],
  ],
  [
    'concurrently',
    scripts({ cluster: 'concurrently "node server.js --id=peer1" "node server.js --id=peer2"' }),
    ['peer1 --id=peer1', 'peer2 --id=peer2'],
  ],
  [
    'a loop in a shell script',
    {
      'bin/up.sh':
        'export MODE=fast\nfor i in $(seq 1 2); do\n  nohup node server.js $((5000 + i)) > $i.log &\ndone\n',
    },
    ['node1 5001 fast', 'node2 5002 fast'],
  ],
  [
    'a function in a shell script',
    {
      'up.sh': `start() {
  local id=$1 port="\${2:-80}"
  node server.js "$id" $port &
}
function both { start a1; start a2 81; }
both`,
    },
    ['a1 a1 80', 'a2 a2 81'],
  ],
  [
    'a counting loop over an array, in a function that a branch of case calls',
    {
      'up.sh': `PORTS=(71 "72")
up() {
  for ((i = 0; i < 2; i++)); do node server.js \${PORTS[$i]} & done
}
case $1 in start) up ;; esac`,
    },
    ['node1 71', 'node2 72'],
  ],
  [
    'a loop inside a loop',
    {
      'up.sh':
        'for i in 1 2; do\n  all=\n  for j in 1 2; do all="$all:$j"; done\n  node server.js $i $all &\ndone',
    },
    ['node1 1 :1:2', 'node2 2 :1:2'],
  ],
  [
    'commands on the bare lines of a README',
    { 'README.md': '# first\nPORT=1 node server.js\n# second\nPORT=2 node server.js\n' },
    ['node1 1', 'node2 2'],
  ],
  [
    'the commands of a README',
    {
      'README.md':
        '```sh\ncd shop\n$ node server.js 7001 # first terminal\n$ node server.js 7002\nnode client.js\n```',
      'client.js': '',
    },
    ['node1 7001', 'node2 7002'],
  ],
  [
    'of the ways that a README shows, the first with several nodes',
    {
      'README.md': [
        'node all.js',
        'node client.js',
        'node server.js 1',
        'node server.js 2',
        'curl localhost:1',
        'node server.js 3',
      ]
        .map((line) => `\`${line}\``)
        .join(', then '),
      'all.js': '',
      'client.js': '',
    },
    ['node1 1', 'node2 2'],
  ],
  [
    'a README that says npm start for another script, in a block that it does not close',
    {
      ...scripts({ dev: 'node main.js' }),
      'README.md': 'Run `npm run dev`, and a replica:\n```sh\nnpm start -- --replicaof localhost:80',
      'main.js': '',
    },
    ['node1', 'node2 --replicaof localhost:80'],
  ],
  [
    'a Compose file whose env file the README copies from a template',
    {
      Dockerfile: 'FROM node:22\nCOPY . .\nCMD ["node", "server.js"]',
      'compose.yml': `services:
        n1: { build: ., env_file: .env }
        n2: { build: ., env_file: .env }`,
      'README.md':
        '`cp alone.txt .env`, or `cp docker.txt .env` and `docker compose -f compose.yml up`. To test: `cp alone.txt .env`',
      'alone.txt': 'PEERS=',
      'docker.txt': 'PEERS=http://n1,http://n2',
    },
    ['n1 http://n1,http://n2', 'n2 http://n1,http://n2'],
  ],
  [
    'a Compose file in a folder, with the names by which peers call each other',
    {
      Dockerfile: 'FROM node:22\nCOPY . .\nCMD ["node", "server.js"]',
      'deploy/docker-compose.yml': `services:
        a: { build: .., container_name: raft_1, environment: [PEER=raft_2] }
        b: { build: .., container_name: raft_2, environment: [PEER=raft_1] }`,
    },
    ['raft_1 raft_2', 'raft_2 raft_1'],
  ],
  [
    'different programs, if the project calls itself a cluster',
    {
      ...scripts(
        { coordinator: 'node server.js', participant: 'node other.js' },
        { description: 'Two-phase commit' },
      ),
      'other.js': '',
    },
    ['coordinator', 'participant'],
  ],
])('%s', async (_, files, nodes) => {
  expect(await nodesIn(files)).toEqual(nodes);
});

test('of two commands that need one port, the one that belongs with the other nodes stays, under its own id', async () => {
  const commands = ['alone.json n1 4001', ...[1, 2, 3].map((id) => `three.json n${id} 400${id}`)];
  const files = {
    'server.js': '',
    'README.md': commands.map((args) => `\`node server.js ${args}\``).join('\n'),
  };
  const { nodes, omitted } = await inProject(files, async () => {
    const start: ClusterStart = (await clusterStarts(async () => []).next()).value;
    return withoutRivals(start, (name) => [Number(start.nodes.find((node) => node.name === name)!.args[2])])!;
  });
  expect(nodes.map(({ name, args }) => `${name} ${args[0]}`)).toEqual([
    'n1 three.json',
    'n2 three.json',
    'n3 three.json',
  ]);
  expect(omitted).toEqual([
    { name: expect.stringContaining('alone.json'), reason: expect.stringContaining('n1') },
  ]);
});

test('a node without an id of its own does not take that of another one', async () => {
  const readme = '`node server.js node1 alone`, `node server.js node1`, `node server.js node2`';
  expect(await nodesIn({ 'README.md': readme })).toEqual(['node1 node1 alone', 'node3 node1', 'node2 node2']);
});

test('a README that gives a node its peers describes a cluster', async () => {
  const describes = (text: string) => inProject({ 'README.md': text }, describesCluster);
  expect(await describes('`npm start -- --replicaof localhost:6379`')).toBe(true);
  expect(await describes('`npm install --legacy-peer-deps`')).toBe(false);
});

test('a launcher stands for the commands that it starts', async () => {
  const files = { ...scripts({ start: 'node launch.js' }), 'launch.js': 'require("child_process")' };
  expect(await nodesIn(files, ['node ./server.js 1', 'node ./server.js 2'])).toEqual(['node1 1', 'node2 2']);
});

test.each<[string, Record<string, string>]>([
  [
    'variants of one service',
    scripts({
      start: 'node server.js',
      dev: 'NODE_ENV=dev node server.js',
      worker: 'node server.js --worker',
    }),
  ],
  [
    'the options of one server in a README',
    {
      'README.md':
        '# A distributed lock\n`node server.js`, `node server.js --port 7000 --max 5`, `node server.js --token a`',
    },
  ],
  [
    'replicas that share a database',
    { ...scripts({ api1: 'PORT=1 node api.js', api2: 'PORT=2 node api.js' }), 'api.js': 'require("pg")' },
  ],
])('%s are no cluster', async (_, files) => {
  expect(await nodesIn(files)).toBeUndefined();
});

test('the requests of a README are read from its calls of curl', () => {
  const readme = `\`\`\`
for port in 1 2; do
  curl -X PUT localhost:800$port/view \\
    -d '{
      "id": 1
    }'
done
curl "http://localhost:8001/get?key=a"
\`\`\``;
  expect(exampleRequests(readme)).toEqual([
    { method: 'PUT', url: 'http://localhost:8001/view', body: { id: 1 } },
    { method: 'PUT', url: 'http://localhost:8002/view', body: { id: 1 } },
    { method: 'GET', url: 'http://localhost:8001/get?key=a', body: null },
  ]);
});

test('a README may show a request as it is sent', () => {
  const readme =
    '```\nPOST /set HTTP/1.1\nHost: a\n\n{\n  "key": "k"\n}\n\nPUT http://a:1/k\n{ "v": 1 }\n```';
  expect(exampleRequests(readme)).toEqual([
    { method: 'POST', url: 'http://localhost/set', body: { key: 'k' } },
    { method: 'PUT', url: 'http://a:1/k', body: { v: 1 } },
  ]);
});

test('a script is passed over, with the reason, if the settings of its nodes are the output of a command', async () => {
  const files = { 'server.js': '', 'up.sh': 'for i in 1 2; do node server.js $i "$(peers_of $i)" & done' };
  const passedOver = new Map<string, string>();
  await inProject(files, () => clusterStarts(async () => [], undefined, passedOver).next());
  expect(passedOver.get('up.sh')).toContain('$(peers_of 1)');
});

test('a stress test is no node', async () => {
  const files = {
    'README.md': '# Raft\n`node server.js 1`, `node server.js 2`, `node stress.js`',
    'stress.js': '',
  };
  expect(await nodesIn(files)).toEqual(['node1 1', 'node2 2']);
});

test.each([
  ['POST /raft/join', true],
  ['GET /join?id=2', true],
  ['POST /internal/add-voter', true],
  ['PUT /view', true],
  ['GET /members?all=1', false],
  ['POST /cluster/leave', false],
])('whether %s introduces a node: %s', (request, expected) => {
  const [method = '', path] = request.split(' ');
  expect(isIntroduction({ method, url: `http://a${path}`, body: null })).toBe(expected);
});
