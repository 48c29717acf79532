/** Mocks that answer under the name of an outside host, and those that accept mail. */

import { readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { workplace } from '../../cli/skerry.ts';
import { hasPackages, inPackages, withoutPackages } from '../../packages/installed.ts';
import { projectOf } from '../../programs/process/projects.ts';
import { assertBody } from '../../results.ts';
import { collision, runOnly } from '../../../web/test/races/experiments.ts';
import { problemOf, sweepOf } from './scenarios.ts';

const { folder, write, start } = workplace('built');

function programOf(code: string): string {
  const project = projectOf({ 'main.mjs': code });
  if (hasPackages) symlinkSync(inPackages('node_modules'), join(project, 'node_modules'));
  return join(project, 'main.mjs');
}

test('a mock answers under its real name, also over TLS, and records only what its routes match', () => {
  const app = programOf(`const init = { method: 'POST', headers: { connection: 'close' } };
    for (const url of ['https://api.pay.com/charges', 'http://api.pay.com/charges', 'https://api.pay.com/metrics'])
      console.log(await (await fetch(url, init)).text());`);
  const pay = { host: 'api.pay.com', routes: { 'POST /charges': {} }, faults: {} };
  return assertBody({ machines: { app, pay }, seeds: 1 }, async (sim) => {
    await sim.sleep('1s');
    expect(sim.outputOf('app').stdout).toEqual(['{"id":1}', '{"id":2}', '{"id":0}']);
    expect(sim.exposed('pay')!.effects).toHaveLength(2);
  });
});

test.each([
  [{ pay: { host: 'https://api.pay.com' } }, 'machines.pay.host'],
  [{ pay: { host: 'pay.com' }, again: { host: 'pay.com' } }, 'machines.again.host'],
  [{ mail: { smtp: 25 }, again: { smtp: 25 } }, 'machines.again.smtp'],
])('%j is a mistake', async (machines, path) => {
  expect(await problemOf({ machines })).toMatchObject({ path });
});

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

describe.skipIf(!hasPackages)(`mail (${withoutPackages})`, () => {
  const mail = { host: 'smtp.post.com', smtp: 1025, faults: {} };

  test('arrives over TLS, after STARTTLS and at localhost, and is decoded', () => {
    const text = `.Grüße https://shop/confirm?token=${'a'.repeat(90)}`;
    const message = {
      from: 'shop@a.com',
      to: ['ann@b.com'],
      subject: 'Grüße',
      text,
      html: '<b>日本語日本語</b>',
    };
    const app = programOf(`import mailer from 'nodemailer';
      for (const url of ['smtps://a:b@smtp.post.com', 'smtp://a:b@smtp.post.com?requireTLS=true&authMethod=LOGIN', 'smtp://localhost:1025'])
        await mailer.createTransport(url).sendMail(${JSON.stringify(message)});`);
    return assertBody({ machines: { app, mail }, seeds: 1 }, async (sim) => {
      await sim.sleep('2s');
      expect(sim.exposed('mail')!.effects).toEqual(
        Array(3).fill({ method: 'SMTP', path: 'ann@b.com', body: message }),
      );
    });
  });

  test('the mailbox waits for a message that has not been fetched', () => {
    const app = programOf(`import mailer from 'nodemailer';
      const send = (subject) => mailer.createTransport('smtp://localhost:1025?ignoreTLS=true').sendMail({ to: 'a@b.com', subject });
      send('first'), setTimeout(send, 1100, 'second');`);
    return assertBody({ machines: { app, mail }, seeds: 1 }, async (sim) => {
      await sim.sleep('1s');
      for (const subject of ['first', 'second'])
        expect(await (await sim.fetch('http://mail/messages/a@b.com')).json()).toMatchObject({ subject });
      expect((await sim.fetch('http://mail/messages/c@b.com')).status).toBe(404);
    });
  });

  test.each([
    ['error', 0],
    ['timeout', 1],
  ])('after the fault %s, sending fails and %i messages are recorded', (fault, count) => {
    const app = programOf(`import mailer from 'nodemailer';
      mailer.createTransport('smtp://localhost:1025?ignoreTLS=true').sendMail({ to: 'a@b.com' }).catch(() => console.log('failed'));`);
    return assertBody(
      { machines: { app, mail: { ...mail, faults: { [fault]: '100%' } } }, seeds: 1 },
      async (sim) => {
        await sim.sleep('2s');
        expect(sim.outputOf('app').stdout).toEqual(['failed']);
        expect(sim.exposed('mail')!.effects).toHaveLength(count);
      },
    );
  });

  test('random tokens in messages do not make final states differ', async () => {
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

  test('a client confirms its address with a token from a message', async () => {
    const api = programOf(`import mailer from 'nodemailer';
      import { createServer } from 'node:http';
      const transport = mailer.createTransport('smtp://localhost:1025?ignoreTLS=true');
      const users = new Map();
      createServer(async ({ url }, response) => {
        const [, action, value] = decodeURIComponent(url).split('/');
        const user = users.get(value), token = crypto.randomUUID();
        if (action === 'users') users.set(token, { to: value }), transport.sendMail({ to: value, text: 'token=' + token });
        response.writeHead(action === 'users' || user ? 200 : 500).end();
      }).listen(80);`);
    const login = [
      'POST http://api/users/{client}@b.com',
      { request: 'GET http://mail/messages/{client}@b.com', capture: { token: 'regex token=([\\w-]+)' } },
    ];
    const workload = {
      clients: 2,
      login: [...login, 'POST http://api/confirm/{token}'],
      requests: { again: 'POST http://api/confirm/{token}' },
    };
    const { outcomes, text } = await sweepOf({ machines: { api, mail }, workload, duration: '2s' }, 1);
    expect(outcomes[0]?.verdict, text).toBe('passed');
  });
});
