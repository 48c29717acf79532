/** The client side of every registry: renewals, health checks, and lists that expire. */
import { inBackground } from '../building-blocks/background.ts';
import { answerOf } from '../building-blocks/calls.ts';
import { type Host, isCallError } from '../host.ts';
import type { Backend, Entry } from './backend.ts';
import { afterCheck, unchecked } from './health.ts';
import type { RegistryOptions } from './options.ts';
import type {
  Instance,
  ListedInstance,
  Query,
  RegisterOptions,
  Registration,
  Registry,
  Watch,
} from './registry.ts';
import type { DiscoveryRules } from './rules.ts';

type TaskHost = Pick<Host, 'id' | 'clock' | 'random' | 'log'>;

class RenewedRegistration implements Registration {
  readonly id: string;
  readonly #host: TaskHost;
  readonly #backend: Backend;
  readonly #instance: Instance;
  #checked = unchecked;
  #revision = 0;
  #isGone = false;

  constructor(
    host: TaskHost,
    backend: Backend,
    instance: Instance,
    { check }: RegisterOptions,
    options: RegistryOptions,
  ) {
    this.#host = host;
    this.#backend = backend;
    this.#instance = instance;
    this.id = `${instance.service}-${host.id}-${host.random.below(2 ** 32, 'registration').toString(36)}`;
    if (check === undefined) this.#checked = { health: 'healthy', streak: 0 };
    else inBackground(host.clock, this.#keepChecking(check, options));
    inBackground(host.clock, this.#keepRenewing(options));
  }

  get health() {
    return this.#checked.health;
  }

  async deregister(): Promise<void> {
    this.#isGone = true;
    await answerOf(this.#publish());
  }

  async #publish(): Promise<void> {
    this.#revision += 1;
    const { id, health } = this;
    const entry: Entry = { ...this.#instance, id, health, revision: this.#revision, isGone: this.#isGone };
    await this.#backend.publish(entry);
  }

  async #keepRenewing({ ttl }: RegistryOptions): Promise<void> {
    while (!this.#isGone) {
      // A failed renewal is followed by the next one.
      await Promise.all([answerOf(this.#publish()), this.#host.clock.sleep(ttl / 4)]);
    }
  }

  async #keepChecking(check: () => Promise<boolean>, options: RegistryOptions): Promise<void> {
    const { clock } = this.#host;
    while (!this.#isGone) {
      const timeout = clock.sleep(options.checkTimeout).then(() => false);
      const hasPassed = await Promise.race([check().catch(() => false), timeout]);
      const { health } = this.#checked;
      this.#checked = afterCheck(this.#checked, hasPassed, options);
      if (this.health !== health) {
        this.#host.log(`instance ${this.health}`, { service: this.#instance.service });
        void answerOf(this.#publish());
      }
      await clock.sleep(options.checkInterval);
    }
  }
}

/** An instance, and when its lease ends by the monotonic clock of this machine. */
interface Found {
  readonly instance: ListedInstance;
  readonly untilMs: number;
}

export function registryClient(
  host: TaskHost,
  backend: Backend,
  options: RegistryOptions,
  rules: DiscoveryRules,
): Registry {
  const { clock } = host;
  const find = async (service: string, query: Query): Promise<readonly Found[]> => {
    const askedMs = clock.elapsed();
    const leases = await backend.list(service);
    const found = leases.map(({ entry, leftMs }): Found => {
      const { revision: _, isGone: __, ...instance } = entry;
      return { instance, untilMs: askedMs + leftMs };
    });
    return latest(found).filter(({ instance }) => fits(instance, query));
  };
  const current = (found: readonly Found[]): readonly ListedInstance[] =>
    found.filter(({ untilMs }) => rules.isCurrent(untilMs - clock.elapsed())).map(({ instance }) => instance);

  return {
    register: (instance, given = {}) => new RenewedRegistration(host, backend, instance, given, options),
    discover: async (service, query = {}) => current(await find(service, query)),
    watch(service, query = {}, onChange = () => {}): Watch {
      let found: readonly Found[] = [];
      let reported = '[]';
      let isOpen = true;
      const report = () => {
        const instances = current(found);
        const text = JSON.stringify(instances);
        if (text === reported) return;
        reported = text;
        onChange(instances);
      };
      const keepAsking = async () => {
        while (isOpen) {
          found = await find(service, query).catch((error: unknown) => {
            if (!isCallError(error)) throw error;
            return found;
          });
          if (isOpen) report();
          const { refreshInterval } = options;
          await (backend.changed?.(service, refreshInterval) ?? clock.sleep(refreshInterval));
        }
      };
      inBackground(clock, keepAsking());
      return {
        instances: () => current(found),
        close: () => {
          isOpen = false;
        },
      };
    },
  };
}

const fits = (instance: ListedInstance, { version, health = 'healthy' }: Query): boolean =>
  (version === undefined || instance.version === version) && (health === 'any' || instance.health === health);

/** After a restart, an instance may still be listed under its former registration, too. */
function latest(found: readonly Found[]): readonly Found[] {
  const byAddress = new Map<string, Found>();
  for (const entry of found) {
    const place = `${entry.instance.address}:${entry.instance.port}`;
    const other = byAddress.get(place);
    if (other === undefined || other.untilMs < entry.untilMs) byAddress.set(place, entry);
  }
  return [...byAddress.values()].sort((left, right) => (left.instance.id < right.instance.id ? -1 : 1));
}
