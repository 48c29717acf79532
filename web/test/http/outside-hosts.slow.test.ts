/** What `init` and the race finder make of outside hosts and mail. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { workplace } from '../../../test/cli/skerry.ts';
import { mail, programOf } from '../../../test/http/servers/mail.ts';
import { hasPackages } from '../../../test/packages/installed.ts';
import { collision, runOnly } from '../races/experiments.ts';

const { folder, write, start } = workplace('built');

test('init writes mocks for the hosts that a service calls', { timeout: 120_000 }, async () => {
  write('openapi.yaml', '{ openapi: 3.0.0, paths: { /orders: { post: {} } } }');
  write(
    'main.cjs',
    `const app = { post: (_, handler) => require('http').createServer(handler).listen(80) };
    fetch('https://in.metrics.io/batch', { method: 'POST' }).catch(() => {});
    require('net').connect(9092, 'kafka.example.com').on('error', () => {});
    require('net').connect(1025).on('error', () => {});
    app.post('/orders', (_, res) => fetch('https://api.pay.com/v1/users/u17/charges', { method: 'POST' }).then(() => res.end()));`,
  );
  const { out, code } = await start(['init', 'main.cjs']).ended;
  expect(code, out).toBe(0);
  expect(parse(readFileSync(join(folder, 'skerry.learnt.yaml'), 'utf8')).machines).toEqual({
    metrics: { host: 'in.metrics.io', faults: {} },
    mail: { smtp: 1025, faults: {} },
    pay: { host: 'api.pay.com', faults: {}, routes: { 'POST /v1/users/{id3}/charges': {} } },
  });
});

test.skipIf(!hasPackages)('random tokens in messages do not make final states differ', async () => {
  const api = programOf(`import mailer from 'nodemailer';
      import { randomBytes } from 'node:crypto';
      import { createServer } from 'node:http';
      const transport = mailer.createTransport('smtp://localhost:1025?ignoreTLS=true');
      createServer(async (_, response) => {
        await transport.sendMail({ to: 'a@b.com', text: 'Open https://shop/reset?token=' + randomBytes(16).toString('hex') });
        response.end();
      }).listen(80);`);
  const workload = { model: 'self', clients: 2, requests: { reset: 'POST http://api/reset' } };
  const { outcomes, text } = await runOnly(collision(['reset', 'reset']), {
    machines: { api, mail },
    workload,
  });
  expect(outcomes[0]?.verdict, text).toBe('passed');
});
