/** The cookies of one client (RFC 6265 §5.3 and §5.4). Machines have no subdomains, and every connection counts as secure. */

interface Cookie {
  readonly host: string;
  readonly path: string;
  readonly name: string;
  readonly value: string;
  readonly expiresMs: number;
}

/** `name=value; Path=/` as its name and value, followed by its attributes. */
export const partsOfCookie = (header: string): (readonly [string, string])[] =>
  header.split(';').map((part) => {
    const [name = '', ...value] = part.split('=');
    return [name.trim(), value.join('=').trim()];
  });

export class CookieJar {
  #cookies: readonly Cookie[] = [];

  copy(): CookieJar {
    const jar = new CookieJar();
    jar.#cookies = this.#cookies;
    return jar;
  }

  /** The header `Cookie` of a request; empty without any. */
  header({ hostname, pathname }: URL, nowMs: number): string {
    const isBelow = (path: string) => pathname === path || pathname.startsWith(path.replace(/\/?$/, '/'));
    return this.#cookies
      .filter(({ host, path, expiresMs }) => host === hostname && isBelow(path) && expiresMs > nowMs)
      .map(({ name, value }) => `${name}=${value}`)
      .join('; ');
  }

  /** Takes a header `Set-Cookie`. Returns whether it changes a value. */
  store(header: string, { hostname: host, pathname }: URL, nowMs: number): boolean {
    const [[name, value] = ['', ''], ...rest] = partsOfCookie(header);
    const attributes = new Map(rest.map(([key, setting]) => [key.toLowerCase(), setting]));
    const path = attributes.get('path') || pathname.replace(/\/[^/]*$/, '') || '/';
    const [maxAge, expires] = [attributes.get('max-age'), attributes.get('expires')];
    const endMs = maxAge === undefined ? new Date(expires ?? '').getTime() : nowMs + 1000 * Number(maxAge);
    const expiresMs = Number.isNaN(endMs) ? Number.POSITIVE_INFINITY : endMs;
    const old = this.#cookies.find(
      (cookie) => cookie.host === host && cookie.path === path && cookie.name === name,
    );
    this.#cookies = [
      ...this.#cookies.filter((cookie) => cookie !== old),
      { host, path, name, value, expiresMs },
    ];
    return old?.value !== value;
  }
}
