/** A library in any language gets the stores of its Compose file. */
import { expect, test } from 'vitest';
import { libraryOfProject } from '../../../sim/init/cluster/library.ts';
import { projectOf } from '../../programs/process/projects.ts';

function libraryWith(headline: string, services: object, files: Record<string, string>) {
  const home = process.cwd();
  process.chdir(
    projectOf({ 'README.md': `# ${headline}`, 'compose.yaml': JSON.stringify({ services }), ...files }),
  );
  try {
    return libraryOfProject();
  } finally {
    process.chdir(home);
  }
}

const redis = { image: 'redis:8' };
const python = { 'pyproject.toml': '[project]\nname = "latch"', 'latch.py': '' };

test.each([
  ['python', python],
  ['rust', { 'Cargo.toml': '[package]\nname = "latch"', 'src/lib.rs': '' }],
  ['java', { 'pom.xml': '<project/>', 'src/main/java/Latch.java': '' }],
])('in %s', (language, files) => {
  expect(libraryWith('Distributed locks', { cache: redis }, files)).toMatchObject({
    language,
    addresses: [{ address: 'redis:6379' }],
  });
});

test('Postgres keeps its schema', () => {
  const db = { image: 'postgres:18', volumes: ['./locks.sql:/docker-entrypoint-initdb.d/locks.sql'] };
  expect(libraryWith('Distributed locks', { db }, { ...python, 'locks.sql': '' })!.machines).toEqual({
    postgres: { service: 'postgres', init: ['./locks.sql'] },
  });
});

test.each([
  ['A Redlock', 5],
  ['Locks on a primary and its replicas', 1],
])('"%s" gets %i of five Redis servers', (headline, count) => {
  const services = { a: redis, b: redis, c: redis, d: redis, e: redis };
  expect(libraryWith(headline, services, python)!.addresses).toHaveLength(count);
});

test('a project whose Compose file builds a program is no library', () => {
  expect(libraryWith('Distributed locks', { redis, app: { build: '.' } }, python)).toBeUndefined();
});

test('nor is a web application', () => {
  const files = { ...python, 'app.py': 'from flask import Flask\napp = Flask(__name__)' };
  expect(libraryWith('A shop with a Redis cache', { redis }, files)).toBeUndefined();
});

test.each([
  ['has other stores', '{ services: { db: { image: postgres } } }'],
  ['is a template', 'services: { db: { image: {{ .Image }}:x } }'],
])('a Compose file that %s is ignored', (_, compose) => {
  const files = { 'package.json': '{ "main": "index.js" }', 'index.js': '', 'compose.yaml': compose };
  expect(libraryWith('Locks on Redis', {}, files)!.machines).toEqual({ redis: { service: 'redis' } });
});
