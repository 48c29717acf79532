/**
 * The endpoints of an OpenID Connect provider (OpenID Connect Core 1.0 §3.1 and §5.3, Discovery 1.0 §4). It accepts every application
 * and asks for no password. Its codes are signed tokens, so all it remembers is the user as whom each client has last signed in.
 */
import { createPrivateKey, createPublicKey } from 'node:crypto';
import type http from 'node:http';
import querystring from 'node:querystring';
import jws from 'jws';
import { propertiesOf, unlessFailed } from '../../check/plain.ts';
import { entriesOf, type Machines } from '../../engine/scenario/machines/spec.ts';
import type { ProcessHost } from '../../engine/world/programs/process-host.ts';
import { rsaSecret } from '../../programs/process/crypto/keys.ts';
import { memoized } from '../../programs/process/crypto/memo.ts';
import { ByteStream } from '../../programs/process/crypto/randomness.ts';
import { socketBelow } from '../../programs/process/tasks/calls.ts';
import { mockCredentials } from '../../programs/process/web/mock-certificate.ts';
import { signPath } from '../requests/local-steps.ts';
import type { MockSpec } from './notation.ts';
import { type Claims, signToken, tokenSeconds } from './tokens.ts';

type Reply = [status: number, json: unknown, headers?: http.OutgoingHttpHeaders];
type Fields = Readonly<Record<string, string | undefined>>;

/** Other hosts of a provider, by the host of its issuer. Client libraries call them directly, without reading the discovery document. */
const otherHosts: Readonly<Record<string, readonly string[]>> = {
  'accounts.google.com': ['www.googleapis.com', 'oauth2.googleapis.com', 'openidconnect.googleapis.com'],
  'securetoken.google.com': ['www.googleapis.com'],
};

/**
 * Recognises each endpoint by its path, since client libraries may have the paths hard-coded. The patterns cover Google, Firebase, Auth0,
 * Keycloak, Cognito, Entra, Okta and Apple.
 */
const endpoints = {
  discovery: /\/\.well-known\/(openid-configuration|oauth-authorization-server)\b/,
  certificates: /\/v1\/certs$|\/x509\/[^/]+$/,
  keys: /\/(jwks(\.json)?|certs|keys|jwk\/[^/]+)$/,
  authorize: /\/auth(orize)?$/,
  token: /\/token$/,
  claims: /\/(userinfo|tokeninfo)$/i,
};

/** Which endpoint of a provider a path stands for, if any. */
const endpointAt = (path: string) =>
  (Object.keys(endpoints) as (keyof typeof endpoints)[]).find((name) => endpoints[name].test(path));

/** The host names and the port under which a provider answers. */
export function placesOf(issuer: string | undefined): { readonly hosts: string[]; readonly port?: number } {
  if (issuer === undefined) return { hosts: [] };
  const { hostname, port, protocol } = new URL(issuer);
  const usual = protocol === 'https:' ? 443 : 80;
  return { hosts: [hostname, ...(otherHosts[hostname] ?? [])], port: Number(port || usual) };
}

/** The provider whose discovery document, keys or verdict on a token a program asks for. Undefined for any other call. */
export function issuerBehind(scheme: string, host: string, url: string): string | undefined {
  const [path = ''] = url.split('?');
  const isAsked = /discovery|certificates|keys/.test(endpointAt(path) ?? '') || path.endsWith('/tokeninfo');
  // Other APIs have keys and certificates, too.
  if (!isAsked || !/auth|openid|discovery|jwk|x509|tokeninfo/.test(path)) return undefined;
  const mains = Object.keys(otherHosts).filter((name) => otherHosts[name]!.includes(host));
  const main = mains.find((name) => path.includes(`/${name.split('.')[0]}@`)) ?? mains[0];
  const belowIssuer =
    /\/discovery(?=\/.*keys$)|(\/(\.well-known|protocol\/openid-connect|(oauth2\/)?v\d(?!\/jwks)|auth(?=\/keys)))?\/[^/]+$/g;
  return main ? `https://${main}` : `${scheme}://${host}${path.replace(belowIssuer, '')}`;
}

/** The mocks that have an issuer. */
export const providersIn = (machines: Machines) =>
  entriesOf(machines, 'mock').flatMap(([by, spec]) => {
    const { issuer } = spec as MockSpec;
    return issuer === undefined ? [] : [{ by, issuer }];
  });

const header = { alg: 'RS256', kid: 'skerry' } as const;
const cached = { 'cache-control': 'public, max-age=86400' };

/** All providers have the same key, in every run. */
const keys = () =>
  memoized('key of providers', () => {
    const secret = rsaSecret(2048, 65_537n, new ByteStream('provider'));
    const key = createPrivateKey({ key: secret, format: 'der', type: 'pkcs1' });
    const jwk = { ...createPublicKey(key).export({ format: 'jwk' }), ...header, use: 'sig' };
    return { key, jwk, certificate: mockCredentials([], key).cert };
  });

