/** `skerry init` waits for a service as a run does. */

import { readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { workplace } from '../../../../test/cli/skerry.ts';
import { hasPackages, inPackages } from '../../../../test/packages/installed.ts';

const { folder, write, start } = workplace('built');

const server = `import { appendFileSync, readFileSync } from 'node:fs';
  import { setTimeout as sleep } from 'node:timers/promises';
  import express from 'express';
  const app = express();
  appendFileSync('stock.txt', 'x');
  let logins = 0;
  app.post('/login', async (_, res) => (++logins < 3 ? res.sendStatus(503) : res.json(await sleep(8000, { token: 'secret' }))));
  app.use((req, res, next) => (req.get('authorization') === 'secret' ? next() : res.sendStatus(401)));
  app.post('/reports', async (_, res) => {
    await sleep(3000);
    appendFileSync('reports.txt', 'x');
    res.sendStatus(201);
  });
  // A redirect only counts as a success if the request is seen to change something.
  app.post('/orders', async (_, res) => {
    res.redirect('/thanks');
    for (let step = 0; step < 3; step++) await sleep(30, readFileSync('stock.txt'));
    appendFileSync('orders.txt', 'x');
  });
  app.listen(3000);`;

const scenario = `machines: { app: ./server.mjs }
workload:
  model: self
  clients: 2
  timeout: 5s
  headers: { authorization: '{token}' }
  setup: [{ request: POST /login, capture: { token: $.token } }]
`;

test.skipIf(!hasPackages)(
  "waits for a slow set-up, for the scenario's timeout, and for the work after a response",
  { timeout: 120_000 },
  async () => {
    write('package.json', '{}');
    write('server.mjs', server);
    write('skerry.yaml', scenario);
    symlinkSync(inPackages('node_modules'), join(folder, 'node_modules'), 'dir');
    const { out, error } = await start(['init']).ended;
    const { workload } = parse(readFileSync(join(folder, 'skerry.learnt.yaml'), 'utf8'));
    expect(Object.keys(workload.requests).sort(), out + error).toEqual(['post-orders', 'post-reports']);
  },
);
