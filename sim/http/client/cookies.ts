/**
 * The cookies of one client (RFC 6265 §5.3 and §5.4). Machines have no subdomains, and every connection counts as secure.
 * `tough-cookie` parses headers and matches paths. Its jar is not used, because that lets cookies expire by `Date.now()` instead of a
 * clock that it is given, and does not record which operation has set a cookie.
 */
import { defaultPath, parse, pathMatch } from 'tough-cookie';

interface Cookie {
  readonly host: string;
  readonly path: string;
  readonly name: string;
  readonly value: string;
  expiresMs: number;
  /** The operation whose response has given it its value. Undefined for those of the set-up. */
  readonly from: string | undefined;
}

/**
 * Extracts the name and value from a `Set-Cookie` header. Unlike `parse`, this does not use `Date`, which the sandbox only allows while a
 * simulated client is running.
 */
export function nameAndValueOf(header: string): readonly [string, string] {
  const [name = '', ...value] = header.split(';')[0]!.split('=');
  return [name.trim(), value.join('=').trim()];
}

const isSame = (cookie: Cookie, { host, path, name }: Pick<Cookie, 'host' | 'path' | 'name'>): boolean =>
  cookie.host === host && cookie.path === path && cookie.name === name;

export class CookieJar {
  #cookies: readonly Cookie[] = [];

  copy(): CookieJar {
    const jar = new CookieJar();
    jar.#cookies = this.#cookies;
    return jar;
  }

  get cookies(): readonly Cookie[] {
    return this.#cookies;
  }

  /** The operations from which its cookies come. */
  get sources(): string[] {
    return [...new Set(this.#cookies.flatMap(({ from }) => from ?? []))];
  }

  /** Takes over the cookies that an operation has put into another jar. */
  adopt(other: CookieJar, operation: string): void {
    const added = other.#cookies.filter(({ from }) => from === operation);
    this.#cookies = [
      ...this.#cookies.filter((old) => !added.some((cookie) => isSame(cookie, old))),
      ...added,
    ];
  }

  /** The header `Cookie` of a request; empty without any. */
  header({ hostname, pathname }: URL, nowMs: number): string {
    return this.#cookies
      .filter(
        ({ host, path, expiresMs }) => host === hostname && pathMatch(pathname, path) && expiresMs > nowMs,
      )
      .map(({ name, value }) => `${name}=${value}`)
      .join('; ');
  }

  /** Takes a header `Set-Cookie`. Returns whether it changes a value. */
  store(header: string, { hostname: host, pathname }: URL, nowMs: number, from?: string): boolean {
    const parsed = parse(header);
    if (parsed === undefined) return false;
    const { key: name, value } = parsed;
    const path = parsed.path ?? defaultPath(pathname);
    // For `Max-Age=0` the package answers minus infinity, which would be taken for a cookie without an end.
    const expiresMs = Math.max(parsed.expiryTime(new Date(nowMs)) ?? Number.POSITIVE_INFINITY, 0);
    const old = this.#cookies.find((cookie) => isSame(cookie, { host, path, name }));
    // If the cookie is only being extended, as in a rolling session, update its expiry and keep `from` as it is.
    if (old?.value === value && expiresMs >= old.expiresMs) old.expiresMs = expiresMs;
    else
      this.#cookies = [
        ...this.#cookies.filter((cookie) => cookie !== old),
        { host, path, name, value, expiresMs, from },
      ];
    return old?.value !== value;
  }
}