const verified = (token = ''): Claims | undefined =>
  unlessFailed(() =>
    jws.verify(token, header.alg, keys().certificate) ? jws.decode(token)!.payload : undefined,
  );

export class OpenIdProvider {
  readonly #host: ProcessHost;
  readonly #issuer: string;
  /** The claims with which each client has last signed in. */
  readonly #users = new Map<string, Claims>();

  constructor(host: ProcessHost, issuer: string) {
    this.#host = host;
    this.#issuer = issuer;
  }

  /** Undefined for a request to none of its endpoints. */
  replyTo(request: http.IncomingMessage, body: Fields): Reply | undefined {
    const { pathname, searchParams } = new URL(`http://provider${request.url}`);
    const fields: Fields = { ...Object.fromEntries(searchParams), ...body };
    const [scheme = '', credentials = ''] = request.headers.authorization?.split(' ') ?? [];
    const client = this.#host.sockets.nameOf(socketBelow(request.socket)!.remote.address)!;
    if (pathname === signPath) {
      this.#users.set(client, propertiesOf(body.sign));
      return [200, { token: this.#sign(this.#userOf(client)) }];
    }
    switch (endpointAt(pathname)) {
      case 'discovery':
        return [200, this.#metadata(), cached];
      case 'certificates':
        return [200, { [header.kid]: keys().certificate }, cached];
      case 'keys':
        return [200, { keys: [keys().jwk] }, cached];
      case 'authorize':
        return this.#authorize(this.#userOf(client), fields);
      case 'token': {
        const [name = client] = /^basic$/i.test(scheme)
          ? String(Buffer.from(credentials, 'base64')).split(':')
          : [];
        return this.#grant({ client_id: querystring.unescape(name.replaceAll('+', ' ')), ...fields });
      }
      case 'claims': {
        const claims = verified(fields.id_token ?? fields.access_token ?? credentials);
        return claims === undefined ? [401, { error: 'invalid_token' }] : [200, claims];
      }
      default:
        return undefined;
    }
  }

  /**
   * The claims of the user that a client is signed in as. If it has not asked for a token with other claims, the user is named after it.
   */
  #userOf(client: string): Claims {
    const { sub = client, ...claims } = this.#users.get(client) ?? {};
    const profile = { email: `${sub}@example.com`, email_verified: true, name: `User ${sub}` };
    return { sub, ...profile, preferred_username: sub, ...claims };
  }

  #sign(claims: Claims): string {
    const nowMs = this.#host.clock.now();
    const authTime = Math.floor(nowMs / 1000) - 1;
    return signToken({ iss: this.#issuer, auth_time: authTime, ...claims }, nowMs, keys().key, header);
  }

  #metadata(): object {
    const base = this.#issuer.replace(/\/$/, '');
    return {
      issuer: this.#issuer,
      authorization_endpoint: `${base}/authorize`,
      token_endpoint: `${base}/token`,
      userinfo_endpoint: `${base}/userinfo`,
      jwks_uri: `${base}/.well-known/jwks.json`,
      response_types_supported: ['code'],
      subject_types_supported: ['public'],
      id_token_signing_alg_values_supported: [header.alg],
      code_challenge_methods_supported: ['S256'],
    };
  }

  #authorize(
    user: Claims,
    { redirect_uri: back = '', state, nonce, audience, scope, response_type }: Fields,
  ): Reply {
    if (!URL.canParse(back) || response_type !== 'code')
      return [
        400,
        { error: 'invalid_request', error_description: 'it needs redirect_uri and response_type=code' },
      ];
    const location = new URL(back);
    location.searchParams.set('code', this.#sign({ user: { aud: audience, scope, ...user }, nonce }));
    if (state !== undefined) location.searchParams.set('state', state);
    return [302, {}, { location: location.href }];
  }

  /** RFC 6749 §4.1.3, §4.4 and §6. A code can be used again, and also serves as the refresh token. */
  #grant({ grant_type, code, refresh_token = code, client_id, audience, scope }: Fields): Reply {
    const isForClient = grant_type === 'client_credentials';
    const grant = isForClient ? { user: { sub: client_id, aud: audience, scope } } : verified(refresh_token);
    const user = grant?.user as Claims | undefined;
    if (user === undefined) return [400, { error: 'invalid_grant' }];
    const accessToken = this.#sign({ ...user, aud: user.aud ?? client_id });
    const tokens = { access_token: accessToken, token_type: 'Bearer', expires_in: tokenSeconds };
    if (isForClient) return [200, tokens];
    const idToken = this.#sign({ ...user, aud: client_id, scope: null, nonce: grant!.nonce });
    return [200, { ...tokens, id_token: idToken, refresh_token }];
  }
}
