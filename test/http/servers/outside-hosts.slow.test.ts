/** Mocks that answer under the name of an outside host, and those that accept mail. */

import { describe, expect, test } from 'vitest';
import { hasPackages, withoutPackages } from '../../packages/installed.ts';
import { assertBody } from '../../results.ts';
import { mail, programOf } from './mail.ts';
import { problemOf, sweepOf } from './scenarios.ts';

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

describe.skipIf(!hasPackages)(`mail (${withoutPackages})`, () => {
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
