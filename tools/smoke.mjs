/**
 * Tries the packed package as a new user would, on any system: the README's application in TypeScript, from `skerry init` to its race condition
 * and its fix, and then a protocol. It needs the npm registry, and packs the last build.
 *
 *   npm run smoke                       on this computer
 *   npm run smoke -- --as darwin        with another `process.platform`
 *   npm run smoke -- --wine node.exe    with Node for Windows, under Wine (esbuild needs bcryptprimitives.dll, which Wine 8.0 lacks)
 *   npm run smoke -- --docker           in the container, on a project that was installed for a Mac
 *   npm run smoke -- --chroot FOLDER    the same without Docker; see chroot-docker.mjs
 */
import { doesNotMatch, equal, match } from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';

const text = { type: 'string' };
const options = { as: text, wine: text, chroot: text, docker: { type: 'boolean' } };
const { as: platform, wine, chroot, docker } = parseArgs({ options }).values;
const repository = fileURLToPath(new URL('..', import.meta.url));
const work = fs.mkdtempSync(join(tmpdir(), 'skerry-smoke-'));
const project = join(work, 'my project');
const target = wine ? ['--os=win32', '--cpu=x64'] : docker || chroot ? ['--os=darwin', '--cpu=arm64'] : [];

const server = `import express from 'express';
import pg from 'pg';

const db: pg.Pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
const app = express().use(express.json());

app.post('/bookings', async ({ body }, response) => {
  const taken = await db.query('select from booking where seat = $1', [body.seat]);
  if (taken.rowCount > 0) return response.sendStatus(409);
  const added = await db.query('insert into booking values ($1) on conflict do nothing', [body.seat]);
  response.sendStatus(added.rowCount > 0 ? 201 : 409);
});
app.listen(3000);
`;

createProject();
if (docker || chroot) tryContainer();
else {
  tryApplication();
  tryProtocol();
}
fs.rmSync(work, { recursive: true, maxRetries: 5 });
console.log('The smoke test has passed.');

function createProject() {
  write('package.json', JSON.stringify({ type: 'module', scripts: { start: 'tsx src/server.ts' } }));
  write('src/server.ts', server);
  write('db/schema.sql', 'create table booking (seat text);\n');
  npm('pack', repository, '--silent');
  const tarball = fs.readdirSync(project).find((name) => name.endsWith('.tgz'));
  npm('install', `./${tarball}`, 'express@5', 'pg@8');
}

function tryApplication() {
  const offered = /^ +npm (install .*)/m.exec(skerry([0, 2], 'init'))?.[1];
  if (offered !== undefined) {
    npm(...offered.split(' '));
    skerry([0], 'init');
  }
  match(read('skerry.yaml'), /- \.\/db\/schema\.sql/);
  const report = skerry([1], 'run', '--bail', '--jobs', '1');
  checkRace(report);
  const failure = /replay: skerry replay (\S+)/.exec(report)[1];
  skerry([1], 'replay', failure);
  skerry([0], 'keep', failure);
  skerry([1], 'run', 'regressions', '--no-shrink', '--jobs', '1');
  write('db/schema.sql', 'create table booking (seat text unique);\n');
  const pass = skerry([0], 'run', 'skerry.yaml', '--seeds', '1', '--jobs', '1');
  equal(pass.includes('embedded engine'), offered !== undefined);
}

function tryProtocol() {
  skerry([0], 'init', 'stores/ledger');
  skerry([0], 'run', 'stores/ledger.yaml', 'raft/partition', '--seeds', '2', '--jobs', '1');
}

function tryContainer() {
  const context = 'node_modules/skerry/container';
  const imitation = chroot && [
    process.execPath,
    join(repository, 'tools/chroot-docker.mjs'),
    resolve(chroot),
  ];
  const start = docker
    ? ['docker', 'run', '--rm', '-v', `${project}:/work`, 'skerry-smoke']
    : [...imitation, 'run', project, join(work, 'volume')];
  run([0], docker ? ['docker', 'build', '-t', 'skerry-smoke', context] : [...imitation, 'build', context]);
  if (process.getuid() === 0) run([0], ['chown', '-R', '1234:1234', '.']);
  const packages = () => run([0], ['sh', '-c', 'tar c node_modules package*.json | cksum']);
  const before = packages();
  run([0], [...start, 'skerry', 'init']);
  write('skerry.yaml', read('skerry.yaml').replace('service: postgres', '$&\n    engine: embedded'));
  const report = run([1], [...start, 'skerry', 'run', '--bail', '--jobs', '1']);
  checkRace(report);
  doesNotMatch(report, /embedded engine/);
  equal(packages(), before);
  equal(run([0], ['find', '.', '-user', 'root']), '');
}

function checkRace(report) {
  match(report, /race condition/i);
  match(report, /src\/server\.ts:8/);
  doesNotMatch(report, /implicit commit|\w\\\w/);
}

function skerry(statuses, ...args) {
  const pretence = platform ? ['--require', join(repository, 'test/platform/fixtures/pretend.cjs')] : [];
  const node = wine ? ['wine', resolve(wine)] : [process.execPath, ...pretence];
  return run(statuses, [...node, 'node_modules/skerry/dist/skerry.js', ...args]);
}

function npm(...args) {
  const flags = ['--ignore-scripts', '--no-audit', '--no-fund', ...target];
  run([0], [process.execPath, process.env.npm_execpath, ...args, ...flags]);
}

/** Returns the output of a command. It goes through a file, because Node cannot write to a Linux pipe under Wine. */
function run(statuses, [command, ...args]) {
  console.log(`\n$ ${[command, ...args].join(' ')}`);
  const log = fs.openSync(join(work, 'log'), 'w');
  const env = { ...process.env, NO_COLOR: '1', GITHUB_ACTIONS: undefined, PRETENDED_PLATFORM: platform };
  const { status, error } = spawnSync(command, args, {
    cwd: project,
    env,
    stdio: ['ignore', log, log],
    timeout: 900_000,
  });
  fs.closeSync(log);
  const output = read('../log');
  console.log(output);
  if (!statuses.includes(status)) throw error ?? new Error(`The command exited with ${status} in ${project}`);
  return output;
}

function read(name) {
  return fs.readFileSync(join(project, name), 'utf8');
}

/** Files get the line endings of a checkout on Windows. */
function write(name, content) {
  fs.mkdirSync(join(project, name, '..'), { recursive: true });
  fs.writeFileSync(join(project, name), content.replaceAll('\n', '\r\n'));
}
