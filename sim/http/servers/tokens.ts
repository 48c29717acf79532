/**
 * Signs JSON Web Tokens (RFC 7519) with jws, the library behind jsonwebtoken. jose and the providers that build on it use WebCrypto,
 * which finishes at a real time. HMAC and RS256 need no randomness, so the same claims at the same time give the same token.
 */
import type { KeyObject } from 'node:crypto';
import jws from 'jws';

export type Claims = Readonly<Record<string, unknown>>;

/**
 * The lifetime of a token. It is under a day because google-auth-library rejects tokens that last that long. Clients renew expired tokens.
 */
export const tokenSeconds = 12 * 60 * 60;

/** Adds `iat` and `exp` unless the claims have them, and leaves out those that are null. */
export function signToken(
  claims: Claims,
  nowMs: number,
  key: string | KeyObject,
  header: jws.Header,
): string {
  // A client's clock may be ahead of that of the application.
  const iat = Math.floor(nowMs / 1000) - 1;
  const all = Object.entries({ iat, exp: iat + tokenSeconds, ...claims });
  const payload = Object.fromEntries(all.filter(([, value]) => value !== null));
  return jws.sign({ header: { ...header, typ: 'JWT' }, payload, secret: key as string });
}
