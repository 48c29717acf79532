// Accepts the users of OpenID Connect providers, through three libraries. It answers with the address of the user.
import { createServer } from 'node:http';
import { OAuth2Client } from 'google-auth-library';
import { createRemoteJWKSet, importX509, jwtVerify } from 'jose';
import * as openid from 'openid-client';

const issuer = process.env.ISSUER;
const keys = createRemoteJWKSet(new URL(`${issuer}/protocol/openid-connect/certs`));
const discover = () =>
  openid.discovery(new URL(issuer), 'my-shop', 'secret', openid.ClientSecretBasic('secret'), {
    execute: [openid.allowInsecureRequests],
  });
const checks = { pkceCodeVerifier: openid.randomPKCECodeVerifier(), expectedState: 's', expectedNonce: 'n' };

const routes = {
  '/jose': async (token) => (await jwtVerify(token, keys, { issuer, audience: 'shop' })).payload,
  '/google': async (idToken) =>
    (await new OAuth2Client().verifyIdToken({ idToken, audience: 'shop' })).getPayload(),
  async '/certificate'(token) {
    const [pem] = Object.values(await (await fetch('https://www.googleapis.com/oauth2/v1/certs')).json());
    return (await jwtVerify(token, await importX509(pem, 'RS256'))).payload;
  },
  '/login': async () =>
    openid.buildAuthorizationUrl(await discover(), {
      redirect_uri: 'http://api/callback',
      state: 's',
      nonce: 'n',
      code_challenge: await openid.calculatePKCECodeChallenge(checks.pkceCodeVerifier),
      code_challenge_method: 'S256',
    }),
  async '/callback'(_, url) {
    const configuration = await discover();
    const tokens = await openid.authorizationCodeGrant(configuration, url, checks);
    const { access_token } = await openid.refreshTokenGrant(configuration, tokens.refresh_token);
    return openid.fetchUserInfo(configuration, access_token, tokens.claims().sub);
  },
};

createServer(async (request, response) => {
  const url = new URL(request.url, 'http://api');
  const result = await routes[url.pathname](url.searchParams.get('token'), url).catch((error) => error);
  if (result instanceof Error) return response.writeHead(401).end(result.message);
  if (result instanceof URL) return response.writeHead(302, { location: result.href }).end();
  response.end(JSON.stringify({ email: result.email }));
}).listen(80);
