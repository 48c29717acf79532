/** The names and addresses of machines: those of the scenario, under their names. */
import { isIP } from 'node:net';
import type { HostId } from '../../../protocols/host.ts';

const local = /^(localhost|127(\.\d+){3}|::1|::|0\.0\.0\.0)$/;

export class Names {
  readonly #own: HostId;
  readonly #machines: readonly HostId[];

  constructor(own: HostId, machines: readonly HostId[]) {
    this.#own = own;
    this.#machines = machines;
  }

  /** 10.0.0.1, 10.0.0.2 … for machines; clients have addresses of their own. */
  addressOf(host: HostId): string {
    const index = this.#machines.indexOf(host);
    if (index >= 0) return `10.0.${index >> 8}.${(index & 255) + 1}`;
    return `10.1.0.${Number(/\d+$/.exec(host)?.[0] ?? 0)}`;
  }

  /** Whether no DNS server is needed. */
  isLocal(name: string): boolean {
    return local.test(name) || isIP(name) !== 0;
  }

  /** The machines with a name, or with the name before their number: `api` is `api1` and `api2`. */
  resolve(name: string): HostId[] {
    const plain = name.toLowerCase().replace(/\.$/, '');
    if (local.test(plain) || plain === this.#own) return [this.#own];
    const exact = this.#machines.find((host) => host.toLowerCase() === plain);
    if (exact !== undefined) return [exact];
    return this.#machines.filter(
      (host) => this.addressOf(host) === plain || host.toLowerCase().replace(/\d+$/, '') === plain,
    );
  }
}
