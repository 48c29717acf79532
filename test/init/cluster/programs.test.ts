/** The ways in which projects in Rust, Python and Java start their nodes. Nothing is built or run. */
import { rmSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { machinesOf } from '../../../sim/init/cluster/cluster.ts';
import { languageOfProject } from '../../../sim/init/cluster/languages.ts';
import { clusterStarts, nodesStartedBy } from '../../../sim/init/cluster/nodes.ts';
import { isLinuxCommand, ProjectPrograms } from '../../../sim/init/cluster/programs.ts';
import { machineBlankLines } from '../../../sim/init/cluster/scenario-text.ts';
import { inProject } from '../projects.ts';

type Files = Readonly<Record<string, string>>;

/** Calls `read` in a project that only has a package.json if it is among the files. */
const inFolder = <Result>(files: Files, read: () => Result) =>
  inProject(files, () => {
    if (!('package.json' in files)) rmSync('package.json');
    return read();
  });

const machinesIn = (files: Files, named?: string) =>
  inFolder(files, async () => {
    for await (const start of clusterStarts(async () => [], named)) return machinesOf(start);
    return undefined;
  });

/** A README that starts two nodes, each with its port after the command. */
const readme = (command: string): Files => ({
  'README.md': `# Raft\n\`\`\`\n${command} 7001\n${command} 7002\n\`\`\``,
});

const crate = (name: string, folder = '.'): Files => ({
  [`${folder}/Cargo.toml`]: `[package]\nname = "${name}"\n`,
  [`${folder}/src/main.rs`]: '',
});

describe('Rust', () => {
  const project = { ...crate('kv'), 'src/bin/kv-client.rs': '', 'examples/node.rs': '' };
  const workspace = {
    'Cargo.toml': '[workspace]\nmembers = ["crates/*"]\n',
    ...crate('kv', 'crates/server'),
    ...crate('kvctl', 'crates/control'),
  };

  test.each([
    ['./target/release/kv', 'cargo run --bin kv'],
    ['target/debug/kv', 'cargo run --bin kv'],
    ['kv', 'cargo run --bin kv'],
    ['cargo run --', 'cargo run --bin kv'],
    ['cargo run -q --release --features tls --bin kv --', 'cargo run --release --features tls --bin kv'],
    ['./target/debug/examples/node', 'cargo run --example node'],
  ])('%s becomes %s', async (command, run) => {
    expect(await machinesIn({ ...project, ...readme(command) })).toEqual({
      node1: { run, args: ['7001'] },
      node2: { run, args: ['7002'] },
    });
  });

  test('a client is no node', async () => {
    expect(await machinesIn({ ...project, ...readme('cargo run --bin kv-client') })).toBeUndefined();
  });

  test.each([
    ['a workspace', workspace, 'cargo run -p kv --bin kv'],
    ['a subfolder', crate('kv', 'rust'), 'cargo run --manifest-path rust/Cargo.toml --bin kv'],
  ])('a package in %s is named', async (_, files, run) => {
    expect((await machinesIn({ ...files, ...readme('./target/debug/kv') }))?.node1).toMatchObject({ run });
  });

  test('a Compose file runs the only binary, whatever the image calls it', async () => {
    const files = {
      ...crate('kv'),
      Dockerfile: 'FROM debian\nENV CARGO_HOME=/cargo\nENTRYPOINT ["/usr/local/bin/app"]',
      'compose.yaml': `services:
        n1: { build: ., command: [--peer=n2:9000], environment: [ID=1] }
        n2: { build: ., command: [--peer=n1:9000], environment: [ID=2] }`,
    };
    expect((await machinesIn(files))?.n2).toEqual({
      run: 'cargo run --bin kv',
      args: ['--peer=n1:9000'],
      env: { ID: '2' },
    });
  });

  test('if nothing starts the nodes, the only binary is offered, with its flags and variables', async () => {
    const files = {
      ...crate('kv'),
      'Cargo.toml': '[package]\nname = "kv"\n[[bin]]\nname = "kvd"\npath = "src/main.rs"',
    };
    expect(await inFolder(files, () => new ProjectPrograms().servers)).toEqual(['cargo run --bin kvd']);
    const source = '#[arg(long)]\n    data_dir: String,\n env::var("NODE_ID")';
    const lines = await inFolder(files, () => machineBlankLines(undefined, source));
    expect(lines.join('\n')).toMatch(/--data-dir\n.*NODE_ID: '\{machine\}'/);
  });
});

describe('Python', () => {
  const project = { 'node.py': '', 'client.py': '', 'app.py': '', 'src/kv/__main__.py': '' };

  test('a list of files starts no node', async () => {
    expect(await machinesIn({ ...project, ...readme('node.py   serves on port') })).toBeUndefined();
  });

  test.each([
    ['python3 -u node.py', { run: 'python3 node.py' }],
    ['./node.py', { run: 'python3 node.py' }],
    ['uv run python3 /app/node.py', { run: 'python3 node.py' }],
    ['python2.1 node.py', { run: 'python3 node.py' }],
    ['python3 -m kv', { run: 'python3 -m kv', env: { PYTHONPATH: 'src' } }],
    ['uvicorn app:api --port', { run: 'python3 -m uvicorn', args: ['app:api', '--port', '7001'] }],
  ])('%s starts a node', async (command, entry) => {
    expect((await machinesIn({ ...project, ...readme(command) }))?.node1).toEqual({
      args: ['7001'],
      ...entry,
    });
  });

  test("the project's virtual environment is used", async () => {
    const machines = await machinesIn({ ...project, '.venv/bin/python': '', ...readme('python node.py') });
    expect(machines?.node1).toMatchObject({ run: '.venv/bin/python node.py' });
  });

  test.each([
    ['a client', readme('python3 client.py')],
    ['a script in a JavaScript project', { 'package.json': '{}', ...readme('python3 node.py') }],
    ['a script in a Cargo project', { ...crate('kv'), ...readme('python3 node.py') }],
  ])('%s is no node', async (_, files) => {
    expect(await machinesIn({ ...project, ...files })).toBeUndefined();
  });
});

describe('Java', () => {
  test('the replicas of a Compose service become machines', async () => {
    const service = {
      image: 'eclipse-temurin:17',
      command: 'java -cp out kv.Server 80',
      deploy: { replicas: 2 },
    };
    const node = { run: 'java -cp out kv.Server', args: ['80'] };
    expect(await machinesIn({ 'compose.yaml': JSON.stringify({ services: { kv: service } }) })).toEqual({
      kv1: node,
      kv2: node,
    });
  });

  test('a client is no node', async () => {
    expect(await machinesIn(readme('java -jar kv.jar'))).toHaveProperty('node2.run', 'java -jar kv.jar');
    expect(await machinesIn(readme('java -cp out KvClient'))).toBeUndefined();
  });
});

describe('a Makefile', () => {
  const startsOf = (...ports: number[]) => ports.map((port) => `\t$(PYTHON) node.py ${port} &\n`).join('');
  const portsIn = async (targets: string) => {
    const machines = await machinesIn({ 'node.py': '', Makefile: `PYTHON = python3\n${targets}` });
    return Object.values(machines ?? {}).flatMap((entry) => (entry as { args: string[] }).args);
  };

  test('has a node in each target, but none in its tests', async () => {
    expect(await portsIn(`a:\n${startsOf(1)}\nb:\n${startsOf(2)}e2e-test:\n${startsOf(3, 4, 5)}`)).toEqual([
      '1',
      '2',
    ]);
  });

  test('with a target for the whole cluster gets no further node from another target', async () => {
    expect(await portsIn(`alone:\n${startsOf(9)}up: build\n${startsOf(1, 2)}`)).toEqual(['1', '2']);
  });
});

test('the package.json that installs skerry hides neither the nodes nor the language', async () => {
  const files = { 'node.py': '', 'start.sh': 'python3 node.py 1 &\npython3 node.py 2' };
  const installed = { ...files, 'package.json': '{ "devDependencies": { "skerry": "file:skerry.tgz" } }' };
  expect(await machinesIn(installed)).toEqual(await machinesIn(files));
  expect(await machinesIn(installed)).toHaveProperty('node2');
  expect(await inFolder(installed, languageOfProject)).toBe('python');
  expect(await inFolder({ 'pom.xml': '<project/>' }, languageOfProject)).toBe('java');
});

test('typed commands run as they are, unless they name a binary that has yet to be built', async () => {
  const commands = ["A='x y' ./kvd --id n1 &", './target/debug/kv --id n2', 'sleep 1 && ./kvd'];
  const nodes = await inFolder({ ...crate('kv'), kvd: '' }, () => nodesStartedBy(commands, []));
  expect(machinesOf({ nodes })).toEqual({
    n1: { run: './kvd --id n1', env: { A: 'x y' } },
    n2: { run: 'cargo run --bin kv', args: ['--id', 'n2'] },
    node3: { run: 'sleep 1 && ./kvd' },
  });
});

test('a command that is named may start executables', async () => {
  const named = './kvd --port 7001 & ./kvd --port 7002';
  expect(await machinesIn({ kvd: '\x7fELF' }, named)).toEqual({
    node1: { run: './kvd', args: ['--port', '7001'] },
    node2: { run: './kvd', args: ['--port', '7002'] },
  });
});

test('neither the name of a new protocol nor a command for Node is taken for an executable', () => {
  const given = ['test', 'npm start', 'node server.js', 'cargo run', 'python3 node.py'];
  expect(given.filter(isLinuxCommand)).toEqual(['cargo run', 'python3 node.py']);
});
