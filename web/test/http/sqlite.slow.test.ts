/** Races in a service that keeps its data in SQLite. */

import { join } from 'node:path';
import { expect, test } from 'vitest';
import { sweepOf } from '../../../test/http/servers/scenarios.ts';
import { projectOf } from '../../../test/programs/process/projects.ts';

const likes = `const db = new (require('node:sqlite').DatabaseSync)(__dirname + '/app.db');
  db.exec('create table likes (n); insert into likes values (0)');
  require('http').createServer(async ({ method }, response) => {
    const { n } = db.prepare('select n from likes').get();
    await new Promise((resolve) => setTimeout(resolve, 5));
    if (method === 'POST') db.prepare('update likes set n = ?').run(n + 1);
    response.end(String(n));
  }).listen(80);`;

test('a race is found, and explained with its statements', async () => {
  const api = join(projectOf({ 'main.js': likes }), 'main.js');
  const workload = { model: 'self', requests: { like: 'POST http://api/', read: 'GET http://api/' } };
  expect((await sweepOf({ machines: { api }, workload }, 2)).text).toContain('update likes set n = ?');
});
