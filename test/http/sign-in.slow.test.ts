/** Clients sign in without a password: with the steps `sql` and `sign`, and through a mock of an OpenID Connect provider. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { issuerBehind } from '../../sim/http/servers/openid.ts';
import { hasPackages, inPackages, withoutPackages } from '../packages/installed.ts';
import { hasServers } from '../programs/databases/servers.ts';
import { projectOf } from '../programs/process/projects.ts';
import { problemOf, sweepOf } from './servers/scenarios.ts';

/** It crashes unless the token is valid and names the client. Tokens last three seconds. */
function guard(): string {
  const text = `require('http').createServer(({ url, headers }, response) => {
    const [head, body, signature] = headers.authorization.split('.');
    const claims = JSON.parse(Buffer.from(body, 'base64url'));
    const { equal } = require('assert');
    equal(signature, require('crypto').createHmac('sha512', 'sesame').update(head + '.' + body).digest('base64url'));
    equal(url, '/c' + claims.id);
    equal(claims.exp, undefined);
    response.writeHead(Date.now() / 1000 < claims.iat + 3 ? 200 : 401).end();
  }).listen(80);`;
  return join(projectOf({ 'api.cjs': text }), 'api.cjs');
}

const sign = { sign: { id: '{id}', exp: null }, secret: 'sesame', algorithm: 'HS512' };
const workload = { target: 'http://api', clients: 2, rate: 4, requests: { read: 'GET /{client}' } };

test.skipIf(!hasServers)('each client adds its user once, and signs tokens for it', async () => {
  const { outcomes, text } = await sweepOf(
    {
      machines: { api: guard(), db: { service: 'postgres' } },
      duration: '3s',
      recovery: '3s',
      workload: {
        ...workload,
        setup: [{ sql: 'create table member (id serial, name text unique)' }],
        login: [
          { sql: "insert into member (name) values ('{client}') returning id", capture: { id: '$.id' } },
          sign,
        ],
        headers: { authorization: '{token}' },
      },
    },
    1,
  );
  expect(outcomes[0]!.verdict, text).toBe('passed');
});

test.each([
  [{ sign: {} }, 'sign needs either secret or by'],
  [{ sign: {}, by: 'gogle' }, 'unknown machine "gogle"'],
  [{ sign: {}, by: 'pay' }, 'pay cannot sign tokens, because it has no issuer'],
  [{ sign: { id: '{user}' }, secret: 's' }, 'unknown variable "user"'],
  [{ sign: {}, secret: 's', algorithm: 'RS256' }, 'the token cannot be signed'],
  [{ sql: 'select 1' }, 'the scenario has no Postgres'],
])('the step %j is a mistake', async (step, message) => {
  const machines = { api: guard(), pay: { host: 'pay.com' } };
  expect(await problemOf({ machines, workload: { ...workload, login: [step] } })).toMatchObject({
    path: 'workload.login[0]',
    message: expect.stringContaining(message),
  });
});

test.each([
  ['id.com/auth/.well-known/openid-configuration', 'http://id.com/auth'],
  ['id.com/realms/shop/protocol/openid-connect/certs', 'http://id.com/realms/shop'],
  ['id.com/.well-known/jwks.json?a', 'http://id.com'],
  ['id.com/auth/keys', 'http://id.com'],
  ['id.com/oauth2/default/v1/keys', 'http://id.com/oauth2/default'],
  ['id.com/tenant/discovery/v2.0/keys', 'http://id.com/tenant/v2.0'],
  ['oauth2.googleapis.com/tokeninfo?id_token=a', 'https://accounts.google.com'],
  ['www.googleapis.com/robot/v1/metadata/x509/securetoken@system', 'https://securetoken.google.com'],
  ['api.com/user/keys', undefined],
  ['api.com/oauth/token', undefined],
])('a call to %s points to the provider %s', (address, issuer) => {
  const [host, url] = address.split(/(?<=\.com)/);
  expect(issuerBehind('http', host!, url!)).toBe(issuer);
});

test('an issuer must be a URL', async () => {
  const machines = { google: { issuer: 'accounts.google.com' } };
  expect(await problemOf({ machines })).toMatchObject({ path: 'machines.google.issuer' });
});

test.skipIf(!hasPackages)(
  `published libraries accept the users of a provider (${withoutPackages})`,
  async () => {
    const issuer = 'http://localhost:8080/realms/shop';
    // Each capture fails unless the response names the right user.
    const shows = (request: string, user: string) => ({
      request,
      capture: { seen: `regex "${user}@example.com"` },
    });
    const { outcomes, text } = await sweepOf(
      {
        machines: {
          api: { run: inPackages('web/relying-party.js'), env: { ISSUER: issuer } },
          google: { issuer: 'https://accounts.google.com', port: 8080 },
          keycloak: { issuer },
        },
        duration: '2s',
        recovery: '1s',
        workload: {
          ...workload,
          clients: 1,
          login: [
            shows('GET /login', 'c1'),
            { sign: { sub: 'ann', aud: 'shop' }, by: 'keycloak' },
            shows('GET /jose?token={token}', 'ann'),
            shows('GET /login', 'ann'),
            { sign: { aud: 'shop' }, by: 'google', as: 'google' },
            shows('GET /google?token={google}', 'c1'),
            shows('GET /certificate?token={google}', 'c1'),
          ],
          requests: { read: 'GET /jose?token={token}' },
        },
      },
      1,
    );
    expect(outcomes[0]!.verdict, text).toBe('passed');
  },
);
