/** The cookies of one client (RFC 6265 §5.3 and §5.4). Machines have no subdomains, and every connection counts as secure. */

interface Cookie {
  readonly host: string;
  readonly path: string;
  readonly name: string;
  readonly value: string;
  expiresMs: number;
  /** The operation whose response has given it its value. Undefined for those of the set-up. */
  readonly from: string | undefined;
}

/** `name=value; Path=/` as its name and value, followed by its attributes. */
export const partsOfCookie = (header: string): (readonly [string, string])[] =>
  header.split(';').map((part) => {
    const [name = '', ...value] = part.split('=');
    return [name.trim(), value.join('=').trim()];
  });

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
    const isBelow = (path: string) => pathname === path || pathname.startsWith(path.replace(/\/?$/, '/'));
    return this.#cookies
      .filter(({ host, path, expiresMs }) => host === hostname && isBelow(path) && expiresMs > nowMs)
      .map(({ name, value }) => `${name}=${value}`)
      .join('; ');
  }

  /** Takes a header `Set-Cookie`. Returns whether it changes a value. */
  store(header: string, { hostname: host, pathname }: URL, nowMs: number, from?: string): boolean {
    const [[name, value] = ['', ''], ...rest] = partsOfCookie(header);
    const attributes = new Map(rest.map(([key, setting]) => [key.toLowerCase(), setting]));
    const path = attributes.get('path') || pathname.replace(/\/[^/]*$/, '') || '/';
    const [maxAge, expires] = [attributes.get('max-age'), attributes.get('expires')];
    const endMs = maxAge === undefined ? new Date(expires ?? '').getTime() : nowMs + 1000 * Number(maxAge);
    const expiresMs = Number.isNaN(endMs) ? Number.POSITIVE_INFINITY : endMs;
    const old = this.#cookies.find((cookie) => isSame(cookie, { host, path, name }));
    // A rolling session keeps its value, and with it its source.
    if (old?.value === value && expiresMs >= old.expiresMs) old.expiresMs = expiresMs;
    else
      this.#cookies = [
        ...this.#cookies.filter((cookie) => cookie !== old),
        { host, path, name, value, expiresMs, from },
      ];
    return old?.value !== value;
  }
}
